// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ClusterSecurity
internal import KafkaFrontEnd
internal import Metadata
internal import Primitives
internal import Restoring
internal import Settings
internal import Shard
internal import Tiering
internal import WireProtocol

/// A topic that can be restored.
private struct Restorable: Sendable {
    let folder: TierFolder
    var topic: TopicRemains
    /// Of a lost topic, the name of the life that has written it last.
    var clusterID: String
    var time: Timestamp
    /// Both are nil unless this cluster has deleted the topic.
    var tier: TierImage?
    var expiry: Timestamp?

    /// Takes the topic as a manifest describes it.
    init(_ folder: TierFolder, _ manifest: PartitionRemains.Adopted) {
        let outline = manifest.outline
        topic = TopicRemains(
            name: outline.name, id: .zero, partitionCount: Int32(clamping: outline.partitionCount),
            replicationFactor: Int16(clamping: outline.replicaCount), configs: outline.settings)
        (self.folder, clusterID, time) = (folder, outline.clusterID, manifest.writtenAt)
    }

    init?(deleted tier: TierImage, on shard: BrokerShard) {
        guard let retirement = tier.retirement, let remains = retirement.remains else { return nil }
        (folder, topic, clusterID, time) = (tier.folder, remains, "\(shard.node.clusterID)", retirement.time)
        (self.tier, expiry) = (tier, retirement.expiry(under: shard.configs.settings))
    }

    var message: Admin.RestorableTopic {
        .with {
            ($0.name, $0.folderID, $0.clusterID) = (topic.name, folder.id, ClusterLife.clusterID(in: clusterID))
            $0.topicID = tier == nil ? nil : topic.id
            ($0.time, $0.expiresAt, $0.partitionCount) = (time, expiry, topic.partitionCount)
            $0.byteCount = tier?.pointers().clampedSum(\.pointer.byteCount)
            $0.configs = topic.configs.sorted { $0.key < $1.key }.map { name, value in
                .with { ($0.name, $0.value) = (name, value) }
            }
        }
    }
}

/// Lists, restores and purges the deleted or lost topics in tiered storage.
struct RestoreService: RPCSubject {
    /// How long a purge waits for the janitor.
    private static let purgeMilliseconds: Int64 = 15_000

    let node: NodeHandle
    let host: RestoreHost

    func register(in methods: inout GuardedMethods) {
        // The caller needs alter on the cluster, because a deleted topic's rules are gone and another tenant may own
        // its name by now.
        methods.on(Admin.restorableList, .cluster(.alter)) { request, _ in try await restorableList(request) }
        let restoration = AccessNeeds<Admin.TopicRestoreRequest> {
            [.cluster(.alter), .creation(ofTopic: $0.newName.isEmpty ? $0.name : $0.newName)]
        }
        methods.on(Admin.topicRestore, restoration) { request, access in
            guard !request.ignoresPolicies || access.isUnlimited else { throw RPCError.noException(for: access.client) }
            return try await RestoreRoutes.explaining { try await topicRestore(request) }
        }
        methods.on(Admin.tierPurge, .cluster(.alter)) { request, _ in try await tierPurge(request) }
    }

    func restorableList(_ request: Admin.RestorableListRequest) async throws -> Admin.RestorableListResponse {
        var topics = await deletedTopics()
        if request.includesLost { topics += try await lostTopics(below: PartitionFolder.root) }
        topics.removeAll { !request.name.isEmpty && $0.topic.name != request.name }
        func precedes(_ left: Admin.RestorableTopic, _ right: Admin.RestorableTopic) -> Bool {
            (left.name, right.time, left.folderID) < (right.name, left.time, right.folderID)
        }
        let rows = topics.map(\.message).sorted(by: precedes)
        return try await Pager.answer(request) { next in
            .with { $0.fill(from: rows.drop { row in next.after.map { !precedes($0, row) } ?? false }) }
        }
    }

