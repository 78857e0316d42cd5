// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import ClusterSecurity
internal import Primitives
internal import Settings
internal import Tenancy
internal import WireProtocol

/// Whether a masked grant hides anything in one cluster.
struct ClusterGrants: ClusterPart {
    private static let authorizerSetting = "authorizer.class.name"
    private static let rehearsalSetting = "myelin.authorizer.rehearsal"

    let cluster: ClusterEnvironment

    /// Why a client with a masked grant could get the masked fields of the topics; nil if it could not.
    func obstacle(toMasking topics: [OwnedTopic]) async throws -> String? {
        let info = try await admin.clusterInfo()
        let brokers = try await admin.describeConfigs(
            info.brokers.filter { !$0.isFenced }.map { .broker($0.nodeID.rawValue) },
            names: [Self.authorizerSetting, Self.rehearsalSetting])
        for broker in brokers {
            if let error = broker.error { throw error }
            func value(_ name: String) -> String { broker.entries.first { $0.name == name }?.value ?? "" }
            if value(Self.authorizerSetting).isEmpty {
                return "it does not enforce ACLs, because \(Self.authorizerSetting) is not set"
            }
            if value(Self.rehearsalSetting) == "true" {
                return "it only rehearses its ACLs, because \(Self.rehearsalSetting) is set"
            }
        }
        return try await faults(of: topics).values.min()
    }

    /// For each topic that the user could read in full even with a masked grant, what allows that.
    ///
    /// The rules of the portal's grants are left out, because the rows tell of those.
    func fullReads(of topics: [String], by user: String) async throws -> [String: String] {
        let ofCluster = Admin.AccessRule.with { $0.resourceType = ResourceKind.cluster.word }
        guard let base = try await admin.authorizer(knowing: ofCluster, rolesOf: [user]) else { return [:] }
        let principal = Principal.user(user)
        func client(at host: String) -> ClientIdentity { ClientIdentity(principal, host: host, listener: "") }
        if base.isSuper(client(at: AccessControlEntry.everyHost)) {
            return Dictionary(topics.map { ($0, "it is a super user") }) { $1 }
        }
        let groups = try await TokenGroupReads(of: user, under: base, asking: admin)
        let own = [principal, .teamRole(of: AccessScope.team(ofUser: user))].map(\.description)
        var found: [String: String] = [:]
        for topic in topics {
            let rules = try await admin.accessRules(
                .with { ($0.resourceType, $0.resourceName, $0.patternType) = ("topic", topic, "match") })
            let entries = rules.rules.filter { $0.topicID == nil || !own.contains($0.principal) }
                .compactMap { AccessControlEntry($0) }
            var denials = Authorizer(AccessPolicy(), base.image)
            for entry in entries where entry.permission == .deny { denials.image.replay(.entryAdded(entry)) }
            let allowing = entries.first { entry in
                var authorizer = denials
                authorizer.image.replay(.entryAdded(entry))
                return authorizer.grants(client(at: entry.host), .read, .topic, topic)
            }
            found[topic] =
                allowing.map { "the cluster has the ACL '\(AccessRule($0))'" }
                ?? groups?.cause(among: entries, on: topic)
        }
        return found
    }

    /// For each topic whose masked fields the brokers could not find, the reason.
    func faults(of topics: [OwnedTopic]) async throws -> [String: String] {
        let masked = topics.filter { !$0.maskedFields.isEmpty }
        guard !masked.isEmpty else { return [:] }
        var faults: [String: String] = [:]
        // This cluster may have other schemas under the source's ids, with other names for the fields.
        let status = try await admin.call(
            Admin.linkStatus, .with { ($0.topics, $0.skipsProgress) = (masked.map(\.name), true) })
        for link in status.links where !link.parts.contains("schemas") {
            for mirror in link.mirrors where mirror.state != .writable {
                faults[mirror.topic] = "the link '\(link.name)' does not copy the schemas of '\(mirror.topic)'"
            }
        }
        // The controller answers the dry run of an empty change. A rule that is added afterwards follows the masks in
        // the metadata log, so no broker knows the rule without them.
        let outcomes = try await admin.alterTopics(
            masked.map { topic in .with { $0.name = topic.name } }, validateOnly: true)
        let settings = Dictionary(outcomes.map { ($0.name, $0.configs) }) { $1 }
        for topic in masked {
            let found = Protection { name in settings[topic.name]?.first { $0.name == name }?.value }
            guard !found.isAtLeast(Protection(maskedFields: topic.maskedFields)) else { continue }
            faults[topic.name] = "it does not have the masks of '\(topic.name)' yet"
        }
        return faults
    }

}
