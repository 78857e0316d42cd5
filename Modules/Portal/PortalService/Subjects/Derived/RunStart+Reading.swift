// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import DuckDBProcess
internal import MyelinClient
internal import Primitives
internal import Tenancy

extension RunStart {
    /// Asks the cluster what the inputs of an aggregate have. Any other query needs only the time.
    init(
        of definition: DerivedDefinition, writing output: String, from time: Timestamp?, in cluster: ClusterEnvironment
    )
        async throws
    {
        self.init()
        self.time = time
        guard definition.aggregate != nil else { return }
        let topics = definition.inputs.map(\.topic)
        let (client, patience) = (cluster.client, cluster.clock.milliseconds(of: .question))
        for (place, topic) in topics.enumerated() {
            let partitions = try await client.partitions(of: topic, withinMilliseconds: patience)
            func offsets(at place: OffsetPlace) async throws -> [TopicPartition: Offset] {
                try await client.offsets(
                    of: partitions, at: place, isolationLevel: .readCommitted, withinMilliseconds: patience)
            }
            var firsts = try await offsets(at: time == nil ? .earliest : .latest)
            // A partition without a record of that time begins at its end.
            if let time { firsts.merge(try await offsets(at: .at(time))) { $1 } }
            for (partition, offset) in firsts {
                self.offsets[Int(InputPartition(partition.partition.rawValue, ofInput: place).index)] = offset.rawValue
            }
        }
        // Only this question covers the archived orders too. No order reaches a group, so each one spares it.
        let orders = try await cluster.admin.erasures(
            sparingLettersOf: topics, in: output + DerivedTopic.groupSuffix, areUnmarked: false)
        for order in orders {
            for topic in order.topics { erasedAt[topic] = max(erasedAt[topic] ?? order.orderedAt, order.orderedAt) }
        }
    }
}

extension DerivedDefinition {
    /// Whether an aggregate that is edited to this has to read its inputs again, because its states do not fit.
    func needsNewRun(after present: DerivedDefinition) -> Bool {
        guard let former = present.aggregate, let aggregate else { return false }
        return former.partialQuery != aggregate.partialQuery || inputs.map(\.topicID) != present.inputs.map(\.topicID)
            || !AggregateAnalysis.canRead(former.stateTypes, as: aggregate.stateTypes)
    }

    /// What the author of an edit to this has to know about an aggregate's groups.
    func notes(after present: DerivedDefinition) -> [String] {
        guard !needsNewRun(after: present) else {
            return [
                "The edit changes what the groups keep, so the query reads its input again from the earliest record."
            ]
        }
        guard let kept = present.aggregate?.expiry?.milliseconds, aggregate?.expiry?.milliseconds ?? .max > kept else {
            return []
        }
        return ["The groups that have already expired come back only with a replay."]
    }
}
