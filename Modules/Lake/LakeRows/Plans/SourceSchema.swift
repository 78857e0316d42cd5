// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import Text

/// A schema with its plan.
final class SourceSchema {
    /// The names that the schema of a change event gives to its row's columns.
    final class RowFields {
        let names: Set<String>
        let digest: UInt32

        fileprivate init(_ names: [String]) {
            self.names = Set(names)
            digest = CRC32C.checksum(of: Array(names.sorted().joined(separator: "\n").utf8))
        }
    }

    /// Nil for the JSON of Kafka Connect, whose schemas are not in the registry.
    let schema: MaskedTopic.Schema?
    private(set) var plan = RowPlan()
    private(set) lazy var avroPlan = AvroRow.Plan(plan)
    /// The node of a whole value, unless that is one of several Protobuf messages.
    private(set) var root = 0
    let format: SchemaFormat
    /// For an Avro schema that is a union. Each branch is a type of record of its own.
    private(set) var branches: [AvroType]?
    private(set) var isAllBytes = false
    /// For a change event, the names that its rows can have.
    private(set) var rowColumns: [String]?
    /// For a change event, in an envelope or flattened.
    private(set) lazy var rowFields = namesOfRow.map(RowFields.init)
    private(set) lazy var encrypted = schema.flatMap { EncryptedFields(of: $0.parsed, $0.version.definition) }
    private var title: String?
    /// The `_type` of its rows in a table that infers their columns, as a JSON string. It is never that of plain JSON.
    private(set) lazy var inferredTypeName: SharedBytes = {
        let name = title.flatMap { $0 == OwnColumn.plainType ? nil : $0 } ?? "JSON Schema"
        return SharedBytes(JSONValue.string(String(name.unicodeScalars.prefix(1_000))).text)
    }()
    /// By variant, for as long as the table's schema stays as it is.
    var bindings: [Int: Result<BoundPlan, SchemaRefusal>] = [:]

    /// - Parameters:
    ///   - latest: The version with which a consumer reads the values, if that is another one.
    ///   - isRaw: Whether Connect's logical types and Debezium's envelope get no treatment of their own.
    init(_ schema: MaskedTopic.Schema, readBy latest: MaskedTopic.Schema?, isRaw: Bool) {
        self.schema = schema
        format = schema.parsed.format
        switch schema.parsed {
        case .avro(let avro):
            var reader: AvroShapes.Version?
            if let latest, case .avro(let other) = latest.parsed { reader = (other, latest) }
            let shapes = AvroShapes((avro, schema), readBy: reader, isRaw: isRaw, in: &plan)
            root = shapes.add(avro.type, to: &plan)
            if case .union(let listed) = avro.type.form { branches = listed }
            if !isRaw { rowColumns = ChangeEvent.columns(of: avro)?.map(\.name) }
            isAllBytes = avro.type.form == .primitive(.bytes)
        case .protobuf(let protobuf): plan.add(protobuf.types, of: schema)
        case .json(let json):
            var shapes = JSONShapes(json)
            root = shapes.add([0], to: &plan)
            title = (try? JSONValue(parsing: schema.version.definition.text))?["title"]?.stringValue
        }
    }

    /// - Parameter embedded: Nil for a change event without a schema.
    init(connect embedded: ConnectSchema?) {
        schema = nil
        format = .json
        title = embedded?.name
        if let embedded {
            root = plan.add(embedded)
            rowColumns = ChangeEvent.columns(of: embedded)?.map(\.name)
        } else {
            root = plan.addSchemalessEnvelope()
            // Only the masker sees whether a row has a column with the name of one of the envelope's fields.
            rowColumns = plan.names.map(\.own)
        }
    }

    /// - Parameter variant: A Protobuf message, or one of `branches`.
    func node(of variant: Int) -> Int {
        if format == .protobuf { return variant }
        return branches == nil ? root : plan.members[plan.nodes[root].members.lowerBound + variant].node
    }

    private var namesOfRow: [String]? {
        /// Without those that only a later version has.
        func fields(of index: Int) -> [(name: String, node: Int)] {
            let node = plan.nodes[index]
            let members = plan.members[node.members]
            if case .transparent = node.kind { return members.flatMap { fields(of: $0.node) } }
            guard node.kind.isRecord else { return [] }
            return members.filter { $0.constant == nil }.map { (plan.names[$0.name].own, $0.node) }
        }
        guard branches == nil, !plan.nodes.isEmpty else { return nil }
        let top = fields(of: root)
        let names = top.map(\.name)
        if names.contains("__deleted") { return names }
        guard Set(names).isSuperset(of: ["before", "op", "source"]),
            let after = top.first(where: { $0.name == "after" })
        else { return nil }
        let row = fields(of: after.node).map(\.name)
        return row.isEmpty ? nil : row
    }

    func typeName(of variant: Int) -> String? {
        switch schema?.parsed {
        case .avro(let avro)?: (branches?[variant] ?? avro.type).form.name(among: avro.definitions)
        case .protobuf(let protobuf)?: protobuf.types.messages[variant].name
        case .json?, nil: title
        }
    }
}
