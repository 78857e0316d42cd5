// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
package import NodeRuntime
package import Primitives
internal import Settings
package import StorageEngine
package import Transport
internal import WireProtocol

/// The shards of one broker with their loops.
package final class ShardSet: @unchecked Sendable {
    // Proof of @unchecked: `shards` is filled once, by `addShard`, before the loops get any work for it; each shard is
    // then handed out on its own loop only, which the subscript checks.
    package let loops: [ShardLoop]
    private var shards: [BrokerShard] = []

    package init(loops: [ShardLoop]) { self.loops = loops }

    /// Makes the shard of the next loop. Call it once for each loop, before `start`.
    package func addShard(
        of node: BrokerIdentity, limits: BrokerLimits, disk: any Disk, entropy: Entropy, logger: EventLog
    ) {
        let loop = loops[shards.count]
        shards.append(
            BrokerShard(
                index: loop.index, node: node, limits: limits, disk: disk, driver: LoopDriver(loop: loop, shards: self),
                entropy: entropy, secrets: .fromSystem(), logger: logger))
    }

    /// Takes shards that the hosts of the loops drive, in place of `addShard` and `start`. None releases them.
    package func adopt(_ shards: [BrokerShard]) { self.shards = shards }

    /// Lets each loop drive its shard, and gives the shards their ways to other brokers.
    package func start() async throws {
        for loop in loops {
            let index = loop.index
            let descriptor = try await run(on: index) { [self] shard in
                loop.onRoundEnd { self[index].endRound() }
                let hello = Hello.node(shard.node.id, role: .broker, clusterID: shard.node.clusterID, wants: .broker)
                shard.schemaAdmission = SchemaAdmission(shard: shard, shards: self)
                shard.masking.worker = MaskingThread(for: index, of: self)
                shard.peerCalls = RPCPeerCalls(loop: loop, hello: hello)
                shard.eventCalls = RPCPeerCalls(loop: loop, hello: hello)
                shard.forwardCalls = RPCPeerCalls(loop: loop, hello: hello)
                shard.replicator.links = RPCReplicaLinks(loop: loop, shardCount: loops.count, hello: hello) { event in
                    self[index].replicator.happened(event)
                }
                shard.repairer.reader = RPCReplicaReader(loop: loop, hello: hello)
                return shard.disk.completionDescriptor
            }
            guard let descriptor else { continue }
            try await loop.watch(descriptor: descriptor) { self[index].diskCompleted() }
        }
    }

    /// The worker is there even without `log.cleaner.enable`, because erasure needs it.
    package func startCleaner() async throws {
        try await run(on: BrokerShard.controllerShard) { [self] shard in
            let worker = CleanerWorker(
                shards: self, dataDirectory: shard.node.dataDirectory,
                bytesPerSecondMax: shard.node.settings[.cleanerBytesPerSecondMax])
            shard.duties?.cleanerWorker = worker
            if shard.node.settings[.cleanerEnabled] { shard.compactor.startCleaner(with: worker) }
        }
    }

    package func stopCleaner() async {
        let worker = try? await run(on: BrokerShard.controllerShard) { $0.duties?.cleanerWorker }
        await worker?.stop()
    }

    package subscript(index: Int) -> BrokerShard {
        loops[index].preconditionCurrent()
        return shards[index]
    }

    /// Runs `body` on a shard's loop and gives its value back.
    package func run<Value: Sendable>(
        on index: Int, _ body: @escaping @Sendable (BrokerShard) throws -> Value
    ) async throws -> Value {
        try await withCheckedThrowingContinuation { done in
            loops[index].execute { done.resume(with: Result { try body(self[index]) }) }
        }
    }
}
