// SPDX-License-Identifier: Apache-2.0

package import DuckDBProcess
package import Iceberg
internal import LakeRows
internal import Primitives
package import SchemaRegistry
package import Text

/// A query whose result can be written as records.
package struct DerivationPlan: Sendable {
    enum Encoding {
        case avro(ParsedSchema)
        case json([JSONForm.Member], hasSchema: Bool)
    }

    let query: ResidentQuery.Definition
    let valuePlaces: ValuePlaces
    let encoding: Encoding

    /// - Parameters:
    ///   - schemas: Those with which the query was analyzed. The query never sees other columns.
    ///   - key: The name of a column of the result, in any letter case.
    ///   - format: Avro or JSON Schema; nil for plain JSON.
    package init(_ analysis: DerivedAnalysis, schemas: [TableName: IcebergSchema], key: String?, format: SchemaFormat?)
        throws(DerivedRefusal)
    {
        precondition(format != .protobuf, "a derived topic writes no Protobuf")
        let isAvro = format == .avro
        var query = ResidentQuery.Definition(analysis, schemas: schemas)
        let record = OutputType.record(query.fields)
        if isAvro, let name = record.firstInvalidName {
            throw .invalid(
                "'\(name.prefix(200))' cannot be the name of an Avro field; give it a name of letters, digits and "
                    + "underscores with AS")
        }
        if let key {
            query.key = query.fields.first { $0.name.lowercased() == key.lowercased() }
            guard query.key != nil else {
                let names = query.fields.map(\.name).joined(separator: ", ")
                throw .invalid("the key '\(key.prefix(200))' is not a column of the result, which has \(names)")
            }
        }
        if let key = query.key { try Self.requireMaskable(key, isAvro: isAvro) }
        self.query = query
        valuePlaces = try ValuePlaces(readBy: query)
        guard isAvro else {
            encoding = .json(JSONForm.members(of: query), hasSchema: format != nil)
            return
        }
        do { encoding = .avro(try ParsedSchema(.avro, SchemaSource(record.avroSchema(in: "derived").text))) } catch {
            throw .invalid("the result has no Avro schema: \(error)")
        }
    }

    /// The schema of the output's values; nil for plain JSON. Every field can be null, so an edit can add columns.
    package func schema(forTopic topic: String) -> JSONValue? {
        switch encoding {
        case .avro: OutputType.record(query.fields).avroSchema(in: AvroName.namespace(ofTopic: topic))
        case .json(let members, hasSchema: true): JSONForm.schema(of: members).adding(["title": .string(topic)])
        case .json: nil
        }
    }

    /// The record's value as people read it, by the names of the columns; null if it is too large to decode.
    package func row(of record: DerivedRecord) -> JSONValue {
        let payload = record.value.array.dropFirst(hasSchema ? RowEncoder.tagByteCount : 0)
        guard case .avro(let schema) = encoding else {
            guard case .object(let members)? = try? JSONValue(parsing: Array(payload), depthMax: 256) else {
                return .null
            }
            return .object(zip(query.fields, members).map { JSONMember($0.name, $1.value) })
        }
        guard let value = try? schema.plainValue(of: payload) else { return .null }
        return OutputType.record(query.fields).withoutUnions(value)
    }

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

    /// A broker hides a key that repeats a masked value, so it has to recognize the key's text in the field.
    private static func requireMaskable(_ key: OutputType.Field, isAvro: Bool) throws(DerivedRefusal) {
        let isRecognized: Bool
        switch key.type {
        case .list, .map, .record:
            throw .invalid("the key '\(key.name)' has to be a single value; use ->> or concat_ws")
        case .boolean, .float: isRecognized = false
        case .double, .decimal: isRecognized = !isAvro
        case .bytes: isRecognized = isAvro
        case .int, .long, .string, .json, .uuid, .date, .time, .localTimestamp, .timestamp: isRecognized = true
        }
        guard isRecognized else {
            throw .invalid("masks cannot hide a key of the type of '\(key.name)'; cast it to VARCHAR")
        }
    }
}
