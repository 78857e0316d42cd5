// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ControllerNode
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard

/// What an item of a request does to the partitions of a topic.
enum PartitionMutation: Sendable {
    case create(NewTopic)
    case grow(String, to: Int32)
    case delete(TopicReference)

    fileprivate func refusal(on shard: BrokerShard, quota: inout MutationGate) -> AdminRefusal? {
        let (name, count): (String, Int)
        switch self {
        case .create(let topic):
            guard shard.image.topic(named: topic.name) == nil else { return nil }
            (name, count) = (topic.name, topic.countedPartitions(shard.configs.settings))
        case .grow(let topic, let total):
            (name, count) = (topic, max(0, Int(total) - (shard.image.topic(named: topic)?.partitions.count ?? 0)))
        case .delete(let reference):
            let topic = shard.image.topic(reference)
            if case .name(let given) = reference { name = given } else { name = topic?.name ?? "" }
            guard !InternalTopic.isInternal(name) else { return AdminRefusal(DeleteTopicRefusal.isInternal) }
            // An unknown topic is not passed on either, because the controller may know it already.
            guard shard.configs.settings[.deletesTopics] || topic.map(shard.image.isWithdrawnMirror) == true else {
                return AdminRefusal(topic == nil ? DeleteTopicRefusal.unknown(reference) : .disabled)
            }
            if let topic, let table = shard.image.copies(of: topic.id).first(where: \.isTable) {
                return AdminRefusal(deleting: name, with: table)
            }
            count = topic?.partitions.count ?? 0
        }
        // What the controller is going to refuse costs nothing, or one typing error would block its user for hours.
        guard count <= shard.configs.settings[.topicPartitionsMax] else { return nil }
        // The portal and the schema registry create their topics as clients, and cannot start without them.
        guard InternalTopic(rawValue: name) == nil, !quota.admits(count) else { return nil }
        var refusal = AdminRefusal(.throttlingQuotaExceeded, MutationGate.refusal)
        refusal.waitMilliseconds = quota.waitNanoseconds / 1_000_000 + 1
        refusal.remedy = "Try again in \(refusal.waitMilliseconds / 1_000 + 1) s, or raise controller_mutation_rate."
        return refusal
    }
}

extension AdminRefusal {
    /// A table ends with its topic. The remedy is in the description, because Kafka's response has no other field.
    fileprivate init(deleting topic: String, with table: TopicCopy) {
        self.init(
            .policyViolation,
            "topic '\(topic)' has an Iceberg table, which may have rows that the topic has lost: delete the table "
                + "first, with 'myelin table delete \(topic)' or in the portal",
            remedy: "A lake worker releases the topic seconds after that. Does no worker keep the table any more? "
                + table.tableRemedy)
    }
}

extension AdminOperation {
    /// Applies the guards of internal topics and of tables, `delete.topic.enable`, and `controller_mutation_rate`.
    ///
    /// - Parameter items: One for each of `mutations`.
    func admit<Item>(_ items: [Item], on shard: BrokerShard, quota: inout MutationGate) -> Admission<Item> {
        precondition(items.count == mutations.count, "\(items.count) items for \(mutations.count) mutations")
        return Admission(
            verdicts: zip(items, mutations).map { item, mutation in
                mutation?.refusal(on: shard, quota: &quota).map { .failure($0) } ?? .success(item)
            })
    }
}

/// The items of a request, of which the broker has refused some and the controller is to decide the others.
struct Admission<Item: Sendable>: Sendable {
    let verdicts: [Result<Item, AdminRefusal>]

    var admitted: [Item] { verdicts.compactMap { try? $0.get() } }

    /// The outcome of every item, in the order of the request.
    ///
    /// - Parameter decided: The controller's outcomes of the `admitted` items.
    func outcomes<Value>(
        _ decided: Result<[Result<Value, some CodedRefusal>], SubmitRefusal>
    ) -> [Result<Value, AdminRefusal>] {
        var rest = (try? decided.get())?[...] ?? []
        return verdicts.map { verdict in
            verdict.flatMap { _ in
                decided.mapError { AdminRefusal($0) }.flatMap { _ in rest.removeFirst().mapError { AdminRefusal($0) } }
            }
        }
    }
}

extension Admission {
    /// Admits the entries that `read` can translate.
    init<Entry>(_ entries: [Entry], read: (Entry) throws(AdminRefusal) -> Item) {
        verdicts = entries.map { entry in Result { () throws(AdminRefusal) in try read(entry) } }
    }
}
