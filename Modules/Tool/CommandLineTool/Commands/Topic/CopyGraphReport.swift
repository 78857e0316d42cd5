// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import Settings
import Text

/// All places that have records of a topic, as a tree.
struct CopyGraphReport: Report {
    let graph: Admin.CopyGraphResponse

    var document: JSONValue {
        let edges = graph.edges.map { edge -> JSONValue in
            [
                "from": .integer(edge.from), "to": .integer(edge.to), "kind": .string(edge.kind),
                "isPossible": .boolean(edge.isPossible),
            ]
        }
        return ["nodes": .array(graph.nodes.map(\.document)), "edges": .array(edges)]
    }

    func lines(on terminal: Terminal) -> [String] {
        var table = Table([.text("PLACE"), .text("HOW"), .text("CLUSTER"), .text("REGION"), .text("PROTECTION")])
        let edges = graph.edges.filter { [$0.from, $0.to].allSatisfy { graph.nodes.indices.contains(Int($0)) } }
        func add(_ position: Int32, depth: Int, how: String) {
            let node = graph.nodes[Int(position)]
            table.add([
                Cell(String(repeating: "  ", count: min(depth, Self.depthMax)) + node.title), Cell(how),
                Cell(node.location), Cell(node.region.isEmpty ? "-" : node.region),
                Cell(node.hasProtection ? node.protection.summary ?? "none" : "-"),
            ])
        }
        for edge in edges where edge.to == 0 { add(edge.from, depth: 0, how: "origin (\(edge.kind))") }
        let below = Dictionary(grouping: edges, by: \.from)
        var seen: Set<Int32> = []
        var open: [(position: Int32, depth: Int, how: String)] = graph.nodes.isEmpty ? [] : [(0, 0, "-")]
        while let (position, depth, how) = open.popLast() {
            guard seen.insert(position).inserted else { continue }
            add(position, depth: depth, how: how)
            open += (below[position] ?? []).reversed().map { edge in
                let doubt = edge.isPossible ? ", possibly" : graph.nodes[Int(edge.to)].isFormer ? ", formerly" : ""
                let kind = graph.nodes[Int(edge.to)].kind
                return (edge.to, depth + 1, (["table", "sink"].contains(kind) ? kind : edge.kind) + doubt)
            }
        }
        return .sections(table.lines(on: terminal), graph.nodes.map(\.problem).filter { !$0.isEmpty }.asWarnings)
    }

    /// Deeper places are not indented any further.
    private static let depthMax = 8
}

extension Admin.CopyNode {
    fileprivate var title: String {
        let shown = name.isEmpty ? "(hidden)" : name
        return switch kind {
        case "tier": "tiered storage of \(shown)"
        case "relay": "replication objects of \(shown)"
        case "deleted": "\(shown) (deleted, can be restored)"
        case "absent": "\(shown) (does not exist)"
        default: shown
        }
    }

    fileprivate var location: String {
        guard kind != "sink" else { return "another system" }
        guard isRemote, kind != "table" else { return isRemote ? "the lake" : "this one" }
        return (cluster.isEmpty ? "another" : cluster) + (link.isEmpty ? "" : " (link \(link))")
    }

    fileprivate var document: JSONValue {
        [
            "kind": .string(kind), "name": .unlessEmpty(name), "isRemote": .boolean(isRemote),
            "clusterId": .unlessEmpty(cluster), "link": .unlessEmpty(link), "region": .unlessEmpty(region),
            "isOrigin": .boolean(isOrigin), "protection": hasProtection ? protection.document : .null,
            "problem": .unlessEmpty(problem), "isFormer": .boolean(isFormer),
        ]
    }
}

extension Admin.TopicProtection {
    /// nil if the caller may not see the topic's settings.
    init?(of topic: Admin.TopicDescription) {
        guard !topic.configs.isEmpty else { return nil }
        func value(_ name: String) -> String { topic.configs.first { $0.name == name }?.value ?? "" }
        self.init()
        (classification, erasureSubject) = (value(Protection.classificationName), value(Protection.subjectName))
        maskedFields = Protection(maskedFields: [value(Protection.maskedFieldsName)]).maskedFields
        residency = value(Residency.settingName)
    }

    /// Such as `personal; masks card; subject key; in eu-*`; nil if nothing is set.
    var summary: String? {
        let parts = [
            ("", classification), ("masks ", maskedFields.joined(separator: ", ")), ("subject ", erasureSubject),
            ("in ", residency),
        ].filter { !$0.1.isEmpty }
        return parts.isEmpty ? nil : parts.map { $0 + $1 }.joined(separator: "; ")
    }

    var document: JSONValue {
        [
            "classification": .unlessEmpty(classification), "maskedFields": .strings(maskedFields),
            "erasureSubject": .unlessEmpty(erasureSubject), "residency": .unlessEmpty(residency),
        ]
    }
}
