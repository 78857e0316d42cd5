// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import RecordPrivacy
internal import ShapeInference
internal import Text

/// Adds and widens the columns of a table until they hold the values of an inferred shape.
///
/// The columns are all that a table remembers of its records' shape, so a worker that resumes needs nothing else. A
/// wider type may not hold an earlier value, as a double does not hold every long. `RowWidener` then widens it again.
/// - SeeAlso: docs/contributing/decisions/0073-plain-json.md
struct ColumnInference {
    /// A type, and the comment that says what the innermost strings of its lists and maps are.
    private struct Column {
        static let null = Column(type: .string, note: IcebergField.onlyNullNote)

        var type: IcebergType
        var note: String?

        static func text(of kinds: ValueKinds) -> Column {
            Column(type: .string, note: ColumnMark(textOf: kinds)?.text)
        }
    }

    /// Where in a record the values of a column are.
    private struct Place {
        var path: [String] = []
        var masks = MaskedTopic.Place.top
    }

    /// The capacity of a shape for it. It decides by itself which objects have no room, so it has to see them all.
    static let shapeCapacity = 20 * InferredShape.fieldCountMax

    private(set) var lastID: Int
    private let masks: MaskedTopic
    private let declared: DeclaredTypes
    /// How many more columns the table may get, counting the elements of lists.
    private var room: Int

    init(for fields: [IcebergField], lastID: Int, _ masks: MaskedTopic, declared: DeclaredTypes) {
        self.lastID = lastID
        self.masks = masks
        self.declared = declared
        room = Self.room(beside: fields)
    }

    static func room(beside fields: [IcebergField]) -> Int {
        InferredShape.fieldCountMax - IcebergSchema(fields: fields).allFields.count
    }

    static func hasRoom(_ room: Int, isNested: Bool) -> Bool { room > (isNested ? InferredShape.reservedCount : 0) }

    /// The name of the member whose values a column has.
    static func member(of column: String) -> [UInt8] {
        let name = ColumnName.field(of: column)
        return name == ColumnName.escaped("") ? [] : Array(name.utf8)
    }

    static func foldedMember(of column: String) -> [UInt8] {
        InferredShape.folded(String(decoding: member(of: column), as: UTF8.self))
    }

    /// Whether a member may get a column. Its name must not be data, and must be told from the column's name.
    static func mayHaveColumn(_ name: String, isNested: Bool) -> Bool {
        var taken: Set<String> = []
        return InferredShape.isFieldName(name, isNested: isNested)
            && member(of: columnName(for: name, among: &taken)).elementsEqual(name.utf8)
    }

    /// An export has the escape of a dot in its names. As a member's name, that is escaped in turn.
    private static func columnName(for member: String, among taken: inout Set<String>) -> String {
        ColumnName.new(for: member.replacing("_x2E", with: "_x5Fx2E"), among: &taken)
    }

    mutating func widen(_ fields: inout [IcebergField], to shape: InferredShape) {
        widen(&fields, to: shape.root, at: Place())
    }

    // MARK: Objects

    /// Each field of a shape with the index of its column; nil if it has none.
    ///
    /// Names that differ only in letter case are one field, as in SQL, until a single object has two of them.
    private static func pairs(of shape: ValueShape, and fields: [IcebergField])
        -> [(field: ValueShape.Field, index: Int?)]
    {
        let exact = Dictionary(fields.indices.map { (member(of: fields[$0].name), $0) }) { first, _ in first }
        let alike = Dictionary(grouping: exact.values) { foldedMember(of: fields[$0].name) }
        let distinct = shape.twins.union(alike.filter { $0.value.count > 1 }.keys)
        return shape.joinedFields(except: distinct).map { field in
            let name = InferredShape.folded(field.name)
            return (field, exact[Array(field.name.utf8)] ?? (distinct.contains(name) ? nil : alike[name]?.first))
        }
    }

    private mutating func widen(_ fields: inout [IcebergField], to shape: ValueShape, at place: Place) {
        let isNested = !place.path.isEmpty
        var unsplit = Dictionary(grouping: fields.indices) { Self.foldedMember(of: fields[$0].name) }
        var taken = Set(fields.map { $0.name.lowercased() } + (isNested ? [] : OwnColumn.reservedNames))
        for (field, index) in Self.pairs(of: shape, and: fields) {
            guard let inner = self.place(of: field, in: place) else { continue }
            if let index {
                if declared[inner.path] == nil { widen(&fields[index], to: field.shape, at: inner) }
            } else if Self.hasRoom(room, isNested: isNested), Self.mayHaveColumn(field.name, isNested: isNested),
                !isAllMasked(field.shape, at: inner)
            {
                let roomBefore = room
                var new = column(for: field.shape, at: inner)
                if let type = declared[inner.path] {
                    new = Column(type: new.type.withInnermost(type))
                    room = roomBefore - IcebergSchema(fields: new.type.children).allFields.count
                }
                fields.append(newField(Self.columnName(for: field.name, among: &taken), new.type, doc: new.note))
                // The column of another spelling may have this field's earlier values, so it is written again.
                if let shared = unsplit.removeValue(forKey: InferredShape.folded(field.name)), shared.count == 1 {
                    fields[shared[0]].renumber(after: &lastID)
                }
            }
        }
    }

