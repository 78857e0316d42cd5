// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ClusterSecurity
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Settings
internal import Text
internal import WireProtocol

/// An administrative operation that both ports offer, with its ACLs, guards, quota and audit text.
///
/// A Kafka request (`OperationRequest`) or an RPC request (`OperationCall`) only translates itself to this value. The
/// rules that need the controller's or a leader's state are in the commands and in `Trimmer`, which both ports use.
/// - SeeAlso: docs/contributing/decisions/0010-admin-service.md
package struct AdminOperation: Sendable {
    /// The ACLs of the whole request.
    var needs: [AccessNeed] = []
    /// The ACLs of each item. Kafka's port refuses single items, and the RPC port the whole request.
    var itemNeeds: [[AccessNeed]] = []
    /// Why no client may ask for this.
    var refusal: AdminRefusal?
    /// What each item does to partitions, for `admit`.
    var mutations: [PartitionMutation?] = []
    var auditedParts: [AuditedPart] = []

    var allNeeds: [AccessNeed] { needs + itemNeeds.joined() }
}

// MARK: Topics and partitions

extension AdminOperation {
    static func createTopics(_ topics: [NewTopic], ignoresPolicies: Bool = false) -> Self {
        Self(
            itemNeeds: topics.map { topic in
                [.creation(ofTopic: topic.name)] + topic.configs.flatMap { AccessNeed.edges(setBy: $0.name, $0.value) }
            },
            mutations: topics.map { .create($0) },
            auditedParts: topics.map { AuditedPart("topic:\($0.name)", ignoresPolicies ? "policies ignored" : "") })
    }

    static func alterTopics(_ topics: [AlterTopics.Alteration]) -> Self {
        Self(
            itemNeeds: topics.map { topic in
                let (configs, alter) = (
                    AccessNeed(.alterConfigs, .topic, topic.name), AccessNeed(.alter, .topic, topic.name)
                )
                // An alteration that changes nothing is still answered with a description of the topic.
                let own = topic.changes.isEmpty ? [alter] : topic.totalCount == nil ? [configs] : [configs, alter]
                return own + topic.changes.flatMap(\.edgeNeeds)
            },
            mutations: topics.map { topic in topic.totalCount.map { .grow(topic.name, to: $0) } },
            auditedParts: topics.map { topic in
                let count = topic.totalCount.map { ["to \($0) partitions"] } ?? []
                return AuditedPart("topic:\(topic.name)", list(topic.changes.map(\.auditText) + count))
            })
    }

    /// - Parameter image: Gives the names of the topics that are referred to by id.
    static func deleteTopics(_ topics: [TopicReference], in image: MetadataImage? = nil) -> Self {
        let names = topics.map { topic in
            switch topic {
            case .name(let name): name
            case .id(let id): image?.topic(id)?.name ?? id.description
            }
        }
        return Self(
            itemNeeds: each(.delete, .topic, names),
            mutations: topics.map { .delete($0) }, auditedParts: names.map { AuditedPart("topic:\($0)") })
    }

    static func deleteRecords(_ topics: [(name: String, starts: [(partition: Int32, offset: Int64)])]) -> Self {
        Self(
            itemNeeds: each(.delete, .topic, topics.map(\.name)),
            auditedParts: topics.map { name, starts in
                AuditedPart("topic:\(name)", "partition " + list(starts.map { "\($0) below offset \($1)" }))
            })
    }

    /// - Parameter topics: Nil replicas cancel the move of a partition.
    static func movePartitions(_ topics: [(name: String, moves: [(partition: Int32, replicas: [Int32]?)])]) -> Self {
        onCluster(
            .alter,
            topics.map { name, moves in
                let moves = moves.map { partition, replicas in
                    let brokers = replicas?.map { "\($0)" }.joined(separator: ",")
                    return "\(partition) " + (brokers.map { "to brokers \($0)" } ?? "stays")
                }
                return AuditedPart("topic:\(name)", "partition " + list(moves))
            })
    }

    /// - Parameter topics: Nil stands for all.
    static func electLeaders(_ kind: String, of topics: [String]?) -> Self {
        onCluster(.alter, topics?.map { AuditedPart("topic:\($0)", kind) } ?? [.cluster(kind)])
    }

