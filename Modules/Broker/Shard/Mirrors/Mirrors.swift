// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ControllerNode
internal import Metadata
package import Primitives
internal import Settings
internal import StorageEngine

/// The work of a shard's leaders for links. The metadata says what each has to do, so nothing has to survive a failure.
///
/// A shard that leads no mirror sets no timer.
/// - SeeAlso: docs/contributing/internals/links.md
package final class Mirrors {
    /// How often the leaders in a takeover or failback are looked at.
    private static let stepMilliseconds: Int64 = 20
    /// The pause after a report that no controller has taken.
    private static let retryMilliseconds: Int64 = 500
    /// Far below the size limit of a command.
    private static let reportCountMax = 500

    /// Nil in a node without a network.
    package var source: (any MirrorSource)?
    /// By the name of the link.
    package internal(set) var totals: [String: MirrorTotals] = [:]

    private unowned let shard: BrokerShard
    private var leaders: [PartitionID: MirrorLeader] = [:]
    private var fetchers: [String: LinkFetcher] = [:]
    /// The leaders that owe the controller a step of a takeover or failback.
    private var switching: [PartitionID: MirrorSwitch] = [:]
    private var isStepping = false
    /// The leaders with changes of their continuity that the controller lacks.
    private var noting: Set<PartitionID> = []
    private var isSendingNotes = false
    /// The memory of the pieces that the shard's tier leaders are cutting after a failback.
    var cuttingByteCount = 0

    init(shard: BrokerShard) { self.shard = shard }

    /// The partitions of all mirrors, in every state, that this shard leads.
    package func progress() -> [MirrorProgress] {
        leaders.values.map { $0.progress(at: shard.now) }.sorted { $0.partition < $1.partition }
    }

    /// Whether an operator may remove a partition's records before `offset`. A mirror could never get those back that
    /// its source still has.
    package func allowsTrim(of partition: Partition, below offset: Offset) -> Bool {
        guard let leader = leaders[partition.id], leader.mirror.state == .mirroring else { return true }
        return offset <= max(leader.reportedSourceStart, partition.startOffset)
    }

    /// Whether retention or a trim may remove a replica's records before `start`. A mirror keeps its last batch until
    /// the metadata identifies it, and this call makes the leader store that. A superseded topic keeps all records.
    func mayRemove(below start: Offset, from partition: Partition) -> Bool {
        guard !partition.mirror.awaitsFailback else { return false }
        guard partition.mirror.readOnlyState == .mirroring else { return true }
        let end = partition.log.logEndOffset
        guard start >= end, partition.startOffset < end,
            shard.image.continuity(of: partition.id).lastBatch?.offsets.upperBound != end
        else { return true }
        leaders[partition.id]?.matcher.storeLastBatch()
        return false
    }

    /// Takes note that a partition may begin later now. Retention goes on while the source is out of reach.
    func startMoved(of partition: Partition) {
        guard let leader = leaders[partition.id], leader.mirror.state == .mirroring else { return }
        leader.start.compareStarts()
    }

    /// Takes note of changed links and mirrors.
    func follow(_ delta: MetadataDelta) {
        var changed = Set(delta.mirrors)
        for name in delta.links where shard.image.link(named: name) == nil { totals[name] = nil }
        for name in delta.links where fetchers[name]?.serves(shard.image.link(named: name)) != true {
            fetchers.removeValue(forKey: name)?.stop()
            changed.formUnion(leaders.values.filter { $0.mirror.link == name }.map(\.mirror.topic))
        }
        for partition in shard.partitions(ofTopics: Set(changed.compactMap { shard.image.topic($0)?.name })) {
            shard.roles.catchUp(partition)
            shard.roles.noteMirror(of: partition)
            follow(partition)
        }
    }

    /// Begins, updates or ends the work for a partition whose role or mirror may have changed.
    func follow(_ partition: Partition) {
        let id = partition.id
        guard partition.isLeader, !shard.isDraining, let mirror = shard.image.mirror(id.topic) else {
            return forget(id)
        }
        if leaders[id]?.mirror != mirror {
            let before = leaders[id]
            forget(id)
            leaders[id] = MirrorLeader(of: partition, mirror, after: before, on: shard)
        }
        guard let leader = leaders[id] else { return }
        leader.refresh()
        startMoved(of: partition)
        switch mirror.state {
        case .mirroring: fetcher(of: mirror.link)?.add(leader)
        case .takingOver, .savingTail:
            switching[id] = switching[id] ?? MirrorSwitch(leader, on: shard)
            stepSoon(afterMilliseconds: 0)
        case .writable, .superseded: break
        }
    }

    func forget(_ id: PartitionID) {
        guard let leader = leaders.removeValue(forKey: id) else { return }
        leader.isCurrent = false
        switching[id] = nil
        guard let fetcher = fetchers[leader.mirror.link] else { return }
        fetcher.remove(leader)
        if fetcher.isEmpty { fetchers.removeValue(forKey: leader.mirror.link)?.stop() }
    }

    /// Ends all work, because the shard is stopping.
    func drain() {
        for id in leaders.keys.sorted() { forget(id) }
    }

    func abandon() { (leaders, fetchers, switching, source) = ([:], [:], [:], nil) }

    /// Traps if the work differs from what the metadata asks for, or if some of it has no next step.
    func checkInvariants() {
        for (id, leader) in leaders {
            leader.checkInvariants()
            let state = leader.mirror.state
            let owesStep = state == .takingOver || state == .savingTail
            precondition(shard.partitions[id] === leader.partition, "\(id) is closed, and has a mirror leader")
            precondition(owesStep == (switching[id] != nil), "\(id) is \(state), but its switch does not fit that")
            precondition(leader.notes.unsent.isEmpty || noting.contains(id), "nothing will send the notes of \(id)")
        }
        precondition(isStepping || switching.isEmpty, "nothing will advance \(switching.count) switches")
        precondition(isSendingNotes || noting.isEmpty, "nothing will send the notes of \(noting.count) partitions")
        precondition(cuttingByteCount >= 0, "the pieces that are being cut have \(cuttingByteCount) bytes")
        for (name, fetcher) in fetchers {
            precondition(fetcher.serves(shard.image.link(named: name)), "link \(name) has an outdated fetcher")
            let copying = leaders.values.filter { $0.mirror.link == name && $0.mirror.state == .mirroring }
            fetcher.checkInvariants(copying: copying)
        }
    }

    /// Nil unless the link is active.
    private func fetcher(of name: String) -> LinkFetcher? {
        if let known = fetchers[name] { return known }
        guard let source, let link = shard.image.link(named: name), link.state == .active else { return nil }
        fetchers[name] = LinkFetcher(link, through: source, on: shard)
        return fetchers[name]
    }

    // MARK: Continuity

    func sendNotesSoon(of id: PartitionID) {
        noting.insert(id)
        sendNotes(afterMilliseconds: Self.stepMilliseconds)
    }

    private func sendNotes(afterMilliseconds milliseconds: Int64) {
        guard !isSendingNotes, !noting.isEmpty else { return }
        isSendingNotes = true
        shard.schedule(afterMilliseconds: milliseconds) { [self] in sendNotes() }
    }

    /// One command is under way at a time, so a leader's changes arrive in order.
    private func sendNotes() {
        noting = noting.filter { leaders[$0]?.notes.unsent.isEmpty == false }
        let senders = noting.sorted().prefix(Self.reportCountMax).compactMap { leaders[$0] }
        guard !senders.isEmpty else { return isSendingNotes = false }
        let notes = senders.map {
            NoteContinuity.Note($0.notes.unsent, of: $0.partition.id, in: $0.partition.leaderEpoch)
        }
        shard.command(NoteContinuity(notes)) { [self] result in
            isSendingNotes = false
            guard case .success = result else { return sendNotes(afterMilliseconds: Self.retryMilliseconds) }
            for (leader, note) in zip(senders, notes) {
                leader.notes.refresh(after: note.changes)
                for case .endsWith(let batch) in note.changes
                where batch.offsets.upperBound == leader.partition.log.logEndOffset {
                    shard.maintenance.maintainSoon([note.partition])
                }
            }
            sendNotes(afterMilliseconds: Self.stepMilliseconds)
        }
    }

    // MARK: Takeover and failback

    private func stepSoon(afterMilliseconds milliseconds: Int64) {
        guard !isStepping, !switching.isEmpty else { return }
        isStepping = true
        shard.schedule(afterMilliseconds: milliseconds) { [self] in step() }
    }

    /// Lets every leader go on, and sends the reports of all in one command.
    private func step() {
        let reports = switching.keys.sorted().compactMap { switching[$0]?.advance() }.prefix(Self.reportCountMax)
        let goOn = { [self] (milliseconds: Int64) in
            isStepping = false
            stepSoon(afterMilliseconds: milliseconds)
        }
        guard !reports.isEmpty else { return goOn(Self.stepMilliseconds) }
        shard.command(ReportMirrors(Array(reports))) { result in
            if case .success = result { goOn(1) } else { goOn(Self.retryMilliseconds) }
        }
    }
}
