// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import RecordPrivacy
internal import SchemaRegistry

/// The different sets of columns that one topic's captured rows have had. It keeps no value.
///
/// It reads the topic from its start, a step at a time. While it lags, it also reads the newest records.
struct ColumnSample: Sendable {
    private typealias Place = (time: Timestamp, offset: Offset)

    static let worker = ScanWorker.privacy
    /// For one step, over all partitions. Each of them still supplies a batch.
    private static let stepByteCount = 1 << 20
    private static let newestCount = 50
    /// Above this, the oldest sets are forgotten.
    private static let byteCountMax = 512 << 10

    private var lastSeen: [CapturedRow: Place] = [:]
    private var byteCount = 0
    /// Those that only the newest records have had.
    private var beyondGap: Set<CapturedRow> = []
    private var progress: [TopicPartition: (next: Offset, end: Offset, firstEnd: Offset)] = [:]
    private var hasValues = false

    var hasOnlyOtherRecords: Bool { hasValues && lastSeen.isEmpty }
    var rows: [CapturedRow] { rows(with: []) }

    /// Whether records from before its first step are still unread.
    var hasBacklog: Bool { progress.values.contains { $0.next < min($0.end, $0.firstEnd) } }

    func followsNoGap(_ row: CapturedRow) -> Bool { !beyondGap.contains(row) }

    /// From the oldest on.
    func rows(with others: [ColumnSample]) -> [CapturedRow] {
        others.reduce(lastSeen) { $0.merging($1.lastSeen) { _, theirs in theirs } }
            .sorted { $0.value < $1.value }.map(\.key)
    }

    mutating func advance(in topic: String, of environment: ClusterEnvironment) async throws {
        let ranges = try await ScanBounds(of: topic, RecordQuery(), in: environment).ranges
        for (partition, offsets) in ranges {
            var next = min(max(progress[partition]?.next ?? .zero, offsets.lowerBound), offsets.upperBound)
            if next < offsets.upperBound {
                let fetched = try await environment.client.committedBatches(
                    of: partition, from: next, byteCountMax: Self.stepByteCount / ranges.count,
                    withinMilliseconds: environment.clock.milliseconds(of: .question))
                try await add(fetched.batches, followsGap: false)
                next = fetched.nextOffset
            }
            if next < offsets.upperBound, progress[partition]?.end != offsets.upperBound {
                var scan = PartitionScan(
                    partition, next..<offsets.upperBound, isBackward: true, count: Self.newestCount)
                try await add(scan.fetchStep(in: environment).batches, followsGap: true)
            }
            progress[partition] = (next, offsets.upperBound, progress[partition]?.firstEnd ?? offsets.upperBound)
        }
    }

    private mutating func add(_ batches: [Batch], followsGap: Bool) async throws {
        self = try await Self.worker.run { [self] _ in
            var sample = self
            var cache = ConnectSchemaCache()
            let decompressor = Decompressor()
            // What cannot be read here does not reach a masked reader either.
            for batch in batches where !batch.header.isControl {
                guard var records = try? Records(batch, using: decompressor) else { continue }
                while let record = try? records.next() { sample.add(record, followsGap: followsGap, &cache) }
            }
            return sample
        }
    }

    private mutating func add(_ record: Record, followsGap: Bool, _ cache: inout ConnectSchemaCache) {
        if record.value != nil { hasValues = true }
        guard let row = CapturedRow(record, &cache), row.byteCount <= Self.byteCountMax else { return }
        if !followsGap { beyondGap.remove(row) } else if lastSeen[row] == nil { beyondGap.insert(row) }
        let place = (record.timestamp, record.offset)
        if let known = lastSeen[row], place < known { return }
        if lastSeen.updateValue(place, forKey: row) == nil { byteCount += row.byteCount }
        while byteCount > Self.byteCountMax, let oldest = lastSeen.min(by: { $0.value < $1.value })?.key {
            lastSeen[oldest] = nil
            beyondGap.remove(oldest)
            byteCount -= oldest.byteCount
        }
    }
}
