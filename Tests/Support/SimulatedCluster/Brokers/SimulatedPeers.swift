// SPDX-License-Identifier: Apache-2.0

import Primitives
import Settings
import Shard
import StorageEngine
import WireProtocol

/// Makes one shard's calls to other brokers over the network of the simulator, which may lose, delay and repeat them.
final class SimulatedPeers: ReplicaReader, PeerCalls, ForwardCalls {
    private unowned let broker: SimulatedBroker
    private let shard: Int

    init(of broker: SimulatedBroker, shard: Int) { (self.broker, self.shard) = (broker, shard) }

    func fetchLog(
        of id: NodeID, host: String, port: Int, _ request: Replicas.FetchLogRequest,
        withinMilliseconds milliseconds: Int64, done: @escaping (Result<ReplicaAnswerBytes, RPCError>) -> Void
    ) {
        ask(
            NodeID(Int32(port)), withinMilliseconds: milliseconds, { $0.repairer.serve(request, reply: $1) }, then: done
        )
    }

    func call<Request, Response>(
        _ id: NodeID, at endpoint: RPCEndpoint, _ method: UnaryMethod<Request, Response>, _ request: Request,
        withinMilliseconds milliseconds: Int64, reply: @escaping (Result<Response, RPCError>) -> Void
    ) {
        let serve: (BrokerShard, @escaping (Response) -> Void) -> Void = { [scene = broker.scene] shard, respond in
            let respond: (any Message) -> Void = { response in
                guard let response = response as? Response else {
                    preconditionFailure("\(response) is no \(Response.name)")
                }
                respond(response)
            }
            switch request {
            case let request as TransactionPeers.WriteMarkersRequest:
                let areLate = request.logs(at: id, in: scene).map {
                    request.transactionVersion >= 2
                        && $0?.hasOpenTransaction(of: request.producerID, epoch: request.producerEpoch) == true
                }
                shard.markers.serve(request) { response in
                    scene.world.check(
                        !zip(areLate, response.errorCodes).contains { $0 && $1 == 0 },
                        "a late marker of version 2 is refused", "broker \(id): \(request)")
                    respond(response)
                }
            case let request as TransactionPeers.VerifyRequest: shard.transactions.serve(request, reply: respond)
            case let request as Replicas.KeepShareStateRequest: shard.queues.serve(request, reply: respond)
            case let request as Replicas.HighWatermarksRequest: shard.queues.serve(request, reply: respond)
            case let request as Replicas.AppendDeadLettersRequest: shard.deadLetters.serve(request, reply: respond)
            case let request as Replicas.CheckCommitsRequest: CommitCheck.serve(request, on: shard, reply: respond)
            case let request as Replicas.ProbeRequest: PeerProbes.serve(request, on: shard, reply: respond)
            case let request as Replicas.ReportAppendsRequest: respond(shard.forwarder.serve(request))
            case let request as Replicas.AskLeaderRequest: shard.frontEnd?.serve(request, reply: respond)
            case let request as Replicas.LoadRelayObjectRequest:
                shard.relay.load(request) { response in
                    scene.zones?.wiretap.answered(request, with: response, at: id)
                    respond(response)
                }
            default: preconditionFailure("simulated brokers do not serve a \(Request.name)")
            }
        }
        let path = Network.Path(source: broker.process.address, target: broker.scene.address(id))
        let isLost = broker.scene.network.losesCall(of: Payload(request).byteCount, on: path)
        ask(
            id, withinMilliseconds: milliseconds, carrying: request as? TransactionPeers.WriteMarkersRequest,
            isLost ? { _, _ in } : serve, then: reply)
    }

