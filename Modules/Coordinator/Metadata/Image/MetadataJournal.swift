// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import Primitives

/// Remembers which topics and principals the latest metadata changes have touched, so that a portal need not list all.
public struct MetadataJournal: Sendable {
    /// What has changed in a range of the metadata log.
    public struct Changes: Equatable, Sendable {
        /// The topics that were created, deleted or configured.
        public var topics: Set<String> = []
        /// The principals whose access rules or roles have changed.
        public var principals: Set<Principal> = []

        fileprivate var count: Int { topics.count + principals.count }
    }

    /// Bounds the journal's memory, and the answer to a portal.
    public static let nameCountMax = 2_000

    /// Oldest first, each with the offset after its last record.
    private var entries: [(nextOffset: Offset, changes: Changes)] = []
    private var nameCount = 0
    /// The journal has every change in these offsets. Nil until the first metadata.
    private var known: ClosedRange<Offset>?

    public init() {}

    /// The offset after the last record that the journal has seen.
    public var nextOffset: Offset { known?.upperBound ?? .zero }

    public mutating func note(_ delta: MetadataDelta, upTo nextOffset: Offset) {
        var changes = Changes(principals: Set(delta.principals))
        changes.topics.formUnion(delta.removedTopics.map(\.name) + delta.topics.filter(\.isNew).map(\.name))
        for case .topic(let name) in delta.configs { changes.topics.insert(name) }
        // A feature level can change what is right for every topic and principal.
        guard var start = known?.lowerBound, self.nextOffset <= nextOffset, delta.features.isEmpty else {
            (entries, nameCount, known) = ([], 0, nextOffset...nextOffset)
            return
        }
        if changes.count > 0 { entries.append((nextOffset, changes)) }
        nameCount += changes.count
        while nameCount > Self.nameCountMax {
            let oldest = entries.removeFirst()
            nameCount -= oldest.changes.count
            start = oldest.nextOffset
        }
        known = start...nextOffset
    }

    /// What has changed from an earlier `nextOffset` on; nil if the journal does not know it all.
    public func changes(since offset: Offset) -> Changes? {
        guard known?.contains(offset) == true else { return nil }
        return entries.reversed().prefix { $0.nextOffset > offset }.reduce(into: Changes()) { changes, entry in
            changes.topics.formUnion(entry.changes.topics)
            changes.principals.formUnion(entry.changes.principals)
        }
    }
}
