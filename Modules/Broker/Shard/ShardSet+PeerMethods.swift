// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives
package import Transport
package import WireProtocol

extension ShardSet {
    /// Registers the methods that other brokers call. They run on the loop of their connection, without a task.
    package func registerPeerMethods(in service: inout RPCService) {
        service.rawForBrokers(Replicas.push) { [self] call in PushCall.begin(call, shards: self) }
        service.preferredLoops[Replicas.push.id] = { [shardCount = loops.count] request in
            guard let opening = try? request.decoded(as: Replicas.PushRequest.self) else { return nil }
            return ShardMap.shard(following: Int(opening.shard), of: Int(opening.shardCount), among: shardCount)
        }
        register(Replicas.fetchLog, in: &service) { shard, request, call in
            shard.repairer.serve(request) { answer in
                call.respond(Payload(answer.response, attachments: answer.batches.isEmpty ? [] : [answer.batches]))
            }
        }
        register(Replicas.keepAudit, in: &service) { shard, request, call in
            guard !request.records.isEmpty else {
                return call.fail(RPCError(.invalidRequest, "the request has no record"))
            }
            shard.appendInternal(request.records, keyed: request.writer, to: .audit) { isKept in
                call.respond(Payload(Replicas.KeepAuditResponse.with { $0.isKept = isKept }))
            }
        }
        register(Replicas.appendUsage, in: &service) { shard, request, call in
            shard.appendInternal([request.report], keyed: "\(request.broker)", to: .usage) { isStored in
                call.respond(Payload(Replicas.AppendUsageResponse.with { $0.isStored = isStored }))
            }
        }
        register(Replicas.appendDeadLetters, in: &service) { shard, request, call in
            shard.deadLetters.serve(request) { call.respond(Payload($0)) }
        }
        register(Replicas.appendEvents, in: &service) { shard, request, call in
            EventAppender(shard: shard).serve(request) { outcomes in
                call.respond(Payload(Replicas.AppendEventsResponse.with { $0.outcomes = outcomes }))
            }
        }
        register(Replicas.loadRelayObject, in: &service) { shard, request, call in
            shard.relay.load(request) { call.respond(Payload($0)) }
        }
        register(Replicas.forward, in: &service) { shard, request, call in
            shard.forwardReceiver.serve(request, carrying: call.request.attachment) { call.respond(Payload($0)) }
        }
        register(Replicas.reportAppends, in: &service) { shard, request, call in
            call.respond(Payload(shard.forwarder.serve(request)))
        }
        register(Replicas.askLeader, in: &service) { shard, request, call in
            guard let frontEnd = shard.frontEnd else { return call.fail(RPCError(.unavailable, "the broker starts")) }
            frontEnd.serve(request) { call.respond(Payload($0)) }
        }
        register(Replicas.keepShareState, in: &service) { shard, request, call in
            shard.queues.serve(request) { call.respond(Payload($0)) }
        }
        register(Replicas.highWatermarks, in: &service) { shard, request, call in
            shard.queues.serve(request) { call.respond(Payload($0)) }
        }
        register(Replicas.checkCommits, in: &service) { shard, request, call in
            CommitCheck.serve(request, on: shard) { call.respond(Payload($0)) }
        }
        register(Replicas.probe, in: &service) { shard, request, call in
            PeerProbes.serve(request, on: shard) { call.respond(Payload($0)) }
        }
        service.on(Replicas.heldMetadata) { [self, transfer = HeldMetadata.Transfer()] in
            try await HeldMetadata.serve($0, to: $1.client, from: self, in: transfer)
        }
        register(TransactionPeers.writeMarkers, in: &service) { shard, request, call in
            shard.markers.serve(request) { call.respond(Payload($0)) }
        }
        register(TransactionPeers.verify, in: &service) { shard, request, call in
            shard.transactions.serve(request) { call.respond(Payload($0)) }
        }
    }

    private func register<Request, Response>(
        _ method: UnaryMethod<Request, Response>, in service: inout RPCService,
        _ serve: @escaping @Sendable (BrokerShard, Request, RPCCall) -> Void
    ) {
        service.rawForBrokers(method) { [self] call in
            let request: Request
            do throws(DecodeError) { request = try call.request.decoded() } catch {
                return call.fail(RPCError(.invalidRequest, "the \(Request.name) does not decode: \(error)"))
            }
            serve(self[call.loop.index], request, call)
        }
    }
}

extension RPCService {
    /// Other nodes are super users too, but these methods can do more than a super user: they read records above the
    /// high watermark, and write to replicas and to the brokers' own topics.
    package mutating func rawForBrokers<Request, Response, ClientItem, ServerItem>(
        _ method: Method<Request, Response, ClientItem, ServerItem>, _ serve: @escaping @Sendable (RPCCall) -> Void
    ) {
        raw(method) { call in
            guard call.client.node == .broker else {
                return call.fail(RPCError(.unauthorized, "only a broker may call \(method.descriptor.name)"))
            }
            serve(call)
        }
    }
}
