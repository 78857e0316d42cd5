// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
internal import Metadata
package import Primitives
internal import Shard
package import StorageEngine
package import WireProtocol

/// A request that only leaders can answer, with one number for each partition and one offset in return.
///
/// A client that names its zone sends it to the partitions' entrances, which ask the leaders.
package struct LeaderQuery {
    /// `epoch` is the leader epoch that the client knows, and `item` the request's timestamp, epoch or offset.
    package typealias Question = (id: PartitionID?, epoch: LeaderEpoch, item: Int64)
    package typealias Answer = Result<TimestampedOffset?, ErrorCode>

    /// Longer than a leader waits for the object store, and shorter than the clients' request timeout.
    private static let callMilliseconds: Int64 = 15_000

    private let kind: Replicas.LeaderQueryKind
    let questions: [Question]
    /// These three are for ListOffsets.
    var version: Int16 = 0
    var readsCommitted = false
    var mustLead = true

    package init(_ kind: Replicas.LeaderQueryKind, _ questions: [Question]) {
        self.kind = kind
        self.questions = questions
    }

    /// The answers come together, in the order of the questions.
    package func answer(_ context: RequestContext, then done: @escaping ([Answer]) -> Void) {
        let shard = context.connection.shard
        guard let entrances = context.entrances, !questions.isEmpty else { return answer(on: shard, then: done) }
        answer(on: shard) { answers in
            let gathered = Gathering<Answer>(count: answers.count, then: done)
            var passed: [NodeID: [(place: Int, id: PartitionID)]] = [:]
            for (place, answer) in answers.enumerated() {
                if case .failure(.notLeaderOrFollower) = answer, let id = questions[place].id,
                    let leader = entrances.leader(behind: id)
                {
                    passed[leader, default: []].append((place, id))
                } else {
                    gathered.set(answer, at: place)
                }
            }
            for (leader, parts) in passed.sorted(by: { $0.key < $1.key }) {
                ask(leader, parts.map { .init(questions[$0.place], about: $0.id) }, on: shard) { answers in
                    for (part, answer) in zip(parts, answers) { gathered.set(answer, at: part.place) }
                }
            }
        }
    }

    private func answer(on shard: BrokerShard, then done: @escaping ([Answer]) -> Void) {
        switch kind {
        case .listOffsets: ListOffsetsHandler(shard: shard).find(self, then: done)
        case .offsetForLeaderEpoch: OffsetForLeaderEpochHandler(shard: shard).find(questions, then: done)
        case .deleteRecords: KafkaService.of(shard).trimming(shard, questions, done)
        case .unspecified: done(questions.map { _ in .failure(.unsupportedVersion) })
        }
    }

    private func ask(
        _ leader: NodeID, _ questions: [Replicas.LeaderQuestion], on shard: BrokerShard,
        then done: @escaping ([Answer]) -> Void
    ) {
        // After this error, clients refresh their metadata and ask again.
        let unanswered = [Answer](repeating: .failure(.notLeaderOrFollower), count: questions.count)
        guard let calls = shard.eventCalls, let endpoint = shard.image.broker(leader)?.rpc else {
            return done(unanswered)
        }
        var request = Replicas.AskLeaderRequest()
        request.kind = kind
        request.version = version
        request.readsCommitted = readsCommitted
        request.questions = questions
        calls.call(leader, at: endpoint, Replicas.askLeader, request, withinMilliseconds: Self.callMilliseconds) {
            guard let answers = try? $0.get().answers, answers.count == questions.count else { return done(unanswered) }
            done(answers.map(\.result))
        }
    }

    /// The leader's end of `Replicas.askLeader`.
    static func serve(
        _ request: Replicas.AskLeaderRequest, on shard: BrokerShard,
        reply: @escaping (Replicas.AskLeaderResponse) -> Void
    ) {
        let questions = request.questions.map { asked -> Question in
            (PartitionID(topic: asked.topicID, index: asked.partitionIndex), asked.currentLeaderEpoch, asked.argument)
        }
        var query = LeaderQuery(request.kind, questions)
        query.version = request.version
        query.readsCommitted = request.readsCommitted
        query.answer(on: shard) { answers in
            var response = Replicas.AskLeaderResponse()
            response.answers = answers.map { Replicas.LeaderAnswer($0) }
            reply(response)
        }
    }
}

extension Replicas.LeaderQuestion {
    fileprivate init(_ question: LeaderQuery.Question, about id: PartitionID) {
        self.init()
        topicID = id.topic
        partitionIndex = id.index
        currentLeaderEpoch = question.epoch
        argument = question.item
    }
}

extension Replicas.LeaderAnswer {
    fileprivate init(_ answer: LeaderQuery.Answer) {
        self.init()
        switch answer {
        case .success(let found?):
            offset = found.offset
            timestamp = found.timestamp
            leaderEpoch = found.leaderEpoch
        case .success(nil): break
        case .failure(let code): errorCode = code.rawValue
        }
    }

    fileprivate var result: LeaderQuery.Answer {
        guard errorCode == 0 else { return .failure(ErrorCode(rawValue: errorCode) ?? .unknownServerError) }
        return .success(offset.map { TimestampedOffset(offset: $0, timestamp: timestamp, leaderEpoch: leaderEpoch) })
    }
}
