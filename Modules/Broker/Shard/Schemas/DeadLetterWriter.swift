// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ClusterSecurity
internal import ControllerNode
internal import KafkaProtocol
package import Metadata
internal import Primitives
internal import Settings
internal import StorageEngine
package import WireProtocol

/// Why a dead-letter topic did not acknowledge records.
struct DeadLetterFailure: Error, Sendable {
    /// Completes "the dead-letter topic 'name' …".
    var reason: String
    var isRetriable = false
    var topic = ""

    func produceFailure(for invalid: InvalidRecords) -> ProduceFailure {
        let problem = "the dead-letter topic '\(topic)' \(reason)"
        guard !isRetriable else { return .validationUndecided(problem) }
        var invalid = invalid
        invalid.deadLetterProblem = problem
        return .invalidRecords(invalid)
    }
}

// Why a topic takes no dead letters, in words that complete "the dead-letter topic 'name' …"; nil if it takes them.
extension EffectiveConfigs {
    fileprivate func defect(ofDeadLetterTopic topic: String) -> String? {
        let settings = PartitionSettings(self, topic: topic)
        guard settings.schemas?.validates != true else { return "validates schemas itself" }
        return settings.compacts ? "is compacted, which would drop records" : nil
    }

    package func defect(ofQueuesDeadLetterTopic topic: String, in image: MetadataImage) -> String? {
        guard image.topic(named: topic) != nil else { return "does not exist" }
        guard self[.takesDeadLetters, of: topic] else { return "needs errors.deadletterqueue.group.enable=true" }
        return defect(ofDeadLetterTopic: topic)
    }
}

