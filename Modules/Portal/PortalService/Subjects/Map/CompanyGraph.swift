// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import Tenancy
package import Usage

/// The flows of a whole environment, for all viewers at once. No page gets it: `VisibleGraph` filters it first.
///
/// Its vertices are topics and users, and they have numbers, because a walk by names would be too slow.
package struct CompanyGraph: Sendable {
    /// How far one consumer group is behind in one topic.
    package struct Lag: Hashable, Sendable {
        package var group: String
        /// The team whose group it is; empty if it is nobody's.
        package var team: String
        package var milliseconds, recordCount: Int64
        /// Nil unless the lag needs attention.
        package var trouble: String?

        package init(group: String, team: String, milliseconds: Int64, recordCount: Int64, trouble: String? = nil) {
            self.group = group
            self.team = team
            self.milliseconds = milliseconds
            self.recordCount = recordCount
            self.trouble = trouble
        }
    }

    /// The other system of a connector.
    package struct System: Hashable, Sendable {
        package var product, location: String?

        package init(product: String?, location: String?) {
            self.product = product
            self.location = location
        }
    }

    /// An edge of the lineage, with what was measured on it.
    package struct Use: Sendable {
        package var edge: LineageEdge
        /// Records per second; nil if unknown.
        package var rate: Double?
        /// Nil unless the user is a connector.
        package var system: System?
        package var lags: [Lag] = []

        package init(_ edge: LineageEdge, rate: Double?) {
            self.edge = edge
            self.rate = rate
        }
    }

    /// Something that does not get its work done.
    package enum Failure: Hashable, Sendable {
        case application(String)
        case table(ofTopic: String)
    }

    struct Vertex {
        let name: String
        /// Empty if it belongs to no team.
        let team: String
        /// Nil for a user.
        let topic: CompanyCatalogue.Topic?
        var isUnknownWriter = false
        /// The numbers of the edges by which records arrive and leave.
        var incoming: [Int] = [], outgoing: [Int] = []
    }

    struct Edge {
        let topic, user: Int
        let isWrite: Bool
        /// Whether records pass through its user. They do not through a source connector, or through unknown clients.
        let isPassable: Bool
        let use: Use
    }

    /// A topic without a flow.
    package struct IdleTopic: Hashable, Sendable {
        package let name: String
        /// When it was last used, or else created.
        package let since: Timestamp
    }

    let catalogue: CompanyCatalogue
    let failures: Set<Failure>
    /// Whether the rates are known, which they are for all uses or for none.
    let hasRates: Bool
    private(set) var vertices: [Vertex] = []
    /// In the order of `uses`.
    private(set) var edges: [Edge] = []
    /// The vertices of the topics that each team or party may trace.
    private(set) var tracedTopics: [String: Set<Int>] = [:]
    /// By team.
    private(set) var idleTopics: [String: [IdleTopic]] = [:]
    /// The topics of the products that every account sees, sorted.
    let offeredTopics: [String]

    /// - Parameters:
    ///   - uses: All that were ever seen, since an old one still lets its team trace a topic without an owner.
    ///   - start: Uses that ended before it are not flows.
    package init(_ catalogue: CompanyCatalogue, uses: [Use], since start: Timestamp, failures: Set<Failure> = []) {
        self.catalogue = catalogue
        self.failures = failures
        hasRates = uses.first?.rate != nil
        offeredTopics = catalogue.topics.filter { $0.value.productState ?? .draft != .draft }.keys.sorted()
        var topicNumbers: [String: Int] = [:]
        var userNumbers: [String: Int] = [:]
        var past: [LineageEdge] = []
        for use in uses {
            let edge = use.edge
            guard let topic = catalogue.topics[edge.topic] else { continue }
            guard edge.lastSeen >= start else {
                past.append(edge)
                continue
            }
            let topicNumber = topicNumbers[edge.topic] ?? add(Vertex(name: edge.topic, team: topic.team, topic: topic))
            topicNumbers[edge.topic] = topicNumber
            // Unknown clients that write have nothing to do with unknown clients that read.
            let key = edge.isOneApplication ? edge.principal : "\(edge.direction):\(edge.principal)"
            let userNumber = userNumbers[key] ?? addUser(of: edge)
            userNumbers[key] = userNumber
            connect(topic: topicNumber, user: userNumber, by: use)
        }
        noteTracedTopics(past: past, numbers: topicNumbers)
        noteIdleTopics(past: past, numbers: topicNumbers)
    }

    private mutating func add(_ vertex: Vertex) -> Int {
        vertices.append(vertex)
        return vertices.count - 1
    }

    private mutating func addUser(of edge: LineageEdge) -> Int {
        let prefix = edge.principal.tenantPrefix
        var user = Vertex(name: edge.principal, team: catalogue.domains[prefix] == nil ? "" : prefix, topic: nil)
        user.isUnknownWriter = !edge.isOneApplication && edge.direction == .write
        return add(user)
    }

    private mutating func connect(topic: Int, user: Int, by use: Use) {
        let isWrite = use.edge.direction == .write
        let isImport = isWrite && use.system != nil
        vertices[isWrite ? user : topic].outgoing.append(edges.count)
        vertices[isWrite ? topic : user].incoming.append(edges.count)
        edges.append(
            Edge(
                topic: topic, user: user, isWrite: isWrite, isPassable: use.edge.isOneApplication && !isImport, use: use
            ))
        if vertices[topic].team.isEmpty { tracedTopics[vertices[user].team, default: []].insert(topic) }
    }

    /// A team traces the topics that it owns or has access to, and those without an owner that it has used.
    private mutating func noteTracedTopics(past: [LineageEdge], numbers: [String: Int]) {
        for number in numbers.values { tracedTopics[vertices[number].team, default: []].insert(number) }
        for edge in past {
            if let number = numbers[edge.topic], vertices[number].team.isEmpty {
                tracedTopics[edge.principal.tenantPrefix, default: []].insert(number)
            }
        }
        for (holder, topics) in catalogue.grants {
            tracedTopics[holder, default: []].formUnion(topics.compactMap { numbers[$0] })
        }
    }

    private mutating func noteIdleTopics(past: [LineageEdge], numbers: [String: Int]) {
        let lastUses = Dictionary(past.map { ($0.topic, $0.lastSeen) }, uniquingKeysWith: max)
        for (name, topic) in catalogue.topics where numbers[name] == nil {
            idleTopics[topic.team, default: []].append(IdleTopic(name: name, since: lastUses[name] ?? topic.createdAt))
        }
    }
}
