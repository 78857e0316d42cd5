// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The name of a KEK, which has two spellings: `shop__cards` and `shop.cards`.
///
/// Confluent's Java client refuses a dot, so two underscores stand for one. A team's name has no underscore, which
/// keeps one team's key from passing for another's.
/// - SeeAlso: docs/contributing/decisions/0079-key-registry.md
public struct KEKName: Hashable, Sendable {
    public static let separator = "__"

    /// The spelling with dots. The KEK has the ACLs of a topic of this name.
    public let dotted: String

    public init(_ name: String) { dotted = name.contains(".") ? name : name.replacing(Self.separator, with: ".") }

    /// What stands before the first separator; nil if the name has none.
    public var team: String? {
        dotted.firstIndex(of: ".").flatMap { $0 == dotted.startIndex ? nil : String(dotted[..<$0]) }
    }

    /// The spelling that all of Confluent's clients accept; nil if there is none.
    public var portable: String? {
        let name = dotted.replacing(".", with: Self.separator)
        guard TopicName.problem(of: name) == nil, let first = name.first, first.isLetter || first == "_" else {
            return nil
        }
        return KEKName(name) == self ? name : nil
    }

    /// The portable one comes first.
    public var spellings: [String] { portable.map { $0 == dotted ? [$0] : [$0, dotted] } ?? [dotted] }
}
