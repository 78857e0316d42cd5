// SPDX-License-Identifier: Apache-2.0

public import AdminClient
public import MyelinClient
public import Primitives
public import Usage

/// The usage of all environments, past and present, from this portal's indexes and from the archive.
///
/// An environment that is down or has left the settings still has its stored usage here.
public final class UsageSources: Sendable {
    /// Selects among the flows that one file has of one environment.
    public typealias FlowQuery =
        @Sendable (_ environment: String, _ select: (UsageRows.Selection) throws -> [Flow]) throws -> [Flow]

    /// One environment's index at the time of a call.
    private struct Index {
        var environment: String
        var copy: UsageCopy
        var file: UsageIndex
        var isUnreachable = false

        func read<Value: Sendable>(_ body: @escaping @Sendable (UsageRows) throws -> Value) async throws -> Value {
            try await copy.read(file, body)
        }

        func stretches() async throws -> [Stretch] {
            try await read { [environment] in try $0.stretches(of: environment) }
        }
    }

    /// An open day is uploaded again after this long for each of its parts, so that large clusters do it seldom.
    private static let pauseMillisecondsPerPart: Int64 = 180_000
    private static let pauseMilliseconds: ClosedRange<Int64> = 2_000...3_600_000

    private let followers: [(environment: String, follower: UsageFollower)]
    /// The files that environments have left which are no longer in the settings.
    private let removed: [(environment: String, copy: UsageCopy)]
    private let archive: UsageArchive
    private let report: @Sendable (String) -> Void

    /// - Parameters:
    ///   - followers: Of the environments in the settings.
    ///   - removed: The index files of other environments.
    ///   - client: Of the portal's home cluster, as is `admin`.
    ///   - report: Receives what cannot be read, and why.
    public init(
        _ followers: [(environment: String, follower: UsageFollower)], removed: [(environment: String, path: String)],
        archivePath: String, client: MyelinClient, admin: AdminClient, report: @escaping @Sendable (String) -> Void
    ) {
        self.followers = followers
        self.removed = removed.map { ($0, UsageCopy(path: $1)) }
        self.report = report
        archive = UsageArchive(path: archivePath, client: client, admin: admin, report: report)
    }

    // MARK: Following

    /// Begins to follow the archive.
    public func start() async { await archive.start() }

    /// Follows one environment's reports until they must be read anew, an error occurs or the task is cancelled.
    ///
    /// - Parameter handovers: Gives those of some days.
    public func follow(
        _ follower: UsageFollower, at now: Timestamp,
        handovers: @escaping @Sendable (ClosedRange<Day>) async throws -> Handovers
    ) async throws {
        let archived: @Sendable () async throws -> [Stretch] = { [archive] in
            try await archive.catchUp()
            return try await archive.read { try $0.stretches() }
        }
        try await follower.follow(
            in: UsageContext(handovers: handovers, archived: archived, skipped: report, startedAt: now))
    }

    /// Call this after each change of the home cluster's metadata, by which the archive's topic may have appeared.
    public func noteMetadataChange() async { await archive.noteMetadataChange() }

    /// Grows after an index or the archive has changed, and when a cluster's reports stop or start arriving.
    public var changeCount: Int { followers.reduce(archive.changeCount) { $0 + $1.follower.changeCount } }

    /// Closes the archive and the files of removed environments.
    public func close() async throws {
        try await archive.close()
        for (_, copy) in removed { try await copy.close() }
    }

    // MARK: Reading

    /// - Throws: `UsageUnavailable` while an index is being built, as do the other reads.
    public func coverage() async throws -> Coverage { try await coverage(of: try await indexes()) }

    /// The coverage after everything has been read that the archive and the clusters that answer have now.
    public func coverageAfterCatchingUp() async throws -> Coverage {
        try await archive.catchUp()
        var indexes = try await indexes()
        for (position, (_, follower)) in followers.enumerated() where !indexes[position].isUnreachable {
            try await follower.catchUp()
            indexes[position].file = try await follower.stored().index
        }
        return try await coverage(of: indexes)
    }

    /// The flows of `days` that `query` selects, by environment.
    public func flows(in days: ClosedRange<Day>, _ query: @escaping FlowQuery) async throws -> [String: [Flow]] {
        let indexes = try await indexes()
        let own = try await stretches(of: indexes).filter { days.contains($0.day) }
        let configured = followers.map(\.environment)
        // Choosing and reading in one snapshot means that no chosen stretch is deleted in between.
        var (chosen, flows) = try await archive.read { rows in
            let chosen = Coverage(of: own + (try rows.stretches(in: days)), configured: configured).stretches
            var flows: [String: [Flow]] = [:]
            for (name, stretches) in Dictionary(grouping: chosen.filter { $0.digest != nil }, by: \.environment) {
                flows[name] = try query(name, try rows.flows(of: stretches))
            }
            return (chosen, flows)
        }
        chosen.removeAll { $0.digest != nil }
        for index in indexes {
            let name = index.environment
            let days = chosen.filter { $0.environment == name }.map(\.day).byNumber
            guard !days.isEmpty else { continue }
            flows[name, default: []] += try await index.read { rows in
                try query(name) { try FlowTable.byDay.flows(of: $0, on: days, in: rows.database) }
            }
        }
        return flows
    }