    func topicRestore(_ request: Admin.TopicRestoreRequest) async throws -> Admin.TopicRestoreResponse {
        let name = request.newName.isEmpty ? request.name : request.newName
        for given in [request.name, name] {
            if let problem = TopicName.problem(of: given) { throw RPCError(CreateTopicRefusal.illegalName(problem)) }
        }
        let tier = TopicSetting.isTiered.name
        if request.removedConfigs.contains(tier)
            || request.configs.contains(where: { $0.name == tier && Bool.read($0.value) != true })
        {
            throw RPCError(.invalidRequest, "\(tier) must stay true, because the records stay in the object store")
        }
        let image = await node.image()
        guard image.topic(named: name) == nil else {
            throw RPCError(
                .alreadyExists, "topic '\(name)' exists", remedy: "Restore under another name: --as NAME.")
        }
        let namesakes = try await restorables(named: request.name, request.folderID)
        var source = namesakes[0]
        var warnings = try await checkOwner(for: request, isDeleted: source.tier != nil, in: image)
        let query = FolderQuery(source.folder, partitionCount: Int(source.topic.partitionCount), known: source.tier)
        let partitions = try await node.tierObjects().remains(of: [query])[0].get()
        var topic = RemoteTopic(name, in: source.folder, partitions, configs: [:])
        if source.tier == nil, let newest = topic.newest { source = Restorable(source.folder, newest) }
        topic.configs = source.topic.configs.filter { !request.removedConfigs.contains($0.key) }
        for config in request.configs { topic.configs[config.name] = config.value }

        let service = TopicRestoreService(host)
        let origin = source.tier?.retirement.map { TopicRestoreService.Origin.deleted(source.topic.name, $0) }
        let plan = try await service.plan(topic, from: origin ?? .lost(cluster: source.clusterID), request)
        var created = try await submit(plan, plan.topic, of: source, request, validateOnly: true)
        try checkRetention(of: plan.topic, as: created, request)
        warnings += Self.warnings(of: source, among: namesakes.count, created)
        if !request.validateOnly {
            if let refusal = RPCError(refusing: plan.unaccepted, of: plan.verdict) { throw refusal }
            if !request.isReadOnly {
                try await StoreOwnerService(node: node).pursue(source.tier == nil ? .claim : .use)
            }
            created = try await submit(plan, try await service.prepare(plan), of: source, request, validateOnly: false)
        }
        return .with {
            ($0.source, $0.topic, $0.warnings) = (source.message, Admin.TopicOutcome(created), warnings)
            ($0.verdict, $0.unaccepted) = (plan.verdict, plan.unaccepted)
            $0.partitions = partitions.enumerated().map {
                Admin.TierPartition(name, PartitionIndex(Int32($0.offset)), $0.element.adopted?.pointer)
            }
        }
    }

    /// Refuses a store whose owner may be running. Undoing a deletion never takes the store from another cluster,
    /// because any tenant can ask a portal for that.
    ///
    /// - Returns: What the restore means for the owner, as sentences.
    private func checkOwner(
        for request: Admin.TopicRestoreRequest, isDeleted: Bool, in image: MetadataImage
    ) async throws(RPCError) -> [String] {
        let service = StoreOwnerService(node: node)
        let owner = try await service.pursue(.look)
        guard !request.isReadOnly else {
            // In a store without an owner record, the topic would make this cluster take the store for its own.
            guard owner.standing == .reader, !owner.clusterID.isEmpty else {
                throw RPCError(
                    .refused, "--read-only needs a store whose owner record names another cluster",
                    remedy: "Leave it out.")
            }
            return ["The objects stay those of cluster \(owner.clusterID). New records are not uploaded."]
        }
        if isDeleted {
            if let refusal = owner.refusal { throw refusal }
            return []
        }
        do {
            try await service.pursue(.rehearseClaim)
        } catch {
            var refusal = error
            if owner.standing == .reader { refusal.remedy += " To read its records meanwhile: --read-only" }
            throw refusal
        }
        return StoreOwnerService.warnings(ofClaimingFrom: owner, in: image)
    }

