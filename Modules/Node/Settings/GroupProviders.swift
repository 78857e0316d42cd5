// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity

/// Keeps the ACLs and roles of groups with the identity provider for which they were written.
///
/// A group's name has only the name of its issuer, and a broker's settings can give that name to another provider. The
/// cluster therefore records the provider of each `Principal.groupPrefix`.
public struct GroupProviders: Sendable {
    /// By the prefix of their groups.
    private var issuers: [String: TokenIssuer] = [:]
    /// The prefixes that the cluster has recorded for this broker's providers. If another broker replaces one of
    /// them, this one gives way, or the two would take turns for ever.
    private var settled: Set<String> = []

    public init(_ settings: BrokerSettings) {
        for issuer in settings.tokenIssuers {
            for group in Principal.unknownGroups(of: issuer.name, isFirst: issuer.isFirst) {
                issuers[group.groupPrefix] = issuer
            }
        }
    }

    /// The prefixes whose groups no token of this broker's issuers can be in. Their allows apply to no token, and their
    /// denies to every token.
    public func foreignPrefixes(in security: SecurityImage) -> [String] {
        security.groupPrefixes.filter { prefix in
            guard let issuer = issuers[prefix], replacedProvider(of: prefix, in: security) == nil else { return true }
            // A further issuer that becomes the first loses the prefix of its groups.
            return issuer.isFirst && !prefix.isEmpty
                && security.groups.contains { $0.groupPrefix == prefix && !$0.isGroup(of: issuer.name, isFirst: true) }
        }
    }

    /// Says for an operator which groups are foreign, and what helps; nil if none is.
    public func problem(in security: SecurityImage) -> (cause: String, remedy: String)? {
        guard case let prefixes = foreignPrefixes(in: security), !prefixes.isEmpty,
            let group = security.groups.first(where: { prefixes.contains($0.groupPrefix) })
        else { return nil }
        let effect = "so their allows apply to no token, and their denies to every token"
        guard let issuer = issuers[group.groupPrefix],
            let replaced = replacedProvider(of: group.groupPrefix, in: security)
        else {
            return (
                "ACLs or roles name groups that no issuer here has, such as \(group), \(effect)",
                "Configure their issuer under the name that the groups begin with, or remove their ACLs and roles."
            )
        }
        return (
            "ACLs or roles name groups of \(replaced), such as \(group), but the issuer '\(issuer.name)' is now "
                + "\(issuer.provider), \(effect)",
            "If it has the same groups, set \(BrokerSetting.formerIssuers.name) to \(issuer.name)=\(replaced). "
                + "Otherwise remove all ACLs and roles of the issuer's groups, and create those that still apply."
        )
    }

    /// What the cluster has yet to record of this broker's providers. It does so before any ACL names their groups.
    public mutating func changes(to security: SecurityImage) -> [GroupProvider.Change] {
        var changes: [GroupProvider.Change] = []
        for (prefix, issuer) in issuers.sorted(by: { $0.key < $1.key }) {
            let (own, recorded) = (issuer.provider, security.groupProviders[prefix])
            let isReplacement = replacedProvider(of: prefix, in: security) != nil
            // Brokers may read the same keys from different places, and some may not expect an `iss` yet.
            if let recorded, recorded.isSame(as: own), recorded.issuer != nil || own.issuer == nil {
                settled.insert(prefix)
            } else if isReplacement, security.groupPrefixes.contains(prefix) {
                settled.remove(prefix)
            } else if !isReplacement || !settled.contains(prefix) {
                changes.append(.init(of: prefix, from: recorded, to: own, isReplacement: isReplacement))
            }
        }
        return changes
    }

    /// The recorded provider, if the broker has another one for the prefix that is not its declared successor.
    private func replacedProvider(of prefix: String, in security: SecurityImage) -> GroupProvider? {
        guard let issuer = issuers[prefix], let recorded = security.groupProviders[prefix] else { return nil }
        return recorded.isSame(as: issuer.provider) || recorded.description == issuer.formerIssuer ? nil : recorded
    }
}

extension TokenIssuer {
    fileprivate var provider: GroupProvider { GroupProvider(issuer: issuer, keysURL: keysURL) }
}
