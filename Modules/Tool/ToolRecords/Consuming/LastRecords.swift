// SPDX-License-Identifier: Apache-2.0

import MyelinClient
import Primitives

/// Finds where the last records of partitions begin.
///
/// Offsets do not tell: the markers of transactions have some, and compaction leaves gaps. So records are counted,
/// backwards in ever larger steps.
struct LastRecords {
    private static let stepMin: Int64 = 100

    let client: MyelinClient
    let isolationLevel: IsolationLevel
    /// Where the partitions begin.
    let begins: [TopicPartition: Offset]

    func starts(of count: Int64, before ends: [TopicPartition: Offset]) async throws -> [TopicPartition: Offset] {
        var starts = ends
        var missing = ends.mapValues { _ in count }
        var step = max(count, Self.stepMin)
        while true {
            var next: [TopicPartition: Offset] = [:]
            for (partition, wanted) in missing where wanted > 0 {
                guard let start = starts[partition], let begin = begins[partition] else { continue }
                let left = start.distance(from: begin)
                if left > wanted {
                    next[partition] = start - min(left, step)
                } else {
                    (starts[partition], missing[partition]) = (begin, 0)
                }
            }
            guard !next.isEmpty else { return starts }
            let found = try await offsets(from: next, upTo: starts)
            for (partition, begin) in next {
                let (offsets, wanted) = (found[partition] ?? [], missing[partition] ?? 0)
                let isEnough = offsets.count >= wanted
                starts[partition] = isEnough ? offsets[offsets.count - Int(wanted)] : begin
                missing[partition] = isEnough ? 0 : wanted - Int64(offsets.count)
            }
            step = 2 * min(step, .max / 2)
        }
    }

    /// Offsets of the records that a reader is shown there.
    private func offsets(
        from starts: [TopicPartition: Offset], upTo ends: [TopicPartition: Offset]
    ) async throws -> [TopicPartition: [Offset]] {
        var settings = ConsumerSettings()
        settings.isolationLevel = isolationLevel
        settings.offsetReset = .none
        let consumer = Consumer(client, settings: settings)
        await consumer.assign(starts, upTo: ends)
        var found: [TopicPartition: [Offset]] = [:]
        while await !consumer.hasReachedEnd {
            try Task.checkCancellation()
            let records = try await consumer.poll()
            // One answer has records of one partition.
            if let partition = records.first?.partition { found[partition, default: []] += records.map(\.offset) }
        }
        try await consumer.close()
        return found
    }
}
