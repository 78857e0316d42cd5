// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import ClusterSecurity
internal import Metadata
internal import Primitives
internal import SchemaRegistry
internal import Settings
internal import Tiering
package import WireProtocol

/// Fills an empty cluster with what its object store has of a lost one.
///
/// The cluster is closed to clients from the first step to the last, and each step can be repeated. So an interrupted
/// restore is finished by running it again.
/// - SeeAlso: docs/contributing/decisions/0043-cluster-restore.md
package struct ClusterRestoreService {
    private static let recordsByteCountMax = 128 << 10
    private static let groupPositionCountMax = 2_000
    /// The metadata comes first, because the other parts of it refer to its topics.
    private static let parts: [SnapshotIndex.Kind] = [
        .metadata, .uploads, .credentials, .ends, .groups, .schemas, .keys, .erasures, .portal, .portalUsage,
    ]

    private let host: RestoreHost

    package init(_ host: RestoreHost) { self.host = host }

    package func restore(_ request: Admin.ClusterRestoreRequest) async throws -> Admin.ClusterRestoreResponse {
        if let repetition = try await repetition(of: request) { return repetition }
        let accountCount = try await checkEmptiness()
        // The store is read only once its owner is seen to have stopped.
        try await host.store.claimStore(validateOnly: true)
        var inventory = try await inventory(of: request.sourceClusterID)
        inventory.accountCount = accountCount
        let plan = ClusterPlan(inventory, accepting: request.accepted)
        if !request.validateOnly {
            if let refusal = RPCError(refusing: plan.consent.unaccepted, of: plan.verdict) { throw refusal }
            try await host.store.claimStore(validateOnly: false)
            guard await host.lifeName() != plan.lost.life else {
                throw RPCError(
                    .refused, "this cluster was created by an earlier release, and cannot be told from the lost one",
                    remedy: RPCError.wayToEmptyCluster)
            }
            // Seconds have passed, and what a client has written meanwhile would be replaced.
            guard try await checkEmptiness() <= accountCount else { throw RPCError.notEmpty("a new portal account") }
            try await carryOut(plan)
        }
        return .with {
            ($0.sourceClusterID, $0.verdict, $0.unaccepted) = (plan.lost.id, plan.verdict, plan.consent.unaccepted)
            $0.sourceLife = plan.lost.life
            $0.topics = plan.topics.map(\.remote.message)
            $0.parts = (plan.lost.index?.messages ?? []).filter { !$0.isEncrypted || plan.lost.isUnlocked }
        }
    }

    // MARK: Looking

    /// The answer if the restore has finished before, so that an installer can ask for it on every run.
    private func repetition(of request: Admin.ClusterRestoreRequest) async throws -> Admin.ClusterRestoreResponse? {
        let source = await host.cluster.image().life.restoredFrom
        guard !source.isEmpty else { return nil }
        guard StoredLives.matches(request.sourceClusterID, source) else {
            throw RPCError.notEmpty("been restored from \(source)")
        }
        return .with {
            $0.sourceClusterID = ClusterLife.clusterID(in: source)
            $0.sourceLife = source
            $0.wasRestored = true
        }
    }

    /// Users, ACLs, quotas and policies may exist, because a secure cluster needs some for its administrator. So may
    /// the rows that a portal writes at its first start.
    ///
    /// - Returns: The number of accounts in the portal.
    private func checkEmptiness() async throws -> Int {
        let image = try await host.cluster.imageOfMember()
        guard !image.isRestoring else { return 0 }
        guard image.restore == nil else { throw RPCError.notEmpty("been restored") }
        guard !image.hasWorkload else {
            let topic = image.topicsByName().first { InternalTopic(rawValue: $0.name) == nil }
            throw RPCError.notEmpty(topic.map { "the topic '\($0.name)'" } ?? "links, erasures or deleted topics")
        }
        if try await StateTopic(.schemas, in: image, on: host)?.schemaIDs().ids.hasGivenIDs == true {
            throw RPCError.notEmpty("schemas")
        }
        if try await StateTopic(.encryptionKeys, in: image, on: host)?.keys().isEmpty == false {
            throw RPCError.notEmpty("encryption keys")
        }
        var accountCount = 0
        try await StateTopic(.portal, in: image, on: host)?.forEachLive {
            if $0.key.array.starts(with: "account/".utf8) { accountCount += 1 }
        }
        return accountCount
    }

    private func inventory(of asked: String) async throws -> ClusterPlan.Inventory {
        let here = await host.cluster.image()
        let begun = here.isRestoring ? here.restore : nil
        if let begun, !StoredLives.matches(asked, begun.source) {
            throw RPCError(
                .refused, "the restore of cluster \(begun.source) has begun, and must be finished",
                remedy: RPCError.wayOutOfRestore)
        }
        let id = if let begun { begun.source } else { try await StoredLives(host).source(named: asked) }
        let lost = try await SnapshotFolder(of: id, on: host).lostCluster(Self.parts, pinned: begun?.snapshot)
        let found = try await host.store.folders { [image = lost.image] in image.tier(inFolder: $0.id)?.topic == nil }
        let rivals = Set(
            found.compactMap { lost.image.topic(named: $0.manifest.outline.name) }
                .compactMap { lost.image.tier(of: $0.id)?.folder })
        let namesakes = rivals.isEmpty ? [] : try await host.store.folders { rivals.contains($0) }
        let topics = LostTopics(of: lost, found, namesakes: namesakes, here: here)
        guard lost.index != nil || !topics.topics.isEmpty || begun != nil else {
            throw RPCError(.notFound, "the object store has nothing of cluster \(id) that can be read")
        }
        if asked.isEmpty, begun == nil, topics.topics.isEmpty,
            let other = topics.strangers.map(\.manifest.outline.clusterID).first(where: { $0 != id })
        {
            throw RPCError(
                .refused, "cluster \(id) had no topic, and the object store has topics of cluster \(other)",
                remedy: StoredLives.wayToChoose)
        }
        // Leaving those rules out would drop denies and ends, and a node of 0.6.0 cannot read them.
        if lost.image.security.hasEndingEntries, !here.supports(.accessExpiry) {
            throw RPCError(
                .refused, "ACLs that expire need level \(MetadataFeature.accessExpiry.level) of myelin.metadata",
                remedy: "Run 'myelin cluster upgrade --finalize' first.")
        }
        let queries = topics.queries(of: lost)
        let remains = zip(queries.map(\.folder.id), try await host.store.remains(of: queries))
        return ClusterPlan.Inventory(
            lost: lost, topics: topics, remains: Dictionary(remains) { $1 }, here: here, broker: host.cluster.broker,
            now: host.runtime.wallClock)
    }

    // MARK: Writing

    private func carryOut(_ plan: ClusterPlan) async throws {
        var numbers = host.runtime.randomNumbers()
        var restore = ClusterRestore(
            source: plan.lost.life, snapshot: plan.lost.index?.name.path ?? "", attempt: Int64(numbers.next() >> 12))
        try await submit(.begin(firstProducerID: plan.firstProducerID), of: restore)
        do {
            try await submit(plan.settings, of: restore)
            try await createTopics(plan, of: restore)
            try await fillStateTopics(plan)
            try await submit(plan.records, of: restore)
            for batch in plan.groups.batches(weighing: Self.groupPositionCountMax, \.positions.count) {
                // A consumer that had joined before the restore began is a member until its session ends.
                try await host.patiently(forMilliseconds: 90_000) { try await host.state.place(batch) }
            }
            restore.stage = plan.isWhole ? .whole : .partial
            try await submit(.finish, of: restore)
        } catch {
            var failure = error as? RPCError ?? RPCError(.storageFault, "\(error)")
            let state = "The cluster serves no client until the command is run again. " + RPCError.wayOutOfRestore
            failure.remedy = failure.remedy.isEmpty ? state : "\(state) \(failure.remedy)"
            throw failure
        }
    }

    private func createTopics(_ plan: ClusterPlan, of restore: ClusterRestore) async throws {
        let here = await host.cluster.image()
        var topics = (plan.stateTopics.map(\.topic) + plan.topics).filter { here.topic($0.id) == nil }
        for (place, sealed) in try await host.store.seal(topics.map(\.remote)).enumerated() {
            topics[place].remote = sealed
        }
        for batch in topics.map({ $0.restored(onBrokerCount: plan.brokerCount) }).commandBatches {
            try await submit(.topics(batch), of: restore)
        }
    }

    /// Nobody else writes meanwhile, so a topic's end tells how many records an interrupted run has written.
    private func fillStateTopics(_ plan: ClusterPlan) async throws {
        let folder = try await SnapshotFolder(of: plan.lost.life, on: host)
        for case (let restored, let kind?) in plan.stateTopics {
            guard let index = plan.lost.index else { break }
            let topic = StateTopic(restored.id, on: host)
            try await host.patiently {
                let end = try await topic.end()
                var appender = StateTopic.Appender(to: topic, at: end, skipping: end.rawValue)
                try await folder.forEachEntry(of: kind, in: index) { try await appender.add(SavedRecord(decoding: $0)) }
                try await appender.flush()
            }
        }
        if plan.lost.image.hasOpenErasures { _ = try await StateTopic(creating: .erasures, on: host) }
        let schemas = try await StateTopic(creating: .schemas, on: host)
        try await host.patiently {
            var appender = StateTopic.Appender(to: schemas, at: try await schemas.end())
            try await appender.add(
                SchemaIDs.record(reserving: plan.lost.schemas.reservation, at: host.runtime.wallClock))
            try await appender.flush()
        }
    }

    private func submit(_ records: [MetadataRecord], of restore: ClusterRestore) async throws {
        for batch in records.map(\.encoded.array).batches(weighing: Self.recordsByteCountMax, \.count) {
            try await submit(.records(batch), of: restore)
        }
    }

    private func submit(_ step: RestoreCluster.Step, of restore: ClusterRestore) async throws {
        switch try await host.patiently({ try await host.cluster.command(RestoreCluster(step, of: restore)) }) {
        case .success(let refusals):
            guard let (name, refusal) = refusals.min(by: { $0.key < $1.key }) else { return }
            throw RPCError(
                .refused, "topic '\(name)' cannot be restored: \(refusal.sentence)",
                remedy: "To continue without it: --accept topic:\(name)")
        case .failure(.notEmpty): throw RPCError.notEmpty("a new topic")
        case .failure(.superseded): throw RPCError(.refused, "another run of the restore has taken over")
        case .failure(let refusal): throw RPCError(.refused, "the controller refuses the restore: \(refusal)")
        }
    }
}

