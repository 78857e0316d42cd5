// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import Primitives
internal import RecordPrivacy
internal import ShapeInference
internal import Text

/// Writes the members of one JSON object into the columns that have their names.
struct InferredRow {
    /// What it does with a value that has no column.
    enum Lack {
        /// Sets `lacksColumns`. The caller then adds or widens columns, and writes the record again.
        case report
        /// Gives the row an error.
        case count
        /// Nobody reads such a value.
        case ignore
    }

    /// What a value has besides masked members, in ascending order.
    private enum Content: Comparable {
        case nothing
        /// Only nulls, empty arrays and empty objects.
        case blanks
        case values
    }

    /// Whether a value was left out for which the table could add or widen a column. It is only set for `Lack.report`.
    private(set) var lacksColumns = false
    /// Whether a column of text has got a kind of value that its comment does not name.
    private(set) var hasNewKind = false
    /// Whether columns are treated like declared ones. Those take numbers in strings and any kind of time, and round to
    /// doubles and microseconds.
    var converts = false
    private(set) var hasRounded = false
    private let plan: InferredPlan
    private let document: SharedBytes
    /// The same without an owner, so that reading it counts no references. No slice of it leaves the walk.
    private let text: SharedBytes
    private let row: Row
    private let line: LineBuffer
    private let lack: Lack
    private var cursor: JSONCursor
    /// Whether the column at hand has a declared type. Such a column has no struct, also in its lists and maps.
    private var isDeclared = false
    /// The `Member.kinds` of the column at hand.
    private var kinds = ValueKinds.strings

    /// - Parameters:
    ///   - document: Valid UTF-8.
    ///   - dialect: The lenient one is only for the text of `PlainJSON.document`.
    init(_ plan: InferredPlan, _ document: SharedBytes, in dialect: JSONDialect = .strict, into row: Row, lack: Lack) {
        self.plan = plan
        self.document = document
        // Proof: `run` keeps `document` alive until it returns.
        text = unsafe document.withUnsafeBytes { unsafe SharedBytes(base: $0.baseAddress, count: $0.count, owner: nil) }
        self.row = row
        self.lack = lack
        line = row.line
        cursor = JSONCursor(text, dialect: dialect)
    }

    /// Appends the members of a line, each with its comma.
    ///
    /// - Throws: `JSONFault` unless the text is one JSON object, or `Row.Failure`.
    mutating func run() throws {
        defer { withExtendedLifetime(document) {} }
        guard case .object = try cursor.readToken() else { throw cursor.expected("an object") }
        row.paths = plan.paths
        do { try writeMembers(of: plan.root) } catch {
            row.names = JSONNames()
            throw error
        }
        try cursor.finish()
    }

    private mutating func writeMembers(of index: Int) throws {
        let node = plan.nodes[index]
        var object = row.names.open()
        var expected = node.members.lowerBound
        let start = cursor.position - 1
        var twins: Set<[UInt8]>?
        while let string = try cursor.readName(of: &object, among: &row.names) {
            let name = string.bytes(in: text)
            // Most writers keep their order, and comparing a name costs less than hashing it.
            let isInOrder = expected < node.members.upperBound && plan.isNamed(expected, name)
            var found = isInOrder ? expected : plan.positions[index][name]
            if found == nil, let alike = plan.position(spelled: name, in: index) {
                if twins == nil { twins = try self.twins(inObjectAt: start) }
                if twins?.contains(InferredShape.folded(string.text(in: text))) == false { found = alike }
            }
            guard let position = found else {
                try pass(member: string, of: index)
                continue
            }
            expected = position + 1
            try write(member: position, of: node)
        }
    }

    /// The folded names of which an object has several spellings.
    private func twins(inObjectAt start: Int) throws(JSONFault) -> Set<[UInt8]> {
        var ahead = JSONCursor(text, at: start, dialect: .lenient)
        var names = JSONNames()
        var (seen, twins) = (Set<[UInt8]>(), Set<[UInt8]>())
        _ = try ahead.readToken()
        var object = names.open()
        while let string = try ahead.readName(of: &object, among: &names), ahead.skipValue() != nil {
            let name = InferredShape.folded(string.text(in: text))
            if !seen.insert(name).inserted { twins.insert(name) }
        }
        return twins
    }

