// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import Metadata
package import Primitives
internal import RecordBatch
internal import Settings
package import Shard
package import Transport
package import WireProtocol

/// The state of the Kafka front end on one shard. Handlers hold the shard, and reach this by `of`.
package final class KafkaService: ShardFrontEnd {
    /// Decodes and handles a request of an administrative API.
    package typealias Administration = (BrokerShard, RequestContext, inout ByteReader) throws(DecodeError) -> Void
    /// Deletes the oldest records of partitions that this broker leads.
    package typealias Trimming = (BrokerShard, [LeaderQuery.Question], @escaping ([LeaderQuery.Answer]) -> Void) -> Void

    /// What the services of all shards of a broker have in common.
    package struct Shared: Sendable {
        let rates = RateTable()
        let seats = ShardSeats()
        let shareSessions = ShareSessionCount()
        package let clientMetrics = ClientMetricsBoard()
        /// Verifies passwords and tokens. Nil in a node without threads.
        package let logins: LoginWorker?
        /// Nil if no listener offers GSSAPI.
        let kerberos: KerberosLogins?

        package init(logins: LoginWorker? = nil, kerberos: KerberosLogins? = nil) {
            self.logins = logins
            self.kerberos = kerberos
        }
    }

    private unowned let shard: BrokerShard
    package let shared: Shared
    let administration: Administration
    let trimming: Trimming
    package internal(set) var metrics = RequestMetrics()
    var encoder = ResponseEncoder()
    let metadataCache: MetadataCache
    let metadataQueue: MetadataQueue
    var spareProduceHandlers: [ProduceHandler] = []
    var storeRequests: StoreRequests
    /// Incremented whenever the metadata changes, which outdates what connections remember of it.
    var routeGeneration: UInt64 = 0
    var sessions: FetchSessions
    var steering = RackSteering()
    package internal(set) var racklessReaders = RacklessReaders()
    package internal(set) var shareSessionCount = 0
    /// Grows by the number of shards, so that each shard has ids of its own.
    var lastShareSession: Int64 = 0
    /// Whether any user, client id or tenant has a quota. While none has, this check is all that quotas cost.
    var hasQuotas = false
    /// Whether the cluster is being restored. A client would read erased records, or start a group without offsets.
    private(set) var refusesClients = false
    /// Incremented whenever quotas change.
    var quotaGeneration: UInt64 = 0
    let quotaWindows: QuotaWindows
    /// The client metrics subscriptions in the current metadata.
    var clientSubscriptions: [ClientMetricsSubscription] = []
    /// Limits a decompressed telemetry push to four times the maximum push size.
    private(set) lazy var telemetryDecompressor = Decompressor(
        limits: DecompressionLimits(outputBytesMax: 4 * shard.limits.telemetryByteCountMax))
    /// Incremented whenever access rules, roles or credentials change, or what `fence` refuses.
    var securityGeneration: UInt64 = 0
    var fence = ResidencyFence()
    /// The connections whose clients have authenticated.
    var loggedInConnections: [ObjectIdentifier: KafkaConnection] = [:]
    /// The broker's RPC server, whose callers log in with the same passwords.
    package weak var rpcServer: RPCServer?
    /// The ids of the admin methods that a Kafka connection may carry to `rpcServer`.
    package var carriedMethods: Set<UInt16> = []
    /// Tells the HTTP readers, which wait outside the shard.
    package var afterMetadataChange: (() -> Void)?
    /// Connections that are not read because of a quota.
    var mutedConnections: [ObjectIdentifier: KafkaConnection] = [:]
    /// The topics that are being created automatically, each with the requests that wait for it.
    var creations: [String: [() -> Void]] = [:]
    /// The listener whose connection rates this service keeps current. Only one service of a broker has it.
    private var listener: FrameListener?

    /// Makes the service the front end of `shard`, which owns it from then on.
    @discardableResult
    package init(
        on shard: BrokerShard, shared: Shared = Shared(), trimming: @escaping Trimming,
        administration: @escaping Administration
    ) {
        (self.shard, self.shared, self.administration) = (shard, shared, administration)
        self.trimming = trimming
        var limits = FetchSessions.Limits()
        limits.sessionCountMax = max(1, shard.node.settings[.fetchSessionSlots] / shard.node.shardCount)
        sessions = FetchSessions(limits: limits, entropy: shard.entropy.split())
        quotaWindows = QuotaWindows(shard.node.settings)
        storeRequests = StoreRequests(of: shard.node)
        (metadataCache, metadataQueue) = (MetadataCache(shard: shard), MetadataQueue(shard: shard))
        shard.frontEnd = self
    }

    /// - Precondition: A `KafkaService` is the front end of `shard`.
    package static func of(_ shard: BrokerShard) -> KafkaService {
        guard let frontEnd = shard.frontEnd else { preconditionFailure("shard \(shard.index) has no front end") }
        // Every request comes here several times, so only a debug build checks the type.
        return unsafe unsafeDowncast(frontEnd, to: KafkaService.self)
    }

    package var fetchSessionCount: Int { sessions.count }
    package var mutedConnectionCount: Int { mutedConnections.count }

    /// Applies the quotas of connection rates to `listener`, now and whenever they change.
    package func limitAddresses(of listener: FrameListener) {
        self.listener = listener
        limitAddresses()
    }

    /// Gives the listener the connection rate quotas for each address.
    private func limitAddresses() {
        guard let listener else { return }
        let key = QuotaKey.connectionCreationRate
        var rates = AddressRates(ofOthers: shard.image.quota(key, of: QuotaEntity(address: .byDefault)))
        for (entity, _) in shard.image.quotas() {
            if case .named(let address) = entity.address {
                rates.byAddress[address] = shard.image.quota(key, of: entity)
            }
        }
        listener.limit(rates)
    }

    // MARK: ShardFrontEnd

    package func serve(_ request: Replicas.AskLeaderRequest, reply: @escaping (Replicas.AskLeaderResponse) -> Void) {
        LeaderQuery.serve(request, on: shard, reply: reply)
    }

    package func metadataChanged(_ changes: ClientRuleChanges) {
        routeGeneration += 1
        metadataCache.clear()
        refusesClients = shard.image.isRestoring
        if changes.hasMetricsSubscriptions { clientSubscriptions = shard.image.clientMetrics() }
        if changes.hasSecurity {
            securityGeneration += 1
            reviewLogins()
            for connection in loggedInConnections.values { connection.selectGroups() }
        }
        if fence.follow(shard.image, shard.configs.settings) { securityGeneration += 1 }
        if changes.hasQuotas { quotasChanged() }
        afterMetadataChange?()
    }

    /// Ends the connections whose password has been replaced or removed, or whose identity has another binding now.
    private func reviewLogins() {
        let security = shard.image.security
        for connection in loggedInConnections.values where security.hasEnded(loginOf: connection.client) {
            connection.logOut()
        }
        rpcServer?.dismissCallers(onLoop: shard.index, where: security.hasEnded)
    }

    /// Applies changed quotas to the muted connections. The others pick them up with their next request.
    private func quotasChanged() {
        quotaGeneration += 1
        hasQuotas = shard.image.quotas().contains { $0.entity.address == nil }
        for connection in mutedConnections.values { connection.reviewMute() }
        limitAddresses()
    }

    package func abandon() {
        metadataQueue.abandon()
        afterMetadataChange = nil
        (loggedInConnections, mutedConnections) = ([:], [:])
    }
}
