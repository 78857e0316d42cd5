// SPDX-License-Identifier: Apache-2.0

public import Text

/// A `.proto` file with all that it imports.
///
/// The text may also be a `FileDescriptorProto` in base64, as some clients register their schemas.
public struct ProtobufSchema: Schema {
    let file: ProtoFile
    package let types: ProtoTypes

    public init(_ source: SchemaSource, limits: SchemaLimits, budget: WorkBudget) throws(ParseError) {
        file = try Self.readFile(source.text, limits: limits)
        types = try ProtoLinker.link(file, references: source.references, limits: limits, budget: budget)
    }

    static func readFile(_ text: String, limits: SchemaLimits) throws(ParseError) -> ProtoFile {
        guard text.utf8.count <= limits.byteCountMax else {
            throw ParseError("The schema has \(text.utf8.count) bytes; allowed are \(limits.byteCountMax).")
        }
        if let descriptor = Base64.decode(text), !descriptor.isEmpty {
            return try ProtoDescriptorReader.file(descriptor, depthMax: limits.depthMax)
        }
        return try ProtoParser.parse(text, depthMax: limits.depthMax)
    }

    public var canonicalText: String { ProtoPrinter.text(of: file) }

    public var normalizedText: String { ProtoPrinter.text(of: file.normalized(with: types)) }

    /// The `FileDescriptorProto` in base64, which clients ask for with `format=serialized`.
    public var serializedText: String { Base64.encode(ProtoDescriptorWriter.descriptor(of: file, types: types)) }

    public func incompatibilities(readingDataOf writer: ProtobufSchema, budget: WorkBudget) -> [Incompatibility] {
        ProtoComparison.compare(types, withWriter: writer.types, budget: budget)
    }
}
