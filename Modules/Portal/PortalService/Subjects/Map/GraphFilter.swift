// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy
internal import Usage

/// Copies from a `CompanyGraph` what one viewer may see. It is the only code that reads that graph for a page.
struct GraphFilter {
    /// The most topics on a map without flows.
    private static let looseTopicCountMax = 12

    private let company: CompanyGraph
    private let viewer: LineageViewer
    private let edges: VisibleEdges
    private var nodes: [VisibleGraph.Node] = []
    private var flows: [VisibleGraph.Flow] = []
    /// For each vertex, its index in `nodes`, or -1.
    private var places: [Int]
    /// The nodes of the topics that the viewer may trace, each with the name of its table.
    private var tables: [(topic: Int, name: String)] = []
    /// The nodes of derived topics, by name. Their team sees the application and its output as one node.
    private var outputs: [String: Int] = [:]

    init(_ company: CompanyGraph, _ viewer: LineageViewer, party: String?) {
        self.company = company
        self.viewer = viewer
        edges = VisibleEdges(in: company, for: viewer, party: party)
        places = Array(repeating: -1, count: company.vertices.count)
    }

    mutating func fill(_ graph: inout VisibleGraph) {
        let numbers = edges.numbers.filter { !isInternal(company.edges[$0]) }
        for number in numbers { placeTopic(company.edges[number].topic) }
        for number in numbers { addFlow(over: number) }
        for (topic, name) in tables { addTable(name, of: topic) }
        let idle = company.idleTopics.filter { viewer.hasRole(in: $0.key) }.values.flatMap(\.self)
        if flows.isEmpty { addLooseTopics(own: idle.map(\.name)) }
        graph.nodes = nodes
        graph.flows = flows
        graph.isTruncated = edges.isTruncated
        graph.idleTopicCount = idle.count
        graph.longestIdleTopic = idle.min { $0.since == $1.since ? $0.name < $1.name : $0.since < $1.since }
    }

    /// An aggregate keeps its groups in a topic, and reads that and its output when a worker takes it over.
    private func isInternal(_ edge: CompanyGraph.Edge) -> Bool {
        let (user, topic) = (company.vertices[edge.user].name, company.vertices[edge.topic].name)
        // Only its own team may learn that an application is a derived topic.
        guard topic.hasPrefix(user), viewer.hasRole(in: company.vertices[edge.user].team),
            company.catalogue.applications[user] == .derived
        else { return false }
        return topic == user ? !edge.isWrite : topic == user + DerivedTopic.stateSuffix
    }

    private mutating func placeTopic(_ number: Int) {
        guard places[number] < 0, let topic = company.vertices[number].topic else { return }
        var node = node(ofTopic: company.vertices[number].name, topic)
        if edges.isTraced(number) {
            // A topic's own lineage has all its producers with their volumes, and its table.
            node.rate = company.hasRates ? 0 : nil
            for edge in company.vertices[number].incoming { node.rate.add(company.edges[edge].use.rate) }
            if let table = topic.table { tables.append((nodes.count, table)) }
        }
        if node.kind == .derived { outputs[node.name] = nodes.count }
        places[number] = nodes.count
        nodes.append(node)
    }

    /// Everybody sees the catalogue and the offered products. What else a topic is, only its team sees.
    private func node(ofTopic name: String, _ topic: CompanyCatalogue.Topic) -> VisibleGraph.Node {
        let isOwn = viewer.hasRole(in: topic.team)
        var node = VisibleGraph.Node(kind: .topic, name: name, team: topic.team, topic: name)
        node.isPersonal = topic.isPersonal
        node.isDeprecated = topic.productState == .deprecated
        if isOwn, company.catalogue.applications[name] == .derived, viewer.hasRole(in: name.tenantPrefix) {
            node.kind = .derived
            node.isFailing = company.failures.contains(.application(name))
        } else if topic.productState ?? .draft != .draft {
            node.kind = .product
        } else if isOwn, topic.holdsDeadLetters {
            node.kind = .deadLetters
        }
        return node
    }

