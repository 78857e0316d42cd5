// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard

/// What a connection's fetches have in common. It is worked out again when the metadata or the login changes.
final class FetchRoute {
    /// What a request says besides its session, its partitions and its wait.
    struct Head: Equatable {
        let version: Int16
        let clientID: String?
        /// The cluster that the request names.
        let clusterID: String?
        /// The encryption rules that a link has copied; nil if it copies no schemas.
        let copiedKeyNeeds: [Int32]?
        let rackID: String
        let readsCommitted: Bool
        let byteCountMin: Int
        let byteCountMax: Int
        /// The quota of processing time. A fetch that waits keeps the one that it has arrived with.
        private let rate: ObjectIdentifier?

        init(of request: borrowing FetchRequest, _ context: borrowing RequestContext, on shard: BrokerShard) {
            (version, clientID, rackID) = (context.version, context.clientID, request.rackID)
            (clusterID, copiedKeyNeeds) = (request.clusterID, request.copiedKeyNeeds)
            readsCommitted = request.isolationLevel == 1
            byteCountMax = context.fetchByteCountMax(asked: request.maxBytes, on: shard)
            byteCountMin = min(Int(request.minBytes), byteCountMax)
            rate = context.rates?.request.map(ObjectIdentifier.init)
        }
    }

    let head: Head
    let authority: FetchAuthority
    /// Whether the client copies records elsewhere, so that more than the access rules decides what it may read.
    let isCopying: Bool
    let terms: FetchOrder.Terms
    /// The terms that send a consumer which names no rack to the one that it seems to be in.
    let steeringTerms: FetchOrder.Terms?
    /// A link's bytes are metered at its target, and it is none of the topic's consumers.
    let isByLink: Bool
    let crossing: RackCrossing
    private let generation: UInt64

    /// The connection's route if that fits, and otherwise a new one.
    static func of(_ head: Head, _ context: RequestContext, on shard: BrokerShard) -> FetchRoute {
        if let known = context.connection.fetchRoute, known.isCurrent(on: shard), known.head == head { return known }
        let route = FetchRoute(head, context, on: shard)
        context.connection.fetchRoute = route
        return route
    }

    private init(_ head: Head, _ context: RequestContext, on shard: BrokerShard) {
        let (connection, kafka) = (context.connection, KafkaService.of(shard))
        (self.head, generation) = (head, kafka.routeGeneration)
        isCopying = kafka.fence.destination(of: context) != nil
        authority = FetchAuthority(
            client: connection.client, clientID: head.clientID, version: head.version, clusterID: head.clusterID,
            copiedKeyNeeds: head.copiedKeyNeeds, securityGeneration: kafka.securityGeneration,
            routeGeneration: isCopying ? kafka.routeGeneration : nil,
            schemaGeneration: isCopying ? shard.node.registry.port?.generation : nil)
        let hasLinkID = head.clientID?.hasPrefix(Link.clientIDPrefix) == true
        // Any client can take a link's client id, so the login must also have a right that no team's application has.
        isByLink = hasLinkID && shard.allows(connection.client, .describe)
        let rackID = context.resolve(rackID: head.rackID)
        crossing = rackID.isEmpty ? context.crossing : RackCrossing(from: rackID, to: shard.node.rack)

        // From version 11 on, a consumer can send its rack and read from a follower (KIP-392).
        let mayReadFollower = head.version >= 11
        func terms(in rack: String?) -> FetchOrder.Terms {
            var reader = RecordReader(mayReadFollower: mayReadFollower, readsCommitted: head.readsCommitted, rack: rack)
            reader.takesFiles = connection.listener?.securityProtocol.isEncrypted == false
            return FetchOrder.Terms(
                reader: reader, byteCountMin: head.byteCountMin, byteCountMax: head.byteCountMax,
                rate: context.rates?.request)
        }
        self.terms = terms(in: rackID.isEmpty ? nil : rackID)
        // Links and RPC clients name their rack whenever they can follow a redirect.
        let maySteer = rackID.isEmpty && mayReadFollower && connection.listener != nil && !hasLinkID
        steeringTerms = maySteer ? context.rack.map(terms(in:)) : nil
    }

    func isCurrent(on shard: BrokerShard) -> Bool {
        let kafka = KafkaService.of(shard)
        return generation == kafka.routeGeneration && authority.securityGeneration == kafka.securityGeneration
            && (!isCopying || authority.schemaGeneration == shard.node.registry.port?.generation)
    }
}
