// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Groups
internal import Metadata
internal import Primitives
internal import Shard
internal import ShareGroups
internal import WireProtocol

/// A partition that a group reads, with the group's committed offset and the broker that leads the partition.
struct GroupPosition: Sendable {
    let group: String
    let topic: String
    let partition: PartitionID
    /// Shard that owns the partition, where it is led here.
    let owner: Int
    /// Broker that leads the partition.
    let leader: NodeID
    /// Nil where the group has committed nothing.
    let progress: GroupProgress?

    var committed: Offset? { progress?.offset }

    /// Where the search for the first unread record starts.
    var place: RecordPlace { RecordPlace(partition: partition, offset: committed ?? Offset(-1)) }
}

struct RecordPlace: Hashable, Sendable {
    let partition: PartitionID
    let offset: Offset
}

/// The lag of all groups, within the limits of the survey.
struct LagReport: Sendable {
    /// In the order of the offsets topic's partitions, then by group, topic and partition.
    var lags: [(position: GroupPosition, lag: Lag)] = []
    /// Partitions that groups read and have committed nothing for, with the records that are there.
    var uncommitted: [(position: GroupPosition, recordCount: Int64)] = []
    /// The committed offsets that lie beyond the end of their log.
    var stranded: [(position: GroupPosition, end: Offset)] = []
    /// The number of groups that are wholly or partly missing from the report.
    var leftOutGroupCount = 0
    /// The number of lags without a time, because the read limit was reached or the record is unreadable.
    var leftOutTimeCount = 0
    /// The shards that did not answer in time. Their data is missing from the report.
    var unansweredShards: Set<Int> = []
    /// The first unread records that cannot change, cached for the next report.
    var unread: [RecordPlace: UnreadRecord] = [:]

    fileprivate mutating func add(_ position: GroupPosition, _ finding: LagSurvey.Finding) {
        let (bounds, unread) = (finding.bounds, finding.unread)
        guard let committed = position.committed else {
            return uncommitted.append((position, bounds.recordCount))
        }
        if committed > bounds.logEndOffset { stranded.append((position, bounds.logEndOffset)) }
        let lag = bounds.lag(after: committed, unread)
            .withoutFinished(in: position.progress?.share, below: bounds.highWatermark)
        lags.append((position, lag))
        if lag.time == .unknown { leftOutTimeCount += 1 }
        // Do not cache a record of an open transaction, which may still be aborted.
        if case .first(let offset, _)? = unread, offset >= bounds.lastStableOffset { return }
        self.unread[position.place] = unread
    }
}

/// Computes the lag of the groups that this broker coordinates. It gets committed offsets from the shards, and high
/// watermarks and unread records from the partitions' leaders, on this or other brokers.
struct LagSurvey: Sendable {
    struct Limits: Sendable {
        /// Most lags in one report, and most partitions without a commit.
        var lagCountMax = 5_000
        /// Most records that are looked up in logs for one report.
        var readCountMax = 500
    }

    fileprivate struct Finding {
        let bounds: PartitionAnswer
        /// Nil if the log was not read.
        var unread: UnreadRecord?
    }

    let shards: ShardSet
    let peers: PeerBrokers
    let node: NodeID
    let limits: Limits
    let deadline: ContinuousClock.Instant
    /// The cached `unread` of the previous report.
    let known: [RecordPlace: UnreadRecord]

    func report() async -> LagReport {
        var report = LagReport()
        let positions = await positions(into: &report)
        let bounds = await bounds(of: positions.filter { $0.leader == node }, into: &report)
        var readCount = 0
        let elsewhere = await findings(about: positions.filter { $0.leader != node }, &readCount)
        var missing: Set<String> = []
        for position in positions {
            if position.leader != node {
                guard let finding = elsewhere[position.place] else {
                    missing.insert(position.group)
                    continue
                }
                report.add(position, finding)
            } else if let bounds = bounds[position.partition] {
                let known = report.unread[position.place] ?? known[position.place]
                report.add(position, await finding(at: position, bounds, known, &readCount))
            }
            // A partition that no longer exists has no lag to report.
        }
        report.leftOutGroupCount += missing.count
        return report
    }

