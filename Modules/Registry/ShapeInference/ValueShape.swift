// SPDX-License-Identifier: Apache-2.0

internal import Text

/// What records have had at one place: in a field, as the elements of an array, or as the values of a map.
package struct ValueShape: Sendable {
    package enum Kind: Sendable {
        case boolean, number, string, array, object
        /// Values that are nested too deeply to be looked at.
        case any
        /// Values of several kinds.
        case mixed
    }

    package struct Field: Sendable {
        package let name: String
        package internal(set) var shape = ValueShape()
    }

    enum Inner { case elements, mapValues }

    package internal(set) var hasNull = false
    /// Set if all strings are times of this kind, which have no digits finer than microseconds.
    package private(set) var timeKind: ISOTime.Kind?
    /// Whether some strings are dates or times of any kind, and whether some are not.
    package private(set) var hasTimes = false, hasOtherStrings = false
    /// The folded names of which a single object has had several spellings, such as `e` and `E`.
    package private(set) var twins: Set<[UInt8]> = []
    /// In the order in which they first appeared. Names that differ only in case are different fields.
    package internal(set) var fields: [Field] = []
    /// Whether objects had members that `fields` lacks, because of a limit.
    package internal(set) var omitsFields = false
    /// In the order in which the kinds first appeared.
    private var counts: [(kind: Kind, count: Int)] = []
    /// Those that hold every number so far.
    private var numberKinds = NumberKind.allCases
    /// By the bytes of a name, since `String` takes different spellings of an accent for equal.
    private var positions: [[UInt8]: Int] = [:]
    private var foldedNames: Set<[UInt8]> = []
    private var inner: [Inner: ValueShape] = [:]

    /// Nil if all values were null.
    package var kind: Kind? { count(of: .any) > 0 ? .any : counts.count > 1 ? .mixed : counts.first?.kind }
    /// Nil if all arrays were empty.
    package var elements: ValueShape? { inner[.elements] }
    /// Set if the objects are maps, which have no `fields`.
    package var mapValues: ValueShape? { inner[.mapValues] }
    /// What the objects have had as their members, whether they are maps or not.
    package var values: [ValueShape] { mapValues.map { [$0] } ?? fields.map(\.shape) }

    /// The first kind from this one on that holds all numbers; nil if only text does.
    package func numberKind(from first: NumberKind) -> NumberKind? {
        numberKinds.first { $0.rawValue >= first.rawValue }
    }

    package func count(of kind: Kind) -> Int { counts.first { $0.kind == kind }?.count ?? 0 }

    /// The fields, with those joined under the first spelling whose names differ only in letter case.
    ///
    /// - Parameter distinct: The folded names whose spellings are different fields.
    package func joinedFields(except distinct: Set<[UInt8]>) -> [Field] {
        guard foldedNames.count < fields.count else { return fields }
        var joined: [Field] = []
        var places: [[UInt8]: Int] = [:]
        for field in fields {
            let name = InferredShape.folded(field.name)
            if let place = places[name], !distinct.contains(name) {
                joined[place].shape.merge(field.shape)
            } else {
                places[name] = joined.count
                joined.append(field)
            }
        }
        return joined
    }

    package var paths: [[String]] {
        fields.flatMap { field in [[field.name]] + field.shape.paths.map { [field.name] + $0 } }
            + (elements?.paths ?? [])
    }

    var fieldCount: Int {
        fields.reduce(0) { $0 + 1 + $1.shape.fieldCount } + inner.values.reduce(0) { $0 + $1.fieldCount }
    }

    // MARK: Widening

    subscript(inner place: Inner) -> ValueShape {
        get { inner[place] ?? ValueShape() }
        _modify { yield &inner[place, default: ValueShape()] }
    }

    func position(of name: String) -> Int? { positions[Array(name.utf8)] }

    mutating func note(_ kind: Kind, count: Int = 1) {
        if let index = counts.firstIndex(where: { $0.kind == kind }) {
            counts[index].count += count
        } else {
            counts.append((kind, count))
        }
    }

    mutating func note(number: NumberDigits) {
        note(.number)
        numberKinds.removeAll { !$0.holds(number) }
    }

    mutating func note(string: @autoclosure () -> String) {
        if !hasTimes || !hasOtherStrings {
            let time = ISOTime(string())
            note(timeKind: time.flatMap { $0.isExact ? $0.kind : nil })
            if time == nil { hasOtherStrings = true } else { hasTimes = true }
        }
        note(.string)
    }

    /// Call it after the object's fields are added.
    mutating func note(namesOfObject names: [String]) {
        guard foldedNames.count < fields.count else { return }
        var seen: Set<[UInt8]> = []
        for name in names.map(InferredShape.folded) where !seen.insert(name).inserted { twins.insert(name) }
    }

    /// Call it before the strings are counted.
    private mutating func note(timeKind new: ISOTime.Kind?) {
        timeKind = count(of: .string) == 0 || timeKind == new ? new : nil
    }

    @discardableResult
    mutating func addField(_ name: String) -> Int {
        positions[Array(name.utf8)] = fields.count
        foldedNames.insert(InferredShape.folded(name))
        fields.append(Field(name: name))
        return fields.count - 1
    }

    mutating func becomeMap() {
        var values = self[inner: .mapValues]
        for field in fields { values.merge(field.shape) }
        // Nothing is known about the members that were left out.
        if omitsFields { values.note(.any) }
        inner[.mapValues] = values
        fields = []
        positions = [:]
        foldedNames = []
        omitsFields = false
    }

    private mutating func merge(_ other: ValueShape) {
        if other.count(of: .string) > 0 { note(timeKind: other.timeKind) }
        for (kind, count) in other.counts { note(kind, count: count) }
        hasNull = hasNull || other.hasNull
        hasTimes = hasTimes || other.hasTimes
        hasOtherStrings = hasOtherStrings || other.hasOtherStrings
        twins.formUnion(other.twins)
        if omitsFields || other.omitsFields { note(.any) }
        numberKinds.removeAll { !other.numberKinds.contains($0) }
        for field in other.fields {
            let index = position(of: field.name) ?? addField(field.name)
            fields[index].shape.merge(field.shape)
        }
        if let elements = other.elements { self[inner: .elements].merge(elements) }
        if let values = other.mapValues { self[inner: .mapValues].merge(values) }
        if mapValues != nil || fields.count > InferredShape.keyCountMax { becomeMap() }
    }

    // MARK: JSON Schema

    var jsonSchema: JSONValue {
        let names = counts.compactMap { typeName(of: $0.kind) }
        // A field that has only been null says nothing about its type.
        guard !names.isEmpty, names.count == counts.count else { return [:] }
        let types = (names + (hasNull ? ["null"] : [])).map(JSONValue.string)
        return JSONValue(omittingEmpty: [
            "type": types.count == 1 ? types[0] : .array(types),
            "properties": JSONValue(fields.map { ($0.name, $0.shape.jsonSchema) }),
            "additionalProperties": mapValues?.jsonSchema,
            "items": elements?.jsonSchema,
        ])
    }

    private func typeName(of kind: Kind) -> String? {
        switch kind {
        case .boolean: "boolean"
        // Whole amounts do not show that no fraction will come. But readers of `number` would round a large id.
        case .number: numberKinds.contains(.integer) && !numberKinds.contains(.double) ? "integer" : "number"
        case .string: "string"
        case .array: "array"
        case .object: "object"
        case .any, .mixed: nil
        }
    }
}
