// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import ShapeInference
internal import Text

/// How one type of record becomes the columns of a row.
final class BoundPlan {
    let plan: RowPlan
    private(set) lazy var avroPlan = AvroRow.Plan(plan)
    /// Its members are the columns. A value that is no record is the one member of a record that the plan adds.
    let root: Int
    let isRecord: Bool
    /// As a JSON string.
    let typeName: SharedBytes?
    /// See `ColumnBinder.retypedField`.
    fileprivate(set) var retypedField: String?

    init(_ plan: RowPlan, root: Int, isRecord: Bool, typeName: String?) {
        (self.plan, self.root, self.isRecord) = (plan, root, isRecord)
        self.typeName = typeName.map { SharedBytes(JSONValue.string(String($0.unicodeScalars.prefix(1_000))).text) }
    }
}

/// The columns of a table while schemas add to them.
struct TableColumns {
    /// Whether plain JSON gets columns.
    private(set) var isInferring: Bool
    /// Whether schemas and records add no columns.
    var isClosed = false
    private let schemaID: Int
    private(set) var fields: [IcebergField] {
        didSet {
            if IcebergSchema(fields: fields).dropsValues(of: .init(fields: oldValue)) { wideningCount += 1 }
            settledValues = []
        }
    }
    /// Those for which `mark(for:)` has nothing to do. Most records of some producers have a time with nanoseconds.
    private var settledValues: [InexactValue] = []
    private(set) var wideningCount = 0
    private(set) var declared = DeclaredTypes()
    /// Those of every table in the order of `OwnColumn`, and then the others as they were added.
    private(set) var ownFields: [IcebergField] = []
    private var lastID: Int
    /// Columns of fields that are masked by a name which the column does not have.
    private var maskedColumns: Set<Int> = []
    /// The fields of the subject's latest version, whose documentation the columns get.
    private var documented: FieldTree?
    /// The fields that any version encrypts, whose columns are marked.
    private var encrypted: [EncryptedFields.Field] = []

    /// - Parameter schema: Nil for a new table.
    init(_ schema: IcebergSchema?, lastID: Int) {
        isInferring = schema.map(OwnColumn.infersColumns) ?? false
        (schemaID, self.lastID) = (schema?.id ?? 0, max(lastID, schema?.highestFieldID ?? 0))
        fields = schema?.fields.filter { OwnColumn($0) == nil } ?? []
        for column in OwnColumn.allCases where column.note == nil {
            ownFields.append(schema.flatMap(column.field) ?? column.newField(after: &self.lastID))
        }
        ownFields += schema?.fields.filter { OwnColumn($0)?.note != nil } ?? []
        if schema == nil { note(OwnColumn.rulesNote, on: .type) }
    }

    /// Adds a column that not every table has, unless this one does.
    mutating func require(_ column: OwnColumn) {
        guard !ownFields.contains(where: column.matches) else { return }
        var field = column.newField(after: &lastID)
        field.doc = column.note
        while fields.contains(where: { $0.name.lowercased() == field.name }) { field.name += "_" }
        ownFields.append(field)
    }

    func note(on column: OwnColumn) -> String? { ownFields.first(where: column.matches)?.doc }

    mutating func note(_ comment: String?, on column: OwnColumn) {
        if let index = ownFields.firstIndex(where: column.matches) { ownFields[index].doc = comment }
    }

    mutating func startInferring() {
        isInferring = true
        note(OwnColumn.inferringRulesNote, on: .type)
    }

    /// - Returns: Whether the columns have changed.
    mutating func maybeWiden(to shape: InferredShape, _ masks: MaskedTopic) -> Bool {
        var (inference, grown) = (ColumnInference(for: fields, lastID: lastID, masks, declared: declared), fields)
        inference.widen(&grown, to: shape)
        guard grown != fields else { return false }
        (fields, lastID) = (described(grown), inference.lastID)
        note(OwnColumn.inferredNote, on: .rest)
        return true
    }

    /// - Returns: Whether the declarations have changed. Only a table that infers columns has any.
    mutating func maybeDeclare(_ types: DeclaredTypes) -> Bool {
        guard isInferring, types != declared else { return false }
        var retyped = fields
        types.apply(to: &retyped, lastID: &lastID)
        (fields, declared) = (retyped, types)
        return true
    }

    /// Marks the columns that hold these values only roughly, unless the columns are closed.
    ///
    /// - Returns: Whether one of them has lacked the mark.
    @discardableResult
    mutating func mark(for values: some Sequence<InexactValue>) -> Bool {
        var hasLacked = false
        for value in values where !settledValues.contains(value) {
            var marked = fields
            marked.mark(for: value, unless: declared)
            if marked == fields {
                settledValues.append(value)
            } else {
                hasLacked = true
                if !isClosed { fields = marked }
            }
        }
        return hasLacked
    }

    /// Changes the columns of the records' fields. The edit takes new ids after the number that it gets.
    mutating func migrate(_ edit: (inout [IcebergField], inout Int) -> Void) {
        var migrated = fields
        edit(&migrated, &lastID)
        fields = migrated
    }

    mutating func describe(by latest: ParsedSchema, encrypting encrypted: [EncryptedFields.Field]) {
        documented = FieldTree(of: latest)
        self.encrypted = encrypted
        fields = described(fields)
    }

