// SPDX-License-Identifier: Apache-2.0

import Primitives
import RegistryClient
import SchemaRegistry
import Testing
import Text

@Suite("dumps of registries, and what an import makes of them")
struct SchemaImportTests {
    private static func version(
        _ subject: SubjectName, _ number: Int32, id: Int32, _ text: String = #""int""#, uses: [SchemaReference] = [],
        isDeleted: Bool = false
    ) -> SchemaVersion {
        SchemaVersion(
            VersionKey(subject, number), id: SchemaID(id), SchemaDefinition(.avro, text, references: uses),
            isDeleted: isDeleted)
    }

    private func dump(_ versions: SchemaVersion...) -> RegistryDump {
        var dump = RegistryDump()
        dump.versions = versions
        return dump
    }

    private static let records: [RegistryRecord] = [
        .version(version("a", 1, id: 7, #"{"type": "int", "doc": "} \" {"}"#)), .version(version("b", 1, id: 8)),
        .versionRemoved(VersionKey("b", 1)), .subjectDeleted("a", upTo: 1), .config("a", SubjectConfig(level: .full)),
        .mode("a", .readOnly), .mode("a", nil),
    ]

    @Test(
        "a console's dump of the topic is replayed, whatever stands between keys and values",
        arguments: [("\t", "null"), ("-", "null"), (":", ""), ("\n", "NULL")])
    func console(separator: String, null: String) throws {
        let lines = Self.records.map { "CreateTime:1\t" + $0.key.text + separator + ($0.value?.text ?? null) }
        let dump = try RegistryDump(parsing: lines.joined(separator: "\n") + "\nProcessed a total of 7 messages\n")
        #expect(dump.versions.map { "\($0.subject) \($0.id) \($0.isDeleted)" } == ["a 7 true"])
        #expect(dump.configs == ["a": SubjectConfig(level: .full)])
        #expect(dump.modes.isEmpty)
        #expect(try RegistryDump(parsing: dump.json.indentedText).json == dump.json)
    }

    @Test("a dump without keys, or one that is cut off, is refused with its line")
    func flawed() {
        let lines = Self.records.prefix(2).map { $0.key.text + "\t" + ($0.value?.text ?? "") }
        let cut = #expect(throws: ParseError.self) {
            try RegistryDump(parsing: String(lines.joined(separator: "\n").dropLast(9)))
        }
        #expect(cut?.path == "line 2")
        let values = #expect(throws: ParseError.self) { try RegistryDump(parsing: Self.records[0].value?.text ?? "") }
        #expect(values?.message.contains("print.key") == true)
    }

    @Test("what is referred to is added first and deleted last")
    func order() {
        let part = Self.version("z", 1, id: 9, #"{"type": "fixed", "name": "F", "size": 1}"#, isDeleted: true)
        let whole = Self.version(
            "a", 1, id: 2, #"["F"]"#, uses: [SchemaReference(name: "F", subject: "z", version: 1)], isDeleted: true)
        let plan = ImportPlan(from: dump(whole, part), to: RegistryDump())
        #expect(plan.conflicts.isEmpty)
        #expect(plan.additions.map(\.key) == [part.key, whole.key])
        #expect(plan.deletions == [whole.key, part.key])
    }

    @Test("a taken id or version is a conflict; another spelling of a schema and another context are none")
    func conflicts() {
        let source = dump(
            Self.version("a", 1, id: 1, #"{ "type": "int" }"#), Self.version("b", 1, id: 1, #""long""#),
            Self.version("c", 1, id: 3), Self.version("d", 1, id: 4, #""Missing""#),
            Self.version(":.other:b", 1, id: 1, #""long""#))
        let plan = ImportPlan(from: source, to: dump(Self.version("a", 1, id: 1), Self.version("c", 1, id: 1)))
        #expect(plan.conflicts.map(\.key.subject) == ["b", "c", "d"])
        #expect(plan.additions.map(\.subject) == [":.other:b"])
        #expect(plan.presentCount == 1)
    }
}