    static func describeTopics(_ names: [String]) -> Self { Self(itemNeeds: each(.describe, .topic, names)) }

    static var listMoves: Self { onCluster(.describe) }
}

// MARK: Settings and quotas

extension AdminOperation {
    static func alterConfigs(_ resources: [(target: ConfigTarget, changes: [AlterConfigs.Change])]) -> Self {
        Self(
            itemNeeds: resources.map { target, changes in
                [.settings(.alterConfigs, of: target)] + changes.compactMap(\.deadLetterNeed)
                    + changes.flatMap(\.edgeNeeds)
            },
            auditedParts: resources.map { target, changes in
                // The values of other resources may be secrets.
                let isPublic = target.kind == .topic || target.kind == .group
                let texts = changes.map {
                    isPublic || $0.name == AcknowledgedFinding.settingName ? $0.auditText : $0.name
                }
                return AuditedPart("\(target.kind.auditWord):\(target.name)", list(texts))
            })
    }

    static func describeConfigs(_ targets: [ConfigTarget]) -> Self {
        Self(itemNeeds: targets.map { [.settings(.describeConfigs, of: $0)] })
    }

    /// - Parameter entries: A nil name is the default entity, and a nil limit removes the quota.
    static func alterQuotas(
        _ entries: [(entity: [(type: String, name: String?)], limits: [(key: String, limit: Double?)])]
    ) -> Self {
        onCluster(
            .alterConfigs,
            entries.map { entity, limits in
                AuditedPart(
                    "quota:" + entity.map { "\($0)=\($1 ?? "<default>")" }.joined(separator: ","),
                    list(limits.map { key, limit in limit.map { "\(key)=\($0)" } ?? "\(key) unset" }))
            })
    }

    static var describeQuotas: Self { onCluster(.describeConfigs) }
}

// MARK: ACLs and users

extension AdminOperation {
    /// A nil rule or filter is one that the request does not spell correctly.
    static func alterACLs(adding rules: [Admin.AccessRule?] = [], removing filters: [Admin.AccessRule?] = []) -> Self {
        let parts = rules.map { $0?.audited("") } + filters.map { $0?.audited("removed: ") }
        return onCluster(.alter, parts.map { $0 ?? AuditedPart("unknown:") })
    }

    static func alterCredentials(_ changes: [(user: String, label: String, isRemoved: Bool)]) -> Self {
        onCluster(
            .alter,
            changes.map { user, label, isRemoved in
                let credential = label.isEmpty ? "credential" : "credential '\(label)'"
                return AuditedPart("user:\(user)", "\(credential) \(isRemoved ? "removed" : "set")")
            })
    }

    static var describeACLs: Self { onCluster(.describe) }
    static var describeUsers: Self { onCluster(.describe) }
}

// MARK: Groups and transactions

extension AdminOperation {
    static func deleteGroups(_ ids: [String]) -> Self {
        Self(itemNeeds: each(.delete, .group, ids), auditedParts: ids.map { AuditedPart("group:\($0)") })
    }

    /// - Parameters:
    ///   - topics: Nil stands for all that the group has offsets in, whose ACLs are checked once they are known.
    ///   - target: Where the offsets go, if the request says so in a word.
    static func resetOffsets(of group: String, in topics: [String]?, to target: String? = nil) -> Self {
        let detail = "offsets of \(topics.map(list) ?? "all topics")" + (target.map { " to \($0)" } ?? "")
        return Self(
            needs: [AccessNeed(.read, .group, group)], itemNeeds: each(.readMasked, .topic, topics ?? []),
            auditedParts: [AuditedPart("group:\(group)", detail)])
    }

    static func describeGroups(_ ids: [String]) -> Self {
        Self(itemNeeds: each(.describe, .group, ids), refusal: RequestLimits.refusal(ofNames: ids, "group"))
    }

    static func describeTransactions(_ ids: [String]) -> Self {
        Self(
            itemNeeds: each(.describe, .transactionalID, ids),
            refusal: RequestLimits.refusal(ofNames: ids, "transactional id"))
    }
}

// MARK: The cluster

extension AdminOperation {
    static func updateFeatures(_ updates: [(name: String, level: Int32)]) -> Self {
        onCluster(.alter, updates.map { AuditedPart("feature:\($0)", "to level \($1)") })
    }

