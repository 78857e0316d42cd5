// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy

// Stores what workers say. Several portals do this at once, and only the first changes anything.
extension Connectors<Draft> {
    /// Connect lists a new connector only once it has assigned it.
    private static var startMilliseconds: Int64 { 30_000 }

    /// Stores a registered worker's answer about all its connectors.
    ///
    /// - Returns: The failed connectors that the caller has to restart now.
    public mutating func record(_ seen: [ConnectorStatus], from worker: ConnectWorker, askedAt: Timestamp) throws
        -> [String]
    {
        guard var health = try status(of: worker, becoming: .running, askedAt: askedAt) else { return [] }
        health.storageUser = worker.application ?? health.storageUser
        let managed = try list(of: worker.tenant, in: worker.environment)
        let names = Set(managed.map(\.name))
        // One that is managed and has no row was deleted while the worker answered.
        let direct = seen.filter { !$0.isManaged && !names.contains($0.name) }.prefix(ConnectorStatus.countMax)
        let settled = try managed.filter {
            try !$0.isBusy(at: now) && !isOutdated(askedAt, by: $0.changedAt)
                && !mayHaveFailedBeforeSave($0, among: seen)
        }
        var due: [String] = []
        for var status in direct + (try settled.map { try self.status(of: $0, among: seen) }) {
            status.worker = health.storageUser
            guard var next = try continued(status, askedAt: askedAt) else { continue }
            let restarts =
                next.isManaged && next.state == .failed && next.restarts.maybeRestart(failedSince: next.since, at: now)
            if restarts { due.append(next.name) }
            if restarts || next.since == now { health.changedAt = now }
            try store(next, askedAt: askedAt)
        }
        let known = try statuses(of: worker.tenant, in: worker.environment).filter(\.isRegistered)
        try noteDeletions(among: known, keeping: names.union(direct.map(\.name)), askedAt: askedAt)
        try store(health)
        return due
    }

    public mutating func record(fault: String, of worker: ConnectWorker, askedAt: Timestamp) throws {
        guard var health = try status(of: worker, becoming: .unreachable, askedAt: askedAt) else { return }
        health.cause = fault
        try store(health)
    }

    /// Stores all connectors that a worker's storage topics have, unless they prove to be the registered worker's.
    public mutating func record(_ seen: [ConnectorStatus], in storage: WorkerStorage, askedAt: Timestamp) throws {
        guard try find(Tenant.self, storage.tenant) != nil else { return }
        let known = try statuses(of: storage.tenant, in: storage.environment)
        let own = known.filter { !$0.isRegistered && $0.worker == storage.user }
        var seen = seen
        if let worker = try worker(of: storage.tenant, in: storage.environment),
            worker.application ?? storage.user == storage.user
        {
            var health = try status(of: worker)
            let reported = Set(known.filter { $0.isRegistered && $0.process != nil }.map { [$0.name, $0.process] })
            if health.storageUser == nil, seen.contains(where: { reported.contains([$0.name, $0.process]) }) {
                health.storageUser = storage.user
                put(health)
            }
            guard health.storageUser != storage.user else { return try forget(own) }
            let managed = health.storageUser == nil ? try list(of: worker.tenant, in: worker.environment) : []
            seen.removeAll { status in managed.contains { $0.name == status.name } }
        }
        for status in seen {
            if let next = try continued(status, askedAt: askedAt) { try store(next, askedAt: askedAt) }
        }
        try noteDeletions(among: own, keeping: Set(seen.map(\.name)), askedAt: askedAt)
    }

    /// After a person has changed a connector, its restarts begin with the shortest delay again.
    public mutating func noteChange(of connector: Connector) throws {
        guard let worker = try worker(of: connector.tenant, in: connector.environment) else { return }
        var health = try status(of: worker)
        health.changedAt = now
        put(health)
        guard var status = try status(of: connector) else { return }
        status.restarts = RestartBackoff()
        status.outcomes = nil
        status.askedAt = now
        if status.state == .failed { status.since = now }
        put(status)
    }

    /// Removes the rows and notices of connectors that the portal can no longer see.
    public mutating func forget(_ statuses: [ConnectorStatus]) throws {
        for status in statuses {
            delete(status)
            for key in [status.noticeKey, status.healthNoticeKey, status.riskNoticeKey] { try draft.notices.end(key) }
        }
    }

