// SPDX-License-Identifier: Apache-2.0

internal import HTTPEvents
package import Primitives
internal import Text
package import Transport

/// What the path and the query of a reader's request name.
package struct ReadRoute: Sendable {
    package enum Call: Equatable, Sendable {
        /// With the rest of the path, which is still percent-encoded.
        case key(String)
        case events
        /// Gives a page the cookie with which it reads.
        case login

        var methods: [String] { self == .login ? ["POST", "DELETE"] : ["GET", "HEAD"] }
    }

    package let topic: String
    package let call: Call

    /// Whether the request is a reader's. Any other is for HTTP produce, which shares the path of the events.
    package static func claims(_ request: HTTPRequest) -> Bool {
        guard request.path.utf8.starts(with: EventRoute.eventsPrefix.utf8) else { return false }
        let method = request.method == "OPTIONS" ? request.headers["access-control-request-method"] : request.method
        return method == "GET" || method == "HEAD" || ["keys", "login"].contains(words(of: request.path).noun)
    }

    /// - Precondition: `claims` is true for the request.
    package init(_ request: HTTPRequest) throws {
        let (name, noun, rest) = Self.words(of: request.path)
        switch (noun, rest) {
        case ("keys", let key?): call = .key(key)
        case ("events", nil), ("events", ""): call = .events
        case ("login", nil): call = .login
        default: throw ReaderRefusal(404, "Read a topic at /topics/TOPIC/events, or at /topics/TOPIC/keys/KEY.")
        }
        topic = try EventRoute.decoded(name.utf8)
        try EventRoute.check(topic: topic)
        // The answer would be that of another key.
        guard call == .events || request.query.isEmpty else {
            throw ReaderRefusal(400, "This address takes no query. In a key, write a question mark as %3F.")
        }
    }

    /// A key keeps its slashes, even at its end.
    private static func words(of path: String) -> (topic: String, noun: String, rest: String?) {
        let words = path.utf8.dropFirst(EventRoute.eventsPrefix.utf8.count)
            .split(separator: UInt8(ascii: "/"), maxSplits: 2, omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
        return (words[0], words.count > 1 ? words[1] : "", words.count > 2 ? words[2] : nil)
    }
}

/// What a request for server-sent events asks for.
package struct StreamQuery: Equatable, Sendable {
    package enum Start: Equatable, Sendable {
        case earliest, latest
        case time(Timestamp)
    }

    private static let parameterNames = ["from", "after", "limit", "gaps"]

    package private(set) var start = Start.latest
    /// The id of the reader's last event, which comes before `start`.
    package private(set) var cursor: StreamCursor?
    package private(set) var recordCountMax = Int.max
    /// Whether the reader has accepted that the stream goes on behind a gap.
    package private(set) var passesGaps = false

    package init(_ request: HTTPRequest) throws {
        let query = try EventRoute.parameters(request.query)
        if let name = query.keys.filter({ !Self.parameterNames.contains($0) }).min() {
            throw ReaderRefusal(400, "The query parameter '\(name)' is unknown. Use from, after, limit or gaps.")
        }
        if let text = query["from"] { start = try Self.start(text) }
        if let text = query["limit"] {
            guard let count = Int(text), count > 0 else { throw ReaderRefusal(400, "'limit' has to be 1 or more.") }
            recordCountMax = count
        }
        if let text = query["gaps"] {
            guard text == "stop" || text == "continue" else { throw ReaderRefusal(400, "'gaps' is stop or continue.") }
            passesGaps = text == "continue"
        }
        // `EventSource` repeats its address when it reconnects, so the header has to win.
        guard
            let id = [request.headers["last-event-id"], query["after"]].compactMap(\.self).first(where: { !$0.isEmpty })
        else { return }
        guard let cursor = StreamCursor(id) else { throw ReaderRefusal(400, "The id is not that of an event.") }
        self.cursor = cursor
    }

    private static func start(_ text: String) throws -> Start {
        if text == "earliest" { return .earliest }
        if text == "latest" { return .latest }
        // The plus sign of a zone arrives as a space unless the client has encoded it.
        guard let time = TimeText.parse(text) ?? TimeText.parse(String(text.map { $0 == " " ? "+" : $0 })) else {
            throw ReaderRefusal(400, "'from' is earliest, latest, or a time such as 2027-01-09T10:05:00Z.")
        }
        return .time(max(time, Timestamp(0)))
    }
}
