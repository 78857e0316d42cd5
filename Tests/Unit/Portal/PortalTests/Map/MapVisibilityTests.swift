// SPDX-License-Identifier: Apache-2.0

import PortalService
import PortalWeb
import Testing

@Suite("what the map on Home reveals")
struct MapVisibilityTests {
    private static let seeds: Range<UInt64> = 0..<150

    /// Every tenth viewer has no team, and every third has two.
    private func scene(_ seed: UInt64) -> (company: MadeUpCompany, viewer: LineageViewer) {
        let company = MadeUpCompany(seed: seed, teamCount: 3 + Int(seed % 7), usesPerTeam: 3 + Int(seed % 4))
        return (company, LineageViewer(teams: Set(company.teams.prefix(seed % 10 == 0 ? 0 : seed % 3 == 0 ? 2 : 1))))
    }

    @Test("changing all that a viewer may not see changes neither the graph nor any view of it", arguments: seeds)
    func nonInterference(seed: UInt64) {
        let (company, viewer) = scene(seed)
        var changed = company
        changed.changeSecrets(keptFrom: viewer.teams)
        let before = VisibleGraph(company.graph, seenBy: viewer)
        let after = VisibleGraph(changed.graph, seenBy: viewer)
        #expect(before == after)

        let administrator = LineageViewer(teams: [], isPlatformAdmin: true)
        #expect(
            VisibleGraph(company.graph, seenBy: administrator) != VisibleGraph(changed.graph, seenBy: administrator))

        // The HTML has the sums, the hues, the order and the widths of the lines.
        let choices = [
            MapChoice(), MapChoice(view: .teams), MapChoice(view: .table), MapChoice(focus: .team("team2")),
            MapChoice(focus: .domain("Domain 1")), MapChoice(view: .table, focus: .domain("")),
            MapChoice(view: .resources),
        ]
        let pages = [before, after].map {
            MapCard($0, for: viewer, choices[Int(seed / 10) % choices.count], isLive: true).content().html
        }
        #expect(pages[0] == pages[1])
    }

    @Test("the map has exactly the edges and the volumes of the viewer's lineages", arguments: seeds)
    func unionOfLineages(seed: UInt64) {
        var (company, viewer) = scene(seed)
        // The application of a derived topic would be one node with its output.
        company.catalogue.applications = company.catalogue.applications.filter { $0.value != .derived }
        let lineages = company.lineages(seenBy: viewer.teams)
        let graph = VisibleGraph(company.graph, seenBy: viewer)
        var shown = MadeUpCompany.Lineages(tracedTopics: lineages.tracedTopics)
        for flow in graph.flows {
            let (from, to) = (graph.nodes[flow.from], graph.nodes[flow.to])
            guard to.kind != .table else {
                #expect(lineages.tracedTopics.contains(from.name))
                continue
            }
            let key = MadeUpCompany.Key(
                topic: from.topic ?? to.name, user: from.topic == nil ? from.name : to.name, isWrite: from.topic == nil)
            shown.edges.insert(key)
            if let rate = flow.rate {
                shown.volumes.insert(key)
                #expect(rate == company.uses[key]?.rate)
            }
        }
        #expect(shown == lineages)
        let connected = Set(graph.flows.flatMap { [$0.from, $0.to] })
        for (index, node) in graph.nodes.enumerated() where !connected.contains(index) {
            #expect(node.kind == .product || viewer.teams.contains(node.team))
            #expect(node.rate == nil)
        }
    }

    @Test("a person's own access to a topic shows what is upstream of it")
    func personalAccess() throws {
        var company = MadeUpCompany(seed: 1, teamCount: 4, usesPerTeam: 6)
        let written = try #require(company.uses.filter { $0.key.isWrite }.keys.map(\.topic).min())
        company.catalogue.grants["person:ann@example.com"] = [written]
        let viewer = LineageViewer(teams: [])
        #expect(VisibleGraph(company.graph, seenBy: viewer, party: "person:ben@example.com").flows.isEmpty)
        let graph = VisibleGraph(company.graph, seenBy: viewer, party: "person:ann@example.com")
        #expect(graph.flows.contains { graph.nodes[$0.to].name == written })
    }
}
