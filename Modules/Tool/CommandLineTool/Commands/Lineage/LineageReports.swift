// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import Text

private let truncation = ["The graph is too large for one answer, so its farthest parts are left out."].asWarnings

extension LineageBody: Tabular {
    /// Many clients share these names, so what one of them reads says nothing about what another writes.
    private static let crowds = ["application:ANONYMOUS", "application:(unknown)"]

    func lines(on terminal: Terminal) -> [String] {
        let sources = tree("UPSTREAM", near: \.to, far: \.from).section(on: terminal)
        let sinks = tree("DOWNSTREAM", near: \.from, far: \.to).section(on: terminal)
        return .sections(
            ["\(topic.printable), as seen from \(from) to \(to)"],
            sources.isEmpty ? ["no client was seen writing it"] : sources,
            sinks.isEmpty ? ["no client was seen reading it"] : sinks,
            (copies ?? []).map { "records of \($0.from) were copied to \($0.to)".printable },
            graph.isTruncated ? truncation : [])
    }

    private func systems(beyond edge: LineageArrow) -> [LineageSystem] {
        (graph.systems ?? []).filter {
            ["topic:\($0.topic)", "application:\($0.application)"]
                == ($0.isSink ? [edge.from, edge.to] : [edge.to, edge.from])
        }
    }

    /// Follows the edges from their `near` to their `far` end. A node that is reached again is not followed again.
    private func tree(_ title: String, near: KeyPath<LineageArrow, String>, far: KeyPath<LineageArrow, String>) -> Table
    {
        var table = Table([.text(title), .text("GROUPS"), .number("RECORDS"), .number("BYTES"), .number("LAST SEEN")])
        let nodes = Dictionary(graph.nodes.map { ($0.id, $0) }) { first, _ in first }
        let edges = Dictionary(grouping: graph.edges) { $0[keyPath: near] }
        var followed: Set<String> = []

        func add(branchesOf id: String, indentation: String) {
            followed.insert(id)
            let branches = (edges[id] ?? []).filter {
                nodes[id]?.kind != .application || systems(beyond: $0).allSatisfy(\.isSink)
            }
            for (index, edge) in branches.enumerated() {
                guard let node = nodes[edge[keyPath: far]] else { continue }
                let (isLast, isRepeated) = (index == branches.count - 1, followed.contains(node.id))
                let place = node.environment.map { " in \($0)" } ?? ""
                let name =
                    "\(node.kind == .application ? "app" : node.kind.rawValue) \(node.name)\(place)\(isRepeated ? " (above)" : "")"
                table.add([
                    "\(indentation)\(isLast ? "└─" : "├─") \(name)", Cell(edge.groups.joined(separator: ", ")),
                    Cell(edge.records.map { Wording.grouped($0) } ?? "-"), Cell(edge.bytes.map(Wording.bytes) ?? "-"),
                    Cell(ago: edge.lastSeen),
                ])
                let deeper = indentation + (isLast ? "   " : "│  ")
                let systems = self.systems(beyond: edge).filter { _ in node.kind == .application }
                // What a source connector writes comes from no topic.
                let leadsOn =
                    !isRepeated && edges[node.id] != nil && !Self.crowds.contains(node.id)
                    && systems.allSatisfy(\.isSink)
                for (number, system) in systems.enumerated() {
                    let branch = leadsOn || number < systems.count - 1 ? "├─" : "└─"
                    table.add(["\(deeper)\(branch) \(system.title), by \(system.connector)", "", "", "", ""])
                }
                if leadsOn { add(branchesOf: node.id, indentation: deeper) }
            }
        }
        if let middle = graph.nodes.first { add(branchesOf: middle.id, indentation: "") }
        return table
    }
}

extension AffectedConsumer: TableRow {
    static let columns: [Column] = [.text("GETS NO DATA"), .text("READS"), .number("HOPS"), .number("LAST SEEN")]
    var cells: [Cell] {
        [
            Cell(application), Cell(reads + (environment.map { " in \($0)" } ?? "")), Cell(count: Int64(hops)),
            Cell(ago: lastSeen),
        ]
    }
}

extension AffectedTopic: TableRow {
    static let columns: [Column] = [.text("RUNS DRY"), .text("WRITTEN BY"), .number("HOPS"), .number("LAST SEEN")]
    var cells: [Cell] {
        [
            Cell(name + (environment.map { " in \($0)" } ?? "")), Cell(writtenBy), Cell(count: Int64(hops)),
            Cell(ago: lastSeen),
        ]
    }
}

extension AffectedTenant: TableRow {
    static let columns: [Column] = [.text("TENANT TO NOTIFY"), .text("CONTACT")]
    var cells: [Cell] { [Cell(name), Cell(contact)] }
}

extension ImpactBody: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        guard !producers.isEmpty || !consumers.isEmpty || table != nil else {
            return ["no client was seen using \(topic.printable)"]
        }
        let writers = Table(
            [.text("CANNOT WRITE"), .number("LAST SEEN")],
            producers.map { [Cell($0.application), Cell(ago: $0.lastSeen)] })
        return .sections(
            ["If \(topic.printable) is deleted:"], writers.section(on: terminal), consumers.lines(on: terminal),
            topics.lines(on: terminal), table.map { ["its table \($0) is deleted too"] } ?? [],
            tenants.lines(on: terminal), isTruncated ? truncation : [])
    }
}