/// Writes records to dead-letter topics.
package struct DeadLetterWriter {
    let shard: BrokerShard

    /// How long one batch of dead letters may wait for the replicas of its partition.
    private static let deadLetterMilliseconds: Int64 = 5_000
    /// A batch has to fit into one message between brokers, which has at most 4 MiB.
    static let deadLetterByteCountMax = 4_000_000

    /// Writes batches to a dead-letter topic, one after the other, on whichever broker leads their partition.
    ///
    /// The topic gets its edge in the graph of copies, and with it the protection of `source`, before its first record.
    /// - Parameters:
    ///   - source: The partition that did not accept the records. It chooses the partition for the letters.
    ///   - client: The producer; nil where access is not controlled.
    ///   - principal: The name of the user that usage and lineage show as the writer.
    ///   - done: Gets nil when every in-sync replica has all batches.
    func store(
        _ batches: [SharedBytes], in topic: String, from source: PartitionID,
        along kind: CopyOrigin.Kind = .deadLetters,
        for client: ClientIdentity?, as principal: String, then done: @escaping (DeadLetterFailure?) -> Void
    ) {
        let finish = { (failure: DeadLetterFailure?) in
            done(failure.map { DeadLetterFailure(reason: $0.reason, isRetriable: $0.isRetriable, topic: topic) })
        }
        do throws(DeadLetterFailure) {
            let id = try deadLetterPartition(of: topic, from: source, for: client)
            guard batches.allSatisfy({ $0.count <= Self.deadLetterByteCountMax }) else {
                throw DeadLetterFailure(reason: "takes no record of more than \(Self.deadLetterByteCountMax) bytes")
            }
            protect(topic, from: source, along: kind) { failure in
                guard let failure else { return send(batches[...], to: id, as: principal, then: finish) }
                if let client, !failure.isRetriable {
                    shard.audit(
                        AuditEvent(
                            "Produce", by: client, at: shard.wallClock, on: ["topic:\(topic)"], .denied,
                            detail: failure.reason))
                }
                finish(failure)
            }
        } catch {
            finish(error)
        }
    }

    private func deadLetterPartition(
        of topic: String, from source: PartitionID, for client: ClientIdentity?
    ) throws(DeadLetterFailure) -> PartitionID {
        // The right comes first, so that the answer does not tell whether another tenant's topic exists.
        if let client, !ProduceRight(shard: shard).admits(client, to: topic) {
            throw DeadLetterFailure(reason: "may not be written by \(client.principal)")
        }
        guard let found = shard.image.topic(named: topic) else { throw DeadLetterFailure(reason: "does not exist") }
        if let defect = shard.configs.defect(ofDeadLetterTopic: topic) { throw DeadLetterFailure(reason: defect) }
        return PartitionID(
            topic: found.id, index: PartitionIndex(source.index.rawValue % Int32(found.partitions.count)))
    }

    /// Has the controller record the edge, unless the topic has it and is protected like `source`.
    private func protect(
        _ topic: String, from source: PartitionID, along kind: CopyOrigin.Kind,
        then done: @escaping (DeadLetterFailure?) -> Void
    ) {
        let image = shard.image
        guard let origin = image.topic(source.topic)?.name else {
            return done(DeadLetterFailure(reason: "takes no records of a deleted topic", isRetriable: true))
        }
        let edge = CopyOrigin(kind, of: origin)
        let isRecorded = CopyGraph(of: image).isRecorded(edge, in: topic)
        if isRecorded, image.protection(of: topic).isAtLeast(image.protection(of: origin)) { return done(nil) }
        let change = AlterConfigs.Change(.append, name: CopyOrigin.settingName, value: edge.description)
        shard.command(AlterConfigs([(ConfigTarget(.topic, name: topic), [change])])) { result in
            switch result.map(\.first) {
            case .success(.success): done(nil)
            case .success(.failure(let refusal)): done(DeadLetterFailure(reason: "cannot be protected: \(refusal)"))
            case .success(nil), .failure:
                done(DeadLetterFailure(reason: "cannot be protected while no controller answers", isRetriable: true))
            }
        }
    }

    private func send(
        _ batches: ArraySlice<SharedBytes>, to id: PartitionID, as principal: String,
        then done: @escaping (DeadLetterFailure?) -> Void
    ) {
        guard let batch = batches.first else { return done(nil) }
        let next = { (failure: DeadLetterFailure?) in
            if let failure { done(failure) } else { send(batches.dropFirst(), to: id, as: principal, then: done) }
        }
        let leader = shard.image.partition(id)?.leader ?? .none
        guard leader != shard.node.id else { return appendDeadLetters(batch, to: id, as: principal, then: next) }
        guard let peerCalls = shard.peerCalls, let endpoint = shard.image.broker(leader)?.rpc else {
            return done(DeadLetterFailure(reason: "has no leader at the moment", isRetriable: true))
        }
        let request = Replicas.AppendDeadLettersRequest.with {
            ($0.topicID, $0.partitionIndex, $0.batch, $0.principal) = (id.topic, id.index, batch, principal)
        }
        peerCalls.call(
            leader, at: endpoint, Replicas.appendDeadLetters, request,
            withinMilliseconds: Self.deadLetterMilliseconds + 1_000
        ) { result in
            switch result {
            case .success(let answer) where answer.failure.isEmpty: next(nil)
            case .success(let answer): next(DeadLetterFailure(reason: answer.failure, isRetriable: answer.isRetriable))
            case .failure(let error):
                next(DeadLetterFailure(reason: "cannot be reached: \(error.message)", isRetriable: true))
            }
        }
    }

    /// Appends a batch as a producer with `acks=all` would, where this broker leads the partition.
    private func appendDeadLetters(
        _ batch: SharedBytes, to id: PartitionID, as principal: String,
        then done: @escaping (DeadLetterFailure?) -> Void
    ) {
        // The batches of all producers of the source partition wait for this write.
        let terms = ProduceTerms(
            acks: .all, timeoutMilliseconds: Self.deadLetterMilliseconds, isImpatient: true, client: nil,
            principal: principal, isDeadLetter: true)
        let records = ProducedRecords(batch, to: .known(id), terms)
        shard.ask(
            shard.shard(of: id),
            { shard, reply in
                // Validation was turned on a moment ago. The next attempt is refused with the reason.
                guard shard.partitions[id]?.settings.schemas?.validates != true else {
                    return reply(.failure(.notLeader))
                }
                shard.appendProduced(records, reply: .callback(reply))
            }
        ) { (result: Result<ProducedBatch, ProduceFailure>) in
            guard case .failure(let failure) = result else { return done(nil) }
            let reason = "refuses the records: \(failure.message ?? failure.kafkaCode.name)"
            switch failure {
            case .invalid, .invalidRecords, .internalTopic, .refused(.batchTooLarge):
                done(DeadLetterFailure(reason: reason))
            default: done(DeadLetterFailure(reason: reason, isRetriable: true))
            }
        }
    }

    /// The leader's end of `Replicas.appendDeadLetters`.
    package func serve(
        _ request: Replicas.AppendDeadLettersRequest, reply: @escaping (Replicas.AppendDeadLettersResponse) -> Void
    ) {
        let id = PartitionID(topic: request.topicID, index: request.partitionIndex)
        appendDeadLetters(request.batch, to: id, as: request.principal) {
            var response = Replicas.AppendDeadLettersResponse()
            (response.failure, response.isRetriable) = ($0?.reason ?? "", $0?.isRetriable ?? false)
            reply(response)
        }
    }
}
