// SPDX-License-Identifier: Apache-2.0

package import DuckDBProcess
package import Iceberg
internal import LakeRows
internal import Primitives
internal import SchemaRegistry
package import Text

/// A query whose result can be written as records.
package struct DerivationPlan: Sendable {
    enum Encoding {
        case avro(ParsedSchema)
        case json([JSONForm.Member])
    }

    let query: ResidentQuery.Definition
    let valuePlaces: ValuePlaces
    let encoding: Encoding

    /// - Parameters:
    ///   - schemas: Those with which the query was analyzed. The query never sees other columns.
    ///   - key: The name of a column of the result, in any letter case.
    ///   - hasSchema: Whether the output is Avro. Otherwise it is plain JSON.
    package init(_ analysis: DerivedAnalysis, schemas: [TableName: IcebergSchema], key: String?, hasSchema: Bool)
        throws(DerivedRefusal)
    {
        var query = ResidentQuery.Definition(analysis, schemas: schemas)
        let record = OutputType.record(query.fields)
        if hasSchema, let name = record.firstInvalidName {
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
        if let key = query.key { try Self.requireMaskable(key, hasSchema: hasSchema) }
        self.query = query
        valuePlaces = try ValuePlaces(readBy: query)
        guard hasSchema else {
            encoding = .json(JSONForm.members(of: query))
            return
        }
        do { encoding = .avro(try ParsedSchema(.avro, SchemaSource(record.avroSchema(in: "derived").text))) } catch {
            throw .invalid("the result has no Avro schema: \(error)")
        }
    }

    /// Every field can be null and defaults to null, so an edit that adds or drops a column is fully compatible.
    package func avroSchema(forTopic topic: String) -> JSONValue {
        OutputType.record(query.fields).avroSchema(in: AvroName.namespace(ofTopic: topic))
    }

    /// The record's value as people read it, by the names of the columns; null if it is too large to decode.
    package func row(of record: DerivedRecord) -> JSONValue {
        guard case .avro(let schema) = encoding else {
            guard case .object(let members)? = try? JSONValue(parsing: record.value, depthMax: 256) else {
                return .null
            }
            return .object(zip(query.fields, members).map { JSONMember($0.name, $1.value) })
        }
        let payload = record.value.array.dropFirst(RowEncoder.tagByteCount)
        guard let value = try? schema.plainValue(of: payload) else { return .null }
        return OutputType.record(query.fields).withoutUnions(value)
    }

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
    private static func requireMaskable(_ key: OutputType.Field, hasSchema: Bool) throws(DerivedRefusal) {
        let isRecognized: Bool
        switch key.type {
        case .list, .map, .record:
            throw .invalid("the key '\(key.name)' has to be a single value; use ->> or concat_ws")
        case .boolean, .float: isRecognized = false
        case .double, .decimal: isRecognized = !hasSchema
        case .bytes: isRecognized = hasSchema
        case .int, .long, .string, .json, .uuid, .date, .time, .localTimestamp, .timestamp: isRecognized = true
        }
        guard isRecognized else {
            throw .invalid("masks cannot hide a key of the type of '\(key.name)'; cast it to VARCHAR")
        }
    }
}
