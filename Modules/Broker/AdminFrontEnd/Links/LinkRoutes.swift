// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import Erasing
internal import KafkaFrontEnd
internal import Linking
internal import Metadata
internal import Primitives
internal import Restoring
internal import Shard
internal import WireProtocol

/// Links and erasure on a running broker.
struct LinkRoutes: RPCSubject {
    let adapter: BrokerAdapter
    let observer: NodeObserver

    var links: LinkHost { LinkHost(in: adapter, adapter, runtime, keeper: observer.linkKeeper) }
    var erasures: ErasureService { ErasureService(in: adapter, runtime) }

    private var runtime: SystemRuntime { adapter.node.runtime }

    func start() {
        let host = ShardErasure(
            shards: adapter.node.shards, broker: adapter.broker, restores: adapter.restores, peers: observer.peers)
        let backup = BackupCheck(
            of: host, erasures,
            asking: [
                { try await host.restores.placeForgottenErasures() },
                { [links] in try await links.missedErasures() },
            ])
        observer.eraser.start(on: host, runtime, checking: OldFolderCheck(of: host, erasures), backup)
        observer.linkKeeper.start(on: links)
    }

    /// What the links of other clusters call here. A Kafka port serves no other admin method, because operators open it
    /// to far more clients than the RPC port.
    static let carriedMethods: [MethodID] = [
        Admin.copyAnnounce.id, Admin.successionList.id, Admin.linkSupersede.id, Admin.linkFailback.id,
        Admin.quotaList.id, Admin.userExport.id, Admin.securityDescribe.id, Admin.shareExport.id,
        Admin.registry.id, Admin.erasureList.id, Admin.erasureOrders.id, Admin.erasureConfirm.id,
        Admin.erasureRepeat.id, Admin.userList.id,
    ]

    func register(in methods: inout GuardedMethods) {
        let host = self.links
        let (links, standby) = (LinkService(host), StandbyService(host))
        let (takeovers, succession) = (TakeoverService(host), SuccessionService(host))
        methods.on(Admin.linkStatus, .cluster(.describe)) { request, _ in
            try await Pager.answer(request) { next in
                var page = try await LinkStatusService(host).status(next)
                page.fill(from: page.rows, hasMore: page.hasMore)
                return page
            }
        }
        methods.on(Admin.linkCreate, .cluster(.alter)) { request, _ in
            try RequestLimits.requireSome(request.topics, "topic")
            return try await links.create(request).fittingMessage()
        }
        methods.on(Admin.linkAlter, .cluster(.alter)) { request, _ in try await links.alter(request).fittingMessage() }
        let reservation = FailoverReservation(adapter.restores)
        methods.on(Admin.linkDelete, .cluster(.alter)) { request, _ in
            try await reservation.reservingIDs(of: request.name, \.warnings) { try await links.delete(request) }
                .fittingMessage()
        }
        methods.on(Admin.linkForget, .cluster(.alter)) { request, _ in try await links.forget(request).fittingMessage()
        }
        methods.on(Admin.linkDrill, .cluster(.alter)) { request, _ in try await DrillService(host).drill(request) }
        methods.on(Admin.linkTakeOver, .cluster(.alter)) { request, _ in
            try await reservation.reservingIDs(of: request.link, isPlanned: request.isPlanned, \.warnings) {
                try await takeovers.takeOver(request)
            }.fittingMessage()
        }
        methods.on(Admin.linkFailback, .cluster(.alter)) { request, _ in
            try await FailbackService(host).failBack(request).fittingMessage()
        }
        methods.on(Admin.portalReport, .cluster(.alter)) { try await standby.portalReport($0, from: $1.client) }

        // What the links of other clusters call.
        methods.on(Admin.linkSupersede, .cluster(.alter)) { request, _ in try await succession.supersede(request) }
        methods.on(Admin.successionList, .nothing) { request, access in
            var response = await succession.list(request)
            access.keepDescribable(&response.topics, .topic, \.name)
            return response
        }
        methods.on(Admin.copyAnnounce, .nothing) { request, access in
            try await adapter.restores.savingCopies(of: request) { try await standby.copyAnnounce(request, by: access) }
        }
        // A caller with this right could set any user's password anyway.
        methods.on(Admin.userExport, .cluster(.alter)) { await standby.userExport($0, to: $1.client) }
        methods.on(Admin.shareExport, .nothing) { request, access in
            try RequestLimits.check(request.groupIDs, "group")
            return await ShareExportService(node: adapter.node).export(request, to: access)
        }

        // What the other brokers call.
        methods.on(Admin.erasureVouch, .cluster(.clusterAction)) { request, _ in
            guard case .settled = observer.eraser.backupStatus else { return Admin.ErasureVouchResponse() }
            let asker = await adapter.node.image().broker(request.broker)
            return .with { $0.vouches = asker?.incarnation.description == request.incarnation }
        }
        methods.on(Admin.mirrorProgress, .cluster(.clusterAction)) { request, _ in
            let rows = await adapter.ownMirrorProgress(request).partitions.sorted {
                ($0.topic, $0.partition) < ($1.topic, $1.partition)
            }
            return try await Pager.answer(request) { next in
                .with { $0.fill(from: rows.drop { next.after?.precedes($0.topic, $0.partition) == false }) }
            }
        }
        methods.on(Admin.linkDuties, .cluster(.clusterAction)) { request, _ in
            try await DutyService(host).answer(request)
        }
        methods.on(Admin.linkOffsets, .cluster(.clusterAction)) { request, _ in
            try RequestLimits.check(request.groups.map(\.groupID), "group")
            return await LinkOffsetsService(host).commit(request)
        }
    }
}

