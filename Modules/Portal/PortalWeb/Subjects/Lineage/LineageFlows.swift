// SPDX-License-Identifier: Apache-2.0

internal import Metering
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text
internal import Usage

/// Turns a topic's lineage into a graph to draw. A flow's volume is its number of records in the lineage's period.
struct LineageFlows {
    /// A flow has pulses if the brokers have reported it within this time.
    private static let currentMilliseconds: Int64 = 600_000

    private let walk: LineageWalk
    private let kinds: [String: TopicKind]
    private let now: Timestamp
    private var nodes: [String: FlowGraph.Node] = [:]
    private var flows: [FlowGraph.Flow] = []

    private var lineage: TopicLineage { walk.lineage }
    var graph: FlowGraph { FlowGraph(nodes: Array(nodes.values), flows: flows) }

    init(_ walk: LineageWalk, kinds: [String: TopicKind], now: Timestamp = .now) {
        self.walk = walk
        self.kinds = kinds
        self.now = now
        var centre = topicNode(lineage.topic.name, of: lineage.topic.tenant)
        let written = lineage.producers.clampedSum { $0.traffic?.recordCount ?? 0 }
        centre.caption = Wording.count(written, "record")
        centre.href = walk.href(TopicPath.page(lineage.topic.name))
        centre.isFocus = true
        nodes[centre.id] = centre
        for seen in lineage.links { add(seen) }
        for copy in lineage.mirrors { add(copy, of: centre) }
        for copy in lineage.copies {
            var other = topicNode(copy.to == centre.name ? copy.from : copy.to, of: "")
            other.caption = copy.to == centre.name ? "Source of copies" : "Has copied records"
            add(other)
            flows.append(FlowGraph.Flow(from: "topic:\(copy.from)", to: "topic:\(copy.to)", volume: nil))
        }
        if let entry = lineage.table {
            add(
                FlowGraph.Node(
                    id: "table", kind: .table, name: entry.table.fullName,
                    caption: "Iceberg · \(Wording.count(entry.head.recordCount, "row"))", team: centre.team,
                    href: walk.href(LakePath.table(of: entry.table.topic))))
            // The brokers do not count what the lake worker reads.
            flows.append(FlowGraph.Flow(from: centre.id, to: "table", volume: nil))
        }
    }

    /// The links come nearest first, so the first words about a node are those of its nearest link.
    private mutating func add(_ node: FlowGraph.Node) {
        if nodes[node.id] == nil { nodes[node.id] = node }
    }

    private mutating func add(_ seen: SeenLink) {
        // The topic with the states of an aggregate is no step in the flow of its records.
        let (principal, name) = (seen.edge.principal, seen.edge.topic)
        if kinds[principal] == .derived, name == principal + DerivedTopic.stateSuffix, name != lineage.topic.name {
            return
        }
        let group = walk.slowestGroup(of: seen)
        let topic = topicNode(seen.edge.topic, of: seen.topicTenant)
        let user = userNode(seen, group: group)
        add(topic)
        add(user)
        guard user.id != topic.id else { return }
        var flow = seen.edge.direction == .write ? flow(seen, user.id, topic.id) : flow(seen, topic.id, user.id)
        if let group, group.cause.needsAttention {
            flow.isWarning = true
            nodes[user.id]?.warning = Words.capitalized(group.lagWords)
            nodes[user.id]?.href = walk.href(GroupPath.page(group.name))
        }
        flows.append(flow)
    }

    private mutating func add(_ copy: MirrorLineage, of centre: FlowGraph.Node) {
        let place = copy.mirror.environment
        let mirror = FlowGraph.Node(
            id: "topic:\(place)/\(copy.mirror.name)", kind: .topic, name: copy.mirror.name,
            caption: "Mirror in \(place)", team: centre.team,
            href: walk.address(LineagePath.page(of: copy.mirror.name), place))
        add(mirror)
        flows.append(
            copy.copied.map { flow($0, centre.id, mirror.id) } ?? .init(from: centre.id, to: mirror.id, volume: nil))
        for seen in copy.consumers {
            var reader = FlowGraph.Node(
                id: "user:\(place)/\(seen.edge.principal)", kind: .application, name: seen.userName,
                caption: "In \(place)", team: seen.userTenant.isEmpty ? nil : seen.userTenant,
                href: seen.showsApplication ? walk.address(ApplicationPath.page(seen.edge.principal), place) : nil)
            reader.details = seen.groups.map { "Reads \($0)" }
            add(reader)
            flows.append(flow(seen, mirror.id, reader.id))
        }
    }

    private func flow(_ seen: SeenLink, _ from: String, _ to: String) -> FlowGraph.Flow {
        var flow = FlowGraph.Flow(
            from: from, to: to, volume: seen.traffic.map { Double($0.recordCount) },
            caption: seen.traffic.map {
                "\(Wording.count($0.recordCount, "record")), \(Wording.decimalBytes($0.byteCount))"
            })
        flow.isCurrent = isCurrent(seen)
        return flow
    }

    private func isCurrent(_ seen: SeenLink) -> Bool {
        now.rawValue.clampedMinus(seen.edge.lastSeen.rawValue) < Self.currentMilliseconds
    }

    private func topicNode(_ name: String, of team: String) -> FlowGraph.Node {
        let kind: FlowGraph.Kind =
            switch kinds[name] {
            case .product: .product
            case .derived: .derived
            case .deadLetters: .deadLetters
            case nil: .topic
            }
        return FlowGraph.Node(
            id: "topic:\(name)", kind: kind, name: name, caption: team.isEmpty ? "No owner" : "Owned by \(team)",
            team: team.isEmpty ? nil : team,
            href: walk.href(LineagePath.page(of: name)))
    }

    private func userNode(_ seen: SeenLink, group: GroupStatus?) -> FlowGraph.Node {
        let (edge, isWrite) = (seen.edge, seen.edge.direction == .write)
        if kinds[edge.principal] == .derived { return topicNode(edge.principal, of: seen.userTenant) }
        if let origin = lineage.origin, seen.link.distance == -1, edge.link == origin.link {
            return FlowGraph.Node(
                id: "origin", kind: .topic, name: origin.sourceTopic,
                caption: "Source in \(origin.sourceEnvironment ?? "another cluster")",
                href: origin.sourceEnvironment.map { walk.address(LineagePath.page(of: origin.sourceTopic), $0) })
        }
        // What a source connector or an unknown client writes does not come from what the same user reads.
        let isImport = isWrite && (!seen.systems.isEmpty || !edge.isOneApplication)
        let systems = seen.systems.map(\.name).joined(separator: ", ")
        let lastSeen = isCurrent(seen) ? "Active" : "Seen \(TimeText(edge.lastSeen, now: now).ago)"
        var node = FlowGraph.Node(
            id: "\(isImport ? "source" : "user"):\(edge.principal)",
            kind: systems.isEmpty ? .application : isWrite ? .source : .sink, name: seen.userName,
            caption: systems.isEmpty ? group.map { Words.capitalized($0.lagWords) } ?? lastSeen : systems,
            team: seen.userTenant.isEmpty ? nil : seen.userTenant,
            href: group.map { walk.href(GroupPath.page($0.name)) } ?? walk.applicationHref(seen))
        node.details = seen.systemWords(\.title).map { "Copies \($0)" } ?? seen.groups.map { "Reads \($0)" }
        return node
    }
}