    /// Nil if a mask hides the field.
    private func place(of field: ValueShape.Field, in outer: Place) -> Place? {
        masks.place(below: [field.name], from: outer.masks).map { Place(path: outer.path + [field.name], masks: $0) }
    }

    private func isAllMasked(_ shape: ValueShape, at place: Place) -> Bool {
        if shape.kind == .array, let elements = shape.elements { return isAllMasked(elements, at: place) }
        return shape.kind == .object && !shape.fields.isEmpty
            && shape.fields.allSatisfy { field in
                self.place(of: field, in: place).map { isAllMasked(field.shape, at: $0) } ?? true
            }
    }

    /// The columns of a struct that holds the objects too. Nil if they need a map, because their keys are data or too
    /// many, or because the table has no room for them.
    private mutating func maybeGrow(_ fields: [IcebergField], to shape: ValueShape, at place: Place) -> [IcebergField]?
    {
        func lacking(_ fields: [IcebergField]) -> [ValueShape.Field] {
            Self.pairs(of: shape, and: fields).filter { $0.index == nil }.map(\.field).filter { field in
                self.place(of: field, in: place).map { !isAllMasked(field.shape, at: $0) } == true
            }
        }
        let new = lacking(fields)
        guard shape.mapValues == nil, new.isEmpty || fields.count + new.count <= InferredShape.keyCountMax,
            new.allSatisfy({ Self.mayHaveColumn($0.name, isNested: true) })
        else { return nil }
        var grown = fields
        let roomBefore = room
        widen(&grown, to: shape, at: place)
        if lacking(grown).allSatisfy({ $0.shape.kind == nil }) { return grown }
        room = roomBefore
        return nil
    }

    // MARK: Types

    private mutating func widen(_ field: inout IcebergField, to shape: ValueShape, at place: Place) {
        let mark = field.mark?.kinds.flatMap(ColumnMark.init(textOf:))
        let note = field.isJSONText ? OwnColumn.jsonTextNote : field.isProvisional ? field.doc : mark?.text
        var column = Column(type: field.type, note: note)
        widen(part: &field, of: &column, to: [shape], at: place)
        if column.note != note { field.doc = column.note }
    }

    /// Widens a field, an element or the value of a map. It gets a new id if readers could not read its earlier files.
    ///
    /// - Parameter outer: Has the note that applies to the part, and gets the new one.
    /// - Returns: Whether it has a new id.
    @discardableResult
    private mutating func widen(
        part: inout IcebergField, of outer: inout Column, to shapes: [ValueShape], at place: Place
    ) -> Bool {
        var column = Column(type: part.type, note: outer.note)
        var isReplaced = false
        for shape in shapes where maybeReplace(&column, toHold: shape, at: place) { isReplaced = true }
        (part.type, outer.note) = (column.type, column.note)
        if isReplaced { part.id = newID() }
        return isReplaced
    }

    /// - Returns: False if the column has at most grown in a way that Iceberg allows.
    private mutating func maybeReplace(_ column: inout Column, toHold shape: ValueShape, at place: Place) -> Bool {
        let before = column.type
        switch (before, shape.columnKind) {
        case (_, nil): return false
        case (.string, let kind):
            let isEmptyObject = column.note == IcebergField.onlyEmptyNote
            if column.note == IcebergField.onlyNullNote || isEmptyObject && kind == .object {
                column = self.column(for: shape, at: place)
            } else if column.note != OwnColumn.jsonTextNote {
                let known = isEmptyObject ? .objects : ColumnMark(comment: column.note)?.kinds ?? ValueKinds.strings
                column = .text(of: known.union(ValueKinds(shape)))
            }
        case (.list(var element), .array):
            let isReplaced = widen(part: &element, of: &column, to: shape.elements.map { [$0] } ?? [], at: place)
            column.type = .list(element)
            return isReplaced
        case (.map(var key, var value), .object) where key.type == .string:
            let isReplaced = widen(part: &value, of: &column, to: shape.values, at: place)
            if isReplaced { key.id = newID() }
            column.type = .map(key: key, value: value)
            return isReplaced
        case (.structure(let fields), .object):
            if let grown = maybeGrow(fields, to: shape, at: place) {
                column.type = .structure(grown)
                return false
            }
            room += IcebergSchema(fields: fields).allFields.count
            column = map(for: shape, at: place)
        default: column = Self.scalar(for: shape, after: before)
        }
        return column.type != before && !before.widens(to: column.type)
    }

