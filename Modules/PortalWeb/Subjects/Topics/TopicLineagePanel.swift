// SPDX-License-Identifier: Apache-2.0

internal import Metering
internal import PortalService
internal import Tenancy
internal import Usage

extension PortalPages {
    /// The applications that write and read a topic; nil if the account may not see them.
    func lineagePanel(of view: TopicView, for account: Account) async -> Panel? {
        let lineage = await unlessSlow {
            try await service.lineage(of: view.topic.name, in: view.topic.environment, depth: 1, for: account)
        }
        let missing = view.showsRecords ? Panel(title: TopicLineage.title, text: "This cannot be told now.") : nil
        return lineage?.panel ?? missing
    }
}

extension TopicLineage {
    fileprivate static let title = "Who writes, who reads"

    fileprivate var panel: Panel {
        func byVolume(_ links: [SeenLink]) -> [SeenLink] {
            links.sorted { $0.traffic?.byteCount ?? 0 > $1.traffic?.byteCount ?? 0 }
        }
        let (producers, consumers) = (byVolume(producers), byVolume(consumers))
        guard !producers.isEmpty || !consumers.isEmpty else {
            return Panel(
                title: Self.title, text: "Nobody yet. A program appears here within a minute or two of its first event."
            )
        }
        let written = producers.reduce(0) { $0 + ($1.traffic?.recordCount ?? 0) }
        let rows = (producers + consumers).map { seen -> [TableView.Cell] in
            let verb = seen.edge.direction == .write ? "writes" : "reads"
            return [
                .init(seen.userName, note: verb + (seen.groups.map { " \($0)" } ?? "")),
                .init(seen.volume, note: seen.traffic.map { Words.count($0.recordCount, "event") }),
                .init(TimeText(seen.edge.lastSeen).ago),
            ]
        }
        return Panel(
            title: Self.title, text: isTruncated ? "There are more programs than can be listed." : nil,
            picture: LineagePicture(
                producers: producers.map(\.node),
                topic: .init(topic.name, ["\(Words.count(written, "event")) in \(days.count) days"]),
                consumers: consumers.map(\.node)),
            table: TableView(["Program", "In \(days.count) days", "Last seen"], rows: rows), isFolded: true)
    }
}

extension SeenLink {
    var userName: String {
        edge.isOneApplication ? edge.principal : edge.principal.isEmpty ? "unknown programs" : "programs without a key"
    }

    fileprivate var volume: String { traffic.map { Words.size($0.byteCount) } ?? "not known" }

    fileprivate var groups: String? {
        guard !edge.groups.isEmpty else { return nil }
        let others = edge.groups.count > 3 ? " and \(edge.groups.count - 3) more" : ""
        return
            "as \(edge.groups.count == 1 ? "group" : "groups") \(edge.groups.prefix(3).joined(separator: ", "))\(others)"
    }

    fileprivate var node: LineagePicture.Node {
        .init(userName, [groups, "\(volume), last seen \(TimeText(edge.lastSeen).ago)"].compactMap(\.self))
    }
}
