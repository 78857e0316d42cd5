// SPDX-License-Identifier: Apache-2.0

package import HTTPEvents
internal import Primitives
package import RecordBatch
internal import Shard
package import WireProtocol

/// A record batch, with the places that its records have in their request.
package struct PackedBatch: Sendable {
    package var batch = Replicas.EventBatch()
    package var places: [Int] = []
}

/// Packs the records of one request into batches, and refuses each record that its leader would refuse.
package struct EventPacker {
    /// A batch has to fit into one message between brokers, which has at most 4 MiB.
    static let batchByteCountMax = 4_000_000

    private struct Run {
        let partition: Int
        var records: [Record] = []
        var places: [Int] = []
        var byteCount = BatchHeader.byteCount
    }

    private let rules: BatchRules
    private let partitionCount: Int
    private let keylessPartition: Int
    private var runs: [Run] = []
    /// For each partition, the index of its last run.
    private var openRuns: [Int: Int] = [:]

    package init(_ rules: BatchRules, partitionCount: Int, keylessPartition: Int) {
        self.rules = rules
        self.partitionCount = partitionCount
        self.keylessPartition = keylessPartition
    }

    private var byteCountMax: Int { min(rules.batchBytesMax, Self.batchByteCountMax) }

    /// - Parameter named: The partition that the sender asks for. Otherwise a key chooses it, as in the Java client.
    package mutating func add(_ record: Record, to named: Int32?, at place: Int) throws(EventRefusal) {
        let partition = named.map(Int.init) ?? record.key.map(partition(of:)) ?? keylessPartition
        guard (0..<partitionCount).contains(partition) else {
            throw EventRefusal(status: 404, "The topic has no partition \(partition).", record: place)
        }
        let byteCount = record.encodedByteCountMax
        try check(record, byteCount: BatchHeader.byteCount + byteCount, at: place)
        let run =
            openRuns[partition].flatMap { runs[$0].byteCount + byteCount <= byteCountMax ? $0 : nil } ?? runs.count
        if run == runs.count {
            openRuns[partition] = run
            runs.append(Run(partition: partition))
        }
        runs[run].records.append(record)
        runs[run].places.append(place)
        runs[run].byteCount += byteCount
    }

    /// The batches of each partition are in the order of their records.
    package func batches() -> [PackedBatch] {
        let compressor = Compressor()
        return runs.map { run in
            var builder = BatchBuilder(capacity: run.byteCount)
            for record in run.records { builder.append(record) }
            var packed = PackedBatch(places: run.places)
            packed.batch.partitionIndex = PartitionIndex(Int32(run.partition))
            packed.batch.bytes = builder.build(using: compressor).bytes
            return packed
        }
    }

    private func partition(of key: SharedBytes) -> Int { Int(Murmur2.hash(key) & 0x7fff_ffff) % partitionCount }

    private func check(_ record: Record, byteCount: Int, at place: Int) throws(EventRefusal) {
        guard byteCount <= byteCountMax else {
            let message = "The record needs \(byteCount) bytes, and the topic takes \(byteCountMax) over HTTP."
            throw EventRefusal(status: 413, message, record: place)
        }
        guard record.key != nil || !rules.requiresKeys else {
            let message = "The topic is compacted, so each record needs a key. Name its field with ?key=FIELD."
            throw EventRefusal(status: 422, message, record: place)
        }
        guard record.timestamp >= rules.earliestTimestamp, record.timestamp <= rules.latestTimestamp else {
            throw EventRefusal(
                status: 422, "The record's time is outside the range that the topic takes.", record: place)
        }
    }
}