    private mutating func column(for shape: ValueShape, at place: Place) -> Column {
        switch shape.columnKind {
        case nil: return .null
        case .any: return Column(type: .string, note: OwnColumn.jsonTextNote)
        case .array:
            let inner = shape.elements.map { column(for: $0, at: place) } ?? .null
            return Column(type: .list(newField("element", inner.type)), note: inner.note)
        case .object:
            guard Self.hasRoom(room, isNested: true) else { return .text(of: .objects) }
            guard let fields = maybeGrow([], to: shape, at: place) else { return map(for: shape, at: place) }
            // Iceberg has no struct without a field.
            return fields.isEmpty
                ? Column(type: .string, note: IcebergField.onlyEmptyNote) : Column(type: .structure(fields))
        case .boolean, .number, .string, .mixed: return Self.scalar(for: shape, after: nil)
        }
    }

    private mutating func map(for shape: ValueShape, at place: Place) -> Column {
        var inner = Column.null
        for values in shape.values { _ = maybeReplace(&inner, toHold: values, at: place) }
        return Column(type: .map(key: newField("key", .string), value: newField("value", inner.type)), note: inner.note)
    }

    /// - Parameter present: The type that the column has; nil for a new one.
    private static func scalar(for shape: ValueShape, after present: IcebergType?) -> Column {
        let type: IcebergType?
        switch shape.kind {
        case .number:
            let first = present.map(NumberKind.init(holding:)) ?? .integer
            if let kind = first.flatMap(shape.numberKind(from:)) { return Column(type: kind.columnType) }
            type = nil
        case .boolean: type = .boolean
        case .string: type = shape.timeKind?.columnType
        default: type = nil
        }
        if let type, present == nil || present == type { return Column(type: type) }
        return .text(of: ValueKinds(shape).union(present.map(ValueKinds.init(heldBy:)) ?? []))
    }

    private mutating func newID() -> Int {
        lastID += 1
        return lastID
    }

    private mutating func newField(_ name: String, _ type: IcebergType, doc: String? = nil) -> IcebergField {
        room -= 1
        return IcebergField(id: newID(), name: name, type: type, doc: doc)
    }
}

extension ValueShape {
    /// Only text holds the objects whose members are not all known.
    fileprivate var columnKind: Kind? { omitsFields ? .mixed : kind }
}

extension ValueKinds {
    fileprivate init(_ shape: ValueShape) {
        self = []
        let others: [(ValueShape.Kind, ValueKinds)] = [
            (.number, .numbers), (.boolean, .booleans), (.object, .objects), (.array, .lists),
        ]
        for (kind, own) in others where shape.count(of: kind) > 0 { insert(own) }
        if shape.hasTimes { insert(.times) }
        if shape.hasOtherStrings { insert(.strings) }
    }

    fileprivate init(heldBy type: IcebergType) {
        self =
            switch type {
            case .boolean: .booleans
            case .int, .long, .float, .double, .decimal: .numbers
            case .date, .time, .timestamp, .timestamptz: .times
            case .structure, .map: .objects
            case .list: .lists
            case .string, .uuid, .binary, .fixed: .strings
            }
    }
}

extension NumberKind {
    /// The first kind that may hold the values of a column; nil if none does.
    fileprivate init?(holding type: IcebergType) {
        let kind: Self? =
            switch type {
            case .int, .long: .integer
            case .float, .double: .double
            case .decimal(_, let scale):
                Self.allCases.first { $0.columnType == type } ?? Self.allCases.first { $0.scale ?? -1 >= scale }
            default: nil
            }
        guard let kind else { return nil }
        self = kind
    }

    fileprivate var columnType: IcebergType {
        scale.map { .decimal(precision: Self.decimalPrecision, scale: $0) } ?? (self == .integer ? .long : .double)
    }
}

extension ISOTime.Kind {
    fileprivate var columnType: IcebergType {
        switch self {
        case .date: .date
        case .local: .timestamp
        case .zoned: .timestamptz
        }
    }
}
