// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import ClusterSecurity
internal import Governance
internal import Logging
internal import OrderedCollections
internal import Primitives
internal import Tenancy
internal import WireProtocol

/// Makes one cluster and the rows agree. A round compares only the topics and teams that have changed on either side,
/// and a seldom full comparison finds what that has missed.
struct Reconciler {
    /// A rule that differs for this long is not just part of a change that some portal is making.
    private static let grace = Duration.seconds(1)
    /// The most teams that a round repairs, so that a migration of all teams does not hold up new changes.
    private static let repairCountMax = 20
    /// Beyond this and a twentieth of the cluster, one listing of all topics is cheaper than a listing for each.
    private static let touchedCountMax = 200

    private let worker: PortalWorker
    private let environment: ClusterEnvironment
    private var metadata = MetadataFollower()
    private var rows: RowFollower
    /// What has yet to be compared.
    private var touched = TouchedNames()
    /// The teams whose rules differ, in the order of their repair.
    private var drifted: OrderedSet<String> = []
    private var full = FullComparison()
    private var protection: ProtectionWatch
    private var takeover: TopicID?

    init(worker: PortalWorker, environment: ClusterEnvironment) {
        rows = RowFollower(of: TouchedNames.rowKinds(with: worker.store.features))
        self.worker = worker
        self.environment = environment
        protection = ProtectionWatch(worker: worker, environment: environment)
    }

    mutating func round() async throws {
        try await readNews()
        if full.isDue(at: worker.clock.uptime, isNeeded: touched.isIncomplete) { try await compareAll() }
        var fault = full.fault
        do {
            if !touched.isEmpty { try await compareTouched() }
        } catch {
            // The differences that are known already are still repaired.
            fault = error
        }
        try await repair()
        if let fault { throw fault }
        try protection.checkNothingIsRefused()
        if touched.isIncomplete || !drifted.isEmpty { worker.alarm?.pollAgain() }
        worker.alarm?.wake(at: full.dueAt)
    }

    private mutating func readNews() async throws {
        touched.add(try await metadata.news(in: environment))
        let (names, follower) = try await worker.store.read { [rows, name = environment.name] stored in
            let news = try rows.news(in: stored)
            return (try TouchedNames(by: news, in: name, stored), news.follower)
        }
        rows = follower
        touched.add(names)
        touched.add(protection.due())
        if takeover != worker.store.standing.takeover {
            takeover = worker.store.standing.takeover
            touched.isIncomplete = true
        }
        if touched.topics.count > max(Self.touchedCountMax, Int(environment.health.info.topicCount) / 20) {
            touched = TouchedNames(teams: touched.teams, isIncomplete: true)
        }
    }

    /// A failure is kept for the end of the round, because it must not stop the other work.
    private mutating func compareAll() async throws {
        let (start, scope) = (worker.clock.uptime, AccessScope(environment: environment.name))
        do {
            let topics = try await environment.admin.topicsWithoutSizes()
            try await updateCatalogue(from: topics, among: nil, of: nil)
            let found = try await environment.access(in: scope)
            let drift = try await worker.provisioner.drift(of: found, in: scope)
            drifted.append(contentsOf: drift.teams)
            try await protection.review(topics, among: nil, of: nil)
            touched = TouchedNames()
            full.succeed(in: start..<worker.clock.uptime, comparing: topics.count + found.rules.count)
        } catch {
            if error is StandingBy || Task.isCancelled { throw error }
            full.fail(in: start..<worker.clock.uptime, with: error)
        }
    }

    private mutating func compareTouched() async throws {
        let (name, names) = (environment.name, touched.topics.sorted())
        var topics: [Admin.TopicSummary] = []
        for start in stride(from: 0, to: names.count, by: PortalWorker.batchCount) {
            topics += try await environment.admin.topicsWithoutSizes(
                Array(names[start...].prefix(PortalWorker.batchCount))
            ).filter { $0.error == nil }
        }
        let (teams, owners) = try await worker.store.read { [touched] rows in
            (
                try touched.teams.filter { try rows.find(Tenant.self, $0) != nil },
                try names.flatMap { try rows.access.teams(ofTopic: $0, in: name) }
            )
        }
        try await updateCatalogue(from: topics, among: touched.topics, of: teams.union(owners))
        let scopes =
            names.map { AccessScope(environment: name, topic: $0) }
            + teams.map { AccessScope(environment: name, team: $0) }
        for scope in scopes {
            drifted = OrderedSet(try await worker.provisioner.drift(in: scope, of: environment).teams).union(drifted)
        }
        try await protection.review(topics, among: touched.topics, of: teams.union(owners))
        touched = TouchedNames(isIncomplete: touched.isIncomplete)
    }

