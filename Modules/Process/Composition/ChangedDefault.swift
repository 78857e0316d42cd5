// SPDX-License-Identifier: Apache-2.0

import Settings

/// A setting whose default differs from that of the release before this one. `--check` names those that a node takes.
///
/// Each release replaces the list, as it adds its upgrade steps to the changelog.
struct ChangedDefault {
    private static let all = [
        Self("default.replication.factor", was: "1", on: [.clusterNode], now: "new topics get up to three replicas"),
        Self(
            "min.insync.replicas", was: "1", on: [.clusterNode],
            now: "acks=all needs two of three replicas, once the upgrade is finalized"),
        Self("myelin.rpc.tls", was: "off", on: [.clusterNode, .service], now: "the RPC port requires TLS"),
        Self("myelin.admin.tls", was: "false", on: [.clusterNode, .service], now: "the admin port needs HTTPS"),
        Self("authorizer.class.name", was: "", on: [.clusterNode], now: "clients may do only what ACLs allow"),
        Self("myelin.audit.enable", was: "false", on: [.standalone], now: "the node keeps an audit log"),
        Self(
            "myelin.store.takeover.grace.ms", was: "3600000", on: [.clusterNode, .standalone],
            now: "after a reboot of all brokers, deletions in an external object store wait for 'myelin tier claim'"),
        Self(
            "myelin.sql.sandbox", was: "best-effort", on: [.standalone, .service],
            now: "SQL is refused on a kernel without Landlock"),
        Self(
            "myelin.portal.registration", was: "true", on: [.standalone, .service],
            now: "people on other machines cannot register in the portal"),
    ]

    private let name: String
    private let former: String
    private let roles: Set<SettingsInput.Role>
    private let effect: String

    private init(_ name: String, was former: String, on roles: Set<SettingsInput.Role>, now effect: String) {
        (self.name, self.former, self.roles, self.effect) = (name, former, roles, effect)
    }

    /// A sentence for each setting that the operator has not given, and whose value changes with the upgrade.
    static func taken(by settings: BrokerSettings, of role: SettingsInput.Role, given: Set<String>) -> [String] {
        all.filter { $0.roles.contains(role) && !given.contains($0.name) && settings.text(of: $0.name) != $0.former }
            .map {
                "changed default: \($0.name) was '\($0.former)' in \(MetadataFeature.previousRelease). "
                    + "Unless it is set, \($0.effect)"
            }
    }
}
