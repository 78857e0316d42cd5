// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Foundation
import Primitives
import Yams

/// What `deploy init` must remember between runs: the cluster's id, and the id of each node.
struct ClusterIdentity: Codable {
    struct Member: Codable, Equatable {
        let role: String
        let id: Int
        let host: String

        /// `broker-1`, which is also the name of its certificate.
        var name: String { "\(role)-\(id)" }
        /// The name that the node's systemd unit expects.
        var settingsFile: String { role == HostList.Role.broker.rawValue ? "\(name).yaml" : "\(role).yaml" }

        fileprivate func isFor(_ entry: HostList.Entry) -> Bool { role == entry.role.rawValue && host == entry.host }
    }

    let name: String
    let clusterId: String
    private(set) var members: [Member] = []
    /// The highest id that each role has had. A new node gets a higher one, because the cluster may still know the old.
    private var lastIds: [String: Int] = [:]
    /// Nil in a folder of the first release. After a rollback, the tool of 0.6.0 needs it to write secure settings.
    private var version: Int?
    /// The name by which clients reach this cluster, its primary and its standbys.
    var bootstrap: String?
    /// The folder of the cluster's primary, and those of its standbys, relative to its own.
    var primary: String?
    var standbys: [String]?
    /// The cluster id of the primary, which tells a moved folder from another cluster's.
    var primaryId: String?

    /// A new cluster.
    init(name: String) {
        var entropy = Entropy(seed: .random(in: 0...UInt64.max))
        (self.name, clusterId) = (name, TopicID.random(using: &entropy).description)
        version = 3
    }

    init(readFrom path: String) throws {
        do {
            self = try YAMLDecoder().decode(Self.self, from: TextFile(path: path).text)
        } catch {
            throw Failure("\(path) cannot be read: \(reason(error))", advice: ["Restore it from a backup."])
        }
    }

    func save(to path: String) throws {
        let encoder = YAMLEncoder()
        encoder.options.sortKeys = true
        try WholeFile.write(encoder.encode(self), to: path)
    }

    /// Makes the members those of `entries`, in the same order. Known nodes keep their ids.
    ///
    /// - Returns: The former members that are not listed.
    mutating func admit(_ entries: [HostList.Entry]) throws -> [Member] {
        let former = members
        for entry in entries {
            let role = entry.role.rawValue
            lastIds[role] = max(lastIds[role, default: 0], entry.id ?? 0)
        }
        members = []
        for entry in entries {
            let role = entry.role.rawValue
            let known = former.first { $0.isFor(entry) }?.id
            if let known, let asked = entry.id, asked != known {
                throw entry.source.wrong("\(entry.host) is \(role) \(known), and a node cannot change its id")
            }
            let member = Member(role: role, id: known ?? entry.id ?? lastIds[role, default: 0] + 1, host: entry.host)
            if let other = members.first(where: { $0.name == member.name }) {
                throw entry.source.wrong("\(other.host) and \(entry.host) would both be \(role) \(member.id)")
            }
            lastIds[role] = max(lastIds[role, default: 0], member.id)
            members.append(member)
        }
        return former.filter { !members.contains($0) }
    }
}
