// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import Groups
package import Metadata
package import Primitives
package import ShareGroups
internal import WireProtocol

/// A group of the standby, as its coordinator has it at one moment.
package struct GroupStanding: Sendable {
    /// Nil if there is no such group.
    package var type: GroupType?
    package var hasMembers = false
    /// False while commits wait for the log or for their transaction.
    package var isSettled = true
    package var committed: [TopicPartition: CommittedOffset] = [:]
    package var shares: [PartitionID: ShareStanding] = [:]

    package init() {}
}

/// What a link has to write, so that a group here goes on where it stands at the source.
///
/// The link replaces only its own copies, and what is left from before a failback. Whatever clients or operators have
/// committed in a mirror stays, and is a conflict if the group has moved at the source too.
package struct GroupRevision: Sendable {
    package private(set) var commits: [OffsetCommitRequest.Partition] = []
    /// The link's copies of offsets that the source has deleted.
    package private(set) var removals: [TopicPartition] = []
    /// Commits that follow records which a failback has cut off, and the offsets of the cuts.
    package private(set) var rewinds: [(place: TopicPartition, from: CommittedOffset, to: Offset)] = []
    package private(set) var replacements: [ShareStore.Replacement] = []
    package private(set) var outcome = Admin.MirroredGroupOutcome()

    /// Whose a position on the standby is.
    private enum Owner {
        case link
        case standby(sourceHasMoved: Bool)
    }

    /// - Parameter renewal: An equal offset from before this time is committed again, so that it does not expire.
    package init(
        _ source: Admin.MirroredGroup, _ standing: GroupStanding, by request: Admin.LinkOffsetsRequest,
        in image: MetadataImage, renewal: Timestamp
    ) {
        (outcome.knowsShares, outcome.hasMembers) = (true, standing.hasMembers)
        if let type = standing.type, type == .share ? !source.offsets.isEmpty : !source.shares.isEmpty {
            outcome.otherType = type.rawValue
            return
        }
        let mirrors = Mirrors(link: request.name, image: image)
        for wanted in source.offsets {
            guard let id = mirrors.id(of: wanted.place) else { continue }
            compare(wanted, with: standing.committed[wanted.place], in: id, mirrors.cut(of: id), renewal: renewal)
        }
        compareLeftovers(standing.committed, with: source, among: request.topics, mirrors)
        findRewinds(in: standing.committed, without: source, among: request.topics, mirrors)
        var rest = standing.shares
        for wanted in source.shares {
            guard let id = mirrors.id(of: wanted.place) else { continue }
            let own = rest.removeValue(forKey: id)
            do {
                compare(try ShareState(decoding: wanted.state), with: own, at: wanted.place, in: id, mirrors)
            } catch {
                outcome.error = RPCError(
                    .notSupported, "the source's state in \(wanted.place) cannot be read: \(error)")
            }
        }
        let asked = rest.isEmpty ? [] : Set(request.topics)
        for (id, own) in rest.sorted(by: { $0.key < $1.key }) {
            guard let name = image.topic(id.topic)?.name, asked.contains(name),
                mirrors.id(of: TopicPartition(topic: name, partition: id.index)) == id
            else { continue }
            compareLeftover(own, in: id, isListed: source.isShare, mirrors)
        }
        let isEmpty = commits.isEmpty && removals.isEmpty && replacements.isEmpty
        if !isEmpty, !standing.isSettled, !request.comparesOnly {
            // A client's commit that is on its way would be overwritten.
            outcome.error = RPCError(.unavailable, "commits of the group are under way here", remedy: "Try again.")
        }
        outcome.isNew = !isEmpty && standing.committed.isEmpty && standing.shares.isEmpty
        if request.comparesOnly || standing.hasMembers || outcome.error != nil {
            (commits, removals, rewinds, replacements) = ([], [], [], [])
        }
    }

    // MARK: Offsets

    private mutating func compare(
        _ wanted: Admin.MirroredOffset, with own: CommittedOffset?, in id: PartitionID, _ cut: LogCut?,
        renewal: Timestamp
    ) {
        let owner = own.map { Self.owner(of: $0, wanted.offset, cut) } ?? .link
        let differs = own?.offset != wanted.offset
        guard mayWrite(owner, differs, at: wanted.place, own?.offset, wanted.offset) else { return }
        if let own, own.offset >= wanted.offset {
            let isMarked = own.mirrorMark?.isCopy == true && own.mirrorMark?.cutEpoch == cut.cutEpoch
            if differs || own.metadata != wanted.metadata {
                outcome.otherCount += 1
            } else if isMarked, own.committedAt >= renewal {
                return
            }
        } else {
            outcome.behindCount += 1
        }
        // A leader epoch of the source would mean nothing here, and stalls Java's consumer.
        commits.append(.init(wanted.place, offset: wanted.offset, metadata: wanted.metadata, topicID: id.topic))
    }

    /// Handles the link's copies of offsets that the source has not sent.
    private mutating func compareLeftovers(
        _ committed: [TopicPartition: CommittedOffset], with source: Admin.MirroredGroup, among topics: [String],
        _ mirrors: Mirrors
    ) {
        guard !outcome.hasMembers, !topics.isEmpty else { return }
        let sent = Set(source.offsets.map(\.place))
        let copies = committed.filter { place, own in
            guard let mark = own.mirrorMark, mark.isCopy, !sent.contains(place) else { return false }
            return mirrors.id(of: place).map { mark.cutEpoch == mirrors.cut(of: $0).cutEpoch } ?? false
        }
        let asked = copies.isEmpty ? [] : Set(topics)
        let places = copies.keys.filter { asked.contains($0.topic) }.sorted()
        guard source.isShare || !sent.isEmpty else { return outcome.orphanCount += Int32(places.count) }
        outcome.otherCount += Int32(places.count)
        removals = places
    }

    /// Handles the commits from before a failback that no offset of the source replaces. Other records get the offsets
    /// behind the cut, and the group would skip them.
    private mutating func findRewinds(
        in committed: [TopicPartition: CommittedOffset], without source: Admin.MirroredGroup, among topics: [String],
        _ mirrors: Mirrors
    ) {
        for (place, own) in committed {
            guard let id = mirrors.id(of: place), let cut = mirrors.cut(of: id), own.isFromBefore(cut),
                own.offset > cut.offset
            else { continue }
            rewinds.append((place, own, cut.offset))
        }
        guard !rewinds.isEmpty else { return }
        let (sent, asked) = (Set(source.offsets.map(\.place)), Set(topics))
        rewinds = rewinds.filter { !sent.contains($0.place) && asked.contains($0.place.topic) }
        rewinds.sort { $0.place < $1.place }
        outcome.otherCount += Int32(rewinds.count)
        guard outcome.hasMembers, let (place, own, start) = rewinds.first else { return }
        outcome.error = RPCError(
            .refused, "it has members here, and is at offset \(own.offset) of \(place), which was cut at \(start)",
            remedy: "Stop its consumers here. The link then moves it back.")
    }

    private static func owner(of own: CommittedOffset, _ wanted: Offset, _ cut: LogCut?) -> Owner {
        let mark = own.mirrorMark?.cutEpoch == cut.cutEpoch ? own.mirrorMark : nil
        if mark?.isCopy == true { return .link }
        if let copied = mark?.copied { return .standby(sourceHasMoved: wanted != copied) }
        guard let cut else {
            guard mark == nil else { return .standby(sourceHasMoved: true) }
            // An older version has committed. Its link wrote no leader epoch, and left alone what was further ahead.
            guard own.leaderEpoch == .none else { return .standby(sourceHasMoved: wanted > own.offset) }
            return own.offset <= wanted ? .link : .standby(sourceHasMoved: true)
        }
        guard !own.isFromBefore(cut), own.offset > min(cut.offset, wanted) else { return .link }
        return .standby(sourceHasMoved: wanted > min(cut.offset, own.offset))
    }

    // MARK: Share states

    private mutating func compare(
        _ wanted: ShareState, with own: ShareStanding?, at place: TopicPartition, in id: PartitionID, _ mirrors: Mirrors
    ) {
        let (state, cut) = (own?.stored?.state, mirrors.cut(of: id))
        let differs = state?.hasProgress(of: wanted) != true
        let owner = own.map { Self.owner(of: $0, wanted, cut) } ?? .link
        guard mayWrite(owner, differs, at: place, state?.startOffset, wanted.startOffset) else { return }
        if state?.covers(wanted) != true || own?.isConfirmed == false {
            outcome.behindCount += 1
        } else if differs {
            outcome.otherCount += 1
        } else if state == wanted, own?.copy == ShareCopy(wanted, cutEpoch: cut.cutEpoch) {
            return
        }
        replacements.append(mirrors.replacement(wanted, in: id))
    }

    private static func owner(of own: ShareStanding, _ wanted: ShareState, _ cut: LogCut?) -> Owner {
        guard let stored = own.stored else { return .link }
        if let copy = own.copy, copy.cutEpoch == cut.cutEpoch {
            // Members that have finished nothing leave nothing that a copy could undo.
            return stored.state.hasProgress(of: copy.state)
                ? .link : .standby(sourceHasMoved: !wanted.hasProgress(of: copy.state))
        }
        guard let cut else { return .standby(sourceHasMoved: true) }
        guard stored.leaderEpoch >= cut.epoch, stored.state.end > cut.offset || !wanted.covers(stored.state) else {
            return .link
        }
        return .standby(sourceHasMoved: wanted.end > cut.offset || !stored.state.covers(wanted))
    }

    /// Handles a state that the source has not sent.
    ///
    /// - Parameter isListed: Whether the source is known not to have it.
    private mutating func compareLeftover(_ own: ShareStanding, in id: PartitionID, isListed: Bool, _ mirrors: Mirrors)
    {
        guard !outcome.hasMembers else { return }
        let cut = mirrors.cut(of: id)
        guard let stored = own.stored else { return replacements.append(mirrors.replacement(nil, in: id)) }
        if let copy = own.copy, copy.cutEpoch == cut.cutEpoch {
            guard stored.state.hasProgress(of: copy.state) else { return }
            guard isListed else { return outcome.orphanCount += 1 }
            outcome.otherCount += 1
            replacements.append(mirrors.replacement(nil, in: id))
        } else if let cut, stored.leaderEpoch < cut.epoch, stored.state.end > cut.offset {
            // A leader cuts only a state that it opens and that has an epoch. This one may be copied before that.
            var replacement = mirrors.replacement(stored.state, in: id)
            replacement.state?.truncate(to: cut.offset)
            replacement.cutEpoch = nil
            outcome.otherCount += 1
            replacements.append(replacement)
        }
    }

    // MARK: Both

    /// Counts a position that has to stay as it is, and returns whether the link may write.
    private mutating func mayWrite(
        _ owner: Owner, _ differs: Bool, at place: TopicPartition, _ own: Offset?, _ wanted: Offset
    ) -> Bool {
        if case .link = owner, !outcome.hasMembers { return true }
        guard differs else { return false }
        outcome.keptCount += 1
        if case .standby(sourceHasMoved: false) = owner { return false }
        outcome.conflictCount += 1
        if outcome.conflict.isEmpty {
            outcome.conflict = "\(place): \(own.map { "offset \($0)" } ?? "none") here, \(wanted) at the source"
        }
        return false
    }

    /// The partitions that a link copies into.
    private struct Mirrors {
        let link: String
        let image: MetadataImage

        /// A request that was long on its way must not rewind a topic that has taken over since.
        func id(of place: TopicPartition) -> PartitionID? {
            guard let topic = image.topic(named: place.topic), let mirror = image.mirror(topic.id), mirror.link == link,
                mirror.state == .mirroring
            else { return nil }
            return PartitionID(topic: topic.id, index: place.partition)
        }

        func cut(of id: PartitionID) -> LogCut? { image.mirrorPartition(id).cut }

        func replacement(_ state: ShareState?, in id: PartitionID) -> ShareStore.Replacement {
            .init(id, state, leaderEpoch: image.partition(id)?.leaderEpoch ?? .none, cutEpoch: cut(of: id).cutEpoch)
        }
    }
}

extension LogCut? {
    /// As in `MirrorMark` and `ShareCopy`.
    fileprivate var cutEpoch: LeaderEpoch { self?.epoch ?? LeaderEpoch.none }
}

extension CommittedOffset {
    /// What the group read before a failback may have been cut, and so may what it wrote. Consumers that have not moved
    /// yet commit such positions again.
    fileprivate func isFromBefore(_ cut: LogCut) -> Bool {
        leaderEpoch < cut.epoch && (mirrorMark?.cutEpoch != cut.epoch || leaderEpoch != .none && offset > cut.offset)
    }
}

extension ShareState {
    /// Whether both have finished the same records.
    fileprivate func hasProgress(of other: ShareState) -> Bool { covers(other) && other.covers(self) }
}
