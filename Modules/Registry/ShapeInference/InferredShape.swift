// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Text

/// The fields and types of the JSON objects that a topic without a schema has. More records only widen it.
///
/// It has the names of fields, so only a reader of the records may see it. It keeps no value.
/// - SeeAlso: docs/reference/tables.md
package struct InferredShape: Sendable {
    /// At all levels together. A table has no more columns, and a proposed schema no more fields.
    package static let fieldCountMax = 500
    /// The last of them are for the top level, so that large nested objects leave room for the fields beside them.
    package static let reservedCount = 100
    /// A nested object with more different keys is a map. GitHub's webhooks have objects of about 100 fields.
    package static let keyCountMax = 200
    /// What lies within more objects and arrays may be any JSON.
    package static let depthMax = 10
    package static let nameByteCountMax = 255

    /// Describes the records that are JSON objects.
    package private(set) var root = ValueShape()
    /// The records that are anything else, such as text, an array or broken JSON.
    package private(set) var otherCount = 0
    package private(set) var fieldCount = 0
    private let capacity: Int

    /// - Parameter capacity: The number of fields beyond which further ones are left out.
    package init(capacity: Int = fieldCountMax) { self.capacity = capacity }

    package var objectCount: Int { root.count(of: .object) }

    /// The paths of all fields, each before those within it. An array adds no step, and a map ends a path.
    package var paths: [[String]] { root.paths }

    /// - Parameter record: A record's value, without a schema id.
    /// - Returns: Whether it is a JSON object.
    @discardableResult
    package mutating func add(_ record: SharedBytes) -> Bool {
        var text = Self.withoutByteOrderMark(record)
        var names = JSONNames()
        var cursor = JSONCursor(text)
        // A record that breaks off must leave no fields behind.
        if (try? cursor.checkValue(&names)) == nil || !cursor.isAtEnd {
            text = PlainJSON.document(in: text).map { SharedBytes($0.text) } ?? .empty
        }
        cursor = JSONCursor(text)
        var reader = ShapeReader(text, fieldCount: fieldCount, capacity: capacity)
        if cursor.take("{"), (try? reader.read(into: &root, depth: 0)) != nil {
            fieldCount = reader.fieldCount
            return true
        }
        otherCount += 1
        return false
    }

    /// A JSON Schema that accepts every object that was added. It requires no field, and allows further ones.
    package func jsonSchema(title: String) -> JSONValue {
        let head: JSONValue = ["$schema": "http://json-schema.org/draft-07/schema#", "title": .string(title)]
        return head.adding(objectCount == 0 ? ["type": "object"] : root.jsonSchema)
    }

    package static func withoutByteOrderMark(_ text: SharedBytes) -> SharedBytes {
        let hasMark = text.count >= 3 && text[0] == 0xef && text[1] == 0xbb && text[2] == 0xbf
        return hasMark ? text.slice(3..<text.count) : text
    }

    /// The same for all spellings of a name that differ only in letter case.
    package static func folded(_ name: String) -> [UInt8] { Array(name.lowercased().utf8) }

    /// Whether a key is probably a field's name, and not data such as an email address, a phone number or a UUID.
    ///
    /// - Parameter isNested: Only the top level may have names without a letter, such as the years of a spreadsheet.
    package static func isFieldName(_ key: String, isNested: Bool) -> Bool {
        let bytes = key.utf8
        let digitCount = bytes.count { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
        guard bytes.count <= nameByteCountMax, digitCount < 9, !bytes.dropFirst().contains(UInt8(ascii: "@")) else {
            return false
        }
        return !isNested || digitCount == 0 || key.contains(where: \.isLetter)
    }
}

/// Adds one valid document to a shape.
private struct ShapeReader {
    private(set) var fieldCount: Int
    private let capacity: Int
    private let text: SharedBytes
    private var cursor: JSONCursor
    private var names = JSONNames()

    init(_ text: SharedBytes, fieldCount: Int, capacity: Int) {
        self.text = text
        self.capacity = capacity
        self.fieldCount = fieldCount
        cursor = JSONCursor(text, dialect: .lenient)
    }

    mutating func read(into shape: inout ValueShape, depth: Int) throws(JSONFault) {
        guard depth <= InferredShape.depthMax else {
            _ = cursor.skipValue()
            return shape.note(.any)
        }
        switch try cursor.readToken() {
        case .null: shape.hasNull = true
        case .boolean: shape.note(.boolean)
        case .string(let string): shape.note(string: string.text(in: text))
        case .number(let place): shape.note(number: NumberDigits(text.slice(place)))
        case .array:
            shape.note(.array)
            while try cursor.hasElement() { try read(into: &shape[inner: .elements], depth: depth + 1) }
        case .object:
            shape.note(.object)
            var object = names.open()
            var members: [String] = []
            while let name = try cursor.readName(of: &object, among: &names)?.text(in: text) {
                try read(member: name, into: &shape, depth: depth)
                members.append(name)
            }
            shape.note(namesOfObject: members)
        }
    }

    private func hasRoom(isNested: Bool) -> Bool {
        capacity - fieldCount > (isNested ? InferredShape.reservedCount : 0)
    }

    private mutating func read(member name: String, into shape: inout ValueShape, depth: Int) throws(JSONFault) {
        if shape.mapValues == nil, shape.position(of: name) == nil {
            let isName = InferredShape.isFieldName(name, isNested: depth > 0)
            if depth > 0, !isName || shape.fields.count >= InferredShape.keyCountMax {
                let before = shape.fieldCount
                shape.becomeMap()
                // A field that was left out must stay out, since its earlier values are not known.
                if hasRoom(isNested: true) { fieldCount -= before - shape.fieldCount }
            } else if isName, hasRoom(isNested: depth > 0) {
                fieldCount += 1
                shape.addField(name)
            }
        }
        if shape.mapValues != nil {
            try read(into: &shape[inner: .mapValues], depth: depth + 1)
        } else if let position = shape.position(of: name) {
            try read(into: &shape.fields[position].shape, depth: depth + 1)
        } else {
            shape.omitsFields = true
            _ = cursor.skipValue()
        }
    }
}
