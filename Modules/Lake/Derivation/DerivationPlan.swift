// SPDX-License-Identifier: Apache-2.0

package import DuckDBProcess
package import Iceberg
internal import LakeRows
package import Primitives
package import SchemaRegistry
package import Text

/// A query whose result can be written as records.
package struct DerivationPlan: Sendable {
    enum Encoding {
        case avro(ParsedSchema)
        case protobuf(ProtobufSchema)
        case json([JSONForm.Member], hasSchema: Bool)
    }

    private(set) var query: ResidentQuery.Definition
    /// By stream.
    private var places: [TableName: ValuePlaces] = [:]
    let encoding: Encoding

    /// - Parameters:
    ///   - schemas: Those with which the query was analyzed. The query never sees other columns.
    ///   - key: The name of a column of the result, in any letter case.
    ///   - format: Nil for plain JSON.
    ///   - present: The schema that the output has, whose fields keep their numbers in Protobuf.
    package init(
        _ analysis: DerivedAnalysis, schemas: [TableName: IcebergSchema], key: String?, format: SchemaFormat?,
        present: String?
    ) throws(DerivedRefusal) {
        var query = ResidentQuery.Definition(analysis, schemas: schemas)
        let record = OutputType.record(query.fields)
        if format == .avro || format == .protobuf, let name = record.firstInvalidName {
            throw .invalid(
                "'\(name.prefix(200))' cannot be the name of \(format == .avro ? "an Avro" : "a Protobuf") field; "
                    + "give it a name of letters, digits and underscores with AS")
        }
        if let key {
            guard analysis.aggregate == nil else {
                throw .invalid("the key of an aggregate is made of its groups, so it takes no key column")
            }
            query.key = query.fields.first { $0.name.lowercased() == key.lowercased() }
            guard query.key != nil else {
                let names = query.fields.map(\.name).joined(separator: ", ")
                throw .invalid("the key '\(key.prefix(200))' is not a column of the result, which has \(names)")
            }
        }
        if let key = query.key { try Self.requireMaskable(key, in: format) }
        self.query = query
        for stream in analysis.streams { places[stream] = try ValuePlaces(of: stream, readBy: query) }
        switch format {
        case .json, nil:
            encoding = .json(JSONForm.members(of: query, hasSchema: format != nil), hasSchema: format != nil)
        case .avro: encoding = .avro(try Self.parse(record.avroSchema(in: "derived").text, as: .avro))
        case .protobuf:
            let known = try present.map(Self.parse(protobuf:))
            let text = try ProtobufDraft.text(of: query.fields, in: "derived", after: known)
            encoding = .protobuf(try Self.parse(protobuf: text))
        }
    }

    /// The schema of the output's values; nil for plain JSON. Every field can be null, so an edit can add columns.
    package func schema(forTopic topic: String, _ documentation: FieldDocumentation = FieldDocumentation())
        throws(DerivedRefusal) -> String?
    {
        let namespace = AvroName.namespace(ofTopic: topic)
        switch encoding {
        case .avro: return documentation.added(to: OutputType.record(query.fields).avroSchema(in: namespace)).text
        case .protobuf(let schema):
            return try ProtobufDraft.text(
                of: query.fields, in: namespace, after: schema, descriptions: documentation.texts)
        case .json(let members, hasSchema: true):
            let schema = JSONForm.schema(of: members).adding(["title": .string(topic)])
            return documentation.added(toJSONSchema: schema, of: .record(query.fields)).text
        case .json: return nil
        }
    }

    /// The output's `present` schema with the descriptions of this plan, which have the marks of its columns.
    package func schema(_ present: String, forTopic topic: String, describedAgainBy documentation: FieldDocumentation)
        throws(DerivedRefusal) -> String?
    {
        // Only the portal knows the tags of encrypted fields, and only Avro has them.
        guard case .avro = encoding, let known = try? JSONValue(parsing: present, depthMax: 256) else {
            return try schema(forTopic: topic, documentation)
        }
        return documentation.added(to: known).text
    }

    /// The record's value as people read it, by the names of the columns; null if it is too large to decode.
    package func row(of record: DerivedRecord) -> JSONValue { row(of: record.value) }

    package func row(of value: SharedBytes) -> JSONValue {
        let payload = value.array.dropFirst(hasSchema ? RowEncoder.tagByteCount : 0)
        let type = OutputType.record(query.fields)
        switch encoding {
        case .avro(let schema): return (try? schema.plainValue(of: payload)).map(type.withoutUnions) ?? .null
        case .protobuf(let schema):
            return type.withoutProtobufForms(try? ParsedSchema.protobuf(schema).plainValue(of: payload))
        case .json:
            guard case .object(let members)? = try? JSONValue(parsing: Array(payload), depthMax: 256) else {
                return .null
            }
            return .object(zip(query.fields, members).map { JSONMember($0.name, $1.value) })
        }
    }

    /// The same plan for the records of one of its streams.
    package func reading(stream index: Int) -> DerivationPlan {
        var plan = self
        plan.query.analysis.stream = query.analysis.streams[index]
        return plan
    }

    var valuePlaces: ValuePlaces { places[query.analysis.stream] ?? [] }

    var hasSchema: Bool { if case .json(_, hasSchema: false) = encoding { false } else { true } }

    /// Whether the query names `_tombstone`. It then reads a compacted input as a log, and deals with deletions itself.
    package var readsTombstones: Bool { valuePlaces.contains(.tombstone) }

    /// The columns to write for each record. The writer needs all its own, whose comments have its rules.
    var writtenColumns: IcebergSchema {
        let stream = query.analysis.stream
        let used = query.analysis.usedColumns(of: stream)
        return IcebergSchema(
            fields: query.columns(of: stream).filter { used.contains($0.name) || OwnColumn($0) != nil })
    }

    private static func parse(_ text: String, as format: SchemaFormat) throws(DerivedRefusal) -> ParsedSchema {
        do { return try ParsedSchema(format, SchemaSource(text)) } catch {
            throw .invalid("the result has no valid schema: \(error)")
        }
    }

    private static func parse(protobuf text: String) throws(DerivedRefusal) -> ProtobufSchema {
        guard case .protobuf(let schema) = try parse(text, as: .protobuf) else {
            preconditionFailure("a Protobuf schema was read as another format")
        }
        return schema
    }

    /// A broker hides a key that repeats a masked value, so it has to recognize the key's text in the field.
    private static func requireMaskable(_ key: OutputType.Field, in format: SchemaFormat?) throws(DerivedRefusal) {
        let isJSON = format == .json || format == nil
        let isRecognized: Bool
        switch key.type {
        case .list, .map, .record:
            throw .invalid("the key '\(key.name)' has to be a single value; use ->> or concat_ws")
        case .boolean, .float: isRecognized = false
        case .double: isRecognized = isJSON
        case .decimal: isRecognized = isJSON || format == .protobuf && key.type.protobufType?.file == nil
        case .bytes: isRecognized = !isJSON
        case .date, .time, .localTimestamp, .timestamp: isRecognized = format != .protobuf
        case .int, .long, .string, .json, .uuid: isRecognized = true
        }
        guard isRecognized else {
            throw .invalid("masks cannot hide a key of the type of '\(key.name)'; cast it to VARCHAR")
        }
    }
}
