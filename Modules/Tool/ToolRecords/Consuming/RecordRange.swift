// SPDX-License-Identifier: Apache-2.0

package import MyelinClient
package import Primitives

/// A place in each partition of a topic.
package enum RecordPlace: Equatable, Sendable {
    case earliest
    case latest
    case offset(Offset)
    /// So many records before `latest`.
    case countFromEnd(Int64)
    /// The first record that is not older.
    case time(Timestamp)
}

/// The times that records must have. Producers set timestamps, so those of a partition can be in any order.
package struct RecordPeriod {
    private var start, end: Timestamp?

    package init(from start: RecordPlace, until end: RecordPlace?) {
        if case .time(let time) = start { self.start = time }
        if case .time(let time)? = end { self.end = time }
    }

    package func contains(_ time: Timestamp) -> Bool {
        start.map { time >= $0 } != false && end.map { time < $0 } != false
    }
}

/// Which records of some partitions are read.
package struct RecordRange {
    package let starts: [TopicPartition: Offset]
    /// Where to stop in each partition, exclusive; empty when the command follows the topic.
    package let ends: [TopicPartition: Offset]
    /// Those of the ends at which an open transaction hides the later records.
    package let openTransactions: [TopicPartition: Offset]

    /// - Parameters:
    ///   - end: nil follows. No end lies behind where the partition ends now.
    /// - Throws: `Failure` for an offset that a partition does not have.
    package init(
        of partitions: [TopicPartition], from start: RecordPlace, until end: RecordPlace?,
        _ isolationLevel: IsolationLevel, in client: MyelinClient
    ) async throws {
        let look = Look(
            client: client, partitions: partitions,
            begins: try await client.offsets(of: partitions, at: .earliest),
            highWatermarks: try await client.offsets(of: partitions, at: .latest),
            ends: try await client.offsets(of: partitions, at: .latest, isolationLevel: isolationLevel),
            isolationLevel: isolationLevel)
        if case .offset(let offset) = start { try look.check(offset) }
        starts = try await look.offsets(start)
        ends = if let end { try await look.offsets(end).merging(look.ends) { min($0, $1) } } else { [:] }
        openTransactions = ends.filter { $1 == look.ends[$0] && $1 < look.highWatermarks[$0] ?? $1 }
    }

    private struct Look {
        let client: MyelinClient
        let partitions: [TopicPartition]
        let begins: [TopicPartition: Offset]
        let highWatermarks: [TopicPartition: Offset]
        let ends: [TopicPartition: Offset]
        let isolationLevel: IsolationLevel

        func offsets(_ place: RecordPlace) async throws -> [TopicPartition: Offset] {
            switch place {
            case .earliest: begins
            case .latest: ends
            case .offset(let offset): ends.mapValues { _ in offset }
            case .countFromEnd(let count):
                try await LastRecords(client: client, isolationLevel: isolationLevel, begins: begins)
                    .starts(of: count, before: ends)
            case .time(let time):
                try await client.offsets(of: partitions, at: .at(time)).merging(ends) { found, _ in found }
            }
        }

        func check(_ offset: Offset) throws {
            for partition in partitions {
                guard let begin = begins[partition], let end = highWatermarks[partition] else { continue }
                guard offset < begin || offset > end else { continue }
                throw Failure(
                    "\(partition) has offsets \(begin) to \(end)",
                    advice: ["Start at earliest or latest, or at an offset in between."])
            }
        }
    }
}
