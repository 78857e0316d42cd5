// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import Primitives
internal import WireProtocol

/// Asks one other broker where its logs end, for all partitions of this shard that wait to know.
///
/// One request carries many partitions, and one timer serves them all. While the broker is silent, only one partition
/// is asked about at a time, so the cost of waiting does not grow with their number.
final class PeerLogEnds {
    private static let pauseMilliseconds: Int64 = 100
    private static let answerMilliseconds: Int64 = 1_000
    private static let partitionCountMax = 1_000
    /// The most requests in flight. A connection allows 256 calls, and other work needs some of them.
    private static let requestCountMax = 128
    /// A range beyond every log, so that the answer has no records.
    private static let noOffsets = Offset(.max)..<Offset(.max)

    private final class Question {
        let id: PartitionID
        var deadline: Instant
        let reply: (ReplicaLogEnd?) -> Void

        init(_ id: PartitionID, until deadline: Instant, reply: @escaping (ReplicaLogEnd?) -> Void) {
            (self.id, self.deadline, self.reply) = (id, deadline, reply)
        }
    }

    private enum Manner {
        case silent
        /// Version 0.6.0 answers for only one partition of a request.
        case singly
        case inBulk
    }

    private unowned let shard: BrokerShard
    private let peer: NodeID
    /// Hands out the answers over several turns, because each can make a partition begin to lead.
    private let replies: SlicedWork
    private var open: [PartitionID: Question] = [:]
    /// The questions that are in no request, among them some that are no longer open.
    private var unsent = Deque<Question>()
    private var earliestDeadline = Instant.distantFuture
    private var manner = Manner.inBulk
    private var requestCount = 0
    /// Whether the next request waits for the timer, because the last one has left questions open.
    private var isPaused = false
    private var isTicking = false

    init(of peer: NodeID, on shard: BrokerShard) {
        (self.peer, self.shard) = (peer, shard)
        replies = SlicedWork(shard: shard)
    }

    /// Asks until the broker answers or `deadline` passes, when `reply` gets nil. An answer that was already on its way
    /// may still follow. If the partition has an open question, only its deadline changes.
    func ask(_ id: PartitionID, until deadline: Instant, reply: @escaping (ReplicaLogEnd?) -> Void) {
        earliestDeadline = min(earliestDeadline, deadline)
        if let known = open[id] {
            known.deadline = deadline
            return
        }
        let question = Question(id, until: deadline, reply: reply)
        open[id] = question
        // The questions of this turn go into one request.
        if isTicking, unsent.isEmpty { shard.schedule(afterMilliseconds: 0) { [weak self] in self?.send() } }
        unsent.append(question)
        if !isTicking { tick(afterMilliseconds: 0) }
    }

    func forget(_ id: PartitionID) { open[id] = nil }

    private func tick(afterMilliseconds milliseconds: Int64) {
        isTicking = true
        shard.schedule(afterMilliseconds: milliseconds) { [weak self] in
            guard let self else { return }
            if shard.now >= earliestDeadline { expire() }
            isPaused = false
            guard !open.isEmpty, !shard.isDraining else {
                (open, unsent, isTicking, manner) = ([:], [], false, .inBulk)
                return
            }
            send()
            tick(afterMilliseconds: Self.pauseMilliseconds)
        }
    }

    private func expire() {
        let now = shard.now
        let overdue = open.values.filter { $0.deadline <= now }.sorted { $0.id < $1.id }
        for question in overdue { open[question.id] = nil }
        earliestDeadline = open.values.lazy.map(\.deadline).min() ?? .distantFuture
        deliver(overdue.map { ($0, nil) })
    }

    private func send() {
        while !isPaused, requestCount < (manner == .silent ? 1 : Self.requestCountMax) {
            var asked: [Question] = []
            while asked.count < (manner == .inBulk ? Self.partitionCountMax : 1), let next = unsent.popFirst() {
                if open[next.id] === next { asked.append(next) }
            }
            guard let first = asked.first else { return }
            requestCount += 1
            shard.repairer.fetchLog(
                of: first.id, from: peer, Self.noOffsets, byteCountMax: 1, andEndsOf: asked.dropFirst().map(\.id),
                withinMilliseconds: Self.answerMilliseconds
            ) { [weak self, asked] answer in self?.answered(asked, with: try? answer.get().response) }
        }
    }

    private func answered(_ asked: [Question], with response: Replicas.FetchLogResponse?) {
        requestCount -= 1
        let ends = response?.logEnds ?? []
        if response == nil {
            manner = .silent
        } else if ends.count < asked.count {
            manner = .singly
        } else if manner == .silent {
            manner = .inBulk
        }
        var told: [(Question, ReplicaLogEnd?)] = []
        for (place, question) in asked.enumerated() {
            let isOpen = open[question.id] === question
            if place < ends.count, let end = ends[place] {
                if isOpen { open[question.id] = nil }
                told.append((question, end))
            } else if isOpen {
                unsent.append(question)
                isPaused = true
            }
        }
        deliver(told)
        send()
    }

    private func deliver(_ answers: [(Question, ReplicaLogEnd?)]) {
        replies.add(answers) { question, end in question.reply(end) }
        replies.proceed {}
    }
}

extension Replicas.FetchLogResponse {
    /// The ends of the requested partition and the others, in the order asked. Nil where the broker has no open log.
    fileprivate var logEnds: [ReplicaLogEnd?] {
        let first = outcome == .notHere || outcome == .unspecified ? nil : ReplicaLogEnd(self)
        return [first]
            + others.map { other in other.logEndOffset.map { ReplicaLogEnd(latestEpoch: other.latestEpoch, logEnd: $0) }
            }
    }
}
