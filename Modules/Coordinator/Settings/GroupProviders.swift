// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity

/// Keeps the ACLs and roles of groups with the identity provider for which they were written.
///
/// A group's name has only the name of its issuer, and a broker's settings can give that name to another provider. The
/// cluster therefore records the provider of each `Principal.groupPrefix`.
public struct GroupProviders: Sendable {
    /// A broker's issuer has the name of another provider, whose groups have ACLs or roles.
    public struct Conflict: Error, CustomStringConvertible {
        let issuer: TokenIssuer
        let group: Principal
        let recorded: String

        public var description: String {
            "ACLs or roles name groups of \(recorded), such as \(group), but the settings give those names to the "
                + "groups of \(issuer.provider). If it has the same groups, set "
                + "\(BrokerSetting.formerIssuers.name)=\(issuer.name)=\(recorded). Otherwise start with the former "
                + "settings, and remove those ACLs and roles first"
        }
    }

    /// By the prefix of their groups.
    private var issuers: [String: TokenIssuer] = [:]

    public init(_ settings: BrokerSettings) {
        for issuer in settings.tokenIssuers {
            for group in Principal.unknownGroups(of: issuer.name, isFirst: issuer.isFirst) {
                issuers[group.groupPrefix] = issuer
            }
        }
    }

    /// The prefixes whose groups no token of this broker's issuers can be in.
    public func foreignPrefixes(in security: SecurityImage) -> [String] {
        security.groupPrefixes.filter { prefix in
            guard let issuer = issuers[prefix] else { return true }
            guard let recorded = security.groupProvider(of: prefix) else { return false }
            return ![issuer.issuer, issuer.keysURL, issuer.formerIssuer].contains(recorded)
        }
    }

    /// The groups with those prefixes, sorted. Their allows apply to no token, and their denies to every token.
    public func foreignGroups(in security: SecurityImage) -> [Principal] {
        let prefixes = foreignPrefixes(in: security)
        return prefixes.isEmpty ? [] : security.groups.filter { prefixes.contains($0.groupPrefix) }
    }

    public func conflict(in security: SecurityImage) -> Conflict? {
        for group in foreignGroups(in: security) {
            if let issuer = issuers[group.groupPrefix], let recorded = security.groupProvider(of: group.groupPrefix) {
                return Conflict(issuer: issuer, group: group, recorded: recorded)
            }
        }
        return nil
    }

    /// This broker's providers of the prefixes for which the cluster has recorded none; nil if there are none.
    public func unrecorded(in security: SecurityImage) -> [String: String]? {
        var providers: [String: String] = [:]
        for prefix in security.groupPrefixes where security.groupProvider(of: prefix) == nil {
            providers[prefix] = issuers[prefix]?.provider
        }
        return providers.isEmpty ? nil : providers
    }
}

extension TokenIssuer {
    /// Without an expected `iss`, only the keys tell one provider from another.
    fileprivate var provider: String { issuer ?? keysURL }
}
