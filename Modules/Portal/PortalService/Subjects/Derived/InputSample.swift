// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Derivation
internal import MaskedReading
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import RecordPrivacy
internal import Tenancy

/// The latest committed records of a topic. They are always masked, because the portal shows no person a masked field.
struct InputSample: Sendable {
    private static let partitionCountMax = 16
    private static let offsetCountMax: Int64 = 1_000
    private static let byteCountMax = 4 << 20

    let masking: TopicMasking
    private(set) var parts: [InputBatches] = []
    /// The record whose types have stopped the query that is being edited, with the rest of its batch.
    private(set) var outgrown: [InputBatches] = []
    /// Whether records are left out because they could not be masked.
    private(set) var hasGaps = false

    init(of topic: OwnedTopic, outgrownAt position: DerivedStatus.Position?, in cluster: ClusterEnvironment)
        async throws
    {
        masking = TopicMasking(of: topic.name, cluster.registryCopy)
        let all = try await ScanBounds(of: topic.name, RecordQuery(), in: cluster).ranges
        let ranges = all.filter { !$0.offsets.isEmpty }.prefix(Self.partitionCountMax)
        // The registry has the schemas of all records up to these ends.
        try await masking.refresh()
        for (partition, offsets) in ranges {
            let count = Self.offsetCountMax / Int64(ranges.count)
            let start = max(offsets.lowerBound, Offset(offsets.upperBound.rawValue - count))
            let byteCountMax = Self.byteCountMax / ranges.count
            let part = try await read(start..<offsets.upperBound, of: partition, topic, byteCountMax, in: cluster)
            parts += part
        }
        for (partition, offsets) in all where partition.partition.rawValue == position?.partition {
            guard let offset = position.map({ Offset($0.offset) }), offsets.contains(offset) else { continue }
            outgrown = try await read(offset..<offset.next, of: partition, topic, Self.byteCountMax, in: cluster)
        }
    }

    /// - Returns: Nothing if no record is left after masking.
    private mutating func read(
        _ offsets: Range<Offset>, of partition: TopicPartition, _ topic: OwnedTopic, _ byteCountMax: Int,
        in cluster: ClusterEnvironment
    ) async throws -> [InputBatches] {
        let stored = try await Self.latest(offsets, of: partition, byteCountMax, in: cluster)
        let batches = try await mask(stored, of: topic, byteCountMax: byteCountMax)
        guard !batches.isEmpty else { return [] }
        return [InputBatches(partition: partition.partition.rawValue, batches: batches, from: offsets.lowerBound)]
    }

    private static func latest(
        _ offsets: Range<Offset>, of partition: TopicPartition, _ byteCountMax: Int, in cluster: ClusterEnvironment
    ) async throws -> [Batch] {
        var scan = PartitionScan(partition, offsets, isBackward: true, count: Int(offsets.length))
        var batches: [Batch] = []
        var byteCount = 0
        while !scan.rest.isEmpty, byteCount < byteCountMax {
            let step = try await scan.fetchStep(in: cluster)
            scan.rest = scan.rest.lowerBound..<step.offsets.lowerBound
            for batch in step.batches.reversed() where byteCount < byteCountMax {
                batches.append(batch)
                byteCount += batch.bytes.count
            }
        }
        return batches.reversed()
    }

    private mutating func mask(_ stored: [Batch], of topic: OwnedTopic, byteCountMax: Int) async throws -> [Batch] {
        let bytes = SharedBytes(joining: stored.map(\.bytes))
        var masked: MaskedBatches
        repeat {
            try await masking.resolve()
            masked = try await ScanWorker.searching.run { [masking] _ in
                let view = masking.view
                var mask = TopicMask(fields: topic.maskedFields, scope: view.scope)
                mask.knownColumns = topic.knownColumns
                return RecordMasker().mask(
                    bytes, by: mask, registry: view.registry, isLatest: true, byteCountMax: byteCountMax)
            }
        } while masking.hasQuestions
        if masked.withheldCount > 0 || ![.complete, .limit].contains(masked.end) { hasGaps = true }
        var reader = Batches(masked.bytes)
        var batches: [Batch] = []
        while let batch = try reader.next() { batches.append(batch) }
        return batches
    }
}
