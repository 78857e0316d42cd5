// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ControllerNode
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import Synchronization
internal import Transport
internal import WireProtocol

/// What every admin service holds: the way to this broker's shards, to the controller and to the other brokers.
final class NodeHandle: Sendable {
    let shards: ShardSet
    let identity: BrokerIdentity
    let peers: PeerBrokers
    let hasAuthorizer: Bool
    /// Where the RPC server answers, known once it listens.
    let address = Mutex<NetworkAddress?>(nil)
    let portals = Mutex(PortalBoard())
    /// Only in memory, so that no copy of the disk has a claim that was meant for its original.
    let lakeClaim = Mutex<Timestamp?>(nil)
    let lastCensus = Mutex<TopicCensus?>(nil)
    let lastTotals = Mutex<BrokerTotals?>(nil)

    init(shards: ShardSet, identity: BrokerIdentity, peers: PeerBrokers) {
        (self.shards, self.identity, self.peers) = (shards, identity, peers)
        hasAuthorizer = identity.settings.accessPolicy != nil
    }

    /// Time, chance and new tasks. A service that takes them from elsewhere cannot run in the simulator.
    var runtime: SystemRuntime { SystemRuntime(loop: shards.loops[BrokerShard.controllerShard], clock: identity.clock) }

    /// Puts a question to one shard, by default the controller's, and waits for the answer.
    func ask<Answer: Sendable>(
        _ index: Int = BrokerShard.controllerShard,
        _ question: @escaping @Sendable (BrokerShard, @escaping (Answer) -> Void) -> Void
    ) async -> Answer {
        await withCheckedContinuation { done in
            shards.loops[index].execute { [shards] in
                question(shards[index]) { answer in done.resume(returning: answer) }
            }
        }
    }

    /// Submits a command to the controller. On return, its records are durable and every shard has applied them.
    func command<Command: ControllerCommand>(_ command: Command) async throws(RPCError) -> Command.Outcome {
        try await decided { $0.command(command, then: $1) }
    }

    /// Runs `question` on the controller's shard, and turns a failure of the controller into an `RPCError`.
    func decided<Answer: Sendable>(
        _ question: @escaping @Sendable (BrokerShard, @escaping (Result<Answer, SubmitRefusal>) -> Void) -> Void
    ) async throws(RPCError) -> Answer {
        let result = await ask(BrokerShard.controllerShard, question)
        do throws(SubmitRefusal) {
            return try result.get()
        } catch {
            throw RPCError(error)
        }
    }

    /// What a command would come to, as far as this broker knows the metadata; nothing is changed.
    func validate<Command: ControllerCommand>(_ command: Command) async -> Command.Outcome {
        await decide(command).decision.outcome
    }

    /// Like `validate`, with the records that the command would write and the image that they would follow.
    func decide<Command: ControllerCommand>(
        _ command: Command
    ) async -> (image: MetadataImage, decision: Decision<Command.Outcome>) {
        await ask { shard, reply in
            let state = ControllerState(
                image: shard.image, settings: shard.node.settings, node: shard.node.id, nextOffset: shard.imageOffset,
                time: shard.wallClock)
            var chance = shard.entropy.split()
            reply((shard.image, command.decide(on: state, using: &chance)))
        }
    }

    /// The metadata alone.
    func image() async -> MetadataImage { await ask { $1($0.image) } }
}
