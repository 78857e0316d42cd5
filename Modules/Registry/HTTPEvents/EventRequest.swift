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
    func keptHeaders() throws(EventRefusal) -> [RecordHeader] {
        var kept: [RecordHeader] = []
        for name in Self.keptHeaderNames {
            if let value = try storedHeader(name) { kept.append(RecordHeader(name, value)) }
        }
        return kept
    }

    /// The value of a header that becomes part of a record.
    ///
    /// The HTTP parser has put U+FFFD in the place of bytes that are not UTF-8, so different values could become one.
    func storedHeader(_ name: String, field: String? = nil) throws(EventRefusal) -> String? {
        guard let value = headers[name] else { return nil }
        guard !value.unicodeScalars.contains("\u{fffd}") else {
            throw .malformed(
                "The header '\(name)' is not valid UTF-8. Percent-encode its UTF-8, as in 'M%C3%BCller'.", field: field)
        }
        return value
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
