// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
package import Text
import WireProtocol

extension JSONValue {
    static func unlessEmpty(_ text: String) -> JSONValue { text.isEmpty ? .null : .string(text) }

    /// A document of the given fields, leaving out the empty ones.
    package static func declaration(_ fields: KeyValuePairs<String, JSONValue>) -> JSONValue {
        .object(
            fields.filter { $0.value != "" && $0.value != .null && $0.value != .array([]) && $0.value != [:] }.map(
                JSONMember.init))
    }

    /// The error as a document; null if there is none.
    static func error(_ error: RPCError?) -> JSONValue {
        guard let error else { return .null }
        return [
            "code": .string("\(error.code)"), "message": .string(error.message), "remedy": .string(error.remedy),
            "reason": .string(error.reason), "isRetryable": .boolean(error.isRetryable),
        ]
    }

    /// Milliseconds since 1970, null where there is none.
    static func time(_ timestamp: Timestamp) -> JSONValue {
        timestamp == .none || timestamp == Timestamp(0) ? .null : .integer(timestamp.rawValue)
    }

    /// null for a topic that is not there.
    static func topicID(_ id: TopicID) -> JSONValue { id == .zero ? .null : .string("\(id)") }

    static func nodes(_ nodes: [NodeID]) -> JSONValue { .array(nodes.map { .integer($0.rawValue) }) }

    static func settings(_ settings: [Admin.ConfigSetting]) -> JSONValue {
        .object(settings.map { JSONMember($0.name, .string($0.value)) })
    }

    /// Adds to a document how many topics an `AbridgedResponse` does not list, if there are any.
    func noting(omittedCount: Int64) -> JSONValue {
        guard omittedCount > 0, case .object(let members) = self else { return self }
        return .object(members + [.init("omittedTopicCount", .integer(omittedCount))])
    }
}

extension Sequence where Element: Number {
    /// `1, 2, 3`.
    var listed: String { map { "\($0)" }.joined(separator: ", ") }
}

extension NodeID {
    /// `-` where there is none.
    var shown: String { rawValue < 0 ? "-" : "\(rawValue)" }
}
