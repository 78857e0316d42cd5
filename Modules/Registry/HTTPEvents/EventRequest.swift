// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import Text

/// Which API a request uses.
public enum EventCall: Hashable, Sendable {
    /// `POST /topics/{topic}/events`
    case events
    /// `POST /v3/clusters/{cluster}/topics/{topic}/records`
    case restProxy(cluster: String)
}

/// An HTTP request that carries records for one topic.
public struct EventRequest: Sendable {
    /// Webhooks name their event and their delivery only in headers. Credentials and signatures must never be listed.
    private static let keptHeaderNames = [
        "traceparent", "tracestate", "webhook-id", "svix-id", "x-github-event", "x-github-delivery", "x-shopify-topic",
        "x-shopify-shop-domain", "x-shopify-webhook-id",
    ]

    public let call: EventCall
    public let topic: String
    let query: [String: String]
    let headers: [String: String]
    private let body: [UInt8]

    /// - Parameters:
    ///   - query: Without percent-encoding.
    ///   - headers: With lowercase names.
    ///   - body: As it was received.
    public init(_ call: EventCall, topic: String, query: [String: String], headers: [String: String], body: [UInt8]) {
        self.call = call
        self.topic = topic
        self.query = query
        self.headers = headers
        self.body = body
    }

    /// The headers that every record of the request gets.
    var keptHeaders: [RecordHeader] {
        Self.keptHeaderNames.compactMap { name in headers[name].map { RecordHeader(name, $0) } }
    }

    /// The decompressed body. The budget pays for one pass over it.
    func content(_ budget: WorkBudget) throws(EventRefusal) -> SharedBytes {
        let content: SharedBytes
        switch headers["content-encoding"]?.lowercased() ?? "" {
        case "", "identity": content = SharedBytes(body)
        case "gzip", "x-gzip": content = try gunzipped()
        case let other: throw .unsupported("The content encoding '\(other)' is not supported. Use gzip or none.")
        }
        try budget.pay(steps: content.count / 16, bytes: content.count)
        return content
    }

    private func gunzipped() throws(EventRefusal) -> SharedBytes {
        let limits = DecompressionLimits(outputBytesMax: EventLimits.bodyByteCountMax)
        do {
            return try Decompressor(limits: limits).decompress(SharedBytes(body), codec: .gzip)
        } catch {
            guard case .tooLarge = error else { throw .malformed("The body is not valid gzip.") }
            throw .tooLarge("The decompressed body is larger than \(limits.outputBytesMax >> 20) MiB.")
        }
    }
}

extension RecordHeader {
    init(_ name: String, _ text: String) { self.init(key: SharedBytes(name), value: SharedBytes(text)) }
}
