// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
public import WireProtocol

extension AdminClient {
    /// Creates a compacted topic of one partition for the platform's own state, unless another process was quicker.
    ///
    /// It gets three replicas, or as many as there are live brokers. Policies do not apply to it.
    public func createStateTopic(_ name: String, configs: [String: String]) async throws(RPCError) {
        let replicaCount = max(1, min(3, try await clusterInfo().brokers.count { !$0.isFenced }))
        let fixed = ["cleanup.policy": "compact", "min.insync.replicas": replicaCount == 3 ? "2" : "1"]
        let topic = Admin.NewTopic.with {
            ($0.name, $0.partitionCount, $0.replicationFactor) = (name, 1, Int16(replicaCount))
            $0.configs = configs.merging(fixed) { $1 }.sorted { $0.key < $1.key }.map { name, value in
                .with { ($0.name, $0.value) = (name, value) }
            }
        }
        for outcome in try await createTopics([topic], ignoresPolicies: true) {
            if let error = outcome.error, error.code != .alreadyExists { throw error }
        }
    }
}
