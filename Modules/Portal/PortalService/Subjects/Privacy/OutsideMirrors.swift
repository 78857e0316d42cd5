// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Tenancy
internal import WireProtocol

/// Lists the mirrors of one environment's topics that a request does not read.
struct OutsideMirrors {
    let request: PrivacyRequest
    let cluster: ClusterEnvironment
    let status: Admin.LinkStatusResponse
    /// The request's environments, by the ids of their clusters.
    let covered: [String: ClusterEnvironment]
    /// The Iceberg tables of those environments, which the request reads itself.
    let tables: Set<String>

    /// Leaves out the copies of the topics that nothing marks as personal. A subject in such a topic keeps the request
    /// from passing anyway.
    ///
    /// - Parameter all: The request's places in the environment.
    func places(besides all: [PrivacyPlace], in inventory: PrivacyInventory) async throws -> [PrivacyPlace] {
        let own = all.filter { $0.reason != .everywhere }
        let former = inventory.relevant(status.formerCopies.map(FormerMirror.init), besides: own)
        let places = former.flatMap { $0.unreadPlaces(of: request, from: cluster.name, covered: Set(covered.keys)) }
        return (places + (try await fedMirrors(of: own))).map { place in
            var place = place
            switch place.outsideKind {
            case .mirror, nil: break
            case .sink:
                place.obstacle = .init(
                    "it is the system behind a sink connector or a subscription, which the portal cannot read",
                    remedy: "have the sink's team carry out the request there, and then close this one")
            case .table:
                place.obstacle = .init(
                    "it is an Iceberg table that is being deleted, or that no worker of this portal keeps",
                    remedy: "see 'myelin doctor tables' in its topic's cluster, and repeat the request once it is gone")
            }
            return place
        }
    }

    /// The mirrors that links feed from these places, and the mirrors of those.
    private func fedMirrors(of places: [PrivacyPlace]) async throws -> [PrivacyPlace] {
        let copies = Dictionary(grouping: status.copies, by: \.topic)
        var outside: [PrivacyPlace] = []
        func add(_ topic: String, inCluster id: String, link: String) {
            guard covered[id] == nil, Admin.CopyKind(clusterID: id) != .table || !tables.contains(topic) else {
                return
            }
            let name = id.isEmpty ? "the cluster of link \(link)" : "cluster \(id)"
            outside.append(PrivacyPlace(outside: topic, in: name, of: request))
        }
        for place in places where !place.isDeleted {
            // The planner of another environment lists what lies behind a mirror there.
            let foreign = copies[place.topic, default: []].filter { covered[$0.clusterID] == nil }
            guard !foreign.isEmpty else { continue }
            let graph = try await cluster.admin.call(Admin.copyGraph, .with { $0.topic = place.topic })
            let mirrors = Set(graph.edges.filter { $0.kind == "mirror" }.map { Int($0.to) })
            for (position, node) in graph.nodes.enumerated()
            where node.isRemote && !node.isFormer && mirrors.contains(position) {
                add(node.name, inCluster: node.cluster, link: node.link)
            }
        }
        return outside
    }
}

extension FormerMirror {
    fileprivate init(_ former: Admin.FormerCopy) {
        let copy = former.copy
        self.init(Location(copy.mirrorName, inCluster: copy.clusterID), of: copy.topic, link: copy.link)
        mayBePersonal = former.mayBePersonal
        further = former.furtherMirrors.map { Location($0.mirrorName, inCluster: $0.clusterID) }
    }
}
