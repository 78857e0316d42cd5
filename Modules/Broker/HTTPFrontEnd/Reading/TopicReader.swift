// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import HTTPEvents
internal import HTTPRouting
internal import KafkaProtocol
internal import KafkaRouting
internal import Metadata
internal import MyelinClient
internal import Primitives
internal import Synchronization
internal import Transport

/// Follows the committed records of all partitions of a topic, with one long poll at each leader.
///
/// One task uses it, and calls `fetch` and `next` in turn. A leader is asked again only after the task has taken its
/// answer, so a slow task holds one answer of each.
final class TopicReader {
    /// What has happened to one partition.
    struct Progress {
        let partition: Int
        let from: PartitionCursor
        /// It has a `next`, which is the reader's position from now on.
        let step: PartitionStep
        /// The leader's epoch, log start and last stable offset; nil for a gap.
        let log: (epoch: LeaderEpoch, start: Offset, end: Offset)?
        /// The place of the batches in the reader's budget.
        fileprivate let share: MemoryBudget.Share?
    }

    private struct Answer: Sendable {
        let leader: NodeID
        let serial: Int
        let result: Result<[FetchResponse.PartitionData], ReaderRefusal>
        var share: MemoryBudget.Share?
        var hasRoom = true
    }

    private final class Inbox: Sendable {
        let answers = Mutex<[Answer]>([])
    }

    private struct Partition {
        var cursor: PartitionCursor
        /// The epoch of the last leader that has answered for the cursor.
        var confirmedEpoch: LeaderEpoch?
        var failure: (since: Instant, cause: String)?
    }

    private struct Poll {
        /// The leader epoch of each partition that it asks for.
        let epochs: [Int: LeaderEpoch]
        let serial: Int
        let start: Instant
        let call: Leaders.Call
    }

    static let noMemory = ReaderRefusal(503, "This broker holds too many records that readers have yet to take.")

    /// With these three, `next` returns well within the 30 s that the listener allows between two parts of a stream.
    private static let waitMilliseconds: Int32 = 10_000
    private static let pauseMillisecondsMax: Int64 = 4_000
    private static let graceMilliseconds: Int64 = 4_000
    /// A leader that answers sooner than this without news, as one that is stopping does, is asked more slowly.
    private static let hastyMilliseconds: Int64 = 1_000

    private let leaders: Leaders
    private let byteCountMax: Int32
    private let budget: MemoryBudget?
    private let bell: Doorbells.Bell
    private let inbox = Inbox()
    private var partitions: [Partition]
    private var polls: [NodeID: Poll] = [:]
    private var pauses: [NodeID: (milliseconds: Int64, backoff: Backoff)] = [:]
    private var serial = 0
    private var last: (topic: TopicImage, client: ClientIdentity)?

    /// - Parameters:
    ///   - cursors: By partition. Any further partition is read from offset 0.
    ///   - byteCountMax: For the answer of one leader. A larger batch comes alone.
    init(_ leaders: Leaders, at cursors: [PartitionCursor], byteCountMax: Int32, budget: MemoryBudget? = nil) {
        (self.leaders, self.byteCountMax, self.budget) = (leaders, byteCountMax, budget)
        partitions = cursors.map { Partition(cursor: $0) }
        bell = leaders.metadataBells.add()
    }

    deinit { for poll in polls.values { poll.call.cancel() } }

    /// The partition that has been failing for the longest time.
    var longestFailure: (partition: Int, since: Instant, cause: String)? {
        partitions.enumerated().compactMap { index, partition in partition.failure.map { (index, $0.since, $0.cause) } }
            .min { $0.1 < $1.1 }
    }

    // MARK: Asking

    /// Makes sure that each leader has a poll for the partitions that it leads now.
    func fetch(_ topic: TopicImage, as client: ClientIdentity, afterMilliseconds pause: Int64 = 0) {
        last = (topic, client)
        while partitions.count < topic.partitions.count { partitions.append(Partition(cursor: .zero)) }
        var led: [NodeID: [Int: LeaderEpoch]] = [:]
        for (index, partition) in topic.partitions.enumerated() {
            led[partition.leader, default: [:]][index] = partition.leaderEpoch
        }
        for (leader, poll) in polls where poll.epochs != led[leader] {
            poll.call.cancel()
            (polls[leader], pauses[leader]) = (nil, nil)
        }
        for (leader, epochs) in led where polls[leader] == nil {
            let pause = min(max(pause, pauses[leader]?.milliseconds ?? 0), Self.pauseMillisecondsMax)
            polls[leader] = poll(leader, for: epochs, of: topic, as: client, after: pause)
        }
    }