extension RPCError {
    package static let wayOutOfRestore =
        "A restore cannot be aborted. If it cannot finish, stop all nodes of this cluster, empty their data folders "
        + "and begin again; the object store keeps what the lost cluster has left."

    fileprivate static let wayToEmptyCluster =
        "To begin again without its data, stop all nodes, empty their folders, and install with the restore switch."

    fileprivate static func notEmpty(_ what: String) -> RPCError {
        RPCError(
            .refused, "this cluster is not empty: it has \(what)",
            remedy: "To keep what it has, restore single topics with 'myelin topic restore'. Otherwise delete its "
                + "topics with 'myelin topic delete'. " + wayToEmptyCluster)
    }

    /// The refusal of losses that the operator has not accepted; nil if there are none.
    package init?(refusing names: [String], of verdict: Admin.Verdict) {
        guard !names.isEmpty else { return nil }
        let shown = names.prefix(10)
        let all = verdict.checks.flatMap(\.flaws).filter { flaw in
            names.contains { $0 == flaw.name || $0.hasPrefix("set:\(flaw.kind):") }
        }
        let flaws = all.prefix(10)
        let more = names.count > shown.count || all.count > flaws.count ? " --dry-run shows more." : ""
        let accepting = shown.map { "--accept \($0)" }.joined(separator: " ")
        self.init(
            .refused, "nothing was restored: " + flaws.map(\.problem).joined(separator: "; "),
            remedy: ([flaws.first?.remedy ?? ""].filter { !$0.isEmpty } + [
                "To continue with the loss: \(accepting)\(more)"
            ])
            .joined(separator: " "))
    }
}