    func tierPurge(_ request: Admin.TierPurgeRequest) async throws -> Admin.TierPurgeResponse {
        // Another cluster may be using a topic that looks lost, so a name alone never selects one.
        let topics =
            request.folderID == nil
            ? await deletedTopics().filter { $0.topic.name == request.name }
            : try await restorables(named: request.name, request.folderID)
        guard !topics.isEmpty else {
            throw RPCError(
                .notFound, "this cluster keeps no deleted topic '\(request.name)'",
                remedy: "A topic of a lost cluster needs the --id that 'myelin tier list' shows.")
        }
        if let refusal = try await StoreOwnerService(node: node).pursue(.look).deletionRefusal { throw refusal }
        var response = Admin.TierPurgeResponse.with { $0.topics = topics.map(\.message) }
        guard !request.validateOnly else { return response }
        let kept = try await node.command(
            RemoveTiers(.discard, topics.map(\.folder.id), lost: topics.first { $0.tier == nil }?.folder))
        guard kept.count < topics.count else {
            throw RPCError(.refused, "'\(request.name)' has just been restored, or this cluster cannot tier topics")
        }
        response.topics.removeAll { kept.contains($0.folderID) }
        let objects = try await node.tierObjects()
        let prefixes = topics.filter { !kept.contains($0.folder.id) }.map(\.folder.prefix)
        let isRemoved = await StoreCheckService(node: node).within(milliseconds: Self.purgeMilliseconds) {
            for prefix in prefixes {
                while try await !objects.page(of: prefix, after: nil).isEmpty {
                    try await node.runtime.sleep(milliseconds: 200)
                }
            }
        }
        if case .success = isRemoved { response.isRemoved = true }
        return response
    }

    // MARK: Finding

    private func deletedTopics() async -> [Restorable] {
        await node.ask { shard, reply in reply(shard.image.tiers().compactMap { Restorable(deleted: $0, on: shard) }) }
    }

    private func lostTopics(below prefix: String) async throws -> [Restorable] {
        let image = await node.image()
        let found = try await node.tierObjects().folders(below: prefix) { image.tier(inFolder: $0.id) == nil }
        return found.map { Restorable($0.folder, $0.manifest) }
    }

    /// At least one topic, the newest first. The search widens only while it has found nothing. Its last step finds a
    /// topic that was once restored under another name, and so is in the folder of that name.
    private func restorables(named name: String, _ folder: TopicID?) async throws -> [Restorable] {
        var found = await deletedTopics().filter { $0.matches(name, folder) }
        for prefix in [PartitionFolder.prefix(name: name), PartitionFolder.root] where found.isEmpty {
            found = try await lostTopics(below: prefix).filter { $0.matches(name, folder) }
        }
        guard !found.isEmpty else { throw RPCError.notRestorable(name, folder) }
        return found.sorted { $0.time > $1.time }
    }

    // MARK: Restoring

