// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import SimulatedCluster
import Tenancy

/// Stands in for DuckDB. It filters, multiplies, rekeys and fails records by their offsets alone.
struct ModelQuery {
    /// An output record or a dead letter, which says how it was made.
    struct Result {
        let run, revision, partition, offset: Int64
        /// Whether its worker was told to abort it.
        let isRefused: Bool

        var value: SharedBytes {
            var writer = ByteWriter()
            for number in [run, revision, partition, offset, isRefused ? 1 : 0] { writer.writeInt64(number) }
            return writer.shared
        }
    }

    static let indices: [Int32] = [0, 1]

    let derived: DerivedTopic

    static func partitions(of topic: String) -> [TopicPartition] {
        indices.map { TopicPartition(topic: topic, partition: PartitionIndex($0)) }
    }

    static func fails(offset: Int64) -> Bool { offset % 7 == 3 }

    func destinations(ofOffset offset: Int64) -> [TopicPartition] {
        if Self.fails(offset: offset) { return [Self.partitions(of: derived.deadLetterTopic)[0]] }
        guard derived.definition.aggregate == nil else { return [] }
        return Array(Self.partitions(of: derived.topic).prefix(Int(offset % 3)))
    }

    /// Compares the committed results of one input partition in one partition of the output.
    ///
    /// - Parameter end: That of the input partition.
    /// - Returns: Whether the present run has all its results.
    func check(_ results: [Result], in destination: TopicPartition, upTo end: Int64, _ world: World) -> Bool {
        let expected = (0..<end).filter { destinations(ofOffset: $0).contains(destination) }
        let revisions = results.map(\.revision)
        world.check(!results.contains(where: \.isRefused), "a refused slice is aborted", "\(destination)")
        world.check(
            revisions == revisions.sorted(), "no revision writes after its successor", "\(destination): \(revisions)")
        for run in Set(results.map(\.run)).sorted() {
            let offsets = results.filter { $0.run == run }.map(\.offset)
            world.check(
                expected.starts(with: offsets), "a run has each result once and in order",
                "\(destination) has \(offsets) of \(expected)")
        }
        return results.count { $0.run == derived.run } == expected.count
    }
}

extension ModelQuery.Result {
    init(_ record: Record) throws {
        var reader = ByteReader(record.value ?? .empty)
        try self.init(
            run: reader.readInt64(), revision: reader.readInt64(), partition: reader.readInt64(),
            offset: reader.readInt64(), isRefused: reader.readInt64() == 1)
    }
}
