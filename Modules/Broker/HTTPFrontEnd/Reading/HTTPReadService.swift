// SPDX-License-Identifier: Apache-2.0

internal import HTTPEvents
internal import HTTPRouting
internal import KafkaFrontEnd
internal import Primitives
internal import Settings
internal import Shard
internal import Synchronization
internal import Transport

/// Serves readers over HTTP: the latest value of a key, and a topic's records as server-sent events.
///
/// - SeeAlso: docs/contributing/decisions/0098-http-reads.md
final class HTTPReadService: Sendable {
    private let shards: ShardSet
    private let requests: OpenRequests
    private let logins: HTTPLogins
    private let topics: RecentTopics
    /// By shard.
    private let leaders: [Leaders]
    private let decoders: RecordDecoders
    private let indexes: KeyIndexes
    private let streams: StreamResources
    private let counts = Mutex(HTTPCounts())

    init(
        of node: BrokerIdentity, shards: ShardSet, _ requests: OpenRequests, logins: HTTPLogins, topics: RecentTopics,
        registry: any SchemaRegistryPort
    ) {
        self.shards = shards
        self.requests = requests
        self.logins = logins
        self.topics = topics
        leaders = shards.loops.indices.map { Leaders(of: node, shards: shards, home: $0) }
        decoders = RecordDecoders(registry: registry)
        indexes = KeyIndexes(byteCountMax: node.settings[.httpKeyIndexBytes], topics: topics, decoders: decoders)
        streams = StreamResources(requestByteCountMax: node.settings[.queuedRequestBytesMax])
    }

    var currentCounts: HTTPCounts {
        var current = counts.withLock { $0 }
        current.recordCount += streams.sentRecordCount.load(ordering: .relaxed)
        current.heldByteCount = indexes.byteCount + streams.memory.heldByteCount
        return current
    }

    func open() { for shard in leaders { shard.watchMetadata() } }

    /// Tells all streams and indexes to end.
    func close() { for shard in leaders { shard.metadataBells.close() } }

    /// - Parameter home: The shard that does the request's work.
    func respond(to request: HTTPRequest, on home: Int) async -> HTTPAnswer {
        let start = shards.loops[home].now
        var headers = ["cache-control": "no-store", "x-content-type-options": "nosniff"]
        var answer: HTTPAnswer
        let status: Int
        do {
            answer = try await serve(request, on: home, headers: &headers)
            status = answer.response.status
        } catch {
            let refusal = ReaderRefusal(error)
            answer = HTTPAnswer(Self.response(refusing: request, with: refusal))
            status = refusal.status
        }
        for (name, value) in headers { answer.response.headers[name] = value }
        let nanoseconds = shards.loops[home].now.nanoseconds - start.nanoseconds
        counts.withLock { $0.answered(status, afterNanoseconds: nanoseconds) }
        return answer
    }

    private static func response(refusing request: HTTPRequest, with refusal: ReaderRefusal) -> HTTPResponse {
        var response = HTTPResponse(refusal.asEventRefusal, to: request)
        guard let milliseconds = refusal.retryMilliseconds else { return response }
        // `EventSource` gives up for good at any other status than 200, but it reconnects after an ended stream.
        if request.headers["last-event-id"] != nil, request.headers["accept"] == EventText.contentType {
            return HTTPResponse(status: 200, contentType: EventText.contentType, body: EventText(refusal).bytes)
        }
        response.headers["retry-after"] = "\(max(1, (milliseconds + 999) / 1_000))"
        return response
    }

    /// - Parameter headers: Gets the headers for the answer, also for a refusal.
    private func serve(_ request: HTTPRequest, on home: Int, headers: inout [String: String]) async throws -> HTTPAnswer
    {
        let route = try ReadRoute(request)
        do { try requests.enter() } catch {
            // The broker may not know the topic's origins yet, and a page that sees this refusal can try again.
            headers.merge(try CrossOrigin(request, allowing: HTTPOrigins(["*"])).consent(to: route.call)) { $1 }
            guard request.method == "OPTIONS" else { throw error }
            headers["access-control-max-age"] = "0"
            return HTTPAnswer(HTTPResponse(status: 200, contentType: "", body: []))
        }
        defer { requests.leave() }
        if request.page != nil {
            let origins = await topics.origins(of: route.topic, on: home, of: shards)
            headers.merge(try CrossOrigin(request, allowing: origins).consent(to: route.call)) { $1 }
        }
        guard route.call.methods.contains(request.method) else {
            let allowed = (route.call.methods + ["OPTIONS"]).joined(separator: ", ")
            headers["allow"] = allowed
            guard request.method == "OPTIONS" else { throw ReaderRefusal(405, "This address takes \(allowed).") }
            return HTTPAnswer(HTTPResponse(status: 200, contentType: "", body: []))
        }
        // An image or a script names no origin, and whether it loads would tell its page which keys exist.
        guard request.headers["sec-fetch-mode"] != "no-cors" else {
            throw ReaderRefusal(403, "A page has to read with fetch or EventSource.")
        }
        func gate(_ authorization: String?) -> ReaderGate {
            ReaderGate(
                logins: logins, topics: topics, request: request, authorization: authorization, topic: route.topic,
                home: home)
        }
        let authorization = request.headers["authorization"] ?? LoginCookie.authorization(in: request)
        switch route.call {
        case .login: return HTTPAnswer(try await logIn(request, gate: gate))
        case .events:
            return try await EventStream.open(
                StreamQuery(request), gate: gate(authorization), leaders: leaders[home], decoders: decoders, streams)
        case .key(let path):
            let lookup = KeyLookup(
                gate: gate(authorization), leaders: leaders[home], indexes: indexes, decoders: decoders,
                share: MemoryBudget.Share(of: streams.memory))
            let answer = try await lookup.answer(for: RequestedKey(path: path))
            counts.withLock { $0.recordCount += 1 }
            return answer
        }
    }

    private func logIn(_ request: HTTPRequest, gate: (String?) -> ReaderGate) async throws -> HTTPResponse {
        guard let page = request.page else {
            throw ReaderRefusal(400, "Only a web page needs a cookie. Send the Authorization header with each request.")
        }
        let cookie = LoginCookie(for: page)
        var response = HTTPResponse(status: 204, contentType: "", body: [])
        if request.method == "DELETE" {
            response.cookies = [cookie.removal]
        } else {
            let authorization = try LoginCookie.authorization(inBody: request.body)
            _ = try await gate(authorization).admit()
            response.cookies = [try cookie.storing(authorization)]
        }
        return response
    }
}
