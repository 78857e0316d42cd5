// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Metadata
internal import Primitives
internal import Shard

// The doctor's checks of what only this broker's replicas know about their partitions.

extension Doctor {
    func waitingPartitions() -> [Admin.Finding] {
        let waiting = facts.shards.flatMap(\.waiting).sorted()
        guard !waiting.isEmpty else { return [] }
        let shown = waiting.prefix(10).map(facts.view.place).joined(separator: ", ")
        let rest = waiting.count > 10 ? " and \(waiting.count - 10) more" : ""
        return [
            finding(
                .offlinePartitions, .critical, broker,
                "Nothing can be read or written in \(shown)\(rest): \(broker) is elected, and first makes sure that"
                    + " it has every record.",
                "Start the brokers that are down. Each is waited for up to 30 s. If this persists, read the log of"
                    + " \(broker).", command: "myelin cluster brokers")
        ]
    }

    func conflictingReplicas() -> [Admin.Finding] {
        facts.shards.flatMap(\.conflicts).sorted { $0.partition < $1.partition }.map { id, conflict in
            let name = facts.view.place(of: id)
            return finding(
                .damagedPartitions, .critical, "partition \(name)",
                "The leader of \(name) lacks the committed offsets \(conflict.offsets.lowerBound) to"
                    + " \(conflict.offsets.upperBound - 1). The replica on \(broker) keeps them, and does not follow.",
                "To continue with the leader's records, move the folder \(name) out of \(folder) on \(broker). To go back"
                    + " to these instead, stop the brokers of the other replicas, and run 'myelin partition"
                    + " elect-leader \(facts.view.name(of: id.topic)):\(id.index) --unclean'.",
                command: "myelin partition list \(facts.view.name(of: id.topic))")
        }
    }
}
