// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Groups
import KafkaProtocol
import Metadata
import Primitives
import RecordBatch
import Shard
import Transactions

/// A client that does one operation after the other, retries each until it succeeds, and knows when it last had to wait.
class SteadyClient {
    let process: SimulatedProcess
    unowned let scene: LivenessScene
    private let name: String
    private let caller: KafkaCaller
    private var callCount = 0
    private var lastCode = ErrorCode.none
    /// When the operation began that is under way.
    private var busySince: Nanoseconds?
    private var lastSlowEnd: Nanoseconds = 0
    /// When the latest successful operation began.
    private(set) var lastSuccessStart: Nanoseconds = -1
    private(set) var successCount = 0

    var world: World { process.world }
    var isIdle: Bool { busySince == nil }
    var description: String { "\(name) (\(successCount) done, last error \(lastCode))" }

    /// The last moment at which it waited for an operation that took longer than a healthy cluster needs.
    var lastWait: Nanoseconds {
        busySince.map { world.now - $0 > scene.promptTime } == true ? world.now : lastSlowEnd
    }

    init(_ name: String, number: Int64, in scene: LivenessScene) {
        self.name = name
        self.scene = scene
        process = scene.newClient(number)
        caller = KafkaCaller(of: process, in: scene)
        caller.asksBrokersInTurn = true
    }

    /// Begins an operation, which ends with `succeeded`.
    func operate() { preconditionFailure("\(name) has no operation") }

    func work() {
        process.after(world.streams.workload.span(.milliseconds(400), .milliseconds(1200))) { [self] in
            guard scene.wantsMore else { return }
            busySince = world.now
            operate()
        }
    }

    func succeeded() {
        lastSlowEnd = lastWait
        lastSuccessStart = busySince.take() ?? lastSuccessStart
        successCount += 1
        world.note("succeeds", process.address, Int64(successCount), (world.now - lastSuccessStart) / 1_000_000)
        work()
    }

    /// Repeats a request until it succeeds. An error that would stop a real client fails the run.
    func insist<Request: ProtocolRequest>(
        on request: Request, version: Int16, at target: KafkaCaller.Target,
        code: @escaping (Request.Response) -> Int16?, then done: @escaping (Request.Response) -> Void
    ) {
        callCount += 1
        process.after(max(.seconds(1), scene.promptTime)) { [self, number = callCount] in
            if number == callCount { caller.hangUp() }
        }
        caller.call(request, version: version, at: target) { [self] response in
            callCount += 1
            if let response, code(response) == 0 { return done(response) }
            lastCode =
                response.flatMap(code).map { ErrorCode(rawValue: $0) ?? .unknownServerError } ?? .networkException
            world.tell(description, isDetail: true)
            switch lastCode {
            case .concurrentTransactions, .coordinatorLoadInProgress: break
            case .notCoordinator, .coordinatorNotAvailable: caller.forget(target)
            case _ where lastCode.invitesRetry: caller.forget(target)
            default: scene.fail("clients get no fatal error", description)
            }
            process.after(.milliseconds(150)) { [self] in
                insist(on: request, version: version, at: target, code: code, then: done)
            }
        }
    }
}

/// Writes the numbers from zero to one partition with `acks=all`, each in a transaction if it has a transactional id.
final class SteadyWriter: SteadyClient {
    let partition: TopicPartition
    private let transactionalID: TransactionalID?
    private let key: SharedBytes
    private var producer: (id: Int64, epoch: Int16)?

    init(number: Int64, to partition: TopicPartition, as id: TransactionalID? = nil, in scene: LivenessScene) {
        self.partition = partition
        transactionalID = id
        key = SharedBytes([UInt8](repeating: UInt8(number), count: scene.story.needsLargeRecords ? 4_096 : 1))
        super.init("\(id == nil ? "writes" : "transactions") to \(partition)", number: number, in: scene)
    }

    /// Whether a partition with these records has each acknowledged number once, and in order.
    func isComplete(in records: [Record]) -> Bool {
        records.filter { $0.key == key }.map(\.value) == (0..<successCount).map { SharedBytes("\($0)") }
    }