    func forward(
        _ request: Replicas.ForwardRequest, carrying batches: [SharedBytes], to leader: NodeID,
        at endpoint: RPCEndpoint, withinMilliseconds milliseconds: Int64,
        reply: @escaping (Result<Replicas.ForwardResponse, RPCError>) -> Void
    ) {
        let attachment = SharedBytes(batches.flatMap(\.array))
        let scene = broker.scene
        let entries = scene.zones?.wiretap.forwarded(request, carrying: batches, to: leader) ?? []
        let serve: (BrokerShard, @escaping (Replicas.ForwardResponse) -> Void) -> Void = { shard, respond in
            let arrival = scene.world.now
            shard.forwardReceiver.serve(request, carrying: attachment) { response in
                scene.zones?.wiretap.judged(entries, response.verdict, arrival: arrival)
                respond(response)
            }
        }
        let delay = entries.isEmpty ? nil : scene.zones?.drawForwardDelay()
        ask(leader, withinMilliseconds: milliseconds, delayedBy: delay, serve, then: reply)
    }

    private func ask<Answer>(
        _ id: NodeID, withinMilliseconds milliseconds: Int64, delayedBy delay: Nanoseconds? = nil,
        carrying markers: TransactionPeers.WriteMarkersRequest? = nil,
        _ serve: @escaping (BrokerShard, @escaping (Answer) -> Void) -> Void,
        then done: @escaping (Result<Answer, RPCError>) -> Void
    ) {
        let (scene, me) = (broker.scene, broker.process.address)
        let target = scene.address(id)
        var isAnswered = false
        let answer: (Result<Answer, RPCError>) -> Void = { [weak broker, shard] result in
            guard !isAnswered else { return }
            isAnswered = true
            broker?.round(on: shard) { _ in done(result) }
        }
        var hasArrived = false
        let deliver = { [process = broker.process] in
            guard let other = scene.broker(at: target) else { return }
            let isLate = hasArrived || isAnswered || !process.isAlive
            hasArrived = true
            if isLate, markers?.mayArriveLate(at: other) == false { return }
            other.round(on: other.anyShard()) { shard in
                serve(shard) { found in scene.network.send(from: target, to: me) { answer(.success(found)) } }
            }
        }
        if let delay {
            scene.world.after(delay) { scene.network.send(from: me, to: target, deliver) }
        } else {
            scene.network.send(from: me, to: target, deliver)
        }
        if let markers, scene.world.has(.replay) {
            Self.replay(markers, to: target, in: scene) { scene.network.send(from: me, to: target, deliver) }
        }
        broker.process.after(.milliseconds(milliseconds)) {
            answer(.failure(RPCError(.deadlineExceeded, "no answer")))
        }
    }

    /// A marker is most dangerous during the producer's next transaction, or just after the next coordinator's marker.
    private static func replay(
        _ markers: TransactionPeers.WriteMarkersRequest, to target: NodeAddress, in scene: any BrokerHost,
        attemptCount: Int = 20, _ send: @escaping () -> Void
    ) {
        scene.world.after(scene.world.streams.network.span(0, .seconds(1))) {
            guard scene.world.isDisturbed, attemptCount > 0 else { return }
            if let broker = scene.broker(at: target), markers.mayArriveLate(at: broker) { return send() }
            replay(markers, to: target, in: scene, attemptCount: attemptCount - 1, send)
        }
    }
}

extension TransactionPeers.WriteMarkersRequest {
    /// Version 1 cannot tell a late marker from that of the next transaction (KIP-890), unless the partition has had one
    /// from a later coordinator. Other late markers are lost, as on a connection that was closed.
    fileprivate func mayArriveLate(at broker: SimulatedBroker) -> Bool {
        transactionVersion >= 2
            || logs(at: broker.id, in: broker.scene).allSatisfy { log in
                (log?.describeProducers() ?? []).contains {
                    $0.producerID == producerID && $0.coordinatorEpoch > coordinatorEpoch.rawValue
                }
            }
    }

    fileprivate func logs(at node: NodeID, in scene: any BrokerHost) -> [PartitionLog?] {
        partitions.map {
            scene.id(of: TopicPartition(topic: $0.topic, partition: $0.index)).flatMap { scene.replica($0, at: node) }?
                .log
        }
    }
}
