// SPDX-License-Identifier: Apache-2.0

import PortalWeb
import Testing

@Suite("the pictures of the pages")
struct PictureTests {
    private static let markup = "</text><script>\"&"
    private static let escaped = "&lt;/text&gt;&lt;script&gt;&quot;&amp;"

    private func picture(producers: Int, consumers: Int) -> LineagePicture {
        LineagePicture(
            producers: (0..<producers).map { .init("w\($0)") }, topic: .init("orders"),
            consumers: (0..<consumers).map { .init("r\($0)") })
    }

    @Test("the boxes of a lineage lie inside it and apart", arguments: [0, 1, 5, 6, 1_000], [0, 2, 1_000])
    func boxes(producers: Int, consumers: Int) {
        let most = LineagePicture.sideCountMax
        for drawing in picture(producers: producers, consumers: consumers).drawings {
            #expect(drawing.boxes.count == min(producers, most) + 1 + min(consumers, most))
            expectBoxesInsideAndApart(in: drawing)
        }
    }

    @Test(
        "a tree of any shape is bounded, and draws the node that needs attention", arguments: [1, 4, 500],
        [1, 2, 1_000])
    func tree(count: Int, fanOut: Int) {
        var tree = (0..<count).map { (node: LineagePicture.Node("t\($0)"), parent: $0 == 0 ? nil : ($0 - 1) / fanOut) }
        let late = min(count - 1, fanOut + 1)
        tree[late].node.isLate = true
        for drawing in LineagePicture(tree: tree, alternative: "").drawings {
            #expect(drawing.boxes.count <= 11)
            #expect(drawing.boxes.contains { $0.lines[0].words == "t\(late)" })
            expectBoxesInsideAndApart(in: drawing)
        }
    }

    private func expectBoxesInsideAndApart(in drawing: LineagePicture.Drawing) {
        for (index, box) in drawing.boxes.enumerated() {
            let (across, down) = (box.x..<box.x + box.width, box.y..<box.y + box.height)
            #expect(box.x >= 0 && across.upperBound <= drawing.width)
            #expect(box.y >= 0 && down.upperBound <= drawing.height)
            for other in drawing.boxes[..<index] {
                let isBeside = !across.overlaps(other.x..<other.x + other.width)
                #expect(isBeside || !down.overlaps(other.y..<other.y + other.height))
            }
        }
    }

    @Test("a lineage says how many applications it leaves out")
    func omission() {
        #expect(
            picture(producers: 0, consumers: 1_004).alternative
                == "orders is written by nobody, and read by r0, r1, r2, r3, 1,000 more.")
    }

    @Test("a long name keeps both its ends")
    func shortening() {
        let name = "shop." + String(repeating: "x", count: 200) + ".v2"
        let words = LineagePicture(producers: [], topic: .init(name), consumers: []).drawings[0].boxes[0].lines[0].words
        #expect(words.count == 28 && words.hasPrefix("shop.") && words.hasSuffix(".v2"))
    }

    @Test("text of people stays text in SVG")
    func escaping() throws {
        let node = LineagePicture.Node(Self.markup, [Self.markup])
        let picture = LineagePicture(producers: [node], topic: node, consumers: [node])
        let svg = try Template.named("lineage").render(picture)
        #expect(svg.contains(">\(Self.escaped)</text>") && svg.contains("aria-label=\"\(Self.escaped)"))
        #expect(!svg.contains("<script"))
    }
}
