// SPDX-License-Identifier: Apache-2.0

import KafkaProtocol
import Primitives
import RecordBatch
import Shard

/// Idempotent producers of one partition, each of which sends one record. If two of them had the same id, the leader
/// would take the second one's batch for a repetition, and acknowledge it without storing it.
final class ShortLivedProducers {
    struct Acknowledgement {
        let offset: Offset
        let value: SharedBytes
        let time: Nanoseconds
    }

    private static let patience = Nanoseconds.seconds(3)

    let partition: TopicPartition
    /// The records that have to be there.
    var acknowledged: [Acknowledgement] = []
    private(set) var lastSuccess: Nanoseconds = 0
    private unowned let scene: MistakesScene
    private let process: SimulatedProcess
    private var count = 0
    private var open: [KafkaSession] = []
    private var busyUntil: Nanoseconds = 0

    private var world: World { scene.world }

    init(number: Int64, to partition: TopicPartition, in scene: MistakesScene) {
        (self.partition, self.scene, process) = (partition, scene, scene.newClient(number))
    }

    func work() {
        world.after(world.streams.workload.span(.milliseconds(100), .milliseconds(700))) { [weak self] in
            guard let self else { return }
            if scene.wantsRecords, busyUntil <= world.now { begin() }
            work()
        }
    }

    private func begin() {
        for session in open { session.end() }
        open = []
        // A client may know any broker that believes that it leads.
        let leaders = scene.running.filter { broker in
            broker.isServing
                && broker.shards.contains { shard in
                    shard.partitions.values.contains {
                        $0.isLeader && $0.topic == partition.topic && $0.id.index == partition.partition
                    }
                }
        }
        guard !leaders.isEmpty else { return }
        let leader = world.streams.workload.pick(leaders.map(\.id))
        busyUntil = world.now + Self.patience
        var request = InitProducerIdRequest()
        (request.transactionalID, request.transactionTimeoutMs) = (nil, 60_000)
        let session = KafkaSession(from: process, to: leader, in: scene)
        open.append(session)
        session.call(request, version: 1) { [weak self] response in
            guard let self else { return }
            guard let response, response.errorCode == 0 else { return busyUntil = 0 }
            scene.gave(ProducerID(response.producerID))
            send(as: ProducerID(response.producerID), over: session)
        }
    }

    private func send(as producer: ProducerID, over session: KafkaSession) {
        count += 1
        let value = SharedBytes("\(partition) \(count)")
        var builder = BatchBuilder(producer: BatchProducer(id: producer, epoch: ProducerEpoch(0), baseSequence: 0))
        builder.append(timestamp: process.wallClock, key: nil, value: value)
        session.call(ProduceRequest(builder.build(using: scene.compressor), to: partition), version: 11) {
            [weak self] response in
            guard let self else { return }
            busyUntil = 0
            guard let answer = response?.responses.first?.partitionResponses.first, answer.errorCode == 0 else {
                return
            }
            acknowledged.append(Acknowledgement(offset: Offset(answer.baseOffset), value: value, time: world.now))
            lastSuccess = world.now
        }
    }
}
