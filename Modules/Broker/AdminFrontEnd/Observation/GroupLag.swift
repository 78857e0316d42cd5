// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Groups
internal import Metadata
internal import Primitives
internal import Shard
internal import Transport
internal import WireProtocol

/// Where the search for a first unread record starts.
struct RecordPlace: Hashable, Sendable {
    let partition: PartitionID
    let offset: Offset
}

/// What one survey leaves for the next.
struct LagMemory: Sendable {
    /// When a position last had its turn, and what was measured last.
    struct Turn: Sendable {
        /// The last survey in which the position did not have to wait, or the one before its first.
        var round: Int
        var age: (milliseconds: Int64, round: Int)?
    }

    /// Counts the surveys.
    var round = 0
    /// The first unread records that cannot change.
    var unread: [RecordPlace: UnreadRecord] = [:]
    var turns: [GroupPosition.ID: Turn] = [:]
}

/// Computes the lag of the groups that this broker coordinates. It gets committed offsets from the shards, and high
/// watermarks and unread records from the partitions' leaders, on this or other brokers.
struct LagSurvey: Sendable {
    enum Purpose {
        /// The positions take turns to have their times looked up.
        case metrics
        /// Also covers the lowest and the highest commit of each partition, and looks up the times of the lowest first.
        case diagnosis
    }

    /// A survey may look up this many records, or more if a position would otherwise wait over `roundsPerTurn` surveys.
    private static let readCount = 500
    private static let roundsPerTurn = 20
    /// The look-ups that are under way at a time. Each can read a batch.
    private static let readsAtOnce = 50

    /// A committed position whose leader has answered.
    private struct Finding {
        let position: GroupPosition
        let place: RecordPlace
        let bounds: PartitionAnswer
        let turn: LagMemory.Turn
        let cached: UnreadRecord?

        var needsRead: Bool { cached == nil && place.offset < bounds.highWatermark }
    }

    let shards: ShardSet
    let peers: PeerBrokers
    let node: NodeID
    let purpose: Purpose
    let deadline: ContinuousClock.Instant
    let known: LagMemory

    func report() async -> LagReport {
        var report = LagReport()
        report.memory.round = known.round + 1
        let positions = await positions(into: &report)
        let bounds = await bounds(of: positions.committed + positions.uncommitted, into: &report)
        var findings: [Finding] = []
        for position in positions.committed + positions.uncommitted {
            guard let bounds = bounds[position.partition] else {
                // A partition that no longer exists has no lag to report.
                if position.leader != node || report.unansweredShards.contains(position.owner) {
                    report.unanswered.append(position)
                }
                continue
            }
            guard let committed = position.committed else {
                report.uncommitted.append((position, bounds.recordCount))
                continue
            }
            // All groups that retention has overtaken share one look-up.
            let place = RecordPlace(partition: position.partition, offset: max(committed, bounds.logStartOffset))
            let cached = place.offset < bounds.highWatermark ? known.unread[place] : nil
            findings.append(
                Finding(
                    position: position, place: place, bounds: bounds,
                    turn: known.turns[position.id] ?? LagMemory.Turn(round: known.round),
                    cached: cached?.holds(in: bounds) == true ? cached : nil))
        }
        let lowest = purpose == .diagnosis ? Self.lowest(of: findings).filter { $0.needsRead } : []
        let reads = await read(Self.queue(findings, after: lowest))
        report.unreadPartitionCount = lowest.count { reads[$0.place] == nil }
        let wall = shards.loops[0].wallClock
        for finding in findings { add(finding, reads[finding.place], to: &report, at: wall) }
        return report
    }

    private func positions(into report: inout LagReport) async -> GroupPositions {
        var extremes: [ExtremeCommits.Commit] = []
        if purpose == .diagnosis {
            let walk = await CoordinatorWalk(ExtremeCommits(), over: shards, by: deadline) { $0.add($1) }
            extremes = walk.value.commits
            report.unansweredShards = walk.unansweredShards
        }
        var positions = await GroupPositions(for: purpose, on: shards, by: deadline)
        if !extremes.isEmpty, positions.leftOut.all > 0 { await positions.add(extremes, on: shards, by: deadline) }
        report.leftOut = positions.leftOut
        report.unansweredShards.formUnion(positions.unansweredShards)
        return positions
    }

    private func add(_ finding: Finding, _ read: Read?, to report: inout LagReport, at wall: Timestamp) {
        let position = finding.position
        let bounds = read?.answer ?? finding.bounds
        let unread = read?.answer?.unread ?? finding.cached
        if finding.place.offset > bounds.logEndOffset { report.stranded.append((position, bounds.logEndOffset)) }
        let lag = bounds.lag(after: finding.place.offset, unread)
            .withoutFinished(in: position.progress?.share, below: bounds.highWatermark)
        let round = report.memory.round
        var turn = finding.turn
        if read != nil || !finding.needsRead { turn.round = round }
        if let age = lag.time.milliseconds(at: wall) { turn.age = (age, round) }
        if let age = turn.age, round - age.round > 2 * Self.roundsPerTurn { turn.age = nil }
        report.memory.turns[position.id] = turn
        report.lags.append(PositionLag(position: position, lag: lag, lastAgeMilliseconds: turn.age?.milliseconds))
        // Do not cache a record of an open transaction, which may still be aborted.
        if case .first(let offset, _)? = unread, offset >= bounds.lastStableOffset { return }
        if let unread { report.memory.unread[finding.place] = unread }
    }

