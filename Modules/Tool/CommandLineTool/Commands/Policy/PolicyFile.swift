// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Foundation
import WireProtocol
import Yams

/// Policies as people keep them: a list `policies`, each with a `name`, its `topics` and a mapping of `rules`.
struct PolicyFile: Decodable {
    private struct Entry: Decodable {
        let name: String
        let topics: String?
        let rules: [String: String]

        enum CodingKeys: String, CodingKey, CaseIterable { case name, topics, rules }

        init(from decoder: any Decoder) throws {
            try decoder.allowOnly(CodingKeys.allCases)
            let container = try decoder.container(keyedBy: CodingKeys.self)
            name = try container.decode(String.self, forKey: .name)
            topics = try container.decodeIfPresent(String.self, forKey: .topics)
            rules = try container.decode([String: String].self, forKey: .rules)
        }
    }

    private enum CodingKeys: String, CodingKey, CaseIterable { case policies }

    let policies: [Admin.TopicPolicy]

    init(from decoder: any Decoder) throws {
        try decoder.allowOnly(CodingKeys.allCases)
        let entries = try decoder.container(keyedBy: CodingKeys.self).decode([Entry].self, forKey: .policies)
        policies = entries.map { entry in
            .with {
                ($0.name, $0.topics) = (entry.name, entry.topics ?? "")
                $0.rules = entry.rules.sorted { $0.key < $1.key }.map { subject, constraint in
                    .with { ($0.subject, $0.constraint) = (subject, constraint) }
                }
            }
        }
    }

    static func load(from path: String, in context: CommandEnvironment) throws -> [Admin.TopicPolicy] {
        let document = try TextFile(path, in: context).yaml()
        do {
            return try YAMLDecoder().decode(Self.self, from: document ?? Node.mapping([:])).policies
        } catch {
            throw Failure.usage(
                "\(path) cannot be read: \(reason(error))",
                advice: ["This prints the form: myelin policy list --output yaml"])
        }
    }
}

private struct AnyKey: CodingKey {
    let stringValue: String
    var intValue: Int? { nil }

    init(stringValue: String) { self.stringValue = stringValue }
    init?(intValue: Int) { nil }
}

extension Decoder {
    /// Rejects unknown keys, because a mistyped key must not widen a policy to all topics.
    fileprivate func allowOnly(_ keys: [some CodingKey]) throws {
        let known = keys.map(\.stringValue)
        for key in try container(keyedBy: AnyKey.self).allKeys where !known.contains(key.stringValue) {
            let text = "'\(key.stringValue)' is not one of \(known.joined(separator: ", "))"
            throw DecodingError.dataCorrupted(.init(codingPath: codingPath, debugDescription: text))
        }
    }
}
