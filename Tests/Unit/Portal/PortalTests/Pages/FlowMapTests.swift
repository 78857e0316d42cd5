// SPDX-License-Identifier: Apache-2.0

import PortalWeb
import Primitives
import Testing

@Suite("the map of flows")
struct FlowMapTests {
    /// A name that begins with `t` is a topic, and any other an application.
    private func graph(_ flows: [(from: String, to: String, volume: Double?)], late: Set<String> = []) -> FlowGraph {
        let nodes = flows.flatMap { [$0.from, $0.to] }.map { name in
            var node = FlowGraph.Node(id: name, kind: name.hasPrefix("t") ? .topic : .application, name: name)
            node.isFocus = name == "topic"
            node.warning = late.contains(name) ? "4 hours behind" : nil
            return node
        }
        return FlowGraph(nodes: nodes, flows: flows.map { .init(from: $0.from, to: $0.to, volume: $0.volume) })
    }

    private func html(_ graph: FlowGraph) -> String {
        FlowMap(graph, id: "map", title: "Flows", moreHref: PagePath("table")).html
    }

    /// The text between each `start` and the next `end`.
    private func parts(of html: String, from start: String, to end: Character) -> [String] {
        html.split(separator: start).dropFirst().map { String($0.prefix { $0 != end }) }
    }

    @Test("a topic with five readers and a chain behind one of them has every reader in both drawings")
    func smallGraph() {
        let readers = ["billing", "fraud", "mail", "stock", "vat"]
        let page = html(graph(readers.map { ("topic", $0, 1) } + [("billing", "totals", 1), ("totals", "board", 1)]))
        for name in readers + ["board"] { #expect(page.ranges(of: ">\(name)</text>").count == 2) }
        #expect(!page.contains(" more<"))
    }

    @Test("nothing moves while rates, captions and warnings change", arguments: 0..<5 as Range<UInt64>)
    func stability(seed: UInt64) {
        var entropy = Entropy(seed: seed)
        let ends = (0..<18).map { _ in ("t\(entropy.index(below: 6))", "a\(entropy.index(below: 6))") }
        let geometries = (0..<2).map { _ in
            let flows = ends.enumerated().map { index, ends in
                let (from, to) = index % 3 == 0 ? (ends.1, ends.0) : ends
                return (from: from, to: to, volume: Double(entropy.index(below: 1_000)) as Double?)
            }
            let plain = graph(flows.shuffled(using: &entropy), late: ["a\(entropy.index(below: 6))"])
            let nodes = plain.nodes.map { node in
                var node = node
                node.caption = String(repeating: "9", count: entropy.index(below: 40))
                return node
            }
            let page = html(FlowGraph(nodes: nodes, flows: plain.flows))
            return parts(of: page, from: "<a transform=\"", to: "\"") + parts(of: page, from: "<defs><path ", to: ">")
        }
        #expect(geometries[0].count > 20)
        #expect(geometries[0] == geometries[1])
    }

    @Test(
        "a flow has a pulse on each of its fibres, and an idle or withheld one has none",
        arguments: [(100, 5), (30, 3), (10, 2), (0.01, 1), (0, 0), (nil, 0)] as [(Double?, Int)])
    func fibres(volume: Double?, pulseCount: Int) {
        let page = html(graph([("topic", "a", 100), ("topic", "b", volume)]))
        #expect(page.ranges(of: "<g><use href=\"#map-a-1\"").count == pulseCount)
        #expect(page.contains("<use href=\"#map-a-1\" stroke-width="))
    }

    @Test("a large graph keeps its focus, its warnings and its largest flows, and says how many nodes it folds")
    func folding() throws {
        let readers = (0..<500).map { (from: "topic", to: "r\($0)", volume: Double($0) as Double?) }
        let writers = (0..<100).map { (from: "w\($0)", to: "topic", volume: 1 as Double?) }
        let folded = graph(readers + writers, late: ["r0"]).folded(moreHref: PagePath("table"))
        #expect(folded.nodes.count == FlowGraph.nodeCountMax)
        #expect(
            Set(folded.nodes.filter { $0.kind != .more }.map(\.id))
                == Set(["topic", "r0"] + (464..<500).map { "r\($0)" }))
        let folds = folded.nodes.filter { $0.kind == .more }
        #expect(Set(folds.map(\.name)) == ["100 more", "463 more"])
        #expect(folds.allSatisfy { $0.href == PagePath("table") && $0.warning == nil })
        let sources = try #require(folds.first { $0.name == "100 more" })
        #expect(folded.flows.filter { $0.from == sources.id }.map(\.volume) == [100])
    }

    @Test("a warning passes to the node that folds it")
    func foldedWarning() {
        let names = (0..<50).map { "r\($0)" }
        let folded = graph(names.map { ("topic", $0, 1) }, late: Set(names)).folded(moreHref: nil)
        #expect(folded.nodes.filter { $0.kind == .more }.map(\.warning) == ["13 warnings"])
    }

    @Test("a dense graph keeps a flow of every node, and says how many flows only the table has")
    func denseGraph() {
        let dense = graph((0..<10).flatMap { from in (0..<10).map { ("t\(from)", "a\($0)", Double(from * $0)) } })
        let folded = dense.folded(moreHref: nil)
        #expect(folded.flows.count == FlowGraph.flowCountMax)
        #expect(Set(folded.flows.flatMap { [$0.from, $0.to] }).count == 20)
        #expect(html(dense).contains("<a href=\"/table\">40 smaller flows in the table</a>"))
    }

    @Test("a caption that is too long loses its last parts whole")
    func caption() {
        let node = FlowGraph.Node(
            id: "t", kind: .topic, name: "t", caption: "3,712/s · personal · deprecated since January")
        #expect(html(FlowGraph(nodes: [node], flows: [])).ranges(of: ">3,712/s · personal</text>").count == 2)
    }

    @Test("a long name keeps both its ends, and is whole on hover")
    func shortening() {
        let name = "till." + String(repeating: "x", count: 200) + ".v2"
        let page = html(graph([("a", name, 1)]))
        let shown = parts(of: page, from: "\">till.", to: "<")
        #expect(shown.count == 2 && shown.allSatisfy { $0.count < 30 && $0.contains("…") && $0.hasSuffix(".v2") })
        #expect(page.contains("<title>Topic \(name)"))
    }

    @Test("users' text stays text")
    func escaping() {
        let markup = "<script>\"&"
        var node = FlowGraph.Node(id: markup, kind: .topic, name: markup, caption: markup, team: markup)
        node.details = markup
        let page = html(FlowGraph(nodes: [node], flows: [.init(from: markup, to: markup, volume: 1, caption: markup)]))
        #expect(page.contains(">&lt;script&gt;&quot;&amp;</text>"))
        #expect(!page.contains("<script"))
    }
}
