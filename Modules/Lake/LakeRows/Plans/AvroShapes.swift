// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import Text

/// Adds the nodes of an Avro schema to a plan, with what a consumer of the latest version makes of its values.
struct AvroShapes {
    typealias Version = (avro: AvroSchema, schema: MaskedTopic.Schema)

    private let writer: Version
    private let reader: Version?
    /// Whether Connect's logical types stay as Avro stores them.
    private let isRaw: Bool
    /// The node of the first definition.
    private let base: Int
    private var definitions: [AvroDefinition] { writer.avro.definitions }

    /// Adds the nodes of the definitions.
    init(_ writer: Version, readBy reader: Version?, isRaw: Bool, in plan: inout RowPlan) {
        self.writer = writer
        self.reader = reader
        self.isRaw = isRaw
        base = plan.nodes.count
        plan.nodes += repeatElement(RowPlan.Node(kind: .null), count: definitions.count)
        let latest = reader.map { AvroShapes($0, readBy: nil, isRaw: isRaw, in: &plan) }
        let named = (latest?.definitions ?? []).flatMap { one in ([one.name] + one.aliases).map { ($0, one) } }
        let counterparts = Dictionary(named) { first, _ in first }
        let budget = WorkBudget()
        for (place, definition) in definitions.enumerated() {
            switch definition.body {
            case .fixed: break
            case .enumeration(let listed, _):
                plan.nodes[base + place].kind = plan.enumeration(listed.enumerated().map { (Int32($0), $1) })
            case .record(let fields, _):
                let counterpart = counterparts[definition.name]
                let types = Dictionary((counterpart?.recordFields ?? []).map { ($0.name, $0.type) }) { $1 }
                var list = fields.map { member($0, of: definition, readAs: types[$0.name], in: &plan) }
                if let latest, let counterpart {
                    list += latest.defaults(of: counterpart, besides: fields, budget, in: &plan)
                }
                plan.nodes[base + place] = plan.node(.record, list)
            }
        }
    }

    /// - Parameter wanted: The type that the latest version has in this place.
    func add(_ type: AvroType, readAs wanted: AvroType? = nil, to plan: inout RowPlan) -> Int {
        let logicalType = AvroLogicalType(of: type, among: definitions)
        if let kind = connectKind(of: type, logicalType) { return plan.add(kind) }
        switch type.form {
        case .primitive(let primitive):
            let read = logicalType == nil ? promoted(primitive, to: wanted) : primitive
            return plan.add(RowPlan.Kind(read, logicalType, byteCount: nil))
        case .named(let place):
            guard case .fixed(let byteCount) = definitions[place].body else { return base + place }
            return plan.add(RowPlan.Kind(.bytes, logicalType, byteCount: byteCount))
        case .array(let element):
            let node = add(element, readAs: wanted?.content, to: &plan)
            return plan.add(.list, [RowPlan.Member(node: node)])
        case .map(let value):
            let nodes = [plan.add(.string), add(value, readAs: wanted?.content, to: &plan)]
            return plan.add(.map, nodes.map { RowPlan.Member(node: $0) })
        case .union(let branches):
            let fullNames = branches.map { $0.form.name(among: definitions) }
            let simple = fullNames.map { String(AvroName(rawValue: $0).simple) }
            let names = Set(simple).count == simple.count ? simple : fullNames.map { $0.replacing(".", with: "_") }
            let isChoice = branches.count { $0.form != .primitive(.null) } > 1
            let list = branches.indices.map { index in
                let node = add(branches[index], readAs: isChoice ? nil : wanted, to: &plan)
                return plan.member(names[index], MaskedTopic.Names(masking: [fullNames[index]]), node: node)
            }
            return plan.add(isChoice ? .union : .transparent, list)
        }
    }

    private func member(_ field: AvroField, of record: AvroDefinition, readAs wanted: AvroType?, in plan: inout RowPlan)
        -> RowPlan.Member
    {
        let node = add(field.type, readAs: wanted, to: &plan)
        return plan.member(field.name, writer.schema.names(of: field, in: record), node: node)
    }

    /// The members for the fields that `record` has added with a default.
    private func defaults(
        of record: AvroDefinition, besides written: [AvroField], _ budget: WorkBudget, in plan: inout RowPlan
    ) -> [RowPlan.Member] {
        let known = Set(written.map(\.name))
        return record.recordFields.compactMap { field in
            guard field.defaultValue != .null, !known.contains(field.name),
                known.isDisjoint(with: writer.schema.names(of: field, in: record).former),
                let bytes = writer.avro.encodedDefault(of: field, budget)
            else { return nil }
            var made = member(field, of: record, readAs: nil, in: &plan)
            made.constant = Int32(plan.constants.count)
            plan.constants.append(SharedBytes(bytes))
            return made
        }
    }

    private func connectKind(of type: AvroType, _ logicalType: AvroLogicalType?) -> RowPlan.Kind? {
        guard !isRaw, let own = ConnectLogicalType(of: type, among: definitions) else { return nil }
        return switch (logicalType, own) {
        case (nil, _), (.date?, .date), (.time?, .time): RowPlan.Kind(own)
        // The converter fills in a precision of 64 where the database has none.
        case (.decimal(64, let scale, _)?, .decimal(nil, let same)) where scale == same: RowPlan.Kind(own)
        case (.timestamp(let unit, _)?, .timestamp(let same, _)) where unit == same: RowPlan.Kind(own)
        default: nil
        }
    }

    /// Strings and bytes have one encoding. Numbers are promoted by `ColumnBinder`, in all formats.
    private func promoted(_ primitive: AvroPrimitive, to wanted: AvroType?) -> AvroPrimitive {
        guard let wanted = wanted?.withoutNull, case .primitive(let other) = wanted.form,
            Set([primitive, other]) == [.string, .bytes],
            AvroLogicalType(of: wanted, among: reader?.avro.definitions ?? []) == nil
        else { return primitive }
        return other
    }
}

extension AvroDefinition {
    fileprivate var recordFields: [AvroField] { if case .record(let fields, _) = body { fields } else { [] } }
}

extension AvroType {
    fileprivate var withoutNull: AvroType {
        guard case .union(let branches) = form else { return self }
        let others = branches.filter { $0.form != .primitive(.null) }
        return others.count == 1 ? others[0] : self
    }

    /// The type within an array or a map.
    fileprivate var content: AvroType? {
        switch withoutNull.form {
        case .array(let inner), .map(let inner): inner
        default: nil
        }
    }
}

extension RowPlan.Kind {
    init(_ primitive: AvroPrimitive, _ logicalType: AvroLogicalType?, byteCount: Int?) {
        self =
            switch (primitive, logicalType) {
            case (.string, _): .string
            case (_, .decimal(let precision, let scale, _)?) where precision <= RowPlan.precisionMax:
                .decimal(precision: precision, scale: scale, byteCount: byteCount)
            case (_, .date?): .date
            case (_, .timestamp(let unit, let isLocal)?): .timestamp(unitNanoseconds: unit, isLocal: isLocal)
            case (_, let other?): .spelled(other, byteCount: byteCount)
            case (.null, nil): .null
            case (.boolean, nil): .boolean
            case (.int, nil): .int
            case (.long, nil): .long
            case (.float, nil): .float
            case (.double, nil): .double
            case (.bytes, nil): .bytes(count: byteCount)
            }
    }
}
