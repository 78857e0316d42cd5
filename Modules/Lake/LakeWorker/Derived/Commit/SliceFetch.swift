// SPDX-License-Identifier: Apache-2.0

package import MyelinClient
package import Primitives
internal import RecordBatch

/// Fills a slice with several fetches.
///
/// A broker reads at most 1 MiB of a partition from its disk for one fetch. Every slice scans the query's lookups, so a
/// backlog that has left the page cache would cost far more in slices of that size.
package enum SliceFetch {
    package typealias Positions = [(TopicPartition, ReadPosition)]

    /// A batch keeps its whole response in memory, with all aborted records. So later fetches are few and small.
    private static let laterCountMax = 7

    /// - Parameter ends: By partition, an offset that its log has reached. A fetch from there might wait for records.
    package static func continuations(
        of positions: Positions, until ends: [Int32: Offset], byteCountMax: Int,
        by fetch: @Sendable (Positions, _ byteCountMax: Int) async -> [TopicPartition: Continuation]
    ) async -> [TopicPartition: Continuation] {
        var answers = await fetch(positions, byteCountMax)
        var open = positions
        for _ in 0..<laterCountMax {
            open = open.compactMap { partition, asked in
                guard case .batches(_, let next) = answers[partition], next != asked,
                    next.offset < ends[partition.partition.rawValue, default: .zero]
                else { return nil }
                return (partition, next)
            }
            let room = answers.values.reduce(byteCountMax) { $0 - byteCount(of: $1) }
            guard !open.isEmpty, room > byteCountMax / 8 else { break }
            // A refusal or a divergence ends a partition's part. The next slice asks there again, and deals with it.
            for case (let partition, .batches(let more, let next)) in await fetch(open, min(room, byteCountMax / 4)) {
                guard case .batches(let earlier, _) = answers[partition] else { continue }
                answers[partition] = .batches(earlier + more, next: next)
            }
        }
        return answers
    }

    private static func byteCount(of answer: Continuation) -> Int {
        guard case .batches(let batches, _) = answer else { return 0 }
        return batches.reduce(0) { $0 + $1.bytes.count }
    }
}
