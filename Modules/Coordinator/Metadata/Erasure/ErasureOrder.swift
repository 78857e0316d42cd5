// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Says whose records are to be removed from which topics. It only gains erased keys, and loses its subjects.
///
/// - SeeAlso: docs/contributing/decisions/0040-erasure.md
public struct ErasureOrder: Hashable, Sendable, Codable {
    /// The order at the source of a link from which an order was made.
    public struct Origin: Hashable, Sendable, Codable {
        public var link: String
        public var id: String

        public init(link: String, id: String) { (self.link, self.id) = (link, id) }
    }

    public var id: String
    /// Never empty. The first is the topic that the order names.
    public var scopes: [ErasureScope]
    /// `key`, `header:NAME` or `field:PATH`.
    public var subjectField: String
    public var subjectCount: Int
    /// nil once the order is certified. `__erasures` still has them.
    public var subjects: HashedSubjects?
    public var reference = ""
    public var orderedBy = ""
    public var orderedAt = Timestamp(0)
    public var origin: Origin?
    /// When the order of `rootID` was placed; nil in that order itself.
    public var rootTime: Timestamp?
    /// Those of the clusters that the order has passed, which open the stamps of their derived topics; nil if there are
    /// none, and once the order is certified.
    public var stampSecrets: [UInt128]?

    public init(id: String, scopes: [ErasureScope], subjectField: String, subjects: HashedSubjects?) {
        (self.id, self.scopes, self.subjectField) = (id, scopes, subjectField)
        (self.subjects, subjectCount) = (subjects, subjects?.hashes.count ?? 0)
    }

    public var topic: String { scopes[0].name }

    /// The order covers the records that were written up to this time, in whichever topic or cluster it runs.
    public var cutoff: Timestamp { rootTime ?? orderedAt }

    /// Where the records of one of the order's topics name people; empty if that is not known.
    public func subjectFields(of scope: ErasureScope) -> [String] {
        let inherited = scope.isDerived == true ? [] : [subjectField]
        return inherited + (scope.subjectField.map { inherited.contains($0) ? [] : [$0] } ?? [])
    }

    /// Whether records with one key can be about different people, so that erasing the latest can uncover another.
    public func mayUncoverValues(in scope: ErasureScope) -> Bool { subjectFields(of: scope).contains { $0 != "key" } }

    public var erasedKeyCount: Int { scopes.reduce(0) { $0 + ($1.erasedKeys?.count ?? 0) } }

    /// Drops all that could lead to the people.
    package mutating func forgetSubjects() {
        (subjects, stampSecrets) = (nil, nil)
        for place in scopes.indices { scopes[place].erasedKeys = nil }
    }

    /// The id of the order that somebody gave. An order that a link takes over, or that is repeated, has that id, a dot
    /// and more. So it tells in every cluster whether a topic has had these subjects erased.
    public var rootID: String { Self.rootID(of: id) }

    public static func rootID(of id: String) -> String { String(id.prefix { $0 != "." }) }
}

/// The people of an order, as hashes under a random key of that order.
public struct HashedSubjects: Hashable, Sendable, Codable {
    public var key: UInt128
    /// In the order of the list that was given if the order decodes, and else ascending.
    public var hashes: [UInt128]
    /// For tables, `SubjectHash.hash(ofDigestOf:under:)` of each subject; nil if an earlier release has passed it on.
    public private(set) var digestHashes: [UInt128]?
    /// `SubjectHash.hash(ignoringCaseOf:under:)` of each subject; nil if these equal `hashes`, or are not known.
    public var lowercaseHashes: [UInt128]?
    /// 2 if the order decodes. Commands of earlier releases lack it.
    private var version: Int?

    public init(key: UInt128, hashes: [UInt128], decodes: Bool = false, digestHashes: [UInt128]? = nil) {
        (self.key, self.hashes, version) = (key, hashes, decodes ? 2 : nil)
        self.digestHashes = decodes && digestHashes?.count == hashes.count ? digestHashes : nil
    }

    public var index: SubjectIndex {
        SubjectIndex(key: key, hashes: hashes, digestHashes: digestHashes ?? [], lowercaseHashes: lowercaseHashes ?? [])
    }

    /// Whether subjects are compared with decoded keys, headers and fields, and the order notes whom it finds. An order
    /// from below metadata level 12 compares raw bytes, also when it is repeated.
    public var decodes: Bool { version != nil }
}

/// One topic that an order reaches.
public struct ErasureScope: Hashable, Sendable, Codable {
    /// The topic of another cluster that a mirror has its records from.
    public struct Source: Hashable, Sendable, Codable {
        public var id: TopicID
        /// Whether the scope's ends are offsets of that topic too. After a takeover they are not.
        public var sharesOffsets: Bool

        public init(_ id: TopicID, sharesOffsets: Bool) { (self.id, self.sharesOffsets) = (id, sharesOffsets) }
    }

    public var name: String
    public var id: TopicID
    /// By partition, the first offset that the order leaves alone.
    public var ends: [Offset]
    /// If not empty, the order removes only dead letters that come from these topics.
    public var lettersOf: [String]
    /// Where a copy names its subjects. The order looks there and in its own field, unless the copy is derived.
    public var subjectField: String?
    /// True if an application has made the records, so that the order's field may name somebody else in them. Without
    /// a `subjectField`, they all stay and count as not looked at.
    public var isDerived: Bool?
    /// By partition, the offset below which all records are known to be earlier than the order; 0 for a partition that
    /// it lacks. From there to the end, the records' timestamps decide. nil if the order has taken `ends` from this
    /// log.
    public var knownEnds: [Offset]?
    /// As of when the order was placed. It outlives the mirror.
    public var source: Source?
    /// Ascending by partition and hash; nil if there are none.
    public var erasedKeys: [ErasedKey]?

    public init(name: String, id: TopicID, ends: [Offset], lettersOf: [String] = []) {
        (self.name, self.id, self.ends, self.lettersOf) = (name, id, ends, lettersOf)
    }

    /// A partition that was added after the order has nothing to erase.
    public func end(of index: PartitionIndex) -> Offset {
        Self.offset(of: index, in: ends)
    }

    /// See `knownEnds`. It is at most the end.
    public func knownEnd(of index: PartitionIndex) -> Offset {
        min(end(of: index), Self.offset(of: index, in: knownEnds ?? ends))
    }

    /// Whether timestamps decide about any offset.
    public var needsTimestamps: Bool {
        ends.indices.contains { knownEnd(of: PartitionIndex(Int32($0))) < ends[$0] }
    }

    /// Adds keys of one partition, or raises their offsets.
    ///
    /// - Parameter room: How many keys may be new.
    package mutating func add(_ keys: [ErasedKey], room: Int) {
        guard let partition = keys.first?.partition else { return }
        var offsets = erasedKeys?.offsets(in: partition) ?? [:]
        let countMax = offsets.count + room
        for key in keys where key.partition == partition && (offsets[key.hash] != nil || offsets.count < countMax) {
            offsets[key.hash] = max(key.offset, offsets[key.hash] ?? .zero)
        }
        let others = erasedKeys?.filter { $0.partition != partition } ?? []
        let all = others + offsets.map { ErasedKey($0.key, in: partition, at: $0.value) }
        erasedKeys = all.isEmpty ? nil : all.sorted { ($0.partition, $0.hash) < ($1.partition, $1.hash) }
    }

    private static func offset(of index: PartitionIndex, in offsets: [Offset]) -> Offset {
        offsets.indices.contains(Int(index.rawValue)) ? offsets[Int(index.rawValue)] : .zero
    }
}