    private func described(_ fields: [IcebergField]) -> [IcebergField] {
        documented.map { IcebergType.structure(fields).described(by: $0).marked(encrypted).children } ?? fields
    }

    var schema: IcebergSchema { IcebergSchema(id: schemaID, fields: fields + ownFields) }

    /// - Parameter isTrial: Whether only to look for columns that masked fields have.
    mutating func bind(_ source: SourceSchema, variant: Int, _ masks: MaskedTopic, isTrial: Bool = false)
        -> Result<BoundPlan, SchemaRefusal>
    {
        var (plan, root) = (source.plan, source.node(of: variant))
        var place = Optional(MaskedTopic.Place.top)
        if source.branches != nil {
            place = ColumnDrafter(plan, masks).places(in: plan.nodes[source.root], at: .top)[variant]
        }
        let isRecord = plan.nodes[root].kind.isRecord
        if !isRecord { root = plan.add(.record, [plan.member("value", MaskedTopic.Names(masking: []), node: root)]) }
        var drafter = ColumnDrafter(plan, masks, rowColumns: source.rowColumns)
        var draft = drafter.draft(top: root, at: place ?? .top)
        let isNull = !isRecord && plan.nodes[source.node(of: variant)].kind.isNull
        if place == nil || isNull || !isRecord && masks.hasMasks && Self.isBare(draft.children[0]) {
            draft.children = draft.children.map { ColumnDraft(node: $0.node, form: .absent) }
        }
        var (binder, type) = (ColumnBinder(plan, lastID: lastID), Optional(IcebergType.structure(fields)))
        binder.isClosed = isClosed
        root = binder.bind(draft, to: &type, at: [])
        maskedColumns.formUnion(binder.maskedColumns)
        let (grown, key) = (type?.children ?? [], source.schema?.version.key)
        guard !binder.hasLongName else { return .failure(.nameTooLong(key)) }
        guard binder.lastID == lastID || IcebergSchema(fields: grown).allFields.count <= SchemaRefusal.columnCountMax
        else { return .failure(.tooManyColumns(key)) }
        if !isTrial { (fields, lastID) = (described(grown), binder.lastID) }
        if !isTrial, source.rowColumns != nil { note(OwnColumn.envelopeNote, on: .key) }
        let bound = BoundPlan(binder.plan, root: root, isRecord: isRecord, typeName: source.typeName(of: variant))
        bound.retypedField = binder.retypedField
        return .success(bound)
    }

    /// A string or number without a name could be the content of any field, so the masker blanks it.
    private static func isBare(_ draft: ColumnDraft) -> Bool {
        let content = draft.content
        if case .primitive = content.form { return true }
        return content.form == .list && isBare(content.children[0])
    }

    /// - Throws: if the masks hide columns that the table has.
    func check(against masks: MaskedTopic) throws(MaskedColumns) {
        guard masks.hasMasks else { return }
        var (found, learned) = (MaskedColumns(remaining: schema), [String]())
        func keep(_ field: IcebergField, at outer: MaskedTopic.Place, _ path: [String], isNamed: Bool) -> IcebergField?
        {
            let path = isNamed ? path + [field.name] : path
            let role = isNamed ? role(at: path) : .data
            let place = isNamed ? masks.place(below: [ColumnName.field(of: field.name)], as: role, from: outer) : outer
            let mayHaveParts = field.type == ConnectLogicalType.variableScaleDecimal.columnType
            guard let place, role != .data || !maskedColumns.contains(field.id),
                !(mayHaveParts && masks.hidesPartOfDecimal(at: place))
            else {
                // Another type of record can have a field of this name, and must not bring the column back.
                if place != nil { learned.append(Self.mask(for: path)) }
                found.ids.insert(field.id)
                found.names.append(path.joined(separator: "."))
                return nil
            }
            var field = field
            switch field.type {
            case .structure(let inner):
                let kept = inner.compactMap { keep($0, at: place, path, isNamed: true) }
                guard !kept.isEmpty else { return nil }
                field.type = .structure(kept)
            case .list(let element):
                guard let kept = keep(element, at: place, path, isNamed: false) else { return nil }
                field.type = .list(kept)
            case .map(let key, let value):
                guard let kept = keep(value, at: place, path, isNamed: false) else { return nil }
                field.type = .map(key: key, value: kept)
            default: break
            }
            return field
        }
        let kept = fields.compactMap { keep($0, at: .top, [], isNamed: true) }
        guard !found.ids.isEmpty else { return }
        masks.learn(learned)
        found.remaining.fields = kept + ownFields
        throw found
    }

    /// Whether a mask of one name means an envelope's own field differs from record to record. So the column stays, and
    /// is null in the rows for which it is masked.
    private func role(at path: [String]) -> FieldRole {
        let path = path.map(ColumnName.field)
        let isOwn = ChangeEvent.isOwnField(path) || path == ["source"] || path == ["transaction"]
        return isOwn && note(on: .key) == OwnColumn.envelopeNote ? .own(isShadowed: true) : .data
    }

    /// Names are compared without other characters, and in a mask those would separate names.
    private static func mask(for path: [String]) -> String {
        let steps = path.map { ColumnName.field(of: $0).filter { $0.isLetter || $0.isNumber || "._-".contains($0) } }
        return steps.contains("") ? ColumnName.field(of: path[path.count - 1]) : steps.joined(separator: ".")
    }
}
