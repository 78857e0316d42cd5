// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
package import Primitives
internal import RecordSearch
internal import Tenancy

/// The offsets that a query covers in each partition.
package struct ScanBounds: Sendable {
    /// Keeps a position, which has an offset for each partition, short enough for an address.
    private static let partitionCountMax = 1_000
    /// Producers set the timestamps, so a record of a period may lie behind the first record that is later than it.
    private static let disorderOffsetCount: Int64 = 10_000

    package private(set) var ranges: [(partition: TopicPartition, offsets: Range<Offset>)] = []
    /// The last stable offsets.
    let end: ScanPosition
    /// Of the whole topic.
    let partitionCount: Int
    private(set) var warnings: [String] = []
    /// The last stable offsets of those partitions in which the query would cover later offsets too.
    private(set) var openEnds: [(partition: TopicPartition, offset: Offset)] = []

    package init(of topic: String, _ query: RecordQuery, in environment: ClusterEnvironment) async throws {
        let patience = environment.clock.milliseconds(of: .question)
        let all = try await environment.client.partitions(of: topic, withinMilliseconds: patience)
        try await self.init(among: all, query, in: environment)
    }

    private init(among all: [TopicPartition], _ query: RecordQuery, in environment: ClusterEnvironment) async throws {
        let (client, patience) = (environment.client, environment.clock.milliseconds(of: .question))
        let (cursor, after) = (try Self.position(query.cursor, "cursor"), try Self.position(query.after, "after"))
        let partitions = try Self.partitions(of: query, among: all)
        partitionCount = all.count
        if query.partition == nil, partitions.count < all.count {
            warnings = ["Only the first \(partitions.count) partitions were read. Choose a partition to read another."]
        }
        func offsets(at place: OffsetPlace?) async throws -> [TopicPartition: Offset] {
            guard let place else { return [:] }
            return try await client.offsets(
                of: partitions, at: place, isolationLevel: .readCommitted,
                withinMilliseconds: patience)
        }
        let (starts, ends) = (try await offsets(at: .earliest), try await offsets(at: .latest))
        let firsts = try await offsets(at: query.from.map { .at(max($0, Timestamp(0))) })
        let laters = try await offsets(at: query.to.map { .at(max($0.advanced(byMilliseconds: 1), Timestamp(0))) })
        end = ScanPosition(partitions.map { ends[$0] ?? .zero })
        for (index, partition) in partitions.enumerated() {
            var (lower, upper) = (starts[partition] ?? .zero, end.offsets[index])
            if query.from != nil { lower = max(lower, firsts[partition] ?? upper) }
            if let later = laters[partition] { upper = min(upper, later + Self.disorderOffsetCount) }
            let isStopped = query.isNewestFirst && query.offset.map { $0 < upper.rawValue } == true
            if upper == end.offsets[index], !isStopped, query.downloadEnd == nil { openEnds.append((partition, upper)) }
            // A position lacks the partitions that were added since. They began at offset 0.
            func offset(of position: ScanPosition) -> Offset { position.offsets.dropFirst(index).first ?? .zero }
            if let last = query.downloadEnd.map(offset) {
                upper = min(upper, last)
                let isOvertaken =
                    !query.isNewestFirst && cursor.map(offset) ?? upper < min(starts[partition] ?? .zero, upper)
                if isOvertaken || end.offsets[index] < last {
                    warnings.append("Records of \(partition) were deleted before they were read.")
                }
            }
            lower = max(lower, after.map(offset) ?? lower)
            if query.isNewestFirst {
                let first = query.offset.map { Offset(min($0, .max - 1)).next }
                upper = min(upper, first ?? upper, cursor.map(offset) ?? upper)
                lower = min(lower, upper)
            } else {
                lower = min(max(lower, Offset(query.offset ?? 0), cursor.map(offset) ?? lower), upper)
            }
            ranges.append((partition, lower..<upper))
        }
    }

    /// Says which of the offsets that the query covers lie behind an open transaction; nil if none do.
    ///
    /// - Parameter highWatermarks: From before these bounds, so that a record which has arrived since does not count.
    func openTransaction(below highWatermarks: [TopicPartition: Offset]) -> String? {
        let held = openEnds.filter { highWatermarks[$0.partition] ?? .zero > $0.offset }
        guard let first = held.first else { return nil }
        let others = held.count > 1 ? ", and in \(held.count - 1) more" : ""
        return "An open transaction hides the records from offset \(first.offset) on in partition "
            + "\(first.partition.partition)\(others). They appear when it ends, and 'myelin txn list' names it."
    }

    /// The bounds, and the high watermarks from just before them.
    static func afterHighWatermarks(of topic: String, _ query: RecordQuery, in environment: ClusterEnvironment)
        async throws -> (highWatermarks: [TopicPartition: Offset], bounds: ScanBounds)
    {
        let (client, patience) = (environment.client, environment.clock.milliseconds(of: .question))
        let all = try await client.partitions(of: topic, withinMilliseconds: patience)
        let highWatermarks = try await client.offsets(
            of: partitions(of: query, among: all), at: .latest, withinMilliseconds: patience)
        return (highWatermarks, try await ScanBounds(among: all, query, in: environment))
    }

    private static func partitions(of query: RecordQuery, among all: [TopicPartition]) throws -> [TopicPartition] {
        guard let index = query.partition.map(Int.init) else { return Array(all.prefix(partitionCountMax)) }
        guard all.indices.contains(index) else {
            throw TenancyRefusal.invalid(
                field: "partition", "has to be a number from 0 to \(all.count - 1)", validValue: "0")
        }
        return [all[index]]
    }

    private static func position(_ text: String?, _ field: String) throws -> ScanPosition? {
        guard let text else { return nil }
        guard let position = ScanPosition(text) else {
            throw TenancyRefusal.invalid(field: field, "is not a position that a scan has given", validValue: "")
        }
        return position
    }
}