// MARK: What the audit log says

extension Admin.LinkDrillRequest: AuditedCall {
    var auditedParts: [AuditedPart] { [AuditedPart("link:\(name)")] }
}

extension Admin.LinkCreateRequest: AuditedCall {
    var auditedParts: [AuditedPart] {
        .link(
            name,
            [
                ("source", source), ("properties", [propertiesPath]), ("topics", topics), ("except", exclusions),
                ("prefix", [prefix]), ("with", includesPortal ? [Link.Part.portal.rawValue] : []),
                ("without", omittedParts), ("settings", mirrorSettings),
            ])
    }
}

extension Admin.LinkAlterRequest: AuditedCall {
    var auditedParts: [AuditedPart] {
        .link(
            name,
            [
                ("state", isPaused.map { [$0 ? "paused" : "active"] } ?? []), ("source", source),
                ("properties", propertiesPath.map { [$0.isEmpty ? "none" : $0] } ?? []), ("topics added", addedTopics),
                ("topics removed", removedTopics), ("exclusions added", addedExclusions),
                ("exclusions removed", removedExclusions), ("with", addedParts), ("without", removedParts),
                ("accepted", accepted),
                ("settings", addedMirrorSettings), ("settings removed", removedMirrorSettings),
            ])
    }
}

extension Admin.LinkDeleteRequest: AuditedCall {
    var auditedParts: [AuditedPart] { .link(name, []) }
}

extension Admin.LinkForgetRequest: AuditedCall {
    var auditedParts: [AuditedPart] {
        .link(name, [("cluster", [clusterID]), ("topics", topics)] + (areDeleted ? [("mirrors", ["deleted"])] : []))
    }
}

extension [AuditedPart] {
    /// One part whose detail has those of the lists that say something.
    fileprivate static func link(_ name: String, _ lists: [(label: String, items: [String])]) -> Self {
        let details = lists.filter { !$0.items.allSatisfy(\.isEmpty) }.map {
            "\($0.label) \($0.items.joined(separator: ","))"
        }
        return [AuditedPart("link:\(name)", details.joined(separator: "; "))]
    }
}

/// A target repeats its announcement every few seconds, so the handler audits what it changes and refuses.
extension Admin.CopyAnnounceRequest: AuditedCall {
    var auditedParts: [AuditedPart] { [] }
}

extension Admin.LinkTakeOverRequest: AuditedCall {
    var auditedParts: [AuditedPart] {
        let step = isPlanned ? reverse ? "promote and reverse" : "promote" : "failover"
        return [
            AuditedPart("link:\(link)", ([step] + topics + accepted.map { "--accept \($0)" }).joined(separator: " "))
        ]
    }
}

extension Admin.LinkFailbackRequest: AuditedCall {
    var auditedParts: [AuditedPart] {
        [AuditedPart("link:\(link)", (topics + accepted.map { "--accept \($0)" }).joined(separator: " "))]
    }
}

extension Admin.LinkSupersedeRequest: AuditedCall {
    var auditedParts: [AuditedPart] {
        let step = resumesWrites ? "resume the writes to" : "stop the writes to"
        return [AuditedPart("link:\(link)", "cluster \(cluster): \(step) \(successors.count) topics")]
    }
}