    // MARK: What this broker leads

    private func bounds(
        of positions: [GroupPosition], into report: inout LagReport
    ) async -> [PartitionID: PartitionAnswer] {
        var wanted = [Set<PartitionID>](repeating: [], count: shards.loops.count)
        for position in positions { wanted[position.owner].insert(position.partition) }
        let asked = wanted
        let answers = await shards.each { index in
            await shards.value(of: index, by: deadline) { shard in
                asked[index].compactMap { id in shard.partitions[id].map { (id, PartitionAnswer($0)) } }
            }
        }
        report.unansweredShards.formUnion(answers.indices.filter { answers[$0] == nil })
        return Dictionary(uniqueKeysWithValues: answers.flatMap { $0 ?? [] })
    }

    private func finding(
        at position: GroupPosition, _ bounds: PartitionAnswer, _ known: UnreadRecord?, _ readCount: inout Int
    ) async -> Finding {
        guard let committed = position.committed, committed < bounds.highWatermark else {
            return Finding(bounds: bounds)
        }
        if let known, known.holds(in: bounds) { return Finding(bounds: bounds, unread: known) }
        guard readCount < limits.readCountMax else { return Finding(bounds: bounds) }
        readCount += 1
        // The lookups follow each other, so slow ones must leave time for the rest.
        let question = PartitionQuestion(
            topic: position.topic, partition: position.partition.index, offset: committed,
            waitsForStore: .now + .seconds(3) < deadline)
        let answer: Result<PartitionAnswer, RecordReadFailure>? =
            await shards.answer(of: position.owner, by: deadline) { shard, reply in
                question.answer(on: shard, in: shard.partitions[position.partition], reply: reply)
            }
        // A read error is not reported here. The consumer that fetches the record will see it.
        guard case .success(let found)? = answer else { return Finding(bounds: bounds) }
        return Finding(bounds: found, unread: found.unread(after: committed))
    }

    // MARK: What other brokers lead

    /// Asks the other leaders for their offsets and for uncached unread records. Late answers are left out.
    private func findings(
        about positions: [GroupPosition], _ readCount: inout Int
    ) async -> [RecordPlace: Finding] {
        guard !positions.isEmpty else { return [:] }
        let image = await shards.value(of: BrokerShard.controllerShard, by: deadline) { $0.image }
        guard let image else { return [:] }
        var asked: [NodeID: [RecordPlace]] = [:]
        var sought: Set<RecordPlace> = []
        for position in positions {
            asked[position.leader, default: []].append(position.place)
            if case .first? = known[position.place] { continue }
            guard position.committed != nil, readCount < limits.readCountMax, sought.insert(position.place).inserted
            else { continue }
            readCount += 1
        }
        let (lookups, wanted) = (asked, sought)
        let left = ContinuousClock.now.duration(to: deadline) / .milliseconds(1)
        let leaders = lookups.keys.filter { image.broker($0)?.isFenced == false }.sorted()
        let answers = await peers.askEach(
            leaders, in: image, Admin.offsetLookup,
            withinMilliseconds: max(1, min(Int64(left), PeerBrokers.answerMilliseconds))
        ) { leader in
            .with { request in
                request.lookups = (lookups[leader] ?? []).map { place in
                    .with {
                        $0.topic = image.topic(place.partition.topic)?.name ?? ""
                        $0.partition = place.partition.index
                        if wanted.contains(place) { $0.offset = place.offset }
                    }
                }
            }
        }
        var findings: [RecordPlace: Finding] = [:]
        for (leader, result) in answers {
            guard case .success(let response) = result, let places = lookups[leader] else { continue }
            for (place, answer) in zip(places, response.answers) where answer.error == nil {
                let bounds = PartitionAnswer(answer)
                let known = known[place].flatMap { $0.holds(in: bounds) ? $0 : nil }
                findings[place] = Finding(
                    bounds: bounds, unread: wanted.contains(place) ? bounds.unread(after: place.offset) : known)
            }
        }
        return findings
    }