    // MARK: Choosing the look-ups

    private static func lowest(of findings: [Finding]) -> [Finding] {
        Array(
            Dictionary(findings.map { ($0.place.partition, $0) }) { $1.place.offset < $0.place.offset ? $1 : $0 }.values
        )
    }

    /// One finding for each place to look up, beginning with `urgent` and then with those that have waited longest.
    private static func queue(_ findings: [Finding], after urgent: [Finding]) -> [Finding] {
        let countMax = urgent.count + max(readCount, findings.count / roundsPerTurn)
        var queue = urgent
        var places = Set(urgent.map(\.place))
        let waiting = Dictionary(grouping: findings.filter { $0.needsRead }) { $0.turn.round }
        for (_, findings) in waiting.sorted(by: { $0.key < $1.key }) {
            for finding in inTurns(findings) where places.insert(finding.place).inserted {
                guard queue.count < countMax else { return queue }
                queue.append(finding)
            }
        }
        return queue
    }

    /// Alternates between the groups, so that every group gets a time before any group gets its second.
    private static func inTurns(_ findings: [Finding]) -> [Finding] {
        var counts: [String: Int] = [:]
        var turns: [[Finding]] = []
        for finding in findings {
            let turn = counts[finding.position.group, default: 0]
            counts[finding.position.group] = turn + 1
            if turn == turns.count { turns.append([]) }
            turns[turn].append(finding)
        }
        return turns.flatMap(\.self)
    }

    // MARK: Asking the leaders

    /// A look-up that was made. A read error is not reported here: the consumer that fetches the record will see it.
    private struct Read {
        let answer: PartitionAnswer?
    }

    private func bounds(
        of positions: [GroupPosition], into report: inout LagReport
    ) async -> [PartitionID: PartitionAnswer] {
        var seen: Set<PartitionID> = []
        let distinct = positions.filter { seen.insert($0.partition).inserted }
        let owned = Dictionary(grouping: distinct.filter { $0.leader == node }, by: \.owner)
        let answers = await shards.each { index in
            await shards.value(of: index, by: deadline) { shard in
                (owned[index] ?? []).compactMap { position in
                    shard.partitions[position.partition].map { (position.partition, PartitionAnswer($0)) }
                }
            }
        }
        report.unansweredShards.formUnion(answers.indices.filter { answers[$0] == nil })
        let elsewhere = await askPeers(distinct.filter { $0.leader != node }.map { ($0, nil) })
        return Dictionary(answers.flatMap { $0 ?? [] } + elsewhere.map { ($0.position.partition, $0.answer) }) { $1 }
    }

    private func read(_ queue: [Finding]) async -> [RecordPlace: Read] {
        var reads: [RecordPlace: Read] = [:]
        for start in stride(from: 0, to: queue.count, by: Self.readsAtOnce) where ContinuousClock.now < deadline {
            let batch = queue[start...].prefix(Self.readsAtOnce)
            async let elsewhere = askPeers(batch.filter { $0.position.leader != node }.map { ($0.position, $0.place) })
            for finding in batch where ContinuousClock.now < deadline {
                reads[finding.place] = Read(answer: finding.position.leader == node ? await readHere(finding) : nil)
            }
            for case (_, let place?, let answer) in await elsewhere { reads[place] = Read(answer: answer) }
        }
        return reads
    }

    private func readHere(_ finding: Finding) async -> PartitionAnswer? {
        // The lookups follow each other, so slow ones must leave time for the rest.
        let question = PartitionQuestion(
            topic: finding.position.topic, partition: finding.place.partition.index, offset: finding.place.offset,
            waitsForStore: .now + .seconds(3) < deadline)
        let answer: Result<PartitionAnswer, RecordReadFailure>? =
            await shards.answer(of: finding.position.owner, by: deadline) { shard, reply in
                question.answer(on: shard, in: shard.partitions[finding.place.partition], reply: reply)
            }
        return try? answer?.get()
    }

    /// Asks other leaders for their offsets, and for the record at each given place. Late answers are left out.
    private func askPeers(
        _ questions: [(position: GroupPosition, place: RecordPlace?)]
    ) async -> [(position: GroupPosition, place: RecordPlace?, answer: PartitionAnswer)] {
        guard !questions.isEmpty else { return [] }
        let image = await shards.value(of: BrokerShard.controllerShard, by: deadline) { $0.image }
        guard let image else { return [] }
        let asked = Dictionary(grouping: questions) { $0.position.leader }
        let left = ContinuousClock.now.duration(to: deadline) / .milliseconds(1)
        let answers = await peers.askEach(
            asked.keys.filter { image.broker($0)?.isFenced == false }.sorted(), in: image, Admin.offsetLookup,
            withinMilliseconds: max(1, min(Int64(left), PeerBrokers.answerMilliseconds))
        ) { leader in
            .with { request in
                request.lookups = (asked[leader] ?? []).map { position, place in
                    .with {
                        $0.topic = position.topic
                        $0.partition = position.partition.index
                        $0.offset = place?.offset
                    }
                }
            }
        }
        var found: [(position: GroupPosition, place: RecordPlace?, answer: PartitionAnswer)] = []
        for case (let leader, .success(let response)) in answers {
            for (question, answer) in zip(asked[leader] ?? [], response.answers) where answer.error == nil {
                found.append((question.position, question.place, PartitionAnswer(answer)))
            }
        }
        return found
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
