// SPDX-License-Identifier: Apache-2.0

/// The flows that one viewer may see. Whatever the map sums, ranks, colours or folds comes from this alone.
///
/// - SeeAlso: docs/contributing/decisions/0074-live-map.md
package struct VisibleGraph: Hashable, Sendable {
    package enum Kind: Sendable {
        case application, source, sink, topic, product, derived, deadLetters, table
    }

    package struct Node: Hashable, Sendable {
        package var kind: Kind
        /// The name of the user, the topic or the table.
        package var name: String
        /// Empty if it belongs to no team.
        package var team: String
        /// The name of the topic, or of the table's topic; nil for a user.
        package var topic: String?
        /// The records per second that are written to a topic; nil if that is withheld or unknown.
        package var rate: Double?
        /// The other system of a connector or a sender.
        package var system: CompanyGraph.System?
        /// The worst lag of a consumer.
        package var lag: CompanyGraph.Lag?
        /// How far a table is behind its topic.
        package var tableLagMilliseconds: Int64?
        package var isPersonal = false
        package var isDeprecated = false
        package var isFailing = false
        /// Whether the viewer may open the page of the application.
        package var showsApplication = false
        /// Unknown clients have a node that writes, and another one that reads.
        package var isUnknownWriter = false

        package var needsAttention: Bool { isFailing || lag?.trouble != nil }
    }

    package struct Flow: Hashable, Sendable {
        /// Indices of `nodes`.
        package var from, to: Int
        /// Records per second; nil if that is withheld or unknown.
        package var rate: Double?
        package var lag: CompanyGraph.Lag?
        /// Whether an application or a derived topic consumes over it.
        var isRead = false
    }

    /// The nodes of a team, of a domain or of the whole graph.
    package struct Sum: Hashable, Sendable {
        package var teamCount = 0
        package var nodeCount = 0
        /// The nodes that need attention.
        package var warningCount = 0
        /// The records per second that are written to its topics, and that its applications read. Each adds up the
        /// rates that the viewer sees, and is nil if there is none.
        package var writeRate, readRate: Double?

        fileprivate mutating func add(_ other: Sum) {
            teamCount += other.teamCount
            nodeCount += other.nodeCount
            warningCount += other.warningCount
            writeRate.add(other.writeRate)
            readRate.add(other.readRate)
        }
    }

    package struct Team: Hashable, Sendable {
        /// Empty if it has none.
        package var domain: String
        package var sum = Sum(teamCount: 1)
        /// The indices of the `flows` that begin or end in it, ascending.
        package var flows: [Int] = []
    }

    /// All flows from one team to another, or from one domain to another.
    package struct SummedFlow: Hashable, Sendable {
        package var from, to: String
        package var rate: Double?
        package var needsAttention = false
    }

    package internal(set) var nodes: [Node] = []
    /// By topic, and then those of the tables.
    package internal(set) var flows: [Flow] = []
    /// The teams that have a node, by name.
    package private(set) var teams: [String: Team] = [:]
    package private(set) var domains: [String: Sum] = [:]
    package private(set) var sum = Sum()
    package private(set) var teamFlows: [SummedFlow] = [], domainFlows: [SummedFlow] = []
    /// The indices of the `flows` whose lag needs attention, the longest lag first.
    package private(set) var laggingFlows: [Int] = []
    /// The number of the viewer's own topics that have no flow, and the one that has been idle longest.
    package internal(set) var idleTopicCount = 0
    package internal(set) var longestIdleTopic: CompanyGraph.IdleTopic?
    /// Whether distant flows were left out to keep a limit.
    package internal(set) var isTruncated = false

    /// - Parameter party: Stands for the account in grants to the person alone.
    package init(_ company: CompanyGraph, seenBy viewer: LineageViewer, party: String? = nil) {
        var filter = GraphFilter(company, viewer, party: party)
        filter.fill(&self)
        sumTeams(domains: company.catalogue.domains)
        sumDomains()
    }

    private mutating func sumTeams(domains: [String: String]) {
        for node in nodes {
            let sum = Sum(nodeCount: 1, warningCount: node.needsAttention ? 1 : 0, writeRate: node.rate)
            teams[node.team, default: Team(domain: domains[node.team] ?? "")].sum.add(sum)
        }
        var crossings: [SummedFlow] = []
        var lags: [(flow: Int, milliseconds: Int64)] = []
        for (index, flow) in flows.enumerated() {
            let (from, to) = (nodes[flow.from].team, nodes[flow.to].team)
            if let lag = flow.lag, lag.trouble != nil { lags.append((index, lag.milliseconds)) }
            if flow.isRead { teams[to]?.sum.readRate.add(flow.rate) }
            teams[from]?.flows.append(index)
            guard from != to else { continue }
            teams[to]?.flows.append(index)
            crossings.append(SummedFlow(from: from, to: to, rate: flow.rate, needsAttention: flow.lag?.trouble != nil))
        }
        teamFlows = Self.merged(crossings)
        laggingFlows = lags.sorted { $0.milliseconds > $1.milliseconds }.map(\.flow)
    }

    private mutating func sumDomains() {
        // A fixed order gives the same rounding errors each time.
        for (_, team) in teams.sorted(by: { $0.key < $1.key }) {
            domains[team.domain, default: Sum()].add(team.sum)
            sum.add(team.sum)
        }
        let crossings = teamFlows.map { flow in
            var flow = flow
            (flow.from, flow.to) = (teams[flow.from]?.domain ?? "", teams[flow.to]?.domain ?? "")
            return flow
        }
        domainFlows = Self.merged(crossings.filter { $0.from != $0.to })
    }

    /// Adds up the flows that have the same ends.
    private static func merged(_ flows: [SummedFlow]) -> [SummedFlow] {
        var places: [String: [String: Int]] = [:]
        var merged: [SummedFlow] = []
        for flow in flows {
            if let place = places[flow.from]?[flow.to] {
                merged[place].rate.add(flow.rate)
                if flow.needsAttention { merged[place].needsAttention = true }
            } else {
                places[flow.from, default: [:]][flow.to] = merged.count
                merged.append(flow)
            }
        }
        return merged
    }
}

extension Double? {
    /// Adds a rate that may be withheld. The sum stays nil until a rate is known.
    mutating func add(_ rate: Double?) {
        if let rate { self = (self ?? 0) + rate }
    }
}
