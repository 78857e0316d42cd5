// SPDX-License-Identifier: Apache-2.0

internal import Text

/// One method on one path of the REST API.
struct Route: Sendable {
    let method: String
    /// Each `{name}` stands for any segment.
    let segments: [Substring]
    /// What the audit calls it.
    let action: String
    let answer: @Sendable (RegistryCall) async throws -> Reply

    /// - Parameter line: `GET /subjects/{subject}/versions`.
    init(_ line: String, _ action: String, _ answer: @escaping @Sendable (RegistryCall) async throws -> Reply) {
        let parts = line.split(separator: " ")
        (method, segments) = (String(parts[0]), parts[1].split(separator: "/"))
        self.action = action
        self.answer = answer
    }

    /// The segments that stand for its parameters; nil for another path.
    func parameters(in path: [String]) -> [Substring: String]? {
        guard path.count == segments.count, zip(segments, path).allSatisfy({ $0.first == "{" || $0 == $1 }) else {
            return nil
        }
        return Dictionary(uniqueKeysWithValues: zip(segments, path).filter { $0.0.first == "{" })
    }

    static let all = schemas + subjects + tags + compatibility + configs + modes + associations + contexts + server
}

/// What a route answers when it does not refuse.
enum Reply {
    case json(JSONValue)
    /// The text of a schema, as it is.
    case text(String)
    case noContent
}
