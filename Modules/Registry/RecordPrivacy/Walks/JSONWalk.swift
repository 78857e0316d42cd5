// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// A JSON value with its masked parts taken out. It holds nothing of them, so whatever fills it cannot leak one.
enum MaskedJSON: Sendable {
    case kept(JSONValue)
    case hole
    /// A string that holds a document with masked fields.
    case changed(String)
    case array([MaskedJSON])
    case object([(name: String, value: MaskedJSON)])

    /// The value with null in each hole.
    var plain: JSONValue { filled(with: .null) }

    func filled(with blank: JSONValue) -> JSONValue {
        switch self {
        case .kept(let value): value
        case .hole: blank
        case .changed(let text): .string(text)
        case .array(let elements): .array(elements.map { $0.filled(with: blank) })
        case .object(let members): .object(members.map { JSONMember($0.name, $0.value.filled(with: blank)) })
        }
    }
}

/// Steps through a JSON document: a whole key or value, or one inside a string or bytes of any format.
struct JSONWalk {
    /// How a text begins.
    private enum Opening {
        case prose
        /// Like an object. If it cannot be read, it is blanked.
        case object
        /// Like an array or a quoted document. If it cannot be read, it is prose.
        case maybeDocument
        /// Like an object or array in Base64, which is how Kafka Connect writes bytes into JSON.
        case base64
    }

    /// Where an object stands.
    private enum Position {
        case data
        /// In an array, where it may be an attribute.
        case element
        /// A change event, and its two blocks.
        case envelope, source, transaction
    }

    /// In Base64: `{` before a quote or white space, and `[` before `{` or white space.
    private static let base64Openings = ["ey", "ew", "W3", "Wy", "Ww"].map { Array($0.utf8) }

    private let inspection: Inspection

    init(_ inspection: Inspection) { self.inspection = inspection }

    /// The tree has every occurrence of a repeated name, since readers disagree about which one counts.
    func document(in bytes: SharedBytes) throws(DecodeError) -> JSONValue {
        guard inspection.budget.spend(bytes: bytes.count) else { throw .unreadable }
        do { return try JSONValue(record: bytes, budget: inspection.budget) } catch { throw .unreadable }
    }

    /// `pass` for a whole key or value, which may be a change event or a CloudEvent.
    func pass(whole value: JSONValue, _ schema: ConnectSchema? = nil, in state: PathState) throws(DecodeError)
        -> MaskedJSON?
    {
        guard let event = ChangeEvent(value) else {
            if let row = CapturedRow(flattened: value, schema) { inspection.meet(row: row) }
            // In a key or a header, every field is compared with the masked values anyway.
            if state != .matched, !inspection.hidesRepeats,
                let walk = StructuredEventWalk(value, schema, for: inspection)
            {
                return try walk.run(from: state)
            }
            return try pass(value, schema, at: .data, in: state)
        }
        if event.row != nil { inspection.meet(row: CapturedRow(event)) }
        inspection.meetEnvelope()
        if event.operation == .delete { inspection.meet(operation: UInt8(ascii: "d")) }
        return try pass(value, schema, at: .envelope, in: state)
    }

    /// - Returns: Nil if nothing changes.
    func pass(_ value: JSONValue, _ schema: ConnectSchema? = nil, in state: PathState) throws(DecodeError)
        -> MaskedJSON?
    {
        try pass(value, schema, at: .data, in: state)
    }

    private func pass(_ value: JSONValue, _ schema: ConnectSchema?, at position: Position, in state: PathState)
        throws(DecodeError) -> MaskedJSON?
    {
        if state == .matched, inspection.notesValues, let meaning = schema?.meaning(of: value, inspection.budget) {
            if case .object = value { return inspection.keeps(meaning, in: state) ? nil : .hole }
            inspection.note(spelling: meaning)
        }
        switch value {
        case .null, .boolean: return nil
        case .number(let text):
            guard inspection.notesValues || state == .bare else { return nil }
            guard !value.isNonFinite else { return state == .bare && inspection.isMasking ? .hole : nil }
            let scalar =
                Int64(text).map(Scalar.integer) ?? (inspection.isPlainlyVisible(state) ? nil : Scalar(number: text))
            return scalar.map { inspection.keeps($0, in: state) } == false ? .hole : nil
        case .string(let text):
            switch try inspection.inspect(text: .string(text), in: state) {
            case .kept: return nil
            case .blank: return .hole
            case .changed(let document): return .changed(document.string)
            }
        case .array(let elements):
            var masked: [MaskedJSON]?
            for (index, element) in elements.enumerated() {
                guard let changed = try pass(element, schema?.items, at: .element, in: state) else { continue }
                if masked == nil { masked = elements.map(MaskedJSON.kept) }
                masked?[index] = changed
            }
            return masked.map(MaskedJSON.array)
        case .object(let members): return try pass(members, schema, at: position, in: state)
        }
    }

