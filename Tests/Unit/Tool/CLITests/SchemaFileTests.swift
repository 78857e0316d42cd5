// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import Foundation
import Testing

@Suite("schema check and schema diff without a registry")
final class SchemaFileTests {
    private let folder = FileManager.default.temporaryDirectory.appending(path: "myelin-\(UUID().uuidString)")

    deinit { try? FileManager.default.removeItem(at: folder) }

    private func save(_ name: String, _ data: Data) throws -> String {
        let url = folder.appending(path: name)
        try FileManager.default.createDirectory(at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
        try data.write(to: url)
        return url.path
    }

    private func save(_ name: String, _ text: String) throws -> String { try save(name, Data(text.utf8)) }

    private static func record(_ fields: String..., name: String = "Order") -> String {
        "{\"type\": \"record\", \"name\": \"\(name)\", \"namespace\": \"shop\",\n\"fields\": [\(fields.joined(separator: ",\n"))]}"
    }

    private static let id = #"{"name": "id", "type": "long", "doc": "Größe"}"#
    private static let note = #"{"name": "note", "type": "string"}"#

    @Test("an incompatible change ends with status 1, and shows the difference, the reason and its path")
    func incompatible() async throws {
        let (old, new) = (
            try save("old.avsc", Self.record(Self.id)), try save("new.avsc", Self.record(Self.id, Self.note))
        )
        let run = await tool(["schema", "check", new, "--against", old])
        #expect(run.status == .failure)
        #expect(run.output.contains("+      \"name\": \"note\",\n"))
        #expect(run.output.contains("\(new) cannot read what \(old) wrote:\n  /fields/1: "), "\(run.output)")
        #expect(run.output.hasSuffix("is not compatible with \(old) at level BACKWARD\n"))
        #expect(await tool(["schema", "check", new, "--against", old, "--level", "Forward"]).status == .success)
    }

    @Test("only a transitive level compares with all files, and the tool says so")
    func transitive() async throws {
        let (first, second) = (
            try save("1.avsc", Self.record(Self.id)), try save("2.avsc", Self.record(Self.id, Self.note))
        )
        let arguments = ["schema", "check", second, "--against", first, second, "-o", "json"]
        let latest = await tool(arguments)
        #expect(latest.status == .success)
        #expect(latest.errors.contains("backward_transitive"))
        let all = await tool(arguments + ["--level", "backward-transitive"])
        #expect((all.json?["reasons"] as? [NSDictionary])?.map { $0["writer"] as? String } == [first])
    }

    @Test(
        "a file is the same schema however it was saved and named",
        arguments: [
            ("a.avsc", "\u{feff}", "\n", String.Encoding.utf8.rawValue),
            ("a.AVSC", "", "\r\n", String.Encoding.utf8.rawValue),
            ("a.json", "\u{feff}", "\r\n", String.Encoding.utf16LittleEndian.rawValue),
            ("a.proto", "\u{feff}", "\n", String.Encoding.utf16BigEndian.rawValue),
            ("a.txt", "\n\n", "\r\n", String.Encoding.utf8.rawValue),
        ])
    func forms(name: String, mark: String, lineEnd: String, encoding: UInt) async throws {
        let text = mark + Self.record(Self.id).replacingOccurrences(of: "\n", with: lineEnd)
        let path = try save(name, try #require(text.data(using: .init(rawValue: encoding))))
        let run = await tool(["schema", "diff", try save("clean.avsc", Self.record(Self.id)), path, "-o", "json"])
        #expect(run.json?["hasChanges"] as? Bool == false, "\(run.errors)")
    }

    @Test(
        "a file that is no schema ends with status 2 and the cause",
        arguments: [
            ("a.avsc", "", "is empty"), ("a.avsc", "{\"type\": \"record\",\n}", "line 2, column 1"),
            ("a.json", #"{"schema": "\"int\""}"#, "jq -r .schema"), ("a.txt", #"{"type": "string"}"#, "--type avro"),
            ("a.avsc", "{}\0", "not valid UTF-8 text"),
            ("a.proto", "import \"b.proto\"; message A { optional B b = 1; }", "--reference b.proto=FILE"),
        ])
    func invalid(name: String, text: String, cause: String) async throws {
        let run = await tool(["schema", "check", try save(name, text)])
        #expect(run.status == .usage)
        #expect(run.errors.contains(cause), "\(run.errors)")
    }

    @Test(
        "old and new schemas each read what they refer to from their own folder",
        arguments: [
            (
                "order.avsc", record(#"{"name": "price", "type": ["null", "Money"]}"#), "Money.avsc",
                record(#"{"name": "cents", "type": "TYPE"}"#, name: "Money"), "long", "string"
            ),
            (
                "order.json", #"{"type": "object", "properties": {"price": {"$ref": "parts/money.json"}}}"#,
                "parts/money.json", #"{"type": "TYPE"}"#, "integer", "string"
            ),
        ])
    func references(name: String, text: String, part: String, partText: String, before: String, after: String)
        async throws
    {
        let (old, new) = (try save("old/\(name)", text), try save("new/\(name)", text))
        let original = try save("old/\(part)", partText.replacingOccurrences(of: "TYPE", with: before))
        _ = try save("new/\(part)", partText.replacingOccurrences(of: "TYPE", with: after))
        let arguments = ["schema", "check", new, "--against", old]
        let changed = await tool(arguments)
        #expect(changed.status == .failure, "\(changed.errors)")
        let reference = name.hasSuffix("avsc") ? "shop.Money" : part
        #expect(await tool(arguments + ["--reference", "\(reference)=\(original)"]).status == .success)
    }

    @Test("imports of Protobuf are found below the folders of --include")
    func imports() async throws {
        _ = try save("lib/shop/money.proto", #"syntax = "proto3"; message Money { int64 cents = 1; }"#)
        let text = #"syntax = "proto3"; import "shop/money.proto"; message Order { Money price = 1; }"#
        let run = await tool(["schema", "check", "-", "-I", folder.appending(path: "lib").path], input: text)
        #expect(run.status == .success, "\(run.errors)")
    }
}
