// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Whose a table's folder is, and what its files still owe to the topic's protection.
///
/// - SeeAlso: docs/reference/tables.md
public struct LakeCustody: Codable, Hashable, Sendable {
    /// Work that a worker has to do before the table is served again.
    public enum Debt: String, Codable, CaseIterable, Sendable {
        /// The folder is another cluster's, so the table has to go on in a new one.
        case fork
        /// The rows of `heritage` have yet to be copied.
        case history
        /// The table may have missed any order of its topic.
        case replay
        case erasure, masks
        /// Dead letters lack a mask of a topic that they name.
        case letters
        /// Replaced files have yet to be deleted.
        case sweep
    }

    /// The table that this one continues.
    public struct Heritage: Codable, Hashable, Sendable {
        public var folder, lakeURL, metadataFile: String
        /// The folder that the backup knows, if `folder` is a later fork of it.
        public var bypassedFolder: String?
    }

    /// A folder that a takeover has left behind. Only the cluster that wrote it may delete it.
    public struct Predecessor: Codable, Hashable, Sendable {
        /// An older one is left to the operator.
        static let countMax = 16

        /// The `id`, `copyName`, `folder`, `owner` and `lakeURL` that its head had.
        public let id, name, folder, owner, lakeURL: String
        /// By partition, the offset below which the next table has copied its rows.
        public var copiedEnds: [Int64] = []
        /// The generation that `copiedEnds` are about; nil for the first. All rows of earlier ones are copied.
        public var copiedGeneration: Int?

        public func isCopied(_ offset: Offset, of partition: Int, generation: Int = 0) -> Bool {
            guard generation == copiedGeneration ?? 0 else { return generation < copiedGeneration ?? 0 }
            return offset.rawValue < (copiedEnds.indices.contains(partition) ? copiedEnds[partition] : 0)
        }
    }

    /// What an order has removed so far. It is stored with each rewrite, after which nothing shows it any more.
    public struct Tally: Codable, Hashable, Sendable {
        public var found = SubjectSet()
        public var erasedCount: Int64 = 0

        public init() {}
    }

    /// The clusters of the portal's rows and of the topic, and the lake, as of the first worker's round.
    public var owner, lakeURL: String?
    public private(set) var debts: [Debt] = []
    public var heritage: Heritage?
    /// Oldest first; nil if the table has seen no takeover.
    public var predecessors: [Predecessor]?
    /// By the order's id.
    public var tallies: [String: Tally] = [:]
    /// Whether a row may lack its subject because of a mask, and whether the topic may lack a record that nobody has
    /// erased.
    public var wasMasked = false, wasCompacted = false
    /// Set while every masked row has `_subject_hashes`. An earlier release drops it with its first write, as it must.
    public var marksMaskedRows: Bool?
    /// Set in a dropped head whose folder must not be deleted.
    public var isForeign = false
    /// Why the store may still have deleted files as old versions; nil if it has none.
    public var remains: String?
    /// Set if an interrupted worker's files may arrive after the latest sweep. No snapshot can have them, so the table
    /// is served, but its erasures stay open until another sweep.
    public var awaitsUploads: Bool?
    /// The topics that the headers of its dead letters name, sorted; nil if it has no letter.
    public var origins: [String]?
    /// By origin, the masks that all its letters obey, whatever the masks of the table are.
    public var letterMasks: [String: [String]]?
    /// Stores `masking`, which the rows of earlier releases lack.
    var maskState: LakeMasking?

    public init() {}

    /// Notes how far the rows of `heritage` are copied. That holds once the debt `history` has ended.
    public mutating func noteCopied(below ends: [Offset], generation: Int = 0) {
        guard let place = predecessors?.firstIndex(where: { $0.folder == heritage?.folder }) else { return }
        predecessors?[place].copiedEnds = ends.map(\.rawValue)
        predecessors?[place].copiedGeneration = generation
    }

    public subscript(owes debt: Debt) -> Bool {
        get { debts.contains(debt) }
        set { debts = Debt.allCases.filter { $0 == debt ? newValue : debts.contains($0) } }
    }
}

extension LakeHead {
    /// `NAMESPACE.NAME-UUID`, by which brokers, certificates and `myelin table forget` know the table.
    public var copyName: String { TableFolder(folder).copyName }
}

extension Lake<Draft> {
    /// Continues a table under a new uuid, and leaves its present folder to the former cluster's workers.
    ///
    /// - Parameter isTakeover: Whether those may delete the folder after a failback.
    public mutating func fork(_ old: LakeHead, isTakeover: Bool = false) throws {
        guard let table = try find(LakeTable.self, OwnedTopic.id(old.environment, old.topic)), table.uuid == old.id,
            try find(LakeHead.self, old.id)?.version == old.version
        else { return }
        let uuid = try restart(table, for: table.topicID).uuid
        guard var left = try find(LakeHead.self, old.id), var next = try find(LakeHead.self, uuid) else { return }
        left.custody.isForeign = true
        put(left)
        next.custody.heritage =
            old.metadataFile.map { .init(folder: old.folder, lakeURL: old.custody.lakeURL ?? "", metadataFile: $0) }
            ?? old.custody.heritage
        next.custody[owes: .history] = next.custody.heritage != nil
        (next.custody.wasMasked, next.custody.wasCompacted) = (old.custody.wasMasked, old.custody.wasCompacted)
        (next.maskedFields, next.gaps) = (old.custody[owes: .masks] ? [] : old.maskedFields, old.gaps)
        next.custody.origins = old.custody.origins
        next.lostRows = old.lostRows
        next.lacksRecordsBefore = old.lacksRecordsBefore
        next.custody.masking = old.custody.masking.forked
        next.custody[owes: .masks] = old.custody[owes: .masks]
        next.current = old.current
        next.current?.discard()
        // A copy that was cut short is no reason to delete its origin.
        var custody = old.custody
        custody.noteCopied(below: [])
        next.custody.predecessors = custody.predecessors
        if isTakeover, let owner = custody.owner, let url = custody.lakeURL {
            let last = LakeCustody.Predecessor(
                id: old.id, name: old.copyName, folder: old.folder, owner: owner, lakeURL: url)
            next.custody.predecessors = Array(
                ((custody.predecessors ?? []) + [last]).suffix(LakeCustody.Predecessor.countMax))
        }
        put(next)
    }

    /// Nothing would carry erasures and masks to a table without its topic.
    mutating func end(with topic: OwnedTopic) throws {
        if let table = try table(of: topic) { try drop(table) }
    }

    /// Passes a topic's table to the mirror that has taken over. It is withheld until a worker has forked it.
    mutating func carry(_ topic: OwnedTopic, to mirror: TopicID) throws {
        guard var table = try table(of: topic), var head = try find(LakeHead.self, table.uuid) else { return }
        (table.topicID, head.custody[owes: .fork], head.version) = (mirror, true, head.version + 1)
        put(table)
        put(head)
    }
}