    mutating func forgetStatuses(of worker: ConnectWorker) throws {
        try forget(statuses(of: worker.tenant, in: worker.environment).filter(\.isRegistered))
        guard let health = try find(WorkerStatus.self, worker.id) else { return }
        delete(health)
        try draft.notices.end(health.noticeKey)
    }

    mutating func noteDeletion(of status: ConnectorStatus) throws {
        try forget([status])
        try tellOfSlot(leftBy: status)
    }

    private mutating func noteDeletions(among known: [ConnectorStatus], keeping names: Set<String>, askedAt: Timestamp)
        throws
    {
        for status in known where !names.contains(status.name) && !isOutdated(askedAt, by: status.askedAt) {
            try noteDeletion(of: status)
        }
    }

    /// A failure that is first seen just after a save may quote the former secrets, until Connect replaces the tasks.
    private func mayHaveFailedBeforeSave(_ connector: Connector, among seen: [ConnectorStatus]) throws -> Bool {
        guard now < connector.changedAt.advanced(byMilliseconds: Self.startMilliseconds),
            let earlier = try status(of: connector), earlier.state != .failed, earlier.since < connector.changedAt
        else { return false }
        return try status(of: connector, among: seen).state == .failed
    }

    /// A time in the future comes from a wrong clock, and must not freeze a row.
    private func isOutdated(_ askedAt: Timestamp, by news: Timestamp) -> Bool { askedAt < news && news <= now }

    /// Nil if the registration or the state has changed since the question.
    private func status(of worker: ConnectWorker, becoming state: ConnectorState, askedAt: Timestamp) throws
        -> WorkerStatus?
    {
        guard try find(ConnectWorker.self, worker.id) == worker else { return nil }
        var health = try status(of: worker)
        guard health.state != state else { return health }
        guard !isOutdated(askedAt, by: health.since) else { return nil }
        health.state = state
        health.since = now
        health.cause = nil
        return health
    }

    private func status(of connector: Connector, among seen: [ConnectorStatus]) throws -> ConnectorStatus {
        var status = seen.first { $0.name == connector.name } ?? status(ofAbsent: connector)
        status.isManaged = true
        // A source is created stopped, and Connect reports its start a little later.
        if status.state == .stopped, connector.direction == .source,
            now < connector.createdAt.advanced(byMilliseconds: Self.startMilliseconds),
            try self.status(of: connector)?.state ?? .starting == .starting
        {
            status.state = .starting
        }
        return status
    }

    private func status(ofAbsent connector: Connector) -> ConnectorStatus {
        var status = ConnectorStatus(
            connector.name, of: connector.tenant, in: connector.environment, worker: nil, isRegistered: true)
        status.direction = connector.direction
        status.system = connector.system
        status.take(config: connector.config)
        let isNew = now < connector.changedAt.advanced(byMilliseconds: Self.startMilliseconds)
        status.state = isNew ? .starting : .missing
        status.cause = isNew ? nil : "The worker does not have it. Save it again with its secrets, or delete it."
        return status
    }

    /// What was seen, with the history of the stored row; nil if that row is newer.
    private func continued(_ seen: ConnectorStatus, askedAt: Timestamp) throws -> ConnectorStatus? {
        var next = seen
        next.since = now
        if let earlier = try find(ConnectorStatus.self, seen.id) {
            guard !isOutdated(askedAt, by: earlier.askedAt) else { return nil }
            next.askedAt = earlier.askedAt
            next.checkError = earlier.checkError
            next.outcomes = earlier.outcomes
            next.risks = earlier.risks
            next.topics += earlier.topics
            next.keepSecrets(hiddenIn: earlier)
            if next.direction == nil {
                // Connect deletes a connector's settings before its state.
                next.direction = earlier.direction
                next.slot = next.slot ?? earlier.slot
            }
            if earlier.state == next.state {
                next.since = earlier.since
                next.progress = earlier.progress
            }
            let isSteady = next.state == .running && next.hasLasted(seconds: RestartBackoff.steadySeconds, at: now)
            if !isSteady { next.restarts = earlier.restarts }
        }
        next.topics = Array(Set(next.topics).sorted().prefix(ConnectorStatus.topicCountMax))
        return next
    }

    private mutating func store(_ status: ConnectorStatus, askedAt: Timestamp) throws {
        try tell(of: status)
        guard try find(ConnectorStatus.self, status.id) != status else { return }
        var status = status
        status.askedAt = askedAt
        put(status)
    }

    private mutating func store(_ health: WorkerStatus) throws {
        try tell(of: health)
        if try find(WorkerStatus.self, health.id) != health { put(health) }
    }
}
