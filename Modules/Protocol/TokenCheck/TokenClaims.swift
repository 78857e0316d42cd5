// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import Text

/// The claims of a token, or of an answer of OpenID Connect's UserInfo endpoint.
///
/// A *path* is the name of a claim, or names with dots between them that lead to a nested one, as `realm_access.roles`
/// does. A name may itself have dots, as in `kubernetes.io.namespace`. JSONPath's leading `$.` is ignored.
public struct TokenClaims: Hashable, Sendable {
    /// What a token tells of its user's groups.
    public enum Groups: Hashable, Sendable {
        case listed([String])
        /// - Parameter cause: A clause about the token, such as "it names more than 1000 groups".
        case unknown(cause: String)
    }

    /// Five times what Entra ID puts into a token, and ten times what Okta does.
    public static let groupCountMax = 1_000

    private let members: [String: Claim]

    public init(json: [UInt8]) throws { members = try JSONDecoder().decode([String: Claim].self, from: Data(json)) }

    subscript(path: String) -> Claim? { members[path] ?? Claim.object(members)[path.trimmingPrefix("$.")] }

    /// A claim that is null counts as missing.
    public func has(_ path: String) -> Bool { self[path] ?? .null != .null }

    public func text(_ path: String) -> String? { self[path]?.text }

    /// A single string counts as a list of one.
    public func texts(_ path: String) -> [String] { self[path]?.texts ?? [] }

    /// Some providers send a boolean as a string.
    public func truth(_ path: String) -> Bool? {
        if case .boolean(let truth) = self[path] { truth } else { text(path).map { $0.lowercased() == "true" } }
    }

    /// The groups in a list, or in a string with commas between them. Their names are not shortened in any way.
    ///
    /// - Parameter isOptional: Whether a token without the claim has no groups. Otherwise `path` may be wrong.
    public func groups(at path: String, isOptional: Bool = false) -> Groups {
        let names: [String]
        switch self[path] {
        case .texts(let texts): names = texts
        case .text(let text): names = text.split(separator: ",").map(\.trimmingSpaces)
        case nil, .null:
            // OpenID Connect Core, section 5.6.2. Entra ID does this above 200 groups, and has a claim of its own too.
            let name = String(path.trimmingPrefix("$."))
            if self["_claim_names." + name] != nil || name == "groups" && truth("hasgroups") == true {
                return .unknown(cause: "it has a link in place of its groups, as Entra ID sends above 200 groups")
            }
            return isOptional || self[path] == .null ? .listed([]) : .unknown(cause: "it has no claim '\(path)'")
        default: return .unknown(cause: "its claim '\(path)' is neither a string nor a list of strings")
        }
        guard names.count <= Self.groupCountMax else {
            return .unknown(cause: "it names more than \(Self.groupCountMax) groups")
        }
        return .listed(names.filter { !$0.isEmpty })
    }
}

/// The value of one claim. Only the JSON types that the checks need are distinguished.
enum Claim: Decodable, Hashable, Sendable {
    case text(String)
    case texts([String])
    case number(Double)
    case boolean(Bool)
    case object([String: Claim])
    case null
    case other

    /// Claims are read before the signature is checked, so a stranger must not choose the depth of the recursion.
    private static let depthMax = 8

    init(from decoder: any Decoder) throws {
        let value = try decoder.singleValueContainer()
        if value.decodeNil() {
            self = .null
        } else if let text = try? value.decode(String.self) {
            self = .text(text)
        } else if let number = try? value.decode(Double.self) {
            self = .number(number)
        } else if let texts = try? value.decode([String].self) {
            self = .texts(texts)
        } else if let flag = try? value.decode(Bool.self) {
            self = .boolean(flag)
        } else if decoder.codingPath.count < Self.depthMax, let members = try? value.decode([String: Claim].self) {
            self = .object(members)
        } else {
            self = .other
        }
    }

    fileprivate subscript(path: Substring) -> Claim? {
        guard case .object(let members) = self else { return nil }
        if let whole = members[String(path)] { return whole }
        for dot in path.indices where path[dot] == "." {
            if let nested = members[String(path[..<dot])]?[path[dot...].dropFirst()] { return nested }
        }
        return nil
    }

    var text: String? { if case .text(let text) = self { text } else { nil } }

    /// A single string counts as a list of one.
    var texts: [String] {
        switch self {
        case .text(let text): [text]
        case .texts(let texts): texts
        default: []
        }
    }

    /// Converts a claim in seconds since 1970 to milliseconds.
    var milliseconds: Int64? {
        if case .number(let seconds) = self { Int64(exactly: (seconds * 1_000).rounded()) } else { nil }
    }
}