    private mutating func write(member position: Int, of parent: RowPlan.Node) throws {
        let valueStart = cursor.position
        let token = try cursor.readToken()
        let member = plan.members[position]
        guard !member.isMasked else { return try skip(token) }
        let start = line.count
        line.append(member.key, of: plan.texts)
        let cellStart = line.count
        isDeclared = member.isDeclared
        kinds = member.kinds
        try write(token, from: valueStart, as: member.node)
        isDeclared = false
        row.endMember(from: start, valueStart: cellStart, of: parent)
    }

    private mutating func writeValue(as index: Int) throws {
        let start = cursor.position
        try write(cursor.readToken(), from: start, as: index)
    }

    private mutating func write(_ token: JSONCursor.Token, from start: Int, as index: Int) throws {
        let node = plan.nodes[index]
        try row.enter(node)
        switch (node.kind, token) {
        case (_, .null): break
        case (.boolean, .boolean(let flag)): row.write(flag)
        case (.string, .string(let string)):
            note(isTime(string) ? .times : .strings)
            line.append(text.slice(string.content.lowerBound - 1..<string.content.upperBound + 1))
        case (.long, .number(let place)), (.decimal, .number(let place)), (.double, .number(let place)):
            if !maybeWrite(number: text.slice(place), as: node.kind) { misfit("has more digits than its column") }
        case (.string, _), (.text, _):
            if case .string = node.kind { note(ValueKinds(token)) }
            try skip(token)
            let first = (start..<cursor.position).first { text[$0] > 0x20 } ?? start
            try row.write(string: text.slice(first..<cursor.position))
        case (.record, .object):
            let cellStart = line.count
            line.append("{")
            try writeMembers(of: index)
            line.close("}")
            if node.members.isEmpty { row.quote(from: cellStart) }
        case (.list, .array): try writeElements(as: plan.members[node.members.lowerBound].node)
        case (.map, .object): try writeEntries(of: node)
        default:
            if case .string(let string) = token, maybeWrite(string: string.bytes(in: text), as: node.kind) { return }
            misfit("has another type than its column")
            try skip(token)
        }
    }

    /// The column's comment has to name each kind of value that it has as text.
    private mutating func note(_ kind: ValueKinds) {
        guard !kinds.contains(kind), !isDeclared else { return }
        hasNewKind = true
        if lack == .report { lacksColumns = true }
    }

    /// It parses only what looks like a date, and nothing once the column is known to have times.
    private func isTime(_ string: JSONString) -> Bool {
        let start = string.content.lowerBound
        guard string.content.count >= 10, text[start + 4] == UInt8(ascii: "-"), text[start + 7] == UInt8(ascii: "-")
        else { return false }
        return kinds.contains(.times) || ISOTime(bytes: string.bytes(in: text)) != nil
    }

    private mutating func misfit(_ reason: String) {
        if isDeclared, !row.reportsDeclaredMisfits { return }
        if lack == .report, !isDeclared { lacksColumns = true }
        row.misfit(isDeclared ? "does not fit the type that is declared for its column" : reason)
    }

    private mutating func writeElements(as type: Int) throws {
        row.beginList()
        while try cursor.hasElement() {
            let start = try row.beginElement(plan.nodes[type])
            try writeValue(as: type)
            row.endElement(from: start)
        }
        row.endList()
    }

    /// The cursor refuses a repeated name, so the keys are distinct.
    private mutating func writeEntries(of map: RowPlan.Node) throws {
        let type = plan.members[map.members.lowerBound].node
        var object = row.names.open()
        row.beginList()
        while let key = try cursor.readName(of: &object, among: &row.names) {
            _ = try row.beginElement(plan.nodes[type])
            line.append(literal: "{\"k\":")
            line.append(text.slice(key.content.lowerBound - 1..<key.content.upperBound + 1))
            line.append(literal: ",\"v\":")
            let start = line.count
            try writeValue(as: type)
            if line.count == start { line.append(literal: "null") }
            line.append(literal: "},")
        }
        row.endList()
    }

    // MARK: Numbers and times

