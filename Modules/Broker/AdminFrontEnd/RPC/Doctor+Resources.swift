// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Shard

// The doctor's checks of what clients make this broker hold.

extension Doctor {
    func openFiles() -> [Admin.Finding] {
        guard let limit = facts.reachedDescriptorLimit else { return [] }
        return [
            finding(
                .openFiles, .error, broker,
                "New clients are refused, because \(broker) is near its limit of \(limit) open files.",
                "Raise LimitNOFILE, or find the client that leaks connections and set max.connections.per.ip.")
        ]
    }

    func producerStates() -> [Admin.Finding] {
        let shards = facts.shards.map(\.producers)
        let remedy = "Make applications reuse their producers, or raise myelin.producer.states.max."
        if let partition = shards.compactMap(\.overrun).min() {
            return [
                finding(
                    .producerStates, .warning, broker,
                    "\(partition) refused new producers within the last hour, because \(broker) had no room for their"
                        + " states. Their clients retry, and report NOT_ENOUGH_REPLICAS or a timeout.", remedy)
            ]
        }
        guard let crowded = shards.first(where: { $0.count > $0.countMax / 5 * 4 }) else { return [] }
        return [
            finding(
                .producerStates, .info, broker,
                "A shard of \(broker) has \(crowded.count) producer states, and room for \(crowded.countMax).",
                remedy)
        ]
    }
}
