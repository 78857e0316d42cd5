// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ClusterSecurity
internal import ControllerNode
internal import KafkaFrontEnd
internal import Metadata
internal import Primitives
package import Shard
import Synchronization
package import Transport
package import WireProtocol

/// Composes the RPC port of a broker from the services of its subjects.
///
/// A request with `localOnly` was forwarded by another broker and is answered from this broker alone.
///
/// Handlers run on the global executor and reach the shards through a `NodeHandle`. Records are produced and fetched
/// only through `Clients.session`.
/// - SeeAlso: docs/contributing/decisions/0010-admin-service.md
package struct AdminService: Sendable {
    private let node: NodeHandle
    private let links: LinkRoutes
    private let restores: RestoreRoutes
    private let subjects: [any RPCSubject]

    package init(
        shards: ShardSet, identity: BrokerIdentity, process: ProcessFacts, observer: NodeObserver,
        onStopRequest: (@Sendable () -> Void)? = nil
    ) {
        node = NodeHandle(shards: shards, identity: identity, peers: observer.peers)
        links = LinkRoutes(adapter: BrokerAdapter(node, snapshotKeeper: observer.snapshotKeeper), observer: observer)
        restores = RestoreRoutes(links.adapter, keeper: observer.snapshotKeeper)
        subjects = [
            ClusterService(node: node, process: process), NodeListService(node: node, process: process),
            BrokerService(node: node, process: process, onStopRequest: onStopRequest),
            DoctorService(node: node, observer: observer, links: links.links),
            MetricsService(node: node, observer: observer, process: process),
            QuorumService(node: node), FeatureService(node: node), BalanceService(node: node),
            CopyGraphService(node: node), SecurityService(node: node, cluster: links.adapter),
            IdentityService(node: node), ClientService(node: node),
            TopicService(node: node), TrimService(node: node), LookupService(node: node), MoveService(node: node),
            LeaderService(node: node), ConfigService(node: node), QuotaService(node: node), PolicyService(node: node),
            GroupService(node: node), LagService(node: node), OffsetResetService(node: node),
            TransactionService(node: node), AccessService(node: node), AuditService(node: node),
            UsageService(node: node), RegistryService(node: node), TierStatusService(node: node),
            StoreCheckService(node: node), StoreOwnerService(node: node), TierVerifyService(node: node),
            RestoreService(node: node, host: restores.host), restores, links,
            links.erasures,
        ]
    }

    /// What the links of other clusters may call on a Kafka port.
    package static var methodsOfLinks: [MethodID] { LinkRoutes.carriedMethods }

    /// Every admin method with the permissions it needs, logins, and the native client's sessions.
    package var rpcService: RPCService {
        var service = RPCService()
        if node.identity.settings.isAudited {
            let audit = AuditService(node: node)
            (service.refusalOfChange, service.afterChange) = (audit.refusal, audit.audit)
        }
        var methods = GuardedMethods(service, on: node)
        for subject in subjects { subject.register(in: &methods) }
        service = methods.service
        service.raw(Admin.authenticate) { [shards = node.shards] call in
            RPCLoginHandler(shard: shards[call.loop.index]).authenticate(call)
        }
        service.raw(Clients.session) { [shards = node.shards] call in
            guard !shards[call.loop.index].image.security.hasEnded(loginOf: call.client) else {
                return call.fail(.loggedOut(call.client))
            }
            SessionCall(call, shards: shards).begin()
        }
        return service
    }

    /// Starts the background work of links, erasure and snapshots, once the server listens at `address`.
    package func start(listeningAt address: NetworkAddress) {
        node.address.withLock { $0 = address }
        links.start()
        restores.start()
    }
}
