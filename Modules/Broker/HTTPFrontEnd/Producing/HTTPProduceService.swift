// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import HTTPEvents
internal import HTTPRouting
internal import KafkaFrontEnd
internal import Metadata
internal import Primitives
internal import RecordBatch
internal import Settings
internal import Shard
internal import Synchronization
internal import Transport
internal import WireProtocol

/// Takes events over HTTP: admits a request, encodes its records, and answers when their leaders have stored them.
///
/// - SeeAlso: docs/contributing/decisions/0065-http-produce.md
final class HTTPProduceService: Sendable {
    /// How long a request waits for a new leader. GitHub gives up on a webhook after 10 s.
    private static let retryMilliseconds: Int64 = 8_000
    private static let pause = Duration.milliseconds(50)
    /// How long a request waits for all its acknowledgements.
    private static let deliveryMilliseconds: Int64 = 15_000
    /// About what a request keeps for each record beside its bytes.
    private static let recordOverheadByteCount = 256

    let bodies: MemoryBudget
    /// Holds the encoded records, which a schema's defaults can make much larger than their body.
    private let records: MemoryBudget
    private let clusterID: String
    private let shards: ShardSet
    private let gate: SenderGate
    private let worker: EncodingWorker
    private let requests: OpenRequests
    private let counts = Mutex(HTTPCounts())

    init(
        of node: BrokerIdentity, shards: ShardSet, _ requests: OpenRequests, logins: HTTPLogins, topics: RecentTopics,
        registry: any SchemaRegistryPort
    ) {
        let byteCountMax = max(node.settings[.queuedRequestBytesMax] / 4, 2 * EventLimits.encodedByteCountMax)
        bodies = MemoryBudget(byteCountMax: byteCountMax)
        records = MemoryBudget(byteCountMax: byteCountMax)
        clusterID = node.clusterID
        self.shards = shards
        self.requests = requests
        gate = SenderGate(shards: shards, logins: logins, topics: topics)
        worker = EncodingWorker(registry: registry, loops: shards.loops)
    }

    var currentCounts: HTTPCounts {
        var current = counts.withLock { $0 }
        current.heldByteCount = bodies.heldByteCount + records.heldByteCount
        return current
    }

    // MARK: Answers

    /// - Parameter home: The shard that does the request's work.
    func respond(to request: HTTPRequest, on home: Int) async -> HTTPResponse {
        let start = shards.loops[home].now
        var headers: [String: String] = [:]
        var response: HTTPResponse
        do {
            response = try await serve(request, on: home, headers: &headers)
        } catch {
            response = HTTPResponse(error, to: request)
        }
        for (name, value) in headers { response.headers[name] = value }
        let nanoseconds = shards.loops[home].now.nanoseconds - start.nanoseconds
        counts.withLock { [status = response.status] in $0.answered(status, afterNanoseconds: nanoseconds) }
        return response
    }

    func refuse(status: Int, reason: String, target: String) -> HTTPResponse {
        counts.withLock { $0.requestsByStatus[status, default: 0] += 1 }
        return HTTPResponse(EventAnswer(refusing: EventRefusal(status: status, reason), EventRoute.form(of: target)))
    }

