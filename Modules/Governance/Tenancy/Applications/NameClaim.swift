// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Governance

/// Names in a cluster that a tenant's application may use as the tenant's own.
///
/// The claims of two tenants never overlap, whatever the tenants are called. A tenant's name has neither a dot nor an
/// underscore, so each claim tells its tenant: the plain one has no underscore before its dot, and every other has.
public struct NameClaim: Hashable, Sendable {
    public enum Resource: String, Codable, CaseIterable, Sendable {
        case topic, group
        case transactionalID = "transactional-id"
    }

    public let resource: Resource
    public let name: String
    /// Whether the claim covers every name that begins with `name`.
    public let isPrefix: Bool

    private init(_ resource: Resource, _ prefix: String) {
        self.resource = resource
        name = prefix
        isPrefix = true
    }

    public func covers(_ other: String) -> Bool { isPrefix ? other.utf8.starts(with: name.utf8) : other == name }

    /// Every name that any application of the tenant could claim.
    public static func all(of tenant: String) -> [NameClaim] {
        var seen: Set<NameClaim> = []
        return Program.allCases.flatMap { claims(of: $0, in: tenant) }.filter { seen.insert($0).inserted }
    }

    /// The name of the tenant whose applications could claim the topic, whether that tenant exists or not.
    public static func tenant(ofTopic name: String) -> String? { TopicNamespace.tenant(of: name) }

    /// The same for a consumer group.
    public static func tenant(ofGroup name: String) -> String? {
        // A claim has its tenant's name as one of the words between dots and underscores.
        let words = name.split { $0 == "." || $0 == "_" }.prefix(2)
        return words.flatMap { [String($0), String($0.trimmingPrefix("connect-"))] }.first { tenant in
            all(of: tenant).contains { $0.resource == .group && $0.covers(name) }
        }
    }

    static func claims(of program: Program, in tenant: String) -> [NameClaim] {
        func topics(_ prefixes: TopicNamespace.Prefix...) -> [NameClaim] {
            prefixes.map { NameClaim(.topic, "\($0.rawValue)\(tenant).") }
        }
        switch program {
        case .client, .kafkaStreams, .flink:
            return Resource.allCases.map { NameClaim($0, "\(tenant).") }
        case .connect:
            // Connect derives these names from its `group.id` and from the names of sink connectors. With the plain
            // prefix they would be those of the tenants `connect-cluster-shop` and `connect-shop`.
            let workers = workerGroupPrefix(of: tenant)
            return claims(of: .client, in: tenant) + [
                NameClaim(.group, workers), NameClaim(.group, "connect-\(sinkPrefix(of: tenant))"),
                NameClaim(.transactionalID, workers), NameClaim(.transactionalID, "connect-cluster-\(workers)"),
            ]
        case .debezium:
            return claims(of: .connect, in: tenant) + topics(.debeziumHeartbeat)
        case .quixStreams:
            return claims(of: .client, in: tenant) + topics(.quixChangelog, .quixRepartition, .quixSource)
        }
    }

    /// What the `group.id` of a tenant's Connect workers begins with.
    public static func workerGroupPrefix(of tenant: String) -> String { "\(SecretTopic.workerGroupPrefix)\(tenant)." }

    /// What the names of a tenant's sink connectors begin with.
    public static func sinkPrefix(of tenant: String) -> String { "\(tenant)__" }
}
