// SPDX-License-Identifier: Apache-2.0

import PortalService
import PortalWeb
import Testing

@Suite("how the map on Home folds")
struct MapFoldingTests {
    private let administrator = LineageViewer(teams: [], isPlatformAdmin: true)

    private func whole(teamCount: Int, usesPerTeam: Int = 6, domainCount: Int = 3) -> VisibleGraph {
        let company = MadeUpCompany(seed: 7, teamCount: teamCount, usesPerTeam: usesPerTeam, domainCount: domainCount)
        return VisibleGraph(company.graph, seenBy: administrator)
    }

    @Test("no company draws more than 40 nodes and 60 flows", arguments: [1, 5, 39, 41, 200], [0, 3, 80])
    func limits(teamCount: Int, domainCount: Int) {
        let company = MadeUpCompany(seed: 3, teamCount: teamCount, usesPerTeam: 12, domainCount: domainCount).graph
        let choices = [
            MapChoice(), MapChoice(view: .teams), MapChoice(focus: .team("team0")), MapChoice(focus: .domain("")),
        ]
        for viewer in [administrator, LineageViewer(teams: ["team0"])] {
            let visible = VisibleGraph(company, seenBy: viewer)
            for choice in choices {
                let map = FoldedMap(visible, for: viewer, choice)
                let drawn = map.graph.folded(moreHref: nil)
                #expect(drawn.nodes.count <= 40)
                #expect(drawn.flows.count <= 60)
                #expect(map.hues.count <= 5)
            }
        }
    }

    @Test("an administrator gets resources, teams or domains, whichever fit")
    func levels() {
        func level(_ graph: VisibleGraph) -> FoldedMap.Level { FoldedMap(graph, for: administrator, MapChoice()).level }
        #expect(level(whole(teamCount: 3)) == .resources)
        #expect(level(whole(teamCount: 30)) == .teams)
        #expect(level(whole(teamCount: 100)) == .domains)
        #expect(level(whole(teamCount: 100, domainCount: 0)) == .teams)
    }

    @Test("a member of a large company starts at the own team, which gets the first hue")
    func memberStart() {
        let viewer = LineageViewer(teams: ["team9"])
        let visible = VisibleGraph(MadeUpCompany(seed: 7, teamCount: 30, usesPerTeam: 16).graph, seenBy: viewer)
        let map = FoldedMap(visible, for: viewer, MapChoice())
        #expect(map.isPartial)
        #expect(Set(map.graph.nodes.filter { $0.kind != .team }.compactMap(\.team)) == ["team9"])
        #expect(map.hues.first == .team("team9"))
    }

    @Test("a warning passes to the team and the domain that fold it, and no rate is lost")
    func sums() {
        let visible = whole(teamCount: 100)
        let warned = Set(visible.nodes.filter(\.needsAttention).map { visible.teams[$0.team]?.domain ?? "" })
        let domains = FoldedMap(visible, for: administrator, MapChoice()).graph
        #expect(!warned.isEmpty)
        #expect(domains.nodes.count { $0.warning != nil } == warned.count)

        let troubled = Set(visible.nodes.filter(\.needsAttention).map(\.team))
        let teams = FoldedMap(visible, for: administrator, MapChoice(focus: .domain("Domain 1"))).graph
        for node in teams.nodes where node.kind == .team {
            #expect((node.warning != nil) == troubled.contains(node.name))
        }

        let crossing = visible.flows.filter {
            visible.teams[visible.nodes[$0.from].team]?.domain != visible.teams[visible.nodes[$0.to].team]?.domain
        }
        #expect(domains.flows.compactMap(\.volume).reduce(0, +) == crossing.compactMap(\.rate).reduce(0, +))
    }

    @Test("the pages of the table list every flow once")
    func table() {
        let visible = whole(teamCount: 20)
        let card = MapCard(visible, for: administrator, MapChoice(view: .table), isLive: true)
        let pages = stride(from: 0, to: visible.flows.count, by: 50).map { card.content(from: $0).html }
        #expect(pages.count > 1)
        #expect(pages.map { $0.ranges(of: "<tr").count - 1 }.reduce(0, +) == visible.flows.count)
        #expect(pages[0].contains("from=50"))
    }
}
