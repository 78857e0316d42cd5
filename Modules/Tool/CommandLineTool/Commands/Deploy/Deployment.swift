// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Foundation
import HTTPCalls
import Text
import Transport

/// The settings of all nodes of a cluster on machines, and the inventory that tells Ansible about them.
struct Deployment {
    /// One process on one machine.
    struct Node {
        let member: ClusterIdentity.Member
        let entry: HostList.Entry

        var rpcAddress: NetworkAddress { address("myelin.rpc.port", or: entry.role == .controller ? 9191 : 9190) }
        var portalAddress: NetworkAddress { address("myelin.portal.port", or: 8080) }

        /// Each role has a port of its own, so that all can share a machine.
        var adminAddress: NetworkAddress {
            switch entry.role {
            case .broker: address("myelin.admin.port", or: 9644)
            case .controller: address("myelin.admin.port", or: 9645)
            case .portal: address("myelin.admin.port", or: 9646)
            case .lake: address("myelin.admin.port", or: 9647)
            }
        }

        private func address(_ setting: String, or port: Int) -> NetworkAddress {
            NetworkAddress(host: member.host, port: entry.settings[setting].flatMap { Int($0) } ?? port)
        }
    }

    /// The name of the administrator's certificate.
    static let administrator = "admin"
    static let snapshotKeyFile = "snapshot.key"
    static let linkFile = "link.properties"
    /// Where a machine has the files of its folder.
    static let installed = "/etc/myelin"

    let list: HostList
    let identity: ClusterIdentity
    let nodes: [Node]
    /// Nil unless the cluster is a standby.
    let primary: PrimaryCluster?

    /// - Precondition: `identity` has admitted the entries of `list`.
    init(_ list: HostList, _ identity: ClusterIdentity, standbyOf primary: PrimaryCluster?) {
        precondition(list.entries.map(\.host) == identity.members.map(\.host), "the members are not those of the list")
        (self.list, self.identity) = (list, identity)
        self.primary = primary
        nodes = zip(identity.members, list.entries).map(Node.init)
    }

    func nodes(_ role: HostList.Role) -> [Node] { nodes.filter { $0.entry.role == role } }

    /// The RPC addresses of all nodes of a role. They are ordered by id, so that reordering the list restarts nothing.
    func addresses(_ role: HostList.Role) -> String {
        nodes(role).sorted { $0.member.id < $1.member.id }.map { "\($0.rpcAddress)" }.joined(separator: ",")
    }

    /// The initial voters, as a variable for the controllers' first start. They are kept out of the settings files,
    /// where they would let controllers with empty disks found the cluster anew.
    var firstStartVariables: String {
        let voters = nodes(.controller).map { "\($0.member.id)@\($0.rpcAddress)" }
        return "MYELIN_CONTROLLER_QUORUM_VOTERS=\(voters.joined(separator: ","))\n"
    }

    func holder(_ node: Node) -> CertificateHolder {
        let portal = node.entry.role == .portal ? node.entry.settings["myelin.portal.address"] : nil
        let sql = node.entry.role == .portal ? node.entry.settings["myelin.portal.sql.advertised.host"] : nil
        let bootstrap = node.entry.role == .broker ? identity.bootstrap : nil
        let others =
            node.entry.aliases + [portal.flatMap { HTTPLocation($0)?.server.host }, sql, bootstrap].compactMap(\.self)
        return CertificateHolder(
            name: node.member.name, hosts: [node.member.host] + Set(others).subtracting([node.member.host]).sorted(),
            node: NodeName(cluster: identity.name, role: node.entry.role.certified))
    }

    /// The text of a node's settings file. It has no safety switch, because the certificate turns them all on.
    func settings(of node: Node) throws -> String {
        let certificate = "\(Self.installed)/\(node.member.name).pem"
        var settings = [
            "ssl.keystore.location": certificate, "ssl.truststore.location": "\(Self.installed)/ca.pem",
            "myelin.ssl.crl.location": "\(Self.installed)/ca.crl", "myelin.admin.port": "\(node.adminAddress.port)",
            "myelin.rpc.advertised.host": node.member.host,
        ]
        if node.entry.role.certified == .portal {
            settings["myelin.portal.cluster"] = addresses(.broker)
            settings["myelin.portal.host"] = "::"
            settings[PrimaryCluster.environmentSetting] = primary?.environment
        } else {
            settings["node.id"] = "\(node.member.id)"
            settings["controller.quorum.bootstrap.servers"] = addresses(.controller)
        }
        switch node.entry.role {
        case .broker:
            settings["listeners"] = "SASL_SSL://:9093"
            settings["advertised.listeners"] = "SASL_SSL://\(NetworkAddress(host: node.member.host, port: 9093))"
            settings["myelin.snapshot.key.file"] = "\(Self.installed)/\(Self.snapshotKeyFile)"
            settings["myelin.bootstrap.name"] = identity.bootstrap
        case .controller:
            // The default is the address of its name, which on Debian is a loopback address.
            settings["myelin.rpc.host"] = "::"
            settings.merge(list.controllerDefaults) { $1 }
        case .lake:
            break
        case .portal:
            settings["myelin.portal.address"] = "https://\(node.portalAddress)"
            settings["myelin.portal.ssl.keystore.location"] = certificate
            settings["myelin.bootstrap.name"] = identity.bootstrap
        }
        settings.merge(node.entry.settings) { $1 }
        if node.entry.role.certified != .portal {
            settings["super.users"] = "User:CN=\(Self.administrator)" + (settings["super.users"].map { ";\($0)" } ?? "")
        }
        let document = JSONValue.object(settings.sorted { $0.key < $1.key }.map { .init($0.key, .string($0.value)) })
        return try "# Written by 'myelin deploy init'. Change the list of hosts, and run it again.\n" + document.yaml()
    }

    /// Ansible's inventory, with the variables that the role in infra/ansible reads.
    var inventory: JSONValue {
        let machines = Dictionary(grouping: nodes, by: \.member.host).sorted { $0.key < $1.key }.map { host, nodes in
            JSONMember(host, ["myelin_nodes": .array(nodes.map(\.inventoryEntry))])
        }
        let common: KeyValuePairs<String, JSONValue> = [
            "myelin_name": .string(identity.name), "myelin_cluster_id": .string(identity.clusterId),
            "myelin_brokers": .string(addresses(.broker)), "myelin_administrator": .string(list.administrator ?? ""),
        ]
        var variables = common.map { JSONMember($0.key, $0.value) }
        if let primary {
            let facts: JSONValue = [
                "name": .string(primary.identity.name), "folder": .string(primary.folder.path),
                "brokers": .string(primary.kafkaAddresses.joined(separator: ",")),
                "portal": .boolean(!nodes(.portal).isEmpty),
            ]
            variables.append(JSONMember("myelin_primary", facts))
        }
        return ["myelin": ["vars": .object(variables), "hosts": .object(machines)]]
    }
}

extension Deployment.Node {
    fileprivate var inventoryEntry: JSONValue {
        [
            "role": .string(member.role), "id": .integer(member.id), "host": .string(member.host),
            "admin": .string("https://\(adminAddress)"),
        ]
    }
}
