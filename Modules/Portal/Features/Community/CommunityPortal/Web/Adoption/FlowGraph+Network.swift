// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import PortalWeb
internal import Text

extension FlowGraph {
    /// A drawing has room for far fewer, so the smaller links need not even be sorted.
    private static let linkCountMax = 250

    /// The teams with their stages, and a flow from each team to those that read from it.
    ///
    /// - Parameter own: The viewer's teams.
    init(networkOf report: AdoptionReport, own: Set<String>) {
        let stages = Dictionary(uniqueKeysWithValues: report.standings.map { ($0.tenant, $0.stage) })
        let nodes = report.network.teams.map { team in
            let stage = stages[team] ?? .notStarted
            var node = Node(
                id: team, kind: .team, name: team, caption: "Stage \(stage.rawValue)", team: team,
                href: AdoptionPath.figure(.links).with("team", team))
            node.details = stage.words
            node.isFocus = own.contains(team)
            return node
        }
        let flows = report.network.links.prefix(Self.linkCountMax).map { link in
            var flow = Flow(
                from: link.from, to: link.to, volume: Double(link.byteCount),
                caption: Wording.decimalBytes(link.byteCount))
            flow.isCurrent = false
            return flow
        }
        self.init(nodes: nodes, flows: flows)
    }
}