    private func pass(_ members: [JSONMember], _ schema: ConnectSchema?, at position: Position, in state: PathState)
        throws(DecodeError) -> MaskedJSON?
    {
        if members.count > 1 { inspection.meetComposite(in: state) }
        var masked: [(name: String, value: MaskedJSON)]?
        let order = Self.order(of: members, at: position)
        for turn in members.indices {
            let index = order?[turn] ?? turn
            let member = members[index]
            let next = self.state(below: member, among: members, schema, at: position, from: state)
            if inspection.hidesRepeats, next != .matched,
                inspection.values.isInName(SharedBytes(member.name), inspection.budget)
            {
                throw .unreadable
            }
            let inner = schema?.member(member.name, at: index, inspection.budget)
            var changed: MaskedJSON?
            switch (position, member.value) {
            case (.envelope, .object) where member.name == "source" || member.name == "transaction":
                changed = try pass(member.value, inner, at: member.name == "source" ? .source : .transaction, in: next)
            case (.envelope, .string(let text)), (.source, .string(let text)), (.transaction, .string(let text)):
                changed =
                    inspection.isQuoted(in: text, at: next) ? .hole : try pass(member.value, inner, at: .data, in: next)
            default: changed = try pass(member.value, inner, at: .data, in: next)
            }
            if next == .matched, state != .matched, inspection.isMasking { changed = .hole }
            guard let changed else { continue }
            if masked == nil { masked = members.map { ($0.name, .kept($0.value)) } }
            masked?[index].value = changed
        }
        return masked.map(MaskedJSON.object)
    }

    // MARK: Envelopes and attributes

    /// An envelope's rows go first, because its own fields must not quote their masked values. Nil for the given order.
    private static func order(of members: [JSONMember], at position: Position) -> [Int]? {
        func isRow(_ index: Int) -> Bool { ChangeEvent.rowFields.contains(members[index].name) }
        guard case .envelope = position, !members.indices.prefix(2).allSatisfy(isRow) else { return nil }
        return members.indices.filter(isRow) + members.indices.filter { !isRow($0) }
    }

    private func state(
        below member: JSONMember, among members: [JSONMember], _ schema: ConnectSchema?, at position: Position,
        from state: PathState
    ) -> PathState {
        func below(_ name: String, as role: FieldRole, from state: PathState) -> PathState {
            inspection.plans.matcher.state(below: name, as: role, from: state, inspection.budget)
        }
        func below(path: @autoclosure () -> [String], columns: @autoclosure () -> [String]) -> PathState {
            // Finding the role takes longer than the step, and few masks end at a field of the envelope.
            if inspection.isMasking, !FieldRole.isStatement(member.name),
                case let next = below(member.name, as: .data, from: state), next != .matched
            {
                return next
            }
            let role = FieldRole(inEnvelope: path(), isScalar: member.isScalar, columns: columns())
            return below(member.name, as: role, from: state)
        }
        switch position {
        case .envelope:
            return below(path: [member.name], columns: ChangeEvent(.object(members))?.columnNames ?? [])
        case .source: return below(path: ["source", member.name], columns: [])
        case .transaction: return below(path: ["transaction", member.name], columns: [])
        case .element where member.name == "value":
            // Both names may be repeated, which makes the work quadratic.
            guard inspection.budget.spend(steps: members.count / 4) else { return .matched }
            var next: PathState?
            for key in members where key.name == "key" && next != .matched {
                guard let name = key.value.stringValue else { continue }
                next = below(member.name, as: .data, from: below(name, as: .attribute, from: state))
            }
            if let next { return next }
        case .data where members.count == 1 && inspection.markingSynonyms != nil && member.name.hasSuffix(".Value"):
            // Decoded Avro has each row of a change event below the name of its type.
            return below(member.name, as: .own(isShadowed: true), from: state)
        case .data where FieldRole.isStatement(member.name) && members.contains(where: { $0.name == "connector" }):
            // The source of an event that a transformation has changed, or that lies in a string.
            return below(member.name, as: .statement, from: state)
        case .data, .element: break
        }
        let next = below(member.name, as: schema?.role(ofMember: member) ?? .data, from: state)
        return inspection.markingSynonyms?[member.name]?.reduce(next) { below($1, as: .data, from: $0) } ?? next
    }

