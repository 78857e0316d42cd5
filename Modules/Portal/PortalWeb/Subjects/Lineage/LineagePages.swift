// SPDX-License-Identifier: Apache-2.0

internal import Metering
internal import PortalService
internal import Tenancy
internal import Text
internal import Usage

struct LineagePages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] { [.get(LineagePath.page(of: ":topic"), showLineage)] }

    private static let title = "Lineage"
    private static let nobody =
        "No producers or consumers yet. An application appears here within a minute or two of its first record."
    /// The most topics whose consumer groups a page looks up.
    private static let topicCountMax = 30
    private static let standardDepth: Int64 = 3
    private static let tableID = "connections"

    @Sendable private func showLineage(_ visit: Visit) async throws -> PageAnswer {
        let view = try await topicView(visit)
        let (topic, depthMax) = (view.topic, Int64(LineageService.lineageDepthMax))
        let depth =
            try visit.values.number("depth", unit: "", in: 1...depthMax, else: "has to be from 1 to \(depthMax)")
            ?? Self.standardDepth
        let walk: LineageWalk
        do {
            walk = try await self.walk(from: topic, depth: Int(depth), for: visit.account)
        } catch TenancyRefusal.forbidden {
            let words = "Only the teams that own or use this topic see where its records come from and go."
            return TopicPages(self).topicPage(.lineage, of: view, visit, Panel(title: Self.title, text: words))
        }
        guard !walk.isEmpty else {
            return TopicPages(self).topicPage(
                .lineage, of: view, visit, Panel(title: Self.title, text: Self.nobody + Self.scope(of: view)))
        }
        let here = href(LineagePath.page(of: topic.name), in: topic.environment)
        let flows = LineageFlows(walk, kinds: try await service.lineage.kinds(in: walk.lineage, for: visit.account))
        var map = FlowMap(
            flows.graph, id: "lineage", title: Self.title,
            moreHref: here.with("depth", depth == Self.standardDepth ? nil : depth).at(Self.tableID))
        map.alternative = walk.alternative
        map.summary =
            "Up to \(Wording.count(depth, "application")) away from this topic." + Self.scope(of: view)
            + (walk.lineage.isTruncated ? " There is more than can be listed." : "")
        map.note =
            "Figures and line widths cover \(walk.lineage.days.count) days · A still line is idle, or has no visible volume"
        if depth < depthMax, walk.lineage.links.contains(where: { abs($0.link.distance) == 2 * depth }) {
            map.link = PageLink("Follow it further", here.with("depth", depthMax))
        }
        var steps = Panel(title: "Producers and consumers", table: walk.table)
        steps.sectionID = Self.tableID
        if view.showsRecords, walk.pipeline.count > 1 {
            let path = href(CompletenessPath.pipeline, in: topic.environment).with(
                "topics", walk.pipeline.joined(separator: ","))
            steps.link = PageLink("Check completeness up to \(walk.pipeline[walk.pipeline.count - 1])", path)
        }
        return TopicPages(self).topicPage(.lineage, of: view, visit, Stack([map, steps]))
    }

    /// Explains the readers that an account outside the owning team does not see.
    private static func scope(of view: TopicView) -> String {
        view.role == nil ? " You see only the readers of your own teams. The team that owns the topic sees all." : ""
    }

    private func walk(from topic: OwnedTopic, depth: Int, for account: Account) async throws -> LineageWalk {
        let lineage = try await service.lineage.trace(of: topic.name, in: topic.environment, depth: depth, for: account)
        var groups: [String: [GroupStatus]] = [:]
        for edge in lineage.links.map(\.edge) where !edge.groups.isEmpty && groups[edge.topic] == nil {
            guard groups.count < Self.topicCountMax else { break }
            groups[edge.topic] = try await service.groups.list(ofTopic: edge.topic, in: topic.environment, for: account)
                .map(\.status)
        }
        return LineageWalk(lineage: lineage, groups: groups) { href($0, in: $1) }
    }
}