    /// Also closes what teams own to guests, and updates the reservations of storage topics.
    ///
    /// - Parameters:
    ///   - listed: Those of `names` that the cluster has.
    ///   - names: Nil for all topics.
    ///   - teams: Nil for all teams.
    private func updateCatalogue(
        from listed: [Admin.TopicSummary], among names: Set<String>?, of teams: Set<String>?
    ) async throws {
        let topics = listed.filter { !TopicNamespace.isPlatform($0.name) }
        let ids = Dictionary(topics.map { ($0.name, $0.topicID) }) { $1 }
        let outdated = try await worker.store.read { [name = environment.name] in
            try $0.catalogue.outdatedTopics(among: names, in: name, given: ids)
        }
        try await worker.provisioner.refresh(outdated, in: environment)
        try await worker.provisioner.reserve(teams: teams, topics: names, in: environment)
        try await worker.provisioner.reviewStorage(among: topics.map(\.name), of: teams, in: environment)
    }

    /// A team whose repair fails or has to wait goes to the end of the queue.
    private mutating func repair() async throws {
        guard !drifted.isEmpty else { return }
        let teams = Array(drifted.prefix(Self.repairCountMax))
        var earlier: [String: AccessChange] = [:]
        // A lasting fault is met again below.
        for team in teams { earlier[team] = try? await differences(of: team) }
        try await worker.clock.sleep(for: Self.grace)
        var fault: (any Error)?
        for team in teams {
            drifted.remove(team)
            do {
                if try await !repair(team, after: earlier[team]) { drifted.append(team) }
            } catch {
                drifted.append(team)
                fault = fault ?? error
            }
        }
        if let fault { throw fault }
    }

    /// Repairs a team only if a difference has outlasted the grace. Newer ones may belong to its next change.
    ///
    /// - Returns: False if the team has to be compared again.
    private func repair(_ team: String, after earlier: AccessChange?) async throws -> Bool {
        if let earlier {
            let present = try await differences(of: team)
            let lasting = present.subtracting(present.subtracting(earlier))
            guard !lasting.isEmpty else { return present.isEmpty }
        }
        return try await worker.service.tenants.repairAccess(of: team, in: environment)
    }

    private func differences(of team: String) async throws -> AccessChange {
        let scope = AccessScope(environment: environment.name, team: team)
        return try await worker.provisioner.drift(in: scope, of: environment).change
    }
}

/// Decides when the reconciler compares everything. The times are uptimes.
private struct FullComparison {
    /// Why the last one has failed; nil if it has not.
    private(set) var fault: (any Error)?
    private(set) var dueAt = Duration.zero
    /// A comparison that is needed early waits until then, so that it takes a bounded share of a CPU.
    private var restsUntil = Duration.zero

    func isDue(at now: Duration, isNeeded: Bool) -> Bool { now >= (isNeeded ? restsUntil : dueAt) }

    /// - Parameter count: Of the topics and ACLs.
    mutating func succeed(in time: Range<Duration>, comparing count: Int) {
        fault = nil
        restsUntil = Self.endOfRest(after: time)
        dueAt = max(restsUntil, time.upperBound + min(max(.milliseconds(40 * count), .seconds(60)), .seconds(3_600)))
    }

    mutating func fail(in time: Range<Duration>, with error: any Error) {
        fault = error
        restsUntil = Self.endOfRest(after: time)
        dueAt = restsUntil
    }

    private static func endOfRest(after time: Range<Duration>) -> Duration {
        time.upperBound + min((time.upperBound - time.lowerBound) * 10, .seconds(60))
    }
}

extension AccessDrift {
    /// The teams whose rules differ.
    fileprivate var teams: [String] { Set(change.principals.compactMap(AccessScope.team(of:))).sorted() }
}
