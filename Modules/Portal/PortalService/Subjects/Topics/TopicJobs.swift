// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import ClusterSecurity
internal import Governance
internal import Logging
internal import Primitives
internal import RowStore
internal import Tenancy
internal import WireProtocol

extension Job {
    /// Lists the columns of masked change streams in JSON, and masks those that may have been renamed.
    package static let columnWatch = Job("columns", seconds: 2, in: .eachEnvironment, needs: .account) {
        var watch = ColumnWatch(worker: $0, environment: $1)
        return { _ in try await watch.round() }
    }
    .paced(.vigilant)

    /// Follows the topics that clients create and delete, and repairs the access rules and the protection that differ
    /// from the rows.
    package static let reconciliation = Job("reconciliation", seconds: 2, in: .eachEnvironment, needs: .account) {
        worker, environment in
        var reconciler = Reconciler(worker: worker, environment: environment)
        return { _ in try await reconciler.round() }
    }
    .paced(.vigilant)

    /// Finds the storage topics of Kafka Connect whose names the portal has not handed out, and withholds them.
    package static let storageTopics = Job("storage topics", seconds: 2, in: .eachEnvironment, needs: .account) {
        worker, environment in
        var watch = StorageWatch(worker: worker, environment: environment)
        return { _ in try await watch.round() }
    }
}

/// Compares one cluster with the rows.
private struct Reconciler {
    /// All that a comparison depends on.
    private struct Inputs: Equatable {
        var topics: [String: TopicID]
        var access: FoundAccess
        var rowsPosition: Int64
    }

    /// Changes whenever the inputs may have, and costs no list of topics.
    private struct Version: Equatable {
        /// Tells the brokers apart, of which one may lag behind another.
        var brokerStartedAt: Timestamp
        var metadataOffset: Offset
        var rowsPosition: Int64
    }

    /// A rule that differs for this long is not just part of a change that some portal is making.
    private static let grace = Duration.seconds(1)
    /// In a large cluster the job rests ten times as long as it has compared, up to this.
    private static let restMax = Duration.seconds(20)

    let worker: PortalWorker
    let environment: ClusterEnvironment
    /// The inputs that were last found to agree.
    private var agreed: Inputs?
    /// The version of the last round, if that has left nothing to do.
    private var settled: Version?
    private var mayAskVersion = true
    private var isWaitingForLevel = false
    private var protection: ProtectionWatch

    init(worker: PortalWorker, environment: ClusterEnvironment) {
        self.worker = worker
        self.environment = environment
        protection = ProtectionWatch(worker: worker, environment: environment)
    }

    mutating func round() async throws -> Duration {
        let version = try await version()
        if let version, version == settled, protection.isSettled { return .zero }
        settled = nil
        let start = worker.clock.uptime
        let topics = try await environment.admin.topicsWithoutSizes()
        let drifted = try await compare(topics.filter { !TopicNamespace.isPlatform($0.name) })
        let comparing = worker.clock.uptime - start
        if !drifted.isEmpty { try await worker.clock.sleep(for: Self.grace) }
        for user in drifted.sorted() { try await worker.service.tenants.repairAccess(of: user, in: environment) }
        let resumed = worker.clock.uptime
        try await protection.review(topics)
        if agreed != nil, try await self.version() == version { settled = version }
        return min((comparing + worker.clock.uptime - resumed) * 10, Self.restMax)
    }

    /// Nil if the brokers do not tell this portal their state. Each round then compares everything.
    private mutating func version() async throws -> Version? {
        guard mayAskVersion else { return nil }
        let position = try await worker.store.read { try $0.positionBesidesHeartbeats() }
        do throws(RPCError) {
            let state = try await environment.admin.brokerState()
            return Version(brokerStartedAt: state.startedAt, metadataOffset: state.imageOffset, rowsPosition: position)
        } catch {
            guard error.reason == "CLUSTER_AUTHORIZATION_FAILED" else { throw error }
            mayAskVersion = false
            return nil
        }
    }

    /// Updates the catalogue, and returns the users whose rules differ.
    private mutating func compare(_ topics: [Admin.TopicSummary]) async throws -> Set<String> {
        let (name, scope) = (environment.name, AccessScope(environment: environment.name))
        let inputs = Inputs(
            topics: Dictionary(topics.map { ($0.name, $0.topicID) }) { $1 },
            access: try await environment.access(in: scope),
            rowsPosition: try await worker.store.read { try $0.positionBesidesHeartbeats() })
        guard inputs != agreed else { return [] }
        let outdated = try await worker.store.read { try $0.catalogue.outdatedTopics(in: name, given: inputs.topics) }
        try await worker.provisioner.refresh(outdated, in: environment)
        try await worker.provisioner.reviewStorage(among: topics.map(\.name), in: environment)
        let drift = try await worker.provisioner.drift(of: inputs.access, in: scope)
        if !drift.unsupported.isEmpty, !isWaitingForLevel {
            worker.service.logger.warning(
                "cluster '\(name)' cannot bind ACLs to topics until its metadata level is raised")
        }
        isWaitingForLevel = !drift.unsupported.isEmpty
        agreed = outdated.isEmpty && drift.isSettled ? inputs : nil
        return Set((drift.missing + drift.surplus).map(\.entry.principal.name))
    }
}