    /// The contacts of some topics, by environment. The archive has none.
    public func contacts(ofTopics topics: [String: Set<String>]) async throws -> [String: [Contact]] {
        var contacts: [String: [Contact]] = [:]
        for index in try await indexes() {
            guard let names = topics[index.environment] else { continue }
            contacts[index.environment] = try await index.read { rows in
                try names.flatMap { try rows.contacts(of: .topic($0)) }
            }
        }
        return contacts
    }

    private func coverage(of indexes: [Index]) async throws -> Coverage {
        Coverage(
            of: try await stretches(of: indexes) + archive.read { try $0.stretches() },
            configured: followers.map(\.environment),
            unreachable: Set(indexes.filter(\.isUnreachable).map(\.environment)))
    }

    private func stretches(of indexes: [Index]) async throws -> [Stretch] {
        var stretches: [Stretch] = []
        for index in indexes { stretches += try await index.stretches() }
        return stretches
    }

    /// Those of `followers` in their order, then those of `removed`.
    private func indexes() async throws -> [Index] {
        var indexes: [Index] = []
        for (name, follower) in followers {
            let (file, isCurrent) = try await follower.stored()
            indexes.append(Index(environment: name, copy: follower.copy, file: file, isUnreachable: !isCurrent))
        }
        for (name, copy) in removed {
            indexes.append(Index(environment: name, copy: copy, file: try await copy.stored()))
        }
        return indexes
    }

    // MARK: Archiving

    /// Uploads the days of which this portal knows more than the archive, and deletes the stretches that they replace.
    ///
    /// - Returns: False if the archive still lacks something, which a later call uploads.
    @discardableResult
    public func archive(at now: Timestamp) async throws -> Bool {
        var known: [Stretch] = []
        let copies = followers.map { ($0.environment, $0.follower.copy) } + removed.map { ($0.environment, $0.copy) }
        for (name, copy) in copies {
            let index = Index(environment: name, copy: copy, file: try await copy.stored())
            let kept = try await index.stretches().filter { $0.day.distance(to: Day(now)) <= Stretch.keptDayCount }
            for stretch in try await due(kept, at: now) { try await upload(stretch, from: index, at: now) }
            known += kept
        }
        let (archived, deletions) = try await archive.read { rows in
            let archived = try rows.stretches()
            let deletions = try archived.superseded.flatMap {
                ArchiveRecord.deleting($0, partCount: try rows.partCount(of: $0))
            }
            return (Dictionary(grouping: archived, by: \.day), deletions)
        }
        try await archive.write(deletions)
        return known.allSatisfy { stretch in archived[stretch.day, default: []].contains { $0.covers(stretch) } }
    }

    private func upload(_ stretch: Stretch, from index: Index, at now: Timestamp) async throws {
        // Another portal may just have uploaded it.
        try await archive.catchUp()
        guard try await !due([stretch], at: now).isEmpty else { return }
        // The index has moved on meanwhile, and the description must come from the same snapshot as the flows.
        let records = try await index.read { rows -> [ArchiveRecord] in
            // A day with only some of its transfers would pass for a complete one.
            if stretch.hasTransfers, try !rows.offsetsWithoutTransfers().isEmpty { return [] }
            return try rows.stretches(of: stretch.environment).filter { $0.day == stretch.day }.flatMap {
                ArchiveRecord.storing($0, flows: try rows.flows(of: .all, in: $0.day...$0.day))
            }
        }
        try await archive.write(records)
    }

    /// The stretches that the archive lacks, except those of open days of which it has a recent copy.
    private func due(_ stretches: [Stretch], at now: Timestamp) async throws -> [Stretch] {
        try await archive.read { rows in
            let archived = Dictionary(grouping: try rows.stretches(), by: \.day)
            return try stretches.filter { stretch in
                let copies = archived[stretch.day] ?? []
                guard !copies.contains(where: { $0.covers(stretch) }) else { return false }
                guard !stretch.isFinal, let earlier = copies.first(where: stretch.covers) else { return true }
                let pause = Int64(try rows.partCount(of: earlier) - 1) * Self.pauseMillisecondsPerPart
                let bounded = min(max(pause, Self.pauseMilliseconds.lowerBound), Self.pauseMilliseconds.upperBound)
                return earlier.times.upperBound.advanced(byMilliseconds: bounded) <= now
            }
        }
    }
}