    /// - Parameter headers: Gets the headers for the answer, also for a refusal.
    /// - Throws: Only if nothing was written.
    private func serve(
        _ request: HTTPRequest, on home: Int, headers: inout [String: String]
    ) async throws(EventRefusal) -> HTTPResponse {
        try requests.enter()
        defer { requests.leave() }
        let route = try EventRoute(path: request.path, query: request.query, clusterID: clusterID)
        if request.page != nil || request.method == "OPTIONS" {
            let origin = CrossOrigin(
                request, allowing: await gate.topics.origins(of: route.topic, on: home, of: shards))
            headers = try origin.consent()
            if request.method == "POST" { try origin.checkPreflight() }
        }
        guard request.method == "POST" else {
            headers["allow"] = route.call == .events ? "GET, OPTIONS, POST" : "OPTIONS, POST"
            guard request.method == "OPTIONS" else { throw EventRefusal(status: 405, "Send events with POST.") }
            return HTTPResponse(status: 200, contentType: "", body: [])
        }
        // A service that signs webhooks chooses its own headers, and promises only to deliver at least once.
        guard request.headers["idempotency-key"] == nil || route.query["sender"] != nil else {
            throw EventRefusal(
                status: 400,
                "Brokers cannot honour Idempotency-Key, so a retry could be stored twice. Remove the header and give "
                    + "each event an id, or use an idempotent Kafka producer.")
        }
        switch await gate.judge(request, route, on: home) {
        case .refused(let refusal): throw refusal
        case .throttled(let nanoseconds):
            let seconds = (nanoseconds - 1) / 1_000_000_000 + 1
            headers["retry-after"] = "\(seconds)"
            throw EventRefusal(status: 429, "The sender is over its quota. Try again in \(seconds) s.")
        case .admitted(let admission):
            let events = EventRequest(
                route.call, topic: route.topic, query: route.query, headers: request.headers, body: request.body)
            do {
                return HTTPResponse(try await produce(events, admission, on: home))
            } catch {
                guard error.status < 500 else { throw error }
                // The refusal's own message can quote an event.
                let cause = "the topic does not take its events (status \(error.status))"
                shards.loops[home].execute { [shards] in
                    shards[home].clients.noteRefusal(
                        of: "Produce", on: route.topic, by: admission.client, request.label, because: cause)
                }
                throw error
            }
        }
    }

    // MARK: Writing

    private func produce(
        _ request: EventRequest, _ admission: Admission, on home: Int
    ) async throws(EventRefusal) -> EventAnswer {
        let encoded = try await worker.encode(request, admission, on: home)
        let share = MemoryBudget.Share(of: records)
        defer { withExtendedLifetime(share) {} }
        guard share.grow(to: encoded.byteCount + encoded.records.count * Self.recordOverheadByteCount) else {
            throw EventRefusal(status: 503, "Too many records wait for their leaders.")
        }
        admission.quota?.charge(byteCount: max(0, encoded.byteCount - admission.byteCount), at: shards.loops[home].now)
        let delivery = await deliver(encoded.batches, admission, on: home)
        var results = delivery.results(for: encoded.records.map { $0.map(\.record.timestamp) })
        var storedCount = results.count
        for case (let place, .failure(var refusal)) in results.enumerated() {
            storedCount -= 1
            guard request.call == .events else { continue }
            guard !delivery.isUnwritten else { throw refusal }
            // A status below 500 would promise that nothing was written.
            refusal.status = 503
            results[place] = .failure(refusal)
        }
        counts.withLock { [storedCount] in $0.recordCount += storedCount }
        return EventAnswer(to: request, records: encoded.records, outcomes: results)
    }

    private func deliver(_ batches: [PackedBatch], _ admission: Admission, on home: Int) async -> Delivery {
        let loop = shards.loops[home]
        let start = loop.now
        var delivery = Delivery(batches)
        var request = Replicas.AppendEventsRequest()
        request.topicID = admission.terms.topic.id
        request.user = admission.client.principal.name
        request.groups = admission.client.groups.map(\.name)
        request.host = admission.client.host
        while !Task.isCancelled {
            request.batches = delivery.nextRound()
            request.timeoutMilliseconds = Int32(
                clamping: Self.deliveryMilliseconds - loop.now.milliseconds(since: start))
            guard !request.batches.isEmpty, request.timeoutMilliseconds > 0 else { break }
            let outcomes: [EventAppender.Outcome] = await shards.ask(home) { [request] shard, reply in
                EventAppender(shard: shard).append(request, then: reply)
            }
            if delivery.settle(outcomes, mayRetry: loop.now.milliseconds(since: start) < Self.retryMilliseconds) {
                try? await Task.sleep(for: Self.pause)
            }
        }
        return delivery
    }
}
