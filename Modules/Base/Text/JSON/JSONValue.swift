// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// A JSON document as it was written: members in order, numbers as text.
///
/// Text is compared byte by byte, unlike `String`, which treats canonically equivalent Unicode as equal. Numbers are
/// compared as text too, so `1` and `1.0` differ.
public enum JSONValue: Sendable {
    case null
    case boolean(Bool)
    /// As JSON writes it, for example `-1.5e3`.
    case number(String)
    case string(String)
    case array([JSONValue])
    /// An object. Its member names are unique, unless it was read in the lenient dialect.
    case object([JSONMember])

    /// - Throws: With line and column, if `text` is not one JSON document (RFC 8259), names a member twice, or nests
    ///   arrays and objects deeper than `depthMax`.
    public init(parsing text: String, depthMax: Int = 64, budget: WorkBudget? = nil) throws(ParseError) {
        try self.init(parsing: text.utf8, depthMax: depthMax, budget: budget)
    }

    public init(parsing bytes: some Collection<UInt8>, depthMax: Int = 64, budget: WorkBudget? = nil) throws(ParseError)
    {
        let result = unsafe Array(bytes).withUnsafeBytes { buffer in
            // Proof: a tree copies its texts, so the bytes without an owner do not leave this closure.
            let lent = unsafe SharedBytes(base: buffer.baseAddress, count: buffer.count, owner: nil)
            return Result { () throws(ParseError) in try JSONValue(parsing: lent, depthMax: depthMax, budget: budget) }
        }
        self = try result.get()
    }

    package init(
        parsing bytes: SharedBytes, dialect: JSONDialect = .strict, depthMax: Int = 64, budget: WorkBudget? = nil
    ) throws(ParseError) {
        // Most callers copy the bytes, and the strings of the tree are a second copy.
        try budget?.require(steps: bytes.count / 16, bytes: 2 * bytes.count)
        var cursor = JSONCursor(bytes, dialect: dialect, depthMax: depthMax)
        do { self = try cursor.readDocument(budget) } catch { throw error.error(in: bytes) }
    }

    /// What a budget counts for a value in a tree, with the spare room of the array that holds it.
    package static let valueByteCount = 64

    /// The steps that one pass over the value takes.
    ///
    /// - Complexity: O(values).
    package var stepCount: Int {
        switch self {
        case .null, .boolean: 1
        case .number(let text), .string(let text): 1 + text.utf8.count / 16
        case .array(let elements): elements.reduce(1) { $0 + $1.stepCount }
        case .object(let members): members.reduce(1) { $0 + $1.name.utf8.count / 16 + $1.value.stepCount }
        }
    }

    /// The value of an object's member; nil if there is no such member or this is not an object.
    ///
    /// - Complexity: O(members).
    public subscript(name: String) -> JSONValue? {
        guard case .object(let members) = self else { return nil }
        return members.first { $0.name.utf8.elementsEqual(name.utf8) }?.value
    }

    /// The text of a string; nil for all else.
    package var stringValue: String? {
        guard case .string(let text) = self else { return nil }
        return text
    }

    /// The same with the members of all objects in the order of their names.
    package var withSortedMembers: JSONValue {
        switch self {
        case .null, .boolean, .number, .string: self
        case .array(let elements): .array(elements.map(\.withSortedMembers))
        case .object(let members): .object(members.map { JSONMember($0.name, $0.value.withSortedMembers) }.sorted())
        }
    }

    /// The document without white space between its parts.
    public var text: String { text(in: JSONStyle(.compact)) }

    /// The document with a line for each member and element, indented by two spaces a level.
    public var indentedText: String { text(in: JSONStyle(.indented)) }

    /// `indentedText`, unless deep nesting makes that larger than 8 MiB.
    package var indentedTextIfSmall: String? {
        text(within: WorkBudget(WorkLimits(stepCountMax: .max, byteCountMax: 8 << 20)), JSONStyle(.indented))
    }

    /// Nil if the budget runs out. Decoded values share their names, so a small tree can have a huge text.
    package func text(within budget: WorkBudget, _ style: JSONStyle = JSONStyle(.compact)) -> String? {
        var writer = JSONWriter(style, budget: budget)
        writer.write(self)
        return writer.pay() ? String(decoding: writer.bytes, as: UTF8.self) : nil
    }

    package func text(in style: JSONStyle) -> String { String(decoding: bytes(in: style), as: UTF8.self) }

    package func bytes(in style: JSONStyle) -> [UInt8] {
        var writer = JSONWriter(style)
        writer.write(self)
        return writer.bytes
    }

    /// The text, shortened to fit in an error message.
    package var excerpt: String {
        let text = text
        return text.utf8.count <= 100 ? text : "\(text.prefix(100))…"
    }
}

/// One name of an object with its value.
public struct JSONMember: Sendable {
    public var name: String
    public var value: JSONValue

    public init(_ name: String, _ value: JSONValue) {
        self.name = name
        self.value = value
    }
}

extension JSONValue: Hashable {
    public static func == (left: JSONValue, right: JSONValue) -> Bool {
        switch (left, right) {
        case (.null, .null): true
        case (.boolean(let left), .boolean(let right)): left == right
        case (.number(let left), .number(let right)): left == right
        case (.string(let left), .string(let right)): left.utf8.elementsEqual(right.utf8)
        case (.array(let left), .array(let right)): left == right
        case (.object(let left), .object(let right)): left == right
        default: false
        }
    }

    public func hash(into hasher: inout Hasher) {
        switch self {
        case .null: hasher.combine(0)
        case .boolean(let value): hasher.combine(value)
        case .number(let text), .string(let text): hasher.combine(text)
        case .array(let elements): hasher.combine(elements)
        case .object(let members): hasher.combine(members)
        }
    }
}

extension JSONMember: Comparable {
    /// By the UTF-16 units of the names, as Java sorts.
    public static func < (left: JSONMember, right: JSONMember) -> Bool {
        left.name.utf16.lexicographicallyPrecedes(right.name.utf16)
    }
}

extension JSONMember: Hashable {
    public static func == (left: JSONMember, right: JSONMember) -> Bool {
        left.name.utf8.elementsEqual(right.name.utf8) && left.value == right.value
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(name)
        hasher.combine(value)
    }
}