    private mutating func maybeWrite(number bytes: SharedBytes, as kind: RowPlan.Kind) -> Bool {
        let number = NumberDigits(bytes)
        switch kind {
        case .long where number.isInteger: line.append(bytes)
        case .long:
            guard !number.isInfinite, let integer = JSONNumber(number.text).integer else { return false }
            line.append(integer: Int64(integer))
        case .decimal(let precision, let scale, _):
            guard number.fits(precision: precision, scale: scale) else { return false }
            if number.hasExponent {
                row.write(number: number.text, precision: precision, scale: scale)
            } else {
                line.append("\"")
                line.append(bytes)
                line.append("\"")
            }
        case _ where number.isInfinite: row.write(bytes[0] == UInt8(ascii: "-") ? -Double.infinity : Double.infinity)
        default:
            if !number.fitsDouble {
                guard converts || isDeclared, JSONNumber(number.text).rounded(to: Double.self) != nil else {
                    return false
                }
                hasRounded = true
            }
            line.append(bytes)
        }
        return true
    }

    private mutating func maybeWrite(string: SharedBytes, as kind: RowPlan.Kind) -> Bool {
        let isLenient = converts || isDeclared
        switch kind {
        case .long, .decimal, .double:
            return isLenient && JSONNumber(validating: string.text(in: 0..<string.count)) != nil
                && maybeWrite(number: string, as: kind)
        case .date:
            guard let time = ISOTime(bytes: string), time.kind == .date else { return false }
            line.append(integer: time.day)
        case .timestamp(_, let isLocal):
            guard let time = ISOTime(bytes: string),
                isLenient || time.isExact && time.kind == (isLocal ? .local : .zoned)
            else { return false }
            if !time.isExact { hasRounded = true }
            line.append(integer: time.microseconds)
        default: return false
        }
        return true
    }

    // MARK: Values without a column

    private mutating func pass(member string: JSONString, of index: Int) throws {
        let token = try cursor.readToken()
        guard lack != .ignore else { return try skip(token) }
        let name = string.text(in: text)
        let content = try content(of: token, at: plan.place(at: plan.paths[index] + [name]))
        guard content != .nothing else { return }
        let isNested = index != plan.root
        let hasRoom = ColumnInference.hasRoom(plan.room, isNested: isNested)
        let isName = ColumnInference.mayHaveColumn(name, isNested: isNested)
        // A struct that cannot get the column becomes a map.
        let needsMap = isNested && (!isName || content == .values)
        if lack == .report, needsMap || hasRoom && isName { lacksColumns = true }
        guard content == .values else { return }
        try row.enter(plan.nodes[index])
        let cause = hasRoom ? "which has no column" : "for which the table has too many columns"
        // An error quotes no key that may be data.
        row.misfit(isName ? "has the field '\(name)', \(cause)" : "has a key that cannot name a column")
    }

    private mutating func skip(_ token: JSONCursor.Token) throws(JSONFault) { _ = try content(of: token, at: nil) }

    /// Reads the rest of a value.
    ///
    /// - Parameter place: Nil if it is masked.
    private mutating func content(of token: JSONCursor.Token, at place: MaskedTopic.Place?) throws(JSONFault)
        -> Content
    {
        var found: Content?
        switch token {
        case .null: break
        case .boolean, .number, .string: found = .values
        case .array:
            while try cursor.hasElement() {
                let inner = try content(of: cursor.readToken(), at: found == .values ? nil : place)
                found = max(found ?? inner, inner)
            }
        case .object:
            var object = row.names.open()
            while let name = try cursor.readName(of: &object, among: &row.names) {
                let outer = found == .values ? nil : place
                let below = outer.flatMap { plan.masks.place(below: [name.text(in: text)], from: $0) }
                let inner = try content(of: cursor.readToken(), at: below)
                found = max(found ?? inner, inner)
            }
        }
        return place == nil ? .nothing : found ?? .blanks
    }
}

extension JSONString {
    /// Its UTF-8, which is only copied if it has escapes.
    fileprivate func bytes(in document: SharedBytes) -> SharedBytes {
        hasEscapes ? SharedBytes(text(in: document)) : document.slice(content)
    }
}

extension ValueKinds {
    fileprivate init(_ token: JSONCursor.Token) {
        self =
            switch token {
            case .null: []
            case .boolean: .booleans
            case .number: .numbers
            case .string: .strings
            case .array: .lists
            case .object: .objects
            }
    }
}