    private func submit(
        _ plan: TopicRestorePlan, _ topic: RemoteTopic, of source: Restorable, _ request: Admin.TopicRestoreRequest,
        validateOnly: Bool
    ) async throws(RPCError) -> CreatedTopic {
        let kept = min(source.topic.replicationFactor, Int16(clamping: await node.image().brokers().count))
        var restore = RestoreTopic(
            source.folder, isDeleted: source.tier != nil, as: topic.name,
            replicationFactor: request.replicationFactor == 0 ? kept : request.replicationFactor,
            configs: topic.configs, pointers: topic.partitions.map(\.adopted?.pointer),
            lastEpoch: topic.partitions.map(\.lastEpoch).max() ?? .zero)
        (restore.validateOnly, restore.ignoresPolicies) = (validateOnly, request.ignoresPolicies)
        (restore.erasures, restore.isReadOnly) = (plan.erasures, request.isReadOnly)
        restore.formerCopies = plan.formerCopies.isEmpty ? nil : plan.formerCopies
        switch try await node.command(restore) {
        case .success(let created): return created
        case .failure(.topic(let refusal)): throw RPCError(refusal)
        case .failure(.inUse(let other)): throw RPCError(.alreadyExists, "it is restored already, as '\(other)'")
        case .failure(.noEpochLeft):
            throw RPCError(
                .refused, "an object in the topic's folder has a leader epoch that no cluster reaches",
                remedy: "Remove the objects whose names begin with ten digits.")
        case .failure(.discarded): throw RPCError(.notFound, "the topic's objects are being removed, or are gone")
        }
    }

    private static func warnings(
        of source: Restorable, among namesakeCount: Int, _ created: CreatedTopic
    ) -> [String] {
        var warnings: [String] = []
        if namesakeCount > 1 {
            warnings.append(
                "This is the newest of \(namesakeCount) topics of its name; 'myelin tier list' shows them all.")
        }
        if created.replicationFactor < source.topic.replicationFactor {
            warnings.append(
                "Its replication factor is \(created.replicationFactor), and was \(source.topic.replicationFactor).")
        }
        return warnings
    }

    /// The loss of most records needs the consent of a `retention.ms` in the request.
    private func checkRetention(
        of topic: RemoteTopic, as created: CreatedTopic, _ request: Admin.TopicRestoreRequest
    ) throws(RPCError) {
        let name = TopicSetting.retentionMilliseconds.name
        guard let retention = created.retention(name), !request.configs.contains(where: { $0.name == name }),
            case let share = topic.expiredPercentage(after: retention, at: node.runtime.wallClock), share > 50
        else { return }
        throw RPCError(
            .refused, "\(name)=\(retention) deletes \(share) % of the records at once",
            remedy: "Say how long they are to stay, such as: --set \(name)=-1")
    }
}

extension Restorable {
    fileprivate func matches(_ name: String, _ id: TopicID?) -> Bool {
        topic.name == name && id ?? folder.id == folder.id
    }
}

extension CreatedTopic {
    /// The value of `retention.ms` or `retention.bytes`; nil if it deletes nothing.
    fileprivate func retention(_ name: String) -> Int64? {
        func value(_ name: String) -> String? { configs.first { $0.name == name }?.value }
        let policy = CleanupPolicy.read(value(TopicSetting.cleanupPolicy.name))
        guard policy?.deletes == true, let limit = value(name).flatMap({ Int64($0) }), limit >= 0 else { return nil }
        return limit
    }
}

extension RPCError {
    fileprivate static func notRestorable(_ name: String, _ folder: TopicID?) -> RPCError {
        RPCError(
            .notFound,
            "the object store has no deleted or lost topic '\(name)'\(folder.map { " with id \($0)" } ?? "")",
            remedy: "'myelin tier list' shows what can be restored. A topic must have been tiered.")
    }
}

extension Admin.TopicRestoreRequest: AuditedCall {
    var auditedParts: [AuditedPart] {
        let details =
            ["from \(name)" + (folderID.map { " (\($0))" } ?? "")] + configs.map { "\($0.name)=\($0.value)" }
            + removedConfigs.map { "without \($0)" } + (ignoresPolicies ? ["policies ignored"] : [])
            + accepted.map { "accepting \($0)" } + (isReadOnly ? ["read-only"] : [])
        return [AuditedPart("topic:\(newName.isEmpty ? name : newName)", details.joined(separator: ", "))]
    }
}

extension Admin.TierPurgeRequest: AuditedCall {
    var auditedParts: [AuditedPart] { [AuditedPart("topic:\(name)", folderID.map { "\($0)" } ?? "")] }
}
