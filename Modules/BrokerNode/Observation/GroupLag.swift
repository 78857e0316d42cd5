// SPDX-License-Identifier: Apache-2.0

internal import Groups
internal import Metadata
internal import Primitives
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
    let committed: Offset?

    /// From where on an unread record is looked for.
    var place: RecordPlace { RecordPlace(partition: partition, offset: committed ?? Offset(-1)) }
}

struct RecordPlace: Hashable, Sendable {
    let partition: PartitionID
    let offset: Offset
}

/// Lags of all groups, within bounds.
struct LagReport: Sendable {
    /// In the order of the offsets topic's partitions, then by group, topic and partition.
    var lags: [(position: GroupPosition, lag: Lag)] = []
    /// Partitions that groups read and have committed nothing for, with the records that are there.
    var uncommitted: [(position: GroupPosition, recordCount: Int64)] = []
    /// Groups that are missing above, or some of whose partitions are.
    var leftOutGroupCount = 0
    /// Lags whose time is not known, because it takes a read too many or the record cannot be read.
    var leftOutTimeCount = 0
    /// Shards that did not answer in time: what only they know is missing.
    var unansweredShards: Set<Int> = []
    /// What was found after committed offsets and does not change, for the next report.
    var unread: [RecordPlace: UnreadRecord] = [:]

    fileprivate mutating func add(_ position: GroupPosition, _ finding: LagSurvey.Finding) {
        let (bounds, unread) = (finding.bounds, finding.unread)
        guard let committed = position.committed else {
            return uncommitted.append((position, bounds.recordCount))
        }
        let lag = bounds.lag(after: committed, unread)
        lags.append((position, lag))
        if lag.time == .unknown { leftOutTimeCount += 1 }
        // A transaction that is open may yet be aborted, and its records with it.
        if case .first(let offset, _)? = unread, offset >= bounds.lastStableOffset { return }
        self.unread[position.place] = unread
    }
}

/// Works out how far groups are behind that are coordinated here: committed offsets from the shards, high watermarks and
/// unread records from the leaders of the partitions, here or on other brokers.
struct LagSurvey: Sendable {
    struct Limits: Sendable {
        /// Most lags in one report, and most partitions without a commit.
        var lagCountMax = 5_000
        /// Most records that are looked up in logs for one report.
        var readCountMax = 500
    }

    fileprivate struct Finding {
        let bounds: PartitionAnswer
        /// Nil where nobody has looked.
        var unread: UnreadRecord?
    }

    let shards: ShardSet
    let peers: PeerBrokers
    let node: NodeID
    let limits: Limits
    let deadline: ContinuousClock.Instant
    /// `unread` of the report before.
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
            // A partition that is gone takes its lag with it.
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
        let question = PartitionQuestion(topic: position.topic, partition: position.partition.index, offset: committed)
        let answer: Result<PartitionAnswer, RecordReadFailure>? =
            await shards.answer(of: position.owner, by: deadline) { shard, reply in
                shard.look(up: question, in: shard.partitions[position.partition], reply: reply)
            }
        // What cannot be read here is reported where a consumer asks for it.
        guard case .success(let found)? = answer else { return Finding(bounds: bounds) }
        return Finding(bounds: found, unread: found.unread(after: committed))
    }

    // MARK: What other brokers lead

    /// What the leaders say that answer in time, with the unread records that are not known from before.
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
        for (shard, partitions) in await shards.values(by: deadline, { Array($0.groups.keys) }).enumerated() {
            if partitions == nil { report.unansweredShards.insert(shard) }
            coordinators += (partitions ?? []).map { ($0, shard) }
        }
        var positions = GroupPositions()
        for coordinator in coordinators.sorted(by: { $0.partition < $1.partition }) {
            let room = positions.room(of: limits.lagCountMax)
            let found = await shards.value(of: coordinator.shard, by: deadline) {
                $0.positions(of: coordinator.partition, room)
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
    /// Whether what was found earlier is still so.
    fileprivate func holds(in bounds: PartitionAnswer) -> Bool {
        switch self {
        case .first(let offset, _): offset >= bounds.logStartOffset
        case .nothing(let bound): bound == bounds.highWatermark
        }
    }
}

/// Where groups are. Partitions without a commit take no room from those with one.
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

extension BrokerShard {
    /// What the groups read that one partition of `__consumer_offsets` holds, by group, topic and partition.
    fileprivate func positions(of coordinator: PartitionIndex, _ room: GroupPositions.Room) -> GroupPositions {
        var found = GroupPositions()
        guard let coordinatorDriver = groups[coordinator], coordinatorDriver.isLoaded else { return found }
        for group in coordinatorDriver.coordinator.groupIDs {
            guard found.committed.count < room.committed else {
                found.leftOutGroupCount += 1
                continue
            }
            let committed = Dictionary(
                uniqueKeysWithValues: coordinatorDriver.coordinator.committedOffsets(of: group) ?? [])
            let facts = GroupFacts(coordinatorDriver.coordinator.description(of: group))
            let read = facts.partitions(committed: committed, in: image)
            found.add(read.compactMap { position(of: $0, group: group) }, room)
        }
        return found
    }

    private func position(of read: GroupPartition, group: GroupID) -> GroupPosition? {
        guard let id = resolve(read.partition.topic, read.partition.partition.rawValue).id else { return nil }
        return GroupPosition(
            group: group.rawValue, topic: read.partition.topic, partition: id, owner: shard(of: id),
            leader: image.partition(id)?.leader ?? .none, committed: read.committed?.offset)
    }
}
