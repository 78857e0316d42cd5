// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Text

/// An Avro schema (specification 1.11).
public struct AvroSchema: Schema {
    package let type: AvroType
    /// The types with names, those of the references first.
    package let definitions: [AvroDefinition]
    let referencedCount: Int
    private let layout: AvroLayout

    public init(_ source: SchemaSource, limits: SchemaLimits, budget: WorkBudget) throws(ParseError) {
        var reader = AvroSchemaReader(source, limits: limits, budget: budget)
        try reader.readReferences()
        referencedCount = reader.definitions.count
        type = try reader.readSchema()
        definitions = reader.definitions
        layout = AvroLayout(of: type, definitions: definitions)
    }

    /// As Avro's own library writes the schema, which is what Confluent's registry stores. References stay names.
    public var canonicalText: String { text(isNormalized: false) }

    public var normalizedText: String { text(isNormalized: true) }

    /// The canonical text with the types of its references written into it.
    public var selfContainedText: String { text(isNormalized: false, isSelfContained: true) }

    private func text(isNormalized: Bool, isSelfContained: Bool = false) -> String {
        var writer = AvroSchemaWriter(
            definitions, isNormalized: isNormalized, knownCount: isSelfContained ? 0 : referencedCount)
        return writer.document(of: type, in: "").text
    }

    public func incompatibilities(readingDataOf writer: AvroSchema, budget: WorkBudget) -> [Incompatibility] {
        var comparison = AvroComparison(reader: definitions, writer: writer.definitions, budget: budget)
        return Array(comparison.compare(type, writer.type, at: "").prefix(AvroComparison.reasonCountMax))
    }

    /// Checks what a client serialized by this schema, without building the value.
    ///
    /// - Throws: what `decode` throws for the same bytes. But all bytes are fine where the whole schema is `bytes`:
    ///   Confluent's Java serializer writes such a value without its length.
    public func validate(_ bytes: SharedBytes) throws(ParseError) {
        if case .primitive(.bytes) = type.form { return }
        if !layout.accepts(bytes) { _ = try decode(bytes.array, budget: WorkBudget(.record)) }
    }

    /// A value in Avro's JSON encoding, from its binary one.
    ///
    /// - Throws: when `bytes` are not exactly one value of this schema.
    public func decode(_ bytes: some Collection<UInt8>, budget: WorkBudget? = nil) throws(ParseError) -> JSONValue {
        var decoder = AvroDecoder(Array(bytes), definitions: definitions, budget: budget)
        return try decoder.decode(type)
    }

    /// A value in Avro's binary encoding, from its JSON one.
    public func encode(_ value: JSONValue) throws(ParseError) -> [UInt8] { try encode(value, as: type) }

    /// The same for one of the types within this schema.
    package func encode(_ value: JSONValue, as type: AvroType) throws(ParseError) -> [UInt8] {
        var encoder = AvroEncoder(definitions: definitions)
        try encoder.encode(value, as: type)
        return encoder.bytes
    }
}
