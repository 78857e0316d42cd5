// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard

/// What a connection's produce request to one topic has found out: the topic's id, that the client may write to it, and
/// the client's quotas. Later requests of the same pattern skip those steps, and are neither decoded nor encoded.
final class ProduceRoute {
    /// The most routes of a connection. Requests to further topics take the general path.
    static let countMax = 16

    fileprivate var pattern: ProducePattern
    /// The first request without its records, for responses that are more than an acknowledgement.
    fileprivate let request: ProduceRequest
    fileprivate let terms: ProduceTerms
    fileprivate let version: Int16
    fileprivate let clientID: String?
    fileprivate let topic: TopicID
    fileprivate let partitionCount: Int
    fileprivate let rates: ClientRates?
    fileprivate let usesStore: Bool

    fileprivate init(
        _ pattern: ProducePattern, _ request: ProduceRequest, _ terms: ProduceTerms, _ context: RequestContext,
        topic: TopicID, partitionCount: Int
    ) {
        var request = request
        request.topicData[0].partitionData[0].records = nil
        (self.pattern, self.request, self.topic, self.partitionCount) = (pattern, request, topic, partitionCount)
        self.terms = terms
        usesStore = context.connection.kafka.storeRequests.include(topic, on: context.connection.shard)
        (version, clientID, rates) = (context.version, context.clientID, context.rates)
    }
}

/// The requests that came by a route and wait for their append.
struct RoutedRequests {
    fileprivate struct Request {
        let connection: KafkaConnection
        let route: ProduceRoute
        let slot: UInt64
        let correlationID: Int32
        let index: Int32
        let arrival: Instant
    }

    private var waiters: [Request?] = []
    private var freePlaces: [Int] = []

    fileprivate mutating func add(_ waiter: consuming Request) -> Int {
        guard let place = freePlaces.popLast() else {
            waiters.append(waiter)
            return waiters.count - 1
        }
        waiters[place] = waiter
        return place
    }

    fileprivate mutating func remove(at place: Int) -> Request {
        guard let waiter = waiters[place].take() else { preconditionFailure("request \(place) is answered twice") }
        freePlaces.append(place)
        return waiter
    }
}

extension ProduceHandler {
    /// Gives the connection a route for requests like this one, if they can do without the general path.
    func addRoute(for request: ProduceRequest, to id: PartitionID, _ terms: ProduceTerms, _ context: RequestContext) {
        let (connection, authorizer) = (context.connection, shard.authorizer)
        guard connection.routes.count < ProduceRoute.countMax, let topic = shard.image.topic(id.topic),
            // A route leads to this broker's own partitions, past any batches that wait to be forwarded.
            context.entrances?.serve(topic.name) != true, connection.forwardOrigin?.isIdle != false,
            // Ask for the rules themselves. A refusal that is only audited must be audited each time.
            authorizer?.grants(connection.client, .write, .topic, topic.name) != false,
            request.transactionalID.flatMap({ authorizer?.grants(connection.client, .write, .transactionalID, $0) })
                != false,
            let pattern = ProducePattern(of: request, version: context.version, clientID: context.clientID)
        else { return }
        connection.routes.append(
            ProduceRoute(pattern, request, terms, context, topic: id.topic, partitionCount: topic.partitions.count))
    }

    /// Handles a produce request that fits one of the connection's routes.
    ///
    /// - Returns: False, having done nothing, for every other request.
    func serveByRoute(_ frame: SharedBytes, on connection: KafkaConnection, slot: UInt64) -> Bool {
        if connection.routeGeneration != kafka.routeGeneration {
            connection.forgetRoutes()
            connection.routeGeneration = kafka.routeGeneration
        }
        for route in connection.routes {
            guard let match = route.pattern.match(frame) else { continue }
            // A quota of processing time needs the exact start.
            let arrival = route.rates == nil ? shard.roundTime.now : shard.now
            guard match.index >= 0, match.index < route.partitionCount, connection.login.admits(.produce, at: arrival)
            else { return false }
            let request = RoutedRequests.Request(
                connection: connection, route: route, slot: slot, correlationID: match.correlationID,
                index: match.index, arrival: arrival)
            let place = kafka.routedRequests.add(request)
            charge(frame.count, to: route.rates, of: connection)
            if route.usesStore { connection.setAsideLatest() }
            let id = PartitionID(topic: route.topic, index: PartitionIndex(match.index))
            connection.noteOwners(CollectionOfOne(shard.shard(of: id)))
            shard.append(ProducedRecords(match.records, to: .known(id), route.terms), to: id, place: place)
            _ = route.rates?.request?.use(Double(shard.now.nanoseconds - arrival.nanoseconds), at: shard.now)
            return true
        }
        return false
    }

    /// Answers the request at `place` among the routed requests.
    func answerRouted(at place: Int, _ result: Result<ProducedBatch, ProduceFailure>) {
        let asked = kafka.routedRequests.remove(at: place)
        let (route, now) = (asked.route, shard.roundTime.now)
        guard case .success(let batch) = result, route.request.acks != 0,
            route.rates?.waitNanoseconds(at: now) ?? 0 == 0
        else { return answerGenerally(asked, result) }
        kafka.metrics.answered(.produce, 0, afterNanoseconds: now.nanoseconds - asked.arrival.nanoseconds)
        let frame = route.pattern.response(
            correlationID: asked.correlationID, index: asked.index, baseOffset: batch.baseOffset,
            logAppendTime: batch.logAppendTime, logStartOffset: batch.logStartOffset)
        asked.connection.complete(asked.slot, .bytes(frame))
    }

    private func answerGenerally(_ asked: RoutedRequests.Request, _ result: Result<ProducedBatch, ProduceFailure>) {
        let route = asked.route
        var request = route.request
        request.topicData[0].partitionData[0].index = asked.index
        let context = RequestContext(
            connection: asked.connection, slot: asked.slot, api: .produce, version: route.version,
            correlationID: asked.correlationID, clientID: route.clientID, arrival: asked.arrival, byteCount: 0,
            rates: route.rates)
        answerProduce(request, AppendOutcomes(result), context)
    }
}
