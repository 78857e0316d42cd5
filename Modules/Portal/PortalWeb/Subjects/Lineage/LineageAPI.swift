// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import Metering
internal import NIOCore
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text
internal import Usage

struct LineageAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        let forCatalogues = "Data catalogues read it, not people."
        Route(LineageEndpoints.lineage) { call in
            let lineage = try await service.lineage.trace(
                of: call.path("topic"), in: call.query(.environment), dayCount: call.lineageDayCount(),
                depth: call.number(.lineageDepth, in: 1...LineageService.lineageDepthMax) ?? 2, for: call.account)
            return OK(LineageBody(lineage))
        }
        .offered(on: LineagePath.page(of: ":topic"), by: "lineage")
        Route(LineageEndpoints.impact) { call in
            let name = try call.path("topic")
            let impact = try await service.lineage.impact(
                of: name, in: call.query(.environment), dayCount: call.lineageDayCount(), for: call.account)
            return OK(ImpactBody(impact, of: name))
        }
        .offered(on: LineagePath.page(of: ":topic"), TopicPath.edit(":topic"), by: "lineage")
        Route(LineageEndpoints.places) { call in
            let view = try await service.topics.topic(
                call.path("topic"), in: call.query(.environment), readers: false, for: call.account)
            return OK(try await service.lineage.places(of: view, for: call.account))
        }
        .offered(on: TopicPath.page(":topic"), by: "topic places")
        Route(LineageEndpoints.tenantEvents) { try await openLineage($0, of: $0.path("tenant")) }.offered(
            by: "lineage", gap: forCatalogues)
        Route(LineageEndpoints.allEvents) {
            try await openLineage($0, of: nil)
        }.offered(by: "lineage", gap: forCatalogues)
    }

    private func openLineage(_ call: Call, of tenant: String?) async throws -> OpenLineagePage {
        let (start, count) = try call.page()
        let events = try await service.lineage.openLineageEvents(
            of: tenant, in: call.query(.environment), dayCount: call.lineageDayCount(),
            namespace: call.query(.datasetNamespace), from: start, atMost: count, for: call.account)
        return OpenLineagePage(page: events)
    }
}

extension Call {
    fileprivate func lineageDayCount() throws -> Int { try number(.lineageDays, in: 1...400) ?? 30 }
}

/// A list whose items follow OpenLineage's schema, not one of ours.
private struct OpenLineagePage: Reply {
    static let kinds = [ReplyKind(status: .ok, body: nil)]

    let page: Page<JSONValue>

    func response() -> Response {
        let list: JSONValue = ["items": .array(page.items)]
        let body = page.next.map { list.adding(["next": .string("\($0)")]) } ?? list
        return Response(
            status: .ok, headers: [.contentType: "application/json", .cacheControl: "no-store"],
            body: ResponseBody(byteBuffer: ByteBuffer(string: body.text)))
    }
}

extension LineageBody {
    fileprivate init(_ lineage: TopicLineage) {
        let topic = lineage.topic
        let middle = LineageNode(.topic(topic.name), tenant: topic.tenant, distance: 0)
        self.init(
            topic: topic.name, tenant: topic.tenant, environment: topic.environment,
            from: "\(lineage.days.lowerBound)", to: "\(lineage.days.upperBound)",
            producers: lineage.producers.map(LineageUser.init), consumers: lineage.consumers.map(LineageUser.init),
            graph: LineageGraphBody(
                nodes: [middle] + lineage.firstLinks.map(LineageNode.init), edges: lineage.links.map(LineageArrow.init),
                isTruncated: lineage.isTruncated))
        if !lineage.columns.isEmpty { columns = lineage.columns }
        if !lineage.copies.isEmpty { copies = lineage.copies }
        let systems = lineage.links.flatMap(\.systems)
        if !systems.isEmpty { graph.systems = systems }
        for copy in lineage.mirrors { graph.add(copy, of: middle) }
        if let entry = lineage.table {
            let name = entry.table.fullName
            graph.nodes.append(
                LineageNode(id: "table:\(name)", kind: .table, name: name, tenant: topic.tenant, distance: 1))
            graph.edges.append(
                LineageArrow(
                    from: middle.id, to: "table:\(name)", groups: [],
                    lastSeen: Moment(entry.head.committedAt ?? entry.head.createdAt)))
        }
        if let origin = lineage.origin { graph.show(origin, of: middle) }
    }
}