    static func unregisterBroker(_ id: NodeID) -> Self { onCluster(.alter, [AuditedPart("broker:\(id)")]) }

    /// - Parameter action: Empty if the name of the request says it.
    static func changeVoter(_ id: NodeID, action: String = "") -> Self {
        onCluster(.alter, [AuditedPart("controller:\(id)", action)])
    }

    static var describeQuorum: Self { Self(needs: [.nodes(.describe)]) }
}

// MARK: Helpers

extension AdminOperation {
    private static func onCluster(_ operation: AccessOperation, _ parts: [AuditedPart] = []) -> Self {
        Self(needs: [.cluster(operation)], auditedParts: parts)
    }

    private static func each(_ operation: AccessOperation, _ kind: ResourceKind, _ names: [String]) -> [[AccessNeed]] {
        names.map { [AccessNeed(operation, kind, $0)] }
    }

    private static func list(_ items: [String]) -> String { items.joined(separator: ", ") }
}

extension AuditedPart {
    static func cluster(_ detail: String = "") -> Self { Self("cluster:\(ResourcePattern.clusterName)", detail) }
}

extension AlterConfigs.Change {
    fileprivate var auditText: String {
        guard let value, operation != .delete else { return "\(name) unset" }
        if operation == .subtract, name == AcknowledgedFinding.settingName { return "\(name) without \(value)" }
        return "\(name)=\(name == BrokerSetting.stampSecret.name ? "(hidden)" : value)"
    }

    fileprivate var edgeNeeds: [AccessNeed] {
        operation == .set || operation == .append ? AccessNeed.edges(setBy: name, value) : []
    }

    /// Brokers write a group's dead letters, so the client that names their topic must be allowed to write to it.
    fileprivate var deadLetterNeed: AccessNeed? {
        guard name == GroupSetting.deadLetterTopic.name, operation != .delete, let value, !value.isEmpty else {
            return nil
        }
        return AccessNeed(.write, .topic, value)
    }
}

extension AccessNeed {
    /// What a client needs on the other end of the edges that a topic's setting adds to the graph of copies.
    ///
    /// A dead-letter topic gets the protection of the topic that names it, and a copy shows that of its origin.
    fileprivate static func edges(setBy name: String, _ value: String?) -> [AccessNeed] {
        if name == TopicSetting.deadLetterTopic.name,
            let letters = value?.split(whereSeparator: \.isWhitespace).first
        {
            var need = AccessNeed(.write, .topic, String(letters), orCluster: .create)
            need.alternatives = [.alterConfigs, .create]
            return [need]
        }
        return (name == CopyOrigin.settingName ? CopyOrigin.list(value) : []).map {
            // An archive stands for its origin once that is deleted, which a mere reader must not claim.
            let operation: AccessOperation =
                $0.kind == .archive || $0.kind == .unmirrored ? .alterConfigs : .describeConfigs
            return $0 == .anyDeadLetters
                ? .cluster(.alter) : AccessNeed(operation, .topic, CopyOrigin.name(behind: $0.topic))
        }
    }
}

extension ConfigTarget.Kind {
    fileprivate var auditWord: String {
        switch self {
        case .topic: "topic"
        case .broker: "broker"
        case .brokerLogger: "broker-logger"
        case .clientMetrics: "client-metrics"
        case .group: "group"
        case .unknown(let type): "resource-\(type)"
        }
    }
}

extension Admin.AccessRule {
    /// The rule as an audited part. In a filter, an empty field matches everything.
    fileprivate func audited(_ prefix: String) -> AuditedPart {
        func word(_ text: String) -> String { text.isEmpty ? "any" : text }
        let name = patternType == "prefixed" ? "\(resourceName)*" : resourceName
        let from = host.isEmpty || host == AccessControlEntry.everyHost ? "" : " from \(host)"
        let until = expiresAt.map { " until \(CivilTime(secondsSince1970: $0.rawValue / 1_000))" } ?? ""
        return AuditedPart(
            "\(word(resourceType)):\(word(name))",
            "\(prefix)\(word(permission)) \(word(operation)) to \(word(principal))\(from)\(until)")
    }
}