    private func poll(
        _ leader: NodeID, for epochs: [Int: LeaderEpoch], of topic: TopicImage, as client: ClientIdentity,
        after pause: Int64
    ) -> Poll {
        serial += 1
        // The first partitions get the bytes, so the order must not starve any.
        let indexes = epochs.keys.shuffled()
        let positions = indexes.map { index in
            let cursor = partitions[index].cursor
            return (topic.partition(index), ReadPosition(offset: cursor.offset, epoch: cursor.epoch))
        }
        var request = FetchRequest(after: positions, in: topic.id, byteCountMax: byteCountMax)
        for (place, index) in indexes.enumerated() {
            request.topics[0].partitions[place].currentLeaderEpoch = topic.partitions[index].leaderEpoch.rawValue
        }
        // A lookup waits until a new leader has confirmed the cursors.
        let isConfirmed = epochs.allSatisfy { partitions[$0.key].confirmedEpoch == $0.value }
        request.maxWaitMs = isConfirmed ? Self.waitMilliseconds : 0
        let call = leaders.fetch(
            request, from: leader, as: client, afterMilliseconds: pause,
            withinMilliseconds: Int64(Self.waitMilliseconds) + Self.graceMilliseconds
        ) { [inbox, bell, budget, serial] result in
            var answer = Answer(leader: leader, serial: serial, result: result)
            if let budget, case .success(let partitions) = result {
                let share = MemoryBudget.Share(of: budget)
                answer.share = share
                if !share.grow(to: partitions.reduce(0) { $0 + $1.records.byteCount }) {
                    answer = Answer(leader: leader, serial: serial, result: .failure(Self.noMemory), hasRoom: false)
                }
            }
            inbox.answers.withLock { [answer] in $0.append(answer) }
            bell.ring()
        }
        return Poll(epochs: epochs, serial: serial, start: leaders.loop.now, call: call)
    }

    // MARK: Answers

    /// Waits until a leader has answered or the metadata has changed. The result can be empty.
    ///
    /// - Throws: If the broker stops, the task is cancelled, or the budget has no room for an answer.
    func next() async throws -> [Progress] {
        guard await bell.wait() else { throw ReaderRefusal(OpenRequests.closed) }
        var progress: [Progress] = []
        for answer in inbox.answers.withLock({ exchange(&$0, with: []) }) {
            guard let poll = polls[answer.leader], poll.serial == answer.serial else { continue }
            guard answer.hasRoom else { throw Self.noMemory }
            polls[answer.leader] = nil
            switch answer.result {
            case .success(let answers):
                let news = await take(answers, to: poll, share: answer.share)
                progress += news.progress
                let isHasty = leaders.loop.now.milliseconds(since: poll.start) < Self.hastyMilliseconds
                if news.hasMoved || !isHasty { pauses[answer.leader] = nil } else { backOff(from: answer.leader) }
            case .failure(let refusal):
                backOff(from: answer.leader)
                if refusal.status == 429 {
                    pauses[answer.leader]?.milliseconds = refusal.retryMilliseconds ?? 0
                } else {
                    for index in poll.epochs.keys { noteFailure(of: index, refusal.message) }
                }
            }
        }
        return progress
    }

    private func take(
        _ answers: [FetchResponse.PartitionData], to poll: Poll, share: MemoryBudget.Share?
    ) async -> (progress: [Progress], hasMoved: Bool) {
        var (progress, hasMoved, outOfRange) = ([Progress](), false, [Int]())
        for answer in answers {
            let index = Int(answer.partitionIndex)
            guard let epoch = poll.epochs[index] else { continue }
            let (from, step) = (partitions[index].cursor, PartitionStep(answer, after: partitions[index].cursor))
            guard let next = step.next else {
                if case .failed(let cause) = step {
                    noteFailure(of: index, ReaderRefusal(unavailable: index, because: cause).message)
                } else {
                    outOfRange.append(index)
                }
                continue
            }
            hasMoved = hasMoved || next != from || partitions[index].confirmedEpoch != epoch
            partitions[index] = Partition(cursor: next, confirmedEpoch: epoch)
            let log = (epoch, Offset(answer.logStartOffset), Offset(answer.lastStableOffset))
            progress.append(Progress(partition: index, from: from, step: step, log: log, share: share))
        }
        let gaps = outOfRange.isEmpty ? [] : await gaps(in: outOfRange)
        return (progress + gaps, hasMoved || !gaps.isEmpty)
    }

    /// Finds out on which side of their logs the cursors are, and moves them into the logs.
    private func gaps(in indexes: [Int]) async -> [Progress] {
        guard let (topic, client) = last else { return [] }
        let starts: [Leaders.Place?]
        let ends: [Leaders.Place?]
        do {
            let time = Self.graceMilliseconds / 2
            starts = try await leaders.offsets(
                at: .earliest, in: topic, of: indexes, as: client, withinMilliseconds: time)
            ends = try await leaders.offsets(at: .latest, in: topic, of: indexes, as: client, withinMilliseconds: time)
        } catch {
            for index in indexes { noteFailure(of: index, ReaderRefusal(error).message) }
            return []
        }
        var gaps: [Progress] = []
        for case (let index, (let start?, let end?)) in zip(indexes, zip(starts, ends)) {
            let from = partitions[index].cursor
            guard from.offset < start.offset || from.offset > end.offset else { continue }
            let next = PartitionCursor(from.offset < start.offset ? start : end)
            partitions[index] = Partition(cursor: next)
            let step: PartitionStep = next.offset > from.offset ? .deleted(next: next) : .truncated(next: next)
            gaps.append(Progress(partition: index, from: from, step: step, log: nil, share: nil))
        }
        return gaps
    }

    private func backOff(from leader: NodeID) {
        var backoff = pauses[leader]?.backoff ?? Backoff(firstMilliseconds: 5, atMost: 250)
        let milliseconds = backoff.nextMilliseconds()
        pauses[leader] = (milliseconds, backoff)
    }

    private func noteFailure(of index: Int, _ cause: String) {
        partitions[index].failure = (partitions[index].failure?.since ?? leaders.loop.now, cause)
    }
}

extension PartitionCursor {
    init(_ start: Leaders.Place) { self.init(start.offset, epoch: start.epoch, isStart: true) }
}