    override func operate() {
        guard let producer else { return initialize() }
        // Each transaction has an epoch of its own.
        let sequence = transactionalID == nil ? Int32(successCount) : 0
        var builder = BatchBuilder(
            producer: BatchProducer(
                id: ProducerID(producer.id), epoch: ProducerEpoch(producer.epoch), baseSequence: sequence),
            isTransactional: transactionalID != nil)
        builder.append(timestamp: process.wallClock, key: key, value: SharedBytes("\(successCount)"))
        var request = ProduceRequest(builder.build(using: scene.compressor), to: partition)
        request.transactionalID = transactionalID?.rawValue
        insist(
            on: request, version: 12, at: .leader(partition),
            code: \.responses.first?.partitionResponses.first?.errorCode
        ) { [self] _ in commit() }
    }

    private func initialize() {
        var request = InitProducerIdRequest()
        request.transactionalID = transactionalID?.rawValue
        request.transactionTimeoutMs = 60_000
        let target = transactionalID.map(KafkaCaller.Target.transactionCoordinator) ?? .leader(partition)
        insist(on: request, version: 5, at: target, code: \.errorCode) { [self] response in
            producer = (response.producerID, response.producerEpoch)
            operate()
        }
    }

    private func commit() {
        guard let transactionalID, let current = producer else { return succeeded() }
        var request = EndTxnRequest()
        request.transactionalID = transactionalID.rawValue
        request.committed = true
        request.producerID = current.id
        request.producerEpoch = current.epoch
        insist(on: request, version: 5, at: .transactionCoordinator(transactionalID), code: \.errorCode) { [self] in
            producer = ($0.producerID, $0.producerEpoch)
            succeeded()
        }
    }
}

/// Commits an offset for a new group each time, so that no commit hides the loss of an earlier one.
final class SteadyCommitter: SteadyClient {
    /// The offsets topic has one partition, so all groups have the same coordinator.
    private let coordinator = KafkaCaller.Target.groupCoordinator(GroupID("0"))
    private var auditedCount = 0

    var isAudited: Bool { auditedCount == successCount }

    override func operate() {
        var partition = KafkaProtocol.OffsetCommitRequest.OffsetCommitRequestPartition()
        partition.committedOffset = 1
        var topic = KafkaProtocol.OffsetCommitRequest.OffsetCommitRequestTopic()
        topic.name = LivenessScene.topic
        topic.partitions = [partition]
        var request = KafkaProtocol.OffsetCommitRequest()
        request.groupID = "\(successCount)"
        request.generationIDOrMemberEpoch = -1
        request.topics = [topic]
        insist(on: request, version: 8, at: coordinator, code: \.topics.first?.partitions.first?.errorCode) {
            [self] _ in succeeded()
        }
    }

    /// Reads the offsets of all groups back.
    func audit() {
        guard !isAudited else { return }
        let request = KafkaProtocol.OffsetFetchRequest(GroupID("\(auditedCount)"), partitions: [scene.partitions[0]])
        insist(on: request, version: 7, at: coordinator, code: { $0.committed.errorCode }) { [self] response in
            if response.committed.offsets != [Offset(1)] {
                scene.fail("no committed offset is lost", "group \(auditedCount) of \(successCount)")
            }
            auditedCount += 1
            audit()
        }
    }
}

/// Has the brokers change the metadata, because the other clients would not notice a cluster without a controller.
final class SteadyAdministrator: SteadyClient {
    override func operate() {
        let number = successCount
        process.after(.seconds(1)) { [self] in if number == successCount { operate() } }
        guard let broker = scene.broker(at: scene.address(scene.anyBroker())), broker.isServing,
            let epoch = scene.image.broker(broker.id)?.epoch
        else { return }
        broker.process.run { [self] in
            broker.round(on: BrokerShard.controllerShard) { shard in
                shard.command(AllocateProducerIDs(broker: broker.id, epoch: epoch)) { [self] result in
                    if case .success(.success) = result, number == successCount { succeeded() }
                }
            }
        }
    }
}