    private mutating func placeUser(_ number: Int) -> Int {
        if places[number] >= 0 { return places[number] }
        let user = company.vertices[number]
        if let output = output(of: user.name) {
            places[number] = output
            return output
        }
        var node = VisibleGraph.Node(kind: .application, name: user.name, team: user.team)
        node.isUnknownWriter = user.isUnknownWriter
        if viewer.hasRole(in: user.team), let application = company.catalogue.applications[user.name] {
            node.showsApplication = true
            node.isFailing = company.failures.contains(.application(user.name))
            if application == .sender {
                node.kind = .source
                node.system = CompanyGraph.System(product: "HTTP", location: nil)
            }
        }
        places[number] = nodes.count
        nodes.append(node)
        return places[number]
    }

    /// The node of a derived topic, also before it has written a record; nil for any other user.
    private mutating func output(of user: String) -> Int? {
        if let place = outputs[user] { return place }
        guard let topic = company.catalogue.topics[user] else { return nil }
        var node = node(ofTopic: user, topic)
        guard node.kind == .derived else { return nil }
        node.rate = company.hasRates ? 0 : nil
        nodes.append(node)
        return nodes.count - 1
    }

    private mutating func addFlow(over number: Int) {
        let edge = company.edges[number]
        let (topic, user) = (places[edge.topic], placeUser(edge.user))
        guard topic != user else { return }
        let (owner, team) = (nodes[topic].team, company.vertices[edge.user].team)
        // A traced topic's consumers are in its own lineage only if the viewer is at one of their ends anyway.
        let isOfTracedTopic = edge.isWrite && edges.isTraced(edge.topic)
        var flow = VisibleGraph.Flow(from: edge.isWrite ? user : topic, to: edge.isWrite ? topic : user)
        flow.isRead = !edge.isWrite
        if viewer.seesVolume(between: team, and: owner, isOfTracedTopic: isOfTracedTopic) { flow.rate = edge.use.rate }
        // The team of a group may open it, and so may the team of a topic that it reads.
        for lag in edge.use.lags where viewer.hasRole(in: lag.team) || viewer.hasRole(in: owner) {
            flow.lag = lag.worse(than: flow.lag)
            nodes[user].lag = lag.worse(than: nodes[user].lag)
        }
        if var system = edge.use.system, edge.isWrite || edges.isDownstream(number), nodes[user].kind == .application {
            if !viewer.seesLocation(between: team, and: owner) { system.location = nil }
            nodes[user].kind = edge.isWrite ? .source : .sink
            nodes[user].system = system
        }
        if nodes[user].kind == .derived, edge.isWrite, nodes[topic].kind == .topic { nodes[topic].kind = .deadLetters }
        flows.append(flow)
    }

    /// The lake worker's reads are not metered. A sound table takes every record, so its team sees the topic's rate.
    private mutating func addTable(_ name: String, of topic: Int) {
        let source = nodes[topic]
        let isOwn = viewer.hasRole(in: source.team)
        var node = VisibleGraph.Node(kind: .table, name: name, team: source.team, topic: source.name)
        if isOwn { node.tableLagMilliseconds = company.catalogue.topics[source.name]?.tableLagMilliseconds }
        node.isFailing = isOwn && company.failures.contains(.table(ofTopic: source.name))
        flows.append(
            VisibleGraph.Flow(from: topic, to: nodes.count, rate: isOwn && !node.isFailing ? source.rate : nil))
        nodes.append(node)
    }

    /// A viewer without flows gets the own topics, and then the offered products.
    private mutating func addLooseTopics(own: [String]) {
        let first = own.sorted().prefix(Self.looseTopicCountMax)
        let offered = company.offeredTopics.lazy.filter { !first.contains($0) }
        for name in first + offered.prefix(Self.looseTopicCountMax - first.count) {
            if let topic = company.catalogue.topics[name] { nodes.append(node(ofTopic: name, topic)) }
        }
    }
}

extension CompanyGraph.Lag {
    /// A lag that needs attention counts before any that does not.
    fileprivate func worse(than other: Self?) -> Self {
        guard let other else { return self }
        if (trouble == nil) != (other.trouble == nil) { return trouble == nil ? other : self }
        return milliseconds > other.milliseconds ? self : other
    }
}
