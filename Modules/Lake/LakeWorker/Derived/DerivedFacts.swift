// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import LakeTail
internal import Primitives
internal import Settings
internal import Tenancy

/// What the rows allow one revision of a derived topic at one moment.
package struct DerivedRights: Equatable, Sendable {
    let password: String
    /// For each input, the masks under which the query reads it; nil if it may read everything. That needs a full
    /// grant, and a query that is no aggregate.
    let maskedFields: [[String]?]
    /// The inputs whose records the brokers mask for the team.
    let maskedInputs: Set<Int>

    /// - Throws: `RoundEnd.overtaken` if `derived` is not the latest revision, and `DerivedTrouble` if it must not run.
    init(of derived: DerivedTopic, _ rows: IndexedRows, at now: Timestamp) throws {
        guard try rows.find(DerivedTopic.self, derived.id) == derived else { throw RoundEnd.overtaken }
        if let obstacle = try rows.derived.obstacle(to: derived, at: now) { throw DerivedTrouble(.obstacle, obstacle) }
        let inputs = try derived.definition.inputs.compactMap {
            try rows.find(OwnedTopic.self, OwnedTopic.id(derived.environment, $0.topic))
        }
        guard let password = try rows.derived.password(of: derived), inputs.count == derived.definition.inputs.count
        else { throw DerivedTrouble(.obstacle, "Its application has no key. Delete it, and create it again.") }
        self.password = password
        let masked = try inputs.indices.filter {
            try rows.derived.right(of: derived.tenant, to: inputs[$0], at: now) != .read
        }
        maskedInputs = Set(masked)
        maskedFields = inputs.enumerated().map {
            masked.contains($0) || derived.definition.aggregate != nil ? $1.maskedFields : nil
        }
    }
}

/// The topics that a derived topic reads and writes, as their cluster describes them at one moment.
package struct DerivedEnds: Sendable {
    let inputs: [Admin.TopicDescription]
    let output, deadLetters: Admin.TopicDescription
    /// Nil unless it is an aggregate.
    let state: Admin.TopicDescription?
    /// Those of all inputs, by `InputPartition.index`.
    let partitions: [Int32: Admin.PartitionInfo]

    init(of derived: DerivedTopic, renewing facts: SliceFacts) async throws {
        await facts.renew()
        let streams = derived.definition.inputs
        let topics = try await facts.existingTopics(streams.map(\.topic) + derived.writtenTopics)
        func topic(_ name: String, _ id: TopicID?) throws -> Admin.TopicDescription {
            guard let topic = topics.first(where: { $0.name == name && $0.topicID == id }) else {
                // A broker may not have heard of a new topic yet.
                throw DerivedTrouble(.fault, "Topic '\(name)' is missing from its cluster, or was created again.")
            }
            return topic
        }
        inputs = try streams.map { try topic($0.topic, $0.topicID) }
        output = try topic(derived.topic, derived.writtenIDs[derived.topic])
        deadLetters = try topic(derived.deadLetterTopic, derived.writtenIDs[derived.deadLetterTopic])
        state = try derived.stateTopic.map { try topic($0, derived.writtenIDs[$0]) }
        partitions = Dictionary(
            inputs.enumerated().flatMap { place, input in
                input.partitions.map { (InputPartition($0.partition.rawValue, ofInput: place).index, $0) }
            }
        ) { $1 }
    }

    /// The only one, unless it is an aggregate.
    var input: Admin.TopicDescription { inputs[0] }

    var stableOffsets: [Int32: Offset] { partitions.mapValues(\.lastStableOffset) }

    func input(ofPartition index: Int32) -> Admin.TopicDescription { inputs[InputPartition(index: index).input] }
}
