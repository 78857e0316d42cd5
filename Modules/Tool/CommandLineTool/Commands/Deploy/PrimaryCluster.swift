// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Foundation
import Yams

/// What a standby needs to know of its primary. It is read from the files that every release has written.
struct PrimaryCluster {
    static let environmentSetting = "myelin.portal.environment"
    /// Settings that a portal needs after a takeover. They may name files or regional services, so they are not copied.
    private static let portalPrefixes = [
        "myelin.portal.admins", "myelin.portal.oidc.", "myelin.portal.mail.", "myelin.portal.environments",
        "myelin.lake.url", "myelin.lake.catalog.", "myelin.lake.vending.",
    ]

    let folder: DeploymentFolder
    let identity: ClusterIdentity
    /// A SASL_SSL listener of each broker.
    let kafkaAddresses: [String]
    /// Of its first portal; nil if it has none.
    private let portalSettings: [String: String]?
    /// Of its brokers, as `bucket(in:)` names them.
    private let buckets: [[String?]]
    /// The names of the other clusters with this CA. A node's certificate tells its cluster by nothing else.
    private var takenNames: Set<String> = []

    /// The portal's name for the cluster; nil for the default.
    var environment: String? { portalSettings?[Self.environmentSetting] }

    /// - Parameter path: The value of `--standby-of`. Without it, the standby's folder remembers its primary.
    /// - Returns: Nil if the cluster in `standby` is no standby.
    static func of(_ standby: DeploymentFolder, at path: String?) throws -> PrimaryCluster? {
        let known = try standby.storedIdentity()
        guard let folder = path.map({ DeploymentFolder($0) }) ?? known?.primary.map(standby.resolving) else {
            return nil
        }
        var primary = try PrimaryCluster(in: folder)
        let hasAuthority = known != nil || standby.certificates.ownsAuthority
        guard !hasAuthority || known?.primaryId == primary.identity.clusterId else {
            throw Failure.usage(
                "\(standby.path) was not made as a standby of '\(primary.identity.name)', and has another CA",
                advice: ["A standby begins as a new cluster. Give another --out."])
        }
        for other in try [folder] + folder.partners() {
            if let identity = try other.storedIdentity(), identity.clusterId != known?.clusterId {
                primary.takenNames.insert(identity.name)
            }
        }
        return primary
    }

    private init(in folder: DeploymentFolder) throws {
        guard let name = try folder.storedIdentity()?.name else {
            throw Failure.usage(
                "the primary's folder is not at \(folder.path)",
                advice: ["Give --standby-of the folder that 'myelin deploy init' wrote for the primary. It has the CA."]
            )
        }
        let identity = try folder.identity(named: name)
        _ = try folder.certificates.authority()
        func settings(of role: HostList.Role) throws -> [[String: String]] {
            try identity.members.filter { $0.role == role.rawValue }.map { member in
                let file = try TextFile(path: "\(folder.folder(of: member.host))/\(member.settingsFile)")
                return try YAMLDecoder().decode([String: String].self, from: file.text)
            }
        }
        self.folder = folder
        self.identity = identity
        portalSettings = try settings(of: .portal).first
        buckets = try settings(of: .broker).compactMap(Self.bucket)
        kafkaAddresses = try settings(of: .broker).compactMap(Self.loginAddress)
        guard !kafkaAddresses.isEmpty else {
            throw Failure.usage("no broker of '\(name)' advertises a SASL_SSL listener, at which the link would log in")
        }
    }

    /// - Throws: If a standby with this list could not take over, or its nodes could pose as those of another cluster.
    func check(_ list: HostList) throws {
        guard !takenNames.contains(list.name) else {
            throw Failure.usage(
                "a cluster with the same CA is called '\(list.name)' already, and would accept the standby's nodes as its own",
                advice: ["Give the standby another 'name'."])
        }
        if let shared = list.entries.first(where: { entry in identity.members.contains { $0.host == entry.host } }) {
            throw shared.source.wrong("\(shared.host) is a machine of '\(identity.name)'")
        }
        if let shared = list.entries.first(where: { Self.bucket(in: $0.settings).map(buckets.contains) == true }) {
            throw shared.source.wrong("'\(identity.name)' has the same myelin.store.url, and a standby needs its own")
        }
        if let bootstrap = list.bootstrap, bootstrap != identity.bootstrap {
            throw Failure.usage(
                "'\(identity.name)' does not have the bootstrap name \(bootstrap)",
                advice: [
                    "Add 'bootstrap: \(bootstrap)' to its list of hosts, and run 'myelin deploy init' for it first."
                ])
        }
        for entry in list.entries where entry.role.certified == .portal {
            guard portalSettings != nil else {
                throw entry.source.wrong("'\(identity.name)' has no portal, so its standby cannot have one")
            }
            if let own = entry.settings[Self.environmentSetting], own != environment ?? "production" {
                throw entry.source.wrong(
                    "a standby gets \(Self.environmentSetting) from its primary: remove the setting")
            }
        }
    }

    /// What would not work after a failover to a standby with this list.
    func cautions(about list: HostList) -> [String] {
        var cautions: [String] = []
        if identity.bootstrap == nil {
            cautions.append(
                "'\(identity.name)' has no 'bootstrap' name, so its clients need other addresses after a failover")
        }
        let roles = Set(identity.members.map(\.role)).subtracting(list.entries.map(\.role.rawValue))
        cautions += roles.sorted().map { "'\(identity.name)' lists '\($0)s', and the standby has none to take over" }
        if let portal = list.entries.first(where: { $0.role == .portal }), let portalSettings {
            let lacking = portalSettings.keys.filter {
                portal.settings[$0] == nil && Self.portalPrefixes.contains(where: $0.hasPrefix)
            }
            if !lacking.isEmpty {
                cautions.append(
                    "the standby's portal lacks these settings of the primary's: \(lacking.sorted().abridged)")
            }
        }
        return cautions
    }

    /// Nil for a folder, whose path may be that of another file system in each region.
    private static func bucket(in settings: [String: String]) -> [String?]? {
        guard let url = settings["myelin.store.url"], url.hasPrefix("s3://") else { return nil }
        return [url, settings["myelin.store.endpoint"]]
    }

    private static func loginAddress(in settings: [String: String]) -> String? {
        func items(_ name: String) -> [String] { CommaList(argument: settings[name] ?? "")?.items ?? [] }
        let protocols = items("listener.security.protocol.map").map { $0.uppercased() } + ["SASL_SSL:SASL_SSL"]
        return items("advertised.listeners").map { $0.components(separatedBy: "://") }
            .first { protocols.contains("\($0[0].uppercased()):SASL_SSL") }?.last
    }
}
