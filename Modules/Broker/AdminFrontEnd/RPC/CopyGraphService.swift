// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ClusterSecurity
internal import Linking
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import WireProtocol

/// Tells where the records of a topic are.
struct CopyGraphService: RPCSubject {
    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.copyGraph, .each(.describe, .topic) { [$0.topic] }) { request, access in
            let image = await node.image()
            guard image.topic(named: request.topic) != nil else {
                throw RPCError.unknownTopic(request.topic, in: image)
            }
            let all = CopyMap.Surroundings(CopyGraph(of: image))
            let map = CopyMap(of: request.topic, downTo: .possible, withFormerMirrors: true, in: all)
            var graph = Admin.CopyGraphResponse(map, shownTo: access)
            graph.addRelays(of: map, in: image)
            return graph
        }
    }
}

extension Admin.CopyGraphResponse {
    /// A place in another cluster is shown like the topic of this one that it is linked with.
    fileprivate init(_ map: CopyMap, shownTo access: ClientAccess) {
        self.init()
        var owners = map.places.map { $0.cluster == nil ? $0.name : map.places[0].name }
        for arrow in map.arrows where map.places[arrow.to].cluster != nil { owners[arrow.to] = owners[arrow.from] }
        nodes = zip(map.places, owners).map { place, owner in
            var node = Admin.CopyNode()
            (node.kind, node.isOrigin, node.region) = (place.kind.rawValue, place.isOrigin, place.region ?? "")
            // The edge to a table or a sink has the kind `mirror`, as the tool and the portal of 0.6.0 expect.
            if CopyKind(storedCluster: place.cluster) == .table { node.kind = "table" }
            if CopyKind(storedCluster: place.cluster) == .sink { node.kind = "sink" }
            (node.isRemote, node.isFormer) = (place.cluster != nil, place.isFormer)
            guard access.allows(AccessNeed(.describe, .topic, owner)) else { return node }
            (node.name, node.cluster, node.link) = (place.name, place.cluster ?? "", place.link ?? "")
            node.problem = place.problem ?? ""
            guard let protection = place.protection, access.allows(AccessNeed(.describeConfigs, .topic, owner))
            else { return node }
            (node.hasProtection, node.protection) = (true, Admin.TopicProtection(protection))
            return node
        }
        edges = map.arrows.map { arrow in
            .with {
                ($0.from, $0.to) = (Int32(arrow.from), Int32(arrow.to))
                ($0.kind, $0.isPossible) = (arrow.route.rawValue, arrow.isPossible)
            }
        }
    }

    /// Adds the object store, as a node and an edge of the kind `relay`, to each topic that replicates through it.
    fileprivate mutating func addRelays(of map: CopyMap, in image: MetadataImage) {
        let regions: [String] = image.brokers().filter { $0.store != nil }.map { $0.storeRegion ?? "" }
        for (position, place) in map.places.enumerated() where place.kind == .topic && place.cluster == nil {
            guard !place.isOrigin, RelaySwitch.isOn(for: place.name, in: image) else { continue }
            for region in Set(regions).sorted() {
                var node = Admin.CopyNode()
                node.kind = "relay"
                // The topic's node has no name if the caller may not know it.
                node.name = nodes[position].name
                node.region = region
                var edge = Admin.CopyEdge()
                edge.kind = node.kind
                edge.from = Int32(position)
                edge.to = Int32(nodes.count)
                nodes.append(node)
                edges.append(edge)
            }
        }
    }
}
