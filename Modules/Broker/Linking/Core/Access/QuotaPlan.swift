// SPDX-License-Identifier: Apache-2.0

internal import Metadata
package import Primitives

/// The quotas that a link has to set and remove.
struct QuotaPlan {
    /// One quota of one entity.
    struct Key: Hashable, Comparable {
        let entity: QuotaEntity
        let name: String

        static func < (left: Key, right: Key) -> Bool { (left.entity, left.name) < (right.entity, right.name) }
    }

    /// A nil limit removes the quota.
    typealias Change = (key: Key, limit: Double?)

    let changes: [Change]
    let gained: [CopiedItem]
    let lost: [CopiedItem]

    init(_ source: [SourceQuota], in round: inout LinkRound) {
        let wanted = Self.limits(in: source, &round)
        let own = round.image.quotas().flatMap { entity, limits in
            limits.map { (Key(entity: entity, name: $0.key.rawValue), $0.limit) }
        }
        let present = Dictionary(uniqueKeysWithValues: own)
        let plan = CopyPlan(
            wanted: wanted, present: present, copied: round.copiedItems(.quotas),
            adopts: round.hasSwappedRoles
        ) { CopiedItem("quota", $0.entity.words, $0.name) }
        round.checkedCount = wanted.count
        for key in plan.clashes {
            let problem = "this cluster has its own \(key.name) for \(key.entity.words), which stays"
            let remedy = "Remove it here, and the source's follows."
            if present[key] ?? 0 < wanted[key] ?? 0 {
                round.lacks(key.resource, "\(problem), and is lower than the source's", remedy: remedy)
            } else {
                round.notes(key.resource, problem, remedy: remedy)
            }
        }
        changes = plan.writes.map { ($0.key, $0.value) } + plan.removals.map { ($0, nil) }
        (gained, lost) = (plan.gained, plan.lost)
    }

    func reportChanges(in round: inout LinkRound) {
        for (key, _) in changes {
            round.lags(key.resource, "the \(key.name) of \(key.entity.words) is not the source's")
        }
    }

    private static func limits(in source: [SourceQuota], _ round: inout LinkRound) -> [Key: Double] {
        var (quotas, unknown) = ([Key: Double](), Set<String>())
        let limited = Set(round.image.quotas().compactMap(\.entity.tenant))
        // The source's tenants of those mirrors that no tenant's quota limits here.
        let unlimitedTenants = Set(
            round.mirrors.filter { !limited.contains(QuotaEntity.tenant(of: $0.topic.name) ?? "") }
                .compactMap { QuotaEntity.tenant(of: $0.tie.sourceTopic) })
        for quota in source {
            guard let entity = quota.entity else {
                unknown.insert(quota.entityTypes.joined(separator: "+"))
                continue
            }
            // A tenant is the beginning of its topics' names, which a prefix changes.
            if let tenant = entity.tenant, !round.link.prefix.isEmpty {
                guard unlimitedTenants.contains(tenant) else { continue }
                round.lacks(
                    "quota:tenant=\(tenant)",
                    "the quotas of tenant '\(tenant)' are not replicated by a link with a prefix",
                    remedy: "Give the tenant of its mirrors a quota here, with 'myelin quota set --tenant'.")
                continue
            }
            for (name, limit) in quota.limits {
                if QuotaKey(rawValue: name) == nil {
                    unknown.insert(name)
                } else {
                    quotas[Key(entity: entity, name: name)] = limit
                }
            }
        }
        for name in unknown.sorted() {
            round.lacks(
                "quota:\(name)", "Myelin has no quotas for \(name), so the source's do not follow",
                remedy: "Remove them at the source, or leave quotas out with --without quotas.")
        }
        return quotas
    }
}

/// The limits of one entity at a link's source.
package struct SourceQuota: Sendable {
    /// nil if Myelin has no entities of these types.
    let entity: QuotaEntity?
    let entityTypes: [String]
    let limits: [(String, Double)]

    package init(entity: QuotaEntity?, entityTypes: [String], limits: [(String, Double)]) {
        (self.entity, self.entityTypes, self.limits) = (entity, entityTypes, limits)
    }
}

extension QuotaPlan.Key {
    /// As the audit names the quotas that an operator changes.
    var resource: String {
        let parts = entity.clientParts.map { "\($0.type)=\($0.name ?? "<default>")" }
        return "quota:" + (entity.tenant.map { "tenant=\($0)" } ?? parts.joined(separator: ","))
    }
}

extension QuotaEntity {
    /// Such as `user 'ann' with the default client-id`. Fingerprints are made of it, so it must never change.
    var words: String {
        if let tenant { return "tenant '\(tenant)'" }
        return clientParts.map { type, name in name.map { "\(type) '\($0)'" } ?? "the default \(type)"
        }
        .joined(separator: " with ")
    }

    /// A nil name means the default.
    fileprivate var clientParts: [(type: String, name: String?)] {
        zip([QuotaEntityType.user, .clientID, .address].map(\.rawValue), [user, clientID, address]).compactMap {
            type, part in
            if case .named(let name) = part { (type, name) } else { part == nil ? nil : (type, nil) }
        }
    }
}
