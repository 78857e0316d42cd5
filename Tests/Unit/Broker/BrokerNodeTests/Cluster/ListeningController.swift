// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import ControllerNode
import Metadata
import Primitives

/// Notes which brokers are proposed for an in-sync set and which withdraw. It answers only withdrawals, with a refusal.
final class ListeningController: ControllerPort {
    private(set) var proposed: Set<NodeID> = []
    var withdrawn: Set<NodeID> = []

    func subscribe(_ body: @escaping (MetadataPublication) -> Void) {}

    func submit<Command: ControllerCommand>(
        _ command: Command, reply: @escaping (Result<Command.Outcome, SubmitRefusal>) -> Void
    ) {
        guard let command = command as? AlterPartitions else { return }
        proposed.formUnion(command.proposals.flatMap(\.inSyncReplicas).map(\.broker))
        guard command.proposals.contains(where: \.inSyncReplicas.isEmpty) else { return }
        withdrawn.insert(command.broker)
        reply(.failure(.unavailable(nil)))
    }
}
