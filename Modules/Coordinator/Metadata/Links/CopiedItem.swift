// SPDX-License-Identifier: Apache-2.0

internal import Cryptography
public import Primitives

/// The fingerprint of an access rule, quota, user, role or topic setting that a link has written into this cluster.
///
/// A link changes and removes only what it has written, so the cluster's own rules and users are safe from it, and a
/// right that the source revokes ends here too.
public struct CopiedItem: Number, Codable {
    public let rawValue: Int64

    public init(rawValue: Int64) { self.rawValue = rawValue }
}

extension CopiedItem {
    /// The fingerprint of the item that `words` identify. The metadata keeps it, so it must never change.
    package init(_ words: String...) {
        let hash = HashFunction.sha256.hash(words.flatMap { Array("\($0.utf8.count):\($0)".utf8) })
        self.init(rawValue: hash.prefix(8).reduce(0) { $0 << 8 | Int64($1) })
    }

    /// It includes the value, so that a setting becomes the operator's when the operator changes it.
    package init(setting name: String, _ value: String, of topic: String) { self.init("setting", topic, name, value) }
}

/// A change to what one link has written for one of its parts.
public struct CopiedItemsChange: Hashable, Sendable, Codable {
    /// Keeps a record below 100 KB.
    public static let itemCountMax = 10_000

    public var link: String
    public var part: Link.Part
    public var added: [CopiedItem]
    public var removed: [CopiedItem]

    public init(link: String, _ part: Link.Part, added: [CopiedItem] = [], removed: [CopiedItem] = []) {
        (self.link, self.part, self.added, self.removed) = (link, part, added, removed)
    }
}

extension CopiedItemsChange {
    func write(into fields: inout FieldWriter) {
        fields.text(1, link)
        fields.text(2, part.rawValue)
        fields.integersUnlessEmpty(3, added)
        fields.integersUnlessEmpty(4, removed)
    }

    init(reading fields: FieldReader) throws(DecodeError) {
        self.init(
            link: try fields.text(1), try fields.word(2), added: try fields.integers(3), removed: try fields.integers(4)
        )
    }
}