    // MARK: Documents in strings

    /// Outboxes and connectors put whole documents into strings and bytes.
    ///
    /// - Returns: Nil if the text is no document.
    /// - Throws: if the text may hold a subject, and cannot be read.
    func pass(embedded text: Scalar, in state: PathState) throws(DecodeError) -> Inspection.Outcome? {
        let opening: Opening =
            switch text {
            case .bytes(let bytes): unsafe bytes.withUnsafeBytes { unsafe Self.opening(of: $0) }
            case .string(let string): Self.opening(of: string.utf8)
            case .integer, .number: .prose
            }
        guard opening != .prose else { return nil }
        let bytes = opening == .base64 ? Base64.decode(text.text.string).map { SharedBytes($0) } : text.text
        let value = bytes.flatMap { try? document(in: $0) }
        guard value != nil || opening == .object || opening == .base64 && bytes.map(Self.hasMembers) == true else {
            return nil
        }
        if let value, inspection.embeddingCount < Inspection.embeddingCountMax {
            inspection.embeddingCount += 1
            defer { inspection.embeddingCount -= 1 }
            guard let holes = try pass(value, in: state) else { return .kept }
            let masked = (inspection.markingSynonyms == nil || opening == .base64 ? holes.plain : holes.marked).text
            inspection.budget.spend(text: 2 * masked.utf8.count)
            return .changed(SharedBytes(opening == .base64 ? Base64.encode(masked.utf8) : masked))
        }
        return try inspection.giveUp(on: text)
    }

    /// Whether decoded Base64 is like an object with a member. Some random identifiers begin like an object too.
    private static func hasMembers(_ bytes: SharedBytes) -> Bool {
        bytes.isText && opening(of: bytes.array) == .object && bytes.array.contains(#"":"#.utf8)
    }

    /// False for nearly all texts that are neither documents nor begin with a tag, by their first byte.
    static func mayBeDocument(_ place: Range<Int>, of bytes: SharedBytes) -> Bool {
        !place.isEmpty && mayOpenDocument(bytes[place.lowerBound])
    }

    static func isLikeDocument(_ text: SharedBytes) -> Bool {
        unsafe text.withUnsafeBytes { unsafe opening(of: $0) } != .prose
    }

    private static func mayOpenDocument(_ byte: UInt8) -> Bool {
        byte <= UInt8(ascii: "\"") || byte == UInt8(ascii: "[") || byte == UInt8(ascii: "e")
            || byte == UInt8(ascii: "W") || byte >= UInt8(ascii: "{")
    }

    private static func opening(of text: some Collection<UInt8>) -> Opening {
        guard let first = text.first, mayOpenDocument(first) else { return .prose }
        if first == UInt8(ascii: "e") || first == UInt8(ascii: "W") {
            return base64Openings.contains { text.starts(with: $0) } ? .base64 : .prose
        }
        var (decoder, bytes, isInArray, isInObject) = (UTF8(), text.makeIterator(), false, false)
        while case .scalarValue(let character) = decoder.decode(&bytes) {
            switch character {
            case "[": isInArray = true
            case "{" where !isInObject: isInObject = true
            case "\"" where isInObject: return .object
            case _ where character == "\u{feff}" || character.properties.isWhitespace: continue
            default:
                let mayHoldObject = (isInArray || character == "\"") && text.contains(UInt8(ascii: "{"))
                return mayHoldObject ? .maybeDocument : .prose
            }
        }
        return .prose
    }
}

extension JSONMember {
    var isScalar: Bool {
        switch value {
        case .array, .object: false
        case .null, .boolean, .number, .string: true
        }
    }
}

extension ChangeEvent {
    fileprivate var columnNames: [String] { if case .object(let members)? = row { members.map(\.name) } else { [] } }
}
