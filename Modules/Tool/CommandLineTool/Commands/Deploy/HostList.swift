// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Foundation
import Primitives
import Settings
import Transport

/// The file of `deploy init`: which machines have which roles. docs/guides/deploy.md describes it.
struct HostList {
    enum Role: String, CaseIterable {
        case controller, broker, portal, lake

        /// The role in its certificate. To the cluster, a lake worker is a portal.
        var certified: ClientIdentity.NodeRole {
            switch self {
            case .controller: .controller
            case .broker: .broker
            case .portal, .lake: .portal
            }
        }

        /// The field that lists its hosts.
        fileprivate var key: String { "\(rawValue)s" }
    }

    /// One role on one machine.
    struct Entry {
        let role: Role
        let host: String
        /// The id that the file asks for; nil for the next free one.
        var id: Int?
        /// Further names for its certificate.
        var aliases: [String] = []
        /// The operator's settings, each of them valid.
        var settings: [String: String]
        let source: FileValue
    }

    /// The controllers get the brokers' values of these, because a broker alone cannot lower them all.
    private static let topicDefaults = [
        "num.partitions", "default.replication.factor", "min.insync.replicas", "offsets.topic.replication.factor",
        "transaction.state.log.replication.factor",
    ]

    /// The settings of portals that lake workers get too.
    private static let lakePrefixes = [
        "myelin.lake.", "myelin.store.", "myelin.portal.environment", "myelin.portal.cluster",
    ]

    let name: String
    /// The name by which clients reach the cluster, whichever brokers it has.
    private(set) var bootstrap: String?
    /// Controllers, then brokers, then portals, then lake workers.
    private(set) var entries: [Entry] = []
    /// The email address of the portal's first account.
    private(set) var administrator: String?
    /// Tenants and topics for `myelin apply`, as YAML.
    private(set) var initial: String?
    private var listed = ListedSettings()

    /// - Parameter isStandby: A standby gets its accounts and topics from its primary, and none from the list.
    /// - Throws: `Failure.usage` with the file and line of the first mistake, or of all mistakes in settings.
    init(_ file: TextFile, isStandby: Bool) throws {
        guard let node = try file.yaml() else { throw Failure.usage("\(file.name) is empty") }
        let root = FileValue(node, in: file.name)
        let roles = Role.allCases.map(\.key)
        let fields = try root.fields(
            "the list of hosts", ["name", "bootstrap", "administrator"] + roles + ["settings", "initial"])
        name = try root.required("name", of: "the list of hosts", in: fields)
        guard CertificateHolder.isName(name) else {
            throw root.wrong("'\(name)' is not a valid cluster name: use letters, digits, '.', '-' and '_'")
        }
        let shared = try fields["settings"]?.fields("settings", ["all"] + roles) ?? [:]
        var common: [String: [String: String]] = [:]
        for key in ["all"] + roles { common[key] = try listed.read(shared[key]) }
        for role in Role.allCases {
            let key = role.key
            var settings = common["all", default: [:]]
            if role == .lake {
                // A worker has to reach the clusters and the bucket that the portals reach.
                let portals = common["portals", default: [:]]
                settings.merge(portals.filter { Self.lakePrefixes.contains(where: $0.key.hasPrefix) }) { $1 }
            }
            settings.merge(common[key, default: [:]]) { $1 }
            for item in try fields[key]?.list(key) ?? [] where !item.isNull { try add(item, as: role, settings) }
            guard role.certified == .portal || entries.last?.role == role else {
                throw root.wrong("'\(key)' has to list at least one host")
            }
        }
        try listed.check()
        try checkLake()
        if let value = fields["bootstrap"], !value.isNull {
            let names = try Self.hosts(in: value)
            guard names.count == 1, !names[0].hasPrefix("*") else {
                throw value.wrong("'bootstrap' has to be one name")
            }
            bootstrap = names[0]
        }
        guard !isStandby else { return }
        try readAdministrator(fields["administrator"], of: root)
        if let declared = fields["initial"], !declared.isNull {
            guard administrator != nil else { throw declared.wrong("'initial' needs a portal and its 'administrator'") }
            _ = try DeclaredState([declared], features: RunningTool.declaredFeatures)
            initial = try declared.yaml()
        }
    }

    /// What the controllers give new topics, unless they have values of their own.
    var controllerDefaults: [String: String] {
        Self.topicDefaults.reduce(into: [:]) { $0[$1] = asked($1, of: .broker).max().map { "\($0)" } }
    }

    private var brokerCount: Int { entries.count { $0.role == .broker } }
    private var usualReplicaCount: Int { ReplicaDefaults.replicationFactor(brokerCount: brokerCount) }

    private func asked(_ name: String, of role: Role) -> [Int] {
        entries.filter { $0.role == role }.compactMap { $0.settings[name].flatMap { Int($0) } }
    }

    private var topicDefaultCautions: [String] {
        Self.topicDefaults.compactMap { name in
            let ofBrokers = asked(name, of: .broker)
            guard let highest = ofBrokers.max() else { return nil }
            guard Set(ofBrokers + asked(name, of: .controller)).count == 1 else {
                return "the nodes have different values of \(name), but the cluster has only one"
            }
            if name == "default.replication.factor", highest > brokerCount {
                return "\(name) is \(highest), but the list has fewer brokers: such topics cannot be created"
            }
            guard name.hasSuffix(".factor"), highest < usualReplicaCount else { return nil }
            return "\(name) of the brokers lowers the replicas of new topics from \(usualReplicaCount) to \(highest)"
        }
    }

