// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Settings

/// A setting whose default differs from that of the release before this one. `--check` names those that a node takes.
///
/// Each release replaces the list, as it replaces the steps in docs/reference/upgrade.md.
struct ChangedDefault {
    private static let formerRelease = "0.6.0"
    private static let deciders: Set<ClientIdentity.NodeRole> = [.broker, .controller]

    private static let all = [
        Self(.defaultReplicationFactor, was: "1", on: deciders, now: "new topics get up to three replicas"),
        Self(
            .inSyncReplicasMinDefault, was: "1", on: deciders,
            now: "acks=all needs two of three replicas, once the upgrade is finalized"),
        Self(.rpcEncryption, was: "off", now: "a node with a certificate requires TLS on its RPC port"),
        Self(.adminEncrypted, was: "false", now: "health checks and metrics need HTTPS"),
        Self(.authorizer, was: "", on: deciders, now: "clients may do only what ACLs allow, and are audited"),
    ]

    private let setting: BrokerSetting
    private let former: String
    private let roles: Set<ClientIdentity.NodeRole>
    private let effect: String

    private init(
        _ setting: BrokerSetting, was former: String,
        on roles: Set<ClientIdentity.NodeRole> = Set(ClientIdentity.NodeRole.allCases), now effect: String
    ) {
        (self.setting, self.former, self.roles, self.effect) = (setting, former, roles, effect)
    }

    /// A sentence for each setting that the node does not name, and whose value would change with the upgrade.
    static func taken(by settings: BrokerSettings, of role: ClientIdentity.NodeRole) -> [String] {
        all.filter { change in
            let source = settings.allSources(of: change.setting.name).first
            return change.roles.contains(role) && source?.origin.isStatic != true && source?.value != change.former
        }.map {
            "changed default: \($0.setting.name) was '\($0.former)' in \(formerRelease). Unless it is set, \($0.effect)"
        }
    }
}
