// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import SchemaRegistry
import Text

extension DeclaredState {
    /// The schema of a topic's keys or values.
    struct Schema: Sendable {
        struct Subject: Hashable, Sendable {
            let topic: String
            let part: RecordPart
        }

        let subject: Subject
        let proposal: SchemaProposal
        /// Nil if it refers to other schemas, which only the registry has.
        let parsed: ParsedSchema?
        let place: String
    }

    /// Those with references come last, because they may refer to the others.
    var schemas: [Schema] {
        let all = topics.flatMap(\.schemas)
        return all.filter { $0.parsed != nil } + all.filter { $0.parsed == nil }
    }
}

extension DeclaredState.Schema {
    /// Reads `{key: …, value: …}`.
    static func all(in value: FileValue, of topic: String) throws -> [Self] {
        let parts = try value.fields("schemas", RecordPart.allCases.map(\.rawValue))
        return try RecordPart.allCases.attemptEach { part in
            try parts[part.rawValue].map { try Self($0, for: Subject(topic: topic, part: part)) }
        }
    }

    /// - Parameter value: A mapping, or just the name of a file.
    private init(_ value: FileValue, for subject: Subject) throws {
        let fields =
            try value.isText
            ? ["file": value] : value.fields("a schema", ["file", "text", "format", "references", "rules"])
        let (text, path) = try Self.source(of: value, fields)
        let name = path ?? "the schema"
        guard !SchemaFile.isEnvelope(text) else {
            throw value.wrong("\(name) is a request or an answer of a registry, with the schema inside")
        }
        let stated: SchemaFormat? = try fields["format"]?.word("format")
        guard let format = stated ?? SchemaFormat(recognizing: text) ?? path.flatMap(SchemaFile.format(ofEnding:))
        else {
            throw value.wrong(
                "nothing tells the format of \(name)", advice: "Add 'format:' with avro, json or protobuf.")
        }
        let references = try fields["references"]?.list("references").map(Self.reference) ?? []
        let proposal = SchemaProposal(
            format: format, schema: text, references: references, rules: try fields["rules"]?.lines("rules"))
        var parsed: ParsedSchema?
        do throws(ParseError) {
            // An exported schema may be older than the rules for new ones.
            if references.isEmpty { parsed = try ParsedSchema(format, SchemaSource(text, isNew: false)) }
        } catch { throw value.wrong("\(name) is not valid \(format.title): \(error)") }
        self.init(subject: subject, proposal: proposal, parsed: parsed, place: value.place)
    }

    private static func source(of value: FileValue, _ fields: [String: FileValue]) throws -> (
        text: String, path: String?
    ) {
        switch (fields["file"], fields["text"]) {
        case (nil, let text?): return (try text.lines("text"), nil)
        case (let file?, nil):
            let path = try file.path("file")
            guard !path.contains(where: "{\"".contains) else {
                throw file.wrong("this is not the name of a file", advice: "Put the schema itself under 'text:'.")
            }
            do throws(InputError) {
                return (try TextFile(path: path).text, path)
            } catch { throw file.wrong("\(error)") }
        default: throw value.wrong("a schema has to have either 'file' or 'text'")
        }
    }

    private static func reference(_ value: FileValue) throws -> ReferenceBody {
        let kind = "a reference"
        let (name, fields) = try value.item(kind, ["subject", "version"])
        guard let version = try fields["version"]?.count("version") else {
            throw value.wrong("\(kind) lacks 'version'")
        }
        return ReferenceBody(name: name, subject: try value.required("subject", of: kind, in: fields), version: version)
    }
}

extension DeclaredState.Schema: CustomStringConvertible {
    var description: String { "\(subject.part.rawValue) schema of \(subject.topic)" }
}