    /// What the list allows, and an operator may not have meant.
    var cautions: [String] {
        func values(_ name: String) -> [String] { entries.compactMap { $0.settings[name] } }
        var cautions = listed.remarks + topicDefaultCautions
        let voterCount = entries.count { $0.role == .controller }
        if voterCount.isMultiple(of: 2) {
            cautions.append("\(voterCount) controllers survive no more failures than \(voterCount - 1)")
        }
        if !values("myelin.lake.url").isEmpty, !entries.contains(where: { $0.role == .lake }) {
            cautions.append("myelin.lake.url is set, but no table is written until 'lakes' lists a host")
        }
        for name in ["myelin.authorizer.rehearsal", "allow.everyone.if.no.acl.found"]
        where values(name).contains(where: { $0.lowercased() == "true" }) {
            cautions.append("\(name) lets users do what no ACL allows")
        }
        if values("super.users").contains(where: { $0.contains("User:ANONYMOUS") }) {
            cautions.append("User:ANONYMOUS in super.users lets callers without a login do everything")
        }
        for (_, alike) in Dictionary(grouping: Set(values("broker.rack")), by: { $0.lowercased() })
        where alike.count > 1 {
            cautions.append("\(alike.sorted().joined(separator: " and ")) count as different racks")
        }
        return cautions
    }

    private mutating func add(_ item: FileValue, as role: Role, _ settings: [String: String]) throws {
        let kind = "a \(role.rawValue)"
        let known = ["host", "id", "aliases", "settings"] + (role == .portal ? [] : ["rack"])
        let fields = item.isText ? ["host": item] : try item.fields(kind, known)
        let hosts = try Self.hosts(in: fields["host"])
        guard !hosts.isEmpty else { throw item.wrong("\(kind) lacks 'host'") }
        let own = try listed.read(fields["settings"])
        for host in hosts {
            guard !host.hasPrefix("*") else { throw item.wrong("'\(host)' is not one machine") }
            if let other = entries.first(where: { $0.role == role && $0.host == host }) {
                throw item.wrong("\(host) is \(kind) already, in \(other.source.place)")
            }
            var entry = Entry(role: role, host: host, settings: settings, source: item)
            entry.aliases = try Self.hosts(in: fields["aliases"])
            entry.settings.merge(own) { $1 }
            if let rack = fields["rack"], !rack.isNull { entry.settings["broker.rack"] = try rack.text("rack") }
            if role == .lake, entry.settings["broker.rack"] == nil {
                entry.settings["broker.rack"] =
                    entries.filter { $0.host == host }.compactMap { $0.settings["broker.rack"] }.last
            }
            if let id = fields["id"], !id.isNull {
                guard let number = Int32(try id.text("id")), number >= 0 else {
                    throw id.wrong("'id' has to be a whole number, 0 or more")
                }
                entry.id = Int(number)
            }
            entries.append(entry)
        }
    }

    /// Workers and portals must agree on the place of the tables, and that must be apart from the brokers' store.
    private func checkLake() throws {
        guard let worker = entries.first(where: { $0.role == .lake }) else { return }
        let places = Set(entries.filter { $0.role.certified == .portal }.map { $0.settings["myelin.lake.url"] })
        guard entries.contains(where: { $0.role == .portal }) else {
            throw worker.source.wrong("a lake worker needs a portal, where tables are switched on")
        }
        guard places.count == 1, let lake = worker.settings["myelin.lake.url"] else {
            throw worker.source.wrong("lake workers and portals need the same myelin.lake.url: set it for 'portals'")
        }
        for tier in entries.compactMap({ $0.settings["myelin.store.url"] })
        where zip(lake.split(separator: "/"), tier.split(separator: "/")).allSatisfy({ $0 == $1 }) {
            throw worker.source.wrong(
                "myelin.lake.url and myelin.store.url must not lie within each other: give each a prefix of its own")
        }
    }

    /// The portal makes its first account an administrator, so the operator has to say which account that is.
    private mutating func readAdministrator(_ value: FileValue?, of root: FileValue) throws {
        let appointing = ["myelin.portal.admins", "myelin.portal.oidc.admin.groups"]
        let isNeeded = entries.contains { entry in
            entry.role == .portal && appointing.allSatisfy { entry.settings[$0] == nil }
        }
        guard let value, !value.isNull else {
            if isNeeded { throw root.wrong("a portal needs 'administrator', the email address of its first account") }
            return
        }
        let email = try value.text("administrator")
        let isPlain = email.allSatisfy { $0.isLetter || $0.isNumber || "@.+-_'".contains($0) }
        guard isPlain, email.split(separator: "@").count == 2 else {
            throw value.wrong("'\(email)' is not a valid email address")
        }
        if isNeeded { administrator = email }
    }

    /// Hosts in a list, or separated by commas, semicolons or spaces.
    private static func hosts(in value: FileValue?) throws -> [String] {
        try (value?.list("hosts") ?? []).flatMap { item in
            try item.text("host").lowercased().split { $0.isWhitespace || ",;".contains($0) }.map { word in
                let host = NumericAddress.canonical(String(word)) ?? String(word)
                guard CertificateHolder.isHost(host), !host.hasPrefix("-") else {
                    throw item.wrong("'\(host)' is not a valid host: write a DNS name or an IP address, without a port")
                }
                return host
            }
        }
    }
}
