// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// One entry `KIND:ORIGIN` of a topic's `myelin.copy.of`: the topic holds records of another one.
///
/// - SeeAlso: docs/reference/copies.md
public struct CopyOrigin: Hashable, Sendable, CustomStringConvertible {
    public enum Kind: String, Sendable, Codable, CaseIterable {
        case deadLetters = "dead-letters"
        /// Some records name the origin in an `OriginHeader`. The others may have nothing to do with it.
        case headers
        /// A person has copied some of the origin's records there, byte for byte.
        case copied
        case unmirrored, archive, derived

        /// Whether the copy's records keep the header that names their topic.
        public var isDeadLetters: Bool { self == .deadLetters || self == .headers }
    }

    public static let settingName = TopicSetting.copyOrigins.name
    /// Stands for the origins of dead letters that the setting has no room for. It counts as an edge from every topic.
    public static let anyDeadLetters = CopyOrigin(.deadLetters, of: "*")
    /// Each new edge rewrites the setting, and older versions of DescribeConfigs carry at most 32,767 bytes.
    public static let settingByteCountMax = 16_000

    public var kind: Kind
    /// The name of the origin, which need not exist, or an `alias`.
    public var topic: String

    public init(_ kind: Kind, of topic: String) { (self.kind, self.topic) = (kind, topic) }

    /// nil unless the text is one valid entry.
    public init?(_ entry: String) {
        let parts = entry.split(separator: ":", maxSplits: 1)
        guard parts.count == 2, let kind = Kind(rawValue: String(parts[0])) else { return nil }
        self.init(kind, of: String(parts[1]))
        guard self == Self.anyDeadLetters || TopicName.problem(of: Self.name(behind: topic)) == nil else { return nil }
    }

    /// Stands for the topics that had a name before another topic took it. No topic can be called so.
    public static func alias(of name: String) -> String { name + "~" }

    public static func isAlias(_ origin: String) -> Bool { origin.hasSuffix("~") }

    /// The topic name that an origin is, or is the alias of.
    public static func name(behind origin: String) -> String { isAlias(origin) ? String(origin.dropLast()) : origin }

    /// The entries of a value of the setting.
    public static func list(_ text: String?) -> [CopyOrigin] { [String].split(text ?? "").compactMap(CopyOrigin.init) }

    /// The value of the setting, with each entry once. Dead letters for which it has no room become `anyDeadLetters`.
    public static func text(of origins: [CopyOrigin]) -> String {
        var seen: Set<CopyOrigin> = []
        let distinct = origins.filter { seen.insert($0).inserted }
        func isOptional(_ origin: CopyOrigin) -> Bool { origin.kind == .deadLetters && origin != anyDeadLetters }
        var room = settingByteCountMax - anyDeadLetters.byteCount
        for origin in distinct where origin.kind != .deadLetters { room -= origin.byteCount }
        var kept = distinct.filter { origin in
            if isOptional(origin) { room -= origin.byteCount }
            return !isOptional(origin) || room >= 0
        }
        if kept.count < distinct.count, !seen.contains(anyDeadLetters) { kept.append(anyDeadLetters) }
        return kept.map(\.description).joined(separator: ",")
    }

    public var description: String { "\(kind.rawValue):\(topic)" }

    private var byteCount: Int { description.utf8.count + 1 }
}
