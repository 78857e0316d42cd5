// SPDX-License-Identifier: Apache-2.0

package import HTTPEvents
internal import Primitives
internal import Transport

/// What the path and the query of a request name.
package struct EventRoute: Sendable {
    static let prefixes = [eventsPrefix, "/v3/", "/kafka/v3/"]
    static let eventsPrefix = "/topics/"
    private static let parameterNames = ["key", "sender", "recordName", "keyRecordName"]
    /// Bounds the search for misspelled names, which runs before the login.
    private static let checkedNameCountMax = 16

    package let call: EventCall
    package let topic: String
    package let query: [String: String]

    package init(path: String, query: String, clusterID: String) throws(EventRefusal) {
        var words: [String] = []
        for word in path.utf8.split(separator: UInt8(ascii: "/")) { words.append(try Self.decoded(word)) }
        // Confluent's brokers serve the REST Proxy's paths below this word.
        if words.first == "kafka" { words.removeFirst() }
        if words.count == 3, words[0] == "topics", words[2] == "events" {
            call = .events
            topic = words[1]
        } else if words.count == 6, words == ["v3", "clusters", words[2], "topics", words[4], "records"] {
            guard words[2] == clusterID else {
                throw EventRefusal(status: 404, "This cluster has another id, which 'GET /v1/metadata/id' shows.")
            }
            call = .restProxy(cluster: clusterID)
            topic = words[4]
        } else {
            throw EventRefusal(
                status: 404, "Send events to /topics/TOPIC/events, or to /v3/clusters/CLUSTER/topics/TOPIC/records.")
        }
        try Self.check(topic: topic)
        self.query = try Self.parameters(query)
        // Other names are ignored, because the services that send webhooks may add their own.
        for name in self.query.keys.filter({ !Self.parameterNames.contains($0) }).sorted().prefix(
            Self.checkedNameCountMax)
        {
            guard let meant = Spelling.nearest(to: name, among: Self.parameterNames), self.query[meant] == nil else {
                continue
            }
            throw EventRefusal(status: 400, "The query parameter '\(name)' is unknown. Did you mean '\(meant)'?")
        }
    }

    /// The call in whose form a request to `target` is refused, even if the target is no route.
    static func form(of target: String) -> EventCall {
        target.hasPrefix(eventsPrefix) ? .events : .restProxy(cluster: "")
    }

    static func check(topic: String) throws(EventRefusal) {
        guard TopicName.problem(of: topic) == nil else {
            throw EventRefusal(status: 404, "The path has no valid name of a topic.")
        }
    }

    static func parameters(_ query: String) throws(EventRefusal) -> [String: String] {
        var parameters: [String: String] = [:]
        let bytes = query.utf8.map { $0 == UInt8(ascii: "+") ? UInt8(ascii: " ") : $0 }
        for pair in bytes.split(separator: UInt8(ascii: "&")) {
            let name = pair.prefix { $0 != UInt8(ascii: "=") }
            let value = try decoded(pair.dropFirst(name.count + 1))
            guard parameters.updateValue(value, forKey: try decoded(name)) == nil else {
                throw EventRefusal(status: 400, "The query has a parameter twice.")
            }
        }
        return parameters
    }

    static func decoded(_ bytes: some Collection<UInt8>) throws(EventRefusal) -> String {
        let text = String(decoding: bytes, as: UTF8.self)
        guard bytes.contains(UInt8(ascii: "%")) else { return text }
        guard let decoded = text.percentDecoded else {
            throw EventRefusal(status: 400, "The path or the query is not percent-encoded UTF-8.")
        }
        return decoded
    }
}
