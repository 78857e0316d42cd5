// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Text

/// The tab Cluster links.
extension ClusterPages {
    private typealias Cell = TableView.Cell

    @Sendable func showLinks(_ visit: Visit) async throws -> PageAnswer {
        let links = try service.clusters.links(in: visit.environment, for: visit.account)
        let guide = PageLink("Open the guide", PagePath.manual(file: "guides/cluster-linking.html"))
        var parts: [(any PageContent)?] = []
        if !links.isCurrent {
            parts.append(
                Callout("The cluster has not listed its links. Any below are those that were last seen.", .warning))
        } else if links.incoming.isEmpty, links.outgoing.isEmpty {
            let text =
                "A link mirrors the topics of another Myelin or Kafka cluster, for disaster recovery, a migration or readers in another region."
            parts.append(EmptyState(.move, "No cluster links", text: text, action: guide))
        }
        if let table = incomingTable(links) {
            let status = CodeBlock(try commands(visit).aimed("myelin link status"))
            parts.append(Panel("Links into this cluster", link: guide, [table, status]))
        }
        parts.append(outgoingTable(links).map { Panel("Links from this cluster", [$0]) })
        return try await page(at: .clusterLinks, visit, [Refreshing(id: "links", from: visit.address, Stack(parts))])
    }

    private func incomingTable(_ links: ClusterLinks) -> TableView? {
        let rows = links.incoming.map { link -> [Cell] in
            let state =
                if !links.isCurrent {
                    Tag("Unknown")
                } else if link.isPaused {
                    Tag("Paused", .warning)
                } else if link.stoppedCount > 0 {
                    Tag("\(Wording.count(link.stoppedCount, "mirror")) stopped", .bad)
                } else {
                    Tag("Active", .good)
                }
            // A link that is not replicating cannot see the records that the source has received since.
            let lag = link.isPaused || link.stoppedCount > 0 ? nil : link.lagMilliseconds
            return [
                Cell(link.name), Cell(link.source), Cell("", note: link.trouble, tags: [state]),
                Cell(Wording.grouped(link.mirrorCount)),
                Cell(lag.map { $0 < 1_000 ? "under a second" : Wording.duration(milliseconds: $0) } ?? "–"),
                link.lastDrill.map {
                    Cell("\($0.hasPassed ? "Passed" : "Failed") \(TimeText($0.at).ago)", isWarning: !$0.hasPassed)
                } ?? Cell("Never"),
            ]
        }
        let columns: [TableView.Column] = [
            .text("Link"), .text("Source"), .text("State"), .figure("Mirrors"), .figure("Worst lag"),
            .text("Last drill"),
        ]
        return TableView(columns: columns, rows: rows)
    }

    private func outgoingTable(_ links: ClusterLinks) -> TableView? {
        let rows = links.outgoing.map { link -> [Cell] in
            [
                Cell(link.name, note: link.trouble, isWarning: link.trouble != nil), Cell(link.target),
                Cell(link.region.isEmpty ? "–" : link.region), Cell(Wording.grouped(link.mirrorCount)),
            ]
        }
        return TableView(columns: [.text("Link"), .text("Target"), .text("Region"), .figure("Mirrors")], rows: rows)
    }
}