    // MARK: What groups have committed

    private func positions(into report: inout LagReport) async -> [GroupPosition] {
        var coordinators: [(partition: PartitionIndex, shard: Int)] = []
        for (shard, partitions) in await shards.values(by: deadline, { Array($0.groups.drivers.keys) }).enumerated() {
            if partitions == nil { report.unansweredShards.insert(shard) }
            coordinators += (partitions ?? []).map { ($0, shard) }
        }
        var positions = GroupPositions()
        for coordinator in coordinators.sorted(by: { $0.partition < $1.partition }) {
            let room = positions.room(of: limits.lagCountMax)
            let found = await shards.value(of: coordinator.shard, by: deadline) {
                PositionReader(shard: $0).positions(of: coordinator.partition, room)
            }
            guard let found else {
                report.unansweredShards.insert(coordinator.shard)
                continue
            }
            positions.committed += found.committed
            positions.uncommitted += found.uncommitted
            report.leftOutGroupCount += found.leftOutGroupCount
        }
        return positions.committed + positions.uncommitted
    }
}

extension UnreadRecord {
    /// Whether a cached result is still valid.
    fileprivate func holds(in bounds: PartitionAnswer) -> Bool {
        switch self {
        // The time is missing if the object store was too slow.
        case .first(let offset, let time): offset >= bounds.logStartOffset && time != .none
        case .nothing(let bound): bound == bounds.highWatermark
        }
    }
}

/// The positions of groups. Partitions with and without a commit have separate limits.
private struct GroupPositions: Sendable {
    typealias Room = (committed: Int, uncommitted: Int)

    var committed: [GroupPosition] = []
    var uncommitted: [GroupPosition] = []
    var leftOutGroupCount = 0

    func room(of countMax: Int) -> Room { (countMax - committed.count, countMax - uncommitted.count) }

    mutating func add(_ group: [GroupPosition], _ room: Room) {
        let (with, without) = (group.filter { $0.committed != nil }, group.filter { $0.committed == nil })
        let left: Room = (room.committed - committed.count, room.uncommitted - uncommitted.count)
        if with.count > left.committed || without.count > left.uncommitted { leftOutGroupCount += 1 }
        committed += with.prefix(left.committed)
        uncommitted += without.prefix(left.uncommitted)
    }
}

private struct PositionReader {
    let shard: BrokerShard

    /// The positions of the groups in one partition of `__consumer_offsets`, sorted by group, topic and partition.
    func positions(of coordinator: PartitionIndex, _ room: GroupPositions.Room) -> GroupPositions {
        var found = GroupPositions()
        guard let coordinatorDriver = shard.groups[coordinator], coordinatorDriver.isLoaded else { return found }
        for group in coordinatorDriver.coordinator.groupIDs {
            guard found.committed.count < room.committed else {
                found.leftOutGroupCount += 1
                continue
            }
            let facts = GroupFacts(coordinatorDriver.coordinator.description(of: group))
            let progress =
                facts.type == .share
                ? GroupProgress.all(shares: shares(of: group), in: shard.image)
                : GroupProgress.all(
                    committed: coordinatorDriver.coordinator.committedOffsets(of: group) ?? [], in: shard.image)
            let read = facts.partitions(progress: progress, in: shard.image)
            found.add(read.compactMap { position(of: $0, group: group) }, room)
        }
        return found
    }

    private func shares(of group: GroupID) -> [PartitionID: ShareState] {
        Dictionary(
            uniqueKeysWithValues: shard.queues.progress(of: ShareGroupID(group.rawValue)).map {
                ($0.partition, $0.state)
            })
    }

    private func position(of read: GroupPartition, group: GroupID) -> GroupPosition? {
        guard let id = shard.resolve(read.partition.topic, read.partition.partition.rawValue).id else { return nil }
        return GroupPosition(
            group: group.rawValue, topic: read.partition.topic, partition: id, owner: shard.shard(of: id),
            leader: shard.image.partition(id)?.leader ?? .none, progress: read.progress)
    }
}