extension LineageGraphBody {
    /// Adds a mirror and its readers. The link's traffic stands on the edge to it.
    fileprivate mutating func add(_ copy: MirrorLineage, of middle: LineageNode) {
        let place = copy.mirror.environment
        let mirror = LineageNode(.topic(copy.mirror.name), tenant: middle.tenant, distance: 1).moved(to: place)
        func add(_ node: LineageNode, after near: LineageNode, _ seen: SeenLink?) {
            var edge = seen.map(LineageArrow.init) ?? LineageArrow(from: "", to: "", groups: [], lastSeen: Moment(.now))
            (edge.from, edge.to) = (near.id, node.id)
            if !nodes.contains(where: { $0.id == node.id }) { nodes.append(node) }
            edges.append(edge)
        }
        add(mirror, after: middle, copy.copied)
        for seen in copy.consumers {
            add(LineageNode(seen.link.far, tenant: seen.userTenant, distance: 2).moved(to: place), after: mirror, seen)
        }
    }

    /// Puts a mirror's source in the place of the link that writes the mirror.
    fileprivate mutating func show(_ origin: TopicMirror, of middle: LineageNode) {
        guard let place = origin.sourceEnvironment,
            let index = nodes.firstIndex(where: { $0.distance == -1 && $0.name == "link:\(origin.link)" })
        else { return }
        let link = nodes[index].id
        nodes[index] = LineageNode(.topic(origin.sourceTopic), tenant: middle.tenant, distance: -1).moved(to: place)
        for edge in edges.indices where edges[edge].from == link { edges[edge].from = nodes[index].id }
    }
}

extension LineageUser {
    fileprivate init(_ seen: SeenLink) {
        let edge = seen.edge
        self.init(
            application: edge.application, principal: edge.principal.isEmpty ? "" : "User:\(edge.principal)",
            tenant: seen.userTenant, bytes: seen.traffic?.byteCount ?? 0, records: seen.traffic?.recordCount ?? 0,
            lastSeen: Moment(edge.lastSeen), groups: edge.direction == .read ? edge.groups : nil,
            group: edge.groups.count == 1 ? edge.groups[0] : nil)
    }
}

extension LineageNode {
    fileprivate init(_ node: LineageGraph.Node, tenant: String, distance: Int) {
        let kind: Kind = if case .topic = node { .topic } else { .application }
        self.init(id: node.id, kind: kind, name: node.name, tenant: tenant, distance: distance)
    }

    /// The node as one of another environment, where the same name is another thing.
    fileprivate func moved(to environment: String) -> LineageNode {
        LineageNode(
            id: "\(id)@\(environment)", kind: kind, name: name, tenant: tenant, distance: distance,
            environment: environment)
    }

    fileprivate init(_ seen: SeenLink) {
        let tenant = if case .topic = seen.link.far { seen.topicTenant } else { seen.userTenant }
        self.init(seen.link.far, tenant: tenant, distance: seen.link.distance)
    }
}

extension LineageArrow {
    fileprivate init(_ seen: SeenLink) {
        let edge = seen.edge
        let (topic, user) = (LineageGraph.Node.topic(edge.topic).id, LineageGraph.Node.user(edge.principal).id)
        self.init(
            from: edge.direction == .read ? topic : user, to: edge.direction == .read ? user : topic,
            groups: edge.groups, bytes: seen.traffic?.byteCount, records: seen.traffic?.recordCount,
            lastSeen: Moment(edge.lastSeen))
    }
}

extension LineageGraph.Node {
    /// A topic and an application may have the same name.
    fileprivate var id: String { if case .topic = self { "topic:\(name)" } else { "application:\(name)" } }
}

extension LineageEdge {
    /// The user as people are shown it.
    var application: String { LineageGraph.Node.user(principal).name }
}

extension ImpactBody {
    fileprivate init(_ impact: TopicImpact, of topic: String) {
        self.init(
            topic: topic, producers: impact.producers.map(LineageUser.init),
            consumers: impact.consumers.map {
                AffectedConsumer(
                    application: $0.edge.application, tenant: $0.userTenant, reads: $0.edge.topic,
                    groups: $0.edge.groups, hops: ($0.link.distance + 1) / 2, lastSeen: Moment($0.edge.lastSeen))
            },
            topics: impact.topics.map {
                AffectedTopic(
                    name: $0.edge.topic, tenant: $0.topicTenant, writtenBy: $0.edge.application,
                    hops: $0.link.distance / 2, lastSeen: Moment($0.edge.lastSeen))
            },
            tenants: impact.tenants.map { AffectedTenant(name: $0.name, contact: $0.contact) },
            isTruncated: impact.isTruncated, table: impact.table?.fullName)
        for copy in impact.mirrors {
            let place = copy.mirror.environment
            consumers += copy.consumers.map {
                AffectedConsumer(
                    application: $0.edge.application, tenant: $0.userTenant, reads: $0.edge.topic,
                    groups: $0.edge.groups, hops: 2, lastSeen: Moment($0.edge.lastSeen), environment: place)
            }
            guard let copied = copy.copied else { continue }
            topics.append(
                AffectedTopic(
                    name: copy.mirror.name, tenant: copied.topicTenant, writtenBy: copied.edge.application, hops: 1,
                    lastSeen: Moment(copied.edge.lastSeen), environment: place))
        }
    }
}
