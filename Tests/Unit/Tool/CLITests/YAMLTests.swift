// SPDX-License-Identifier: Apache-2.0

import Foundation
import Text
import TextFiles
import Testing
import Yams

@Suite("YAML files")
struct YAMLTests {
    /// The document in one line, without quotes.
    private func read(_ text: String) throws -> String {
        func line(_ node: Node) -> String {
            switch node {
            case .mapping(let pairs): "{\(pairs.map { "\(line($0.key)): \(line($0.value))" }.joined(separator: ", "))}"
            case .sequence(let items): "[\(items.map(line).joined(separator: ", "))]"
            default: node.scalar?.string ?? "?"
            }
        }
        let path = FileManager.default.temporaryDirectory.appending(path: "myelin-\(UUID().uuidString).yaml")
        try Data(text.utf8).write(to: path)
        defer { try? FileManager.default.removeItem(at: path) }
        return try TextFile(path: path.path).yaml().map(line) ?? ""
    }

    /// Anchors `a1` and so on, each of which refers to the one before it.
    private static func chain(_ count: Int, first: String, _ next: (String) -> String) -> String {
        "a0: &a0 \(first)\n" + (1...count).map { "a\($0): &a\($0) \(next("*a\($0 - 1)"))\n" }.joined()
    }

    @Test(
        "aliases and merges are resolved, and other asterisks stay",
        arguments: [
            ("a: &x [1, 2]\nb: *x", "{a: [1, 2], b: [1, 2]}"), ("[&x 1, *x, &x 2, *x]", "[1, 1, 2, 2]"),
            (
                "[&x {a: 1, b: 1}, &y {b: 2, c: 2}, {<<: [*x, *y], a: 3}]",
                "[{a: 1, b: 1}, {b: 2, c: 2}, {a: 3, b: 1, c: 2}]"
            ),
            ("a*: shop.*  # *x\nb: '*x'\nc: \"*\"\nd: |-\n  *x\n", "{a*: shop.*, b: *x, c: *, d: *x}"),
            ("'<<': 1", "{<<: 1}"), ("---\n# nothing\n---\na: 1\n---\n", "{a: 1}"), ("", ""),
        ])
    func resolved(text: String, meaning: String) throws { #expect(try read(text) == meaning) }

    @Test(
        "a number is written so that YAML 1.1 reads it as a number too",
        arguments: [
            ("0.00001", "1.0e-05"), ("-1E30", "-1.0e+30"), ("2.5e-7", "2.5e-07"), ("1.5", "1.5"), ("7", "7"),
            ("1.00000000000000000001E30", "1.00000000000000000001e+30"),
        ])
    func numbers(text: String, written: String) throws {
        #expect(try JSONValue.array([.number(text)]).yaml() == "- \(written)\n")
    }

    @Test("merges of merges are each resolved once")
    func merges() throws {
        #expect(try read(Self.chain(60, first: "{x: 1}") { "{<<: [\($0), \($0)]}" }).hasSuffix("a60: {x: 1}}"))
    }

    @Test("what would cost the parser far more than its size is refused, and its harmless relatives are read")
    func costly() throws {
        func refusal(_ text: String) throws -> String {
            try #require(throws: InputError.self) { try read(text) }.message
        }
        // Sorting these repeated keys would take 2^60 comparisons.
        let nest = String(repeating: "[", count: 60) + String(repeating: "]", count: 60)
        let keys: [String] = [1, 1, 2, 2].map { (number: Int) in "[\(nest), \(number)]" }
        #expect(try refusal("{\(keys.joined(separator: ", "))}") == "a key has to be a text")
        #expect(try refusal(keys.map { "? \($0)\n" }.joined()) == "a key has to be a text")
        #expect(try read("a: '{[b]: 1}'\nc: [[d], {e: [f]}]") == "{a: {[b]: 1}, c: [[d], {e: [f]}]}")

        let prefix = String(repeating: "x", count: 257)
        #expect(try refusal("%TAG !t! \(prefix)\n---\na: !t!b c").contains("%TAG has more than 256 bytes"))
        #expect(try read("%TAG !t! \(prefix.dropLast())\n---\na: !t!b c") == "{a: c}")

        let tags = (0...100).map { "%TAG !t\($0)! p\n" }
        #expect(try refusal(tags.joined() + "---\na: c").contains("has more than 100 %TAG directives"))
        #expect(try read(tags.dropLast().joined() + "---\na: c") == "{a: c}")

        let anchors = (1...90).map { "&a\($0) [" }.joined()
        let entries = String(repeating: "{k: 1},", count: 12_000)
        #expect(try refusal(anchors + entries + String(repeating: "]", count: 90)).hasPrefix("anchors hold over"))
    }

    @Test(
        "what is too large, too deep or wrong is refused with its line",
        arguments: [
            (chain(60, first: "x") { "[\($0), \($0)]" }, 20, "aliases repeat more than 32 MiB"),
            (chain(60, first: "x") { "[\($0), \($0)]" } + "? *a60\n: as a key", 20, "aliases repeat more than 32 MiB"),
            (chain(200, first: "x") { "[\($0)]" }, 100, "nested more than 100 deep"),
            (String(repeating: "[", count: 101) + String(repeating: "]", count: 101), 1, "nested more than 100 deep"),
            ("a: 1\nb: &x [*x]", 2, "'*x' is an alias"), ("a: 1\n<<: text", 2, "'<<' takes a mapping"),
            ("&x a: 1\n*x : 2", 2, "'a' stands here twice"), ("a: 1\n[b]: 2", 2, "a key has to be a text"),
            ("a: 1\n---\nb: 2", 3, "a second YAML document"), ("a: 1\nb: \u{1}", 2, "control characters"),
        ])
    func refused(text: String, line: Int, cause: String) throws {
        let error = try #require(throws: InputError.self) { try read(text) }
        #expect(error.line == line)
        #expect(error.message.contains(cause), "\(error)")
    }
}
