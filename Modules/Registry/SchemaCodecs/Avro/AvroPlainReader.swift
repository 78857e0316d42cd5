// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// Turns a value as people write it into Avro's JSON encoding. A value that is encoded already stays as it is.
///
/// What has no plain reading passes unchanged, so that `AvroEncoder` says what is wrong with it.
struct AvroPlainReader {
    private let definitions: [AvroDefinition]
    /// Defaults can hold further defaults, which multiply.
    private let budget: WorkBudget
    private(set) var decimalStrings: DecimalStrings
    /// In a default, decimals are bytes, logical types are not checked, and a union takes the first type that fits.
    private var isInDefault = false
    private var hasDoubts = false
    private var refusesDoubts = false
    private var depth = 0

    init(definitions: [AvroDefinition], decimalStrings: DecimalStrings, budget: WorkBudget) {
        (self.definitions, self.decimalStrings, self.budget) = (definitions, decimalStrings, budget)
    }

    mutating func encoded(_ value: JSONValue, as type: AvroType) throws(ParseError) -> JSONValue {
        let encoded = try read(value, as: type)
        // A later decimal may have settled the doubts about an earlier one. If not, the error needs that one's path.
        guard hasDoubts, decimalStrings == .undecided else { return encoded }
        refusesDoubts = true
        return try read(value, as: type)
    }

    private mutating func read(_ value: JSONValue, as type: AvroType) throws(ParseError) -> JSONValue {
        depth += 1
        defer { depth -= 1 }
        let byteCount = JSONValue.valueByteCount + (value.stringValue?.utf8.count ?? 0)
        guard depth <= AvroCursor.depthMax, budget.spend(steps: type.stepCount(among: definitions), bytes: byteCount)
        else {
            throw ParseError("The value is too large with the defaults of its fields.")
        }
        if !isInDefault, let logicalType = AvroLogicalType(of: type, among: definitions) {
            return try read(value, as: logicalType)
        }
        switch (type.form, value) {
        case (.primitive(.int), _), (.primitive(.long), _):
            if case .number(let text) = value, Int64(text) != nil { return value }
            return JSONNumber(validating: value.stringValue ?? value.text)?.integer.map { JSONValue($0) } ?? value
        case (.array(let type), .array(var elements)):
            for index in elements.indices {
                elements[index] = try ParseError.within("\(index)", read(elements[index], as: type))
            }
            return .array(elements)
        case (.map(let type), .object(var members)):
            for (index, member) in members.enumerated() {
                members[index].value = try ParseError.within(member.name, read(member.value, as: type))
            }
            return .object(members)
        case (.union(let branches), _): return try read(value, asOneOf: branches)
        case (.named(let place), .object(let members)):
            guard case .record(let fields, _) = definitions[place].body else { return value }
            return .object(try read(members, as: fields))
        default: return value
        }
    }

    /// A field that is left out takes its default, or else null if its type has that.
    private mutating func read(_ members: [JSONMember], as fields: [AvroField]) throws(ParseError) -> [JSONMember] {
        var members = members
        budget.spend(steps: fields.count)
        var finder = MemberFinder(members)
        for field in fields {
            if let place = finder.place(of: field.name) {
                members[place].value = try ParseError.within(field.name, read(members[place].value, as: field.type))
            } else if let value = field.defaultValue ?? (field.type.isNullable ? JSONValue.null : .none) {
                let outer = isInDefault
                isInDefault = true
                defer { isInDefault = outer }
                members.append(JSONMember(field.name, try ParseError.within(field.name, read(value, as: field.type))))
            }
        }
        return members
    }

    /// A value need not name its type if only one of the union can be meant.
    private mutating func read(_ value: JSONValue, asOneOf branches: [AvroType]) throws(ParseError) -> JSONValue {
        guard value != .null else { return value }
        if !isInDefault, case .object(let members) = value, members.count == 1,
            let branch = branches.first(where: { $0.form.name(among: definitions) == members[0].name })
        {
            let name = members[0].name
            return .object([JSONMember(name, try ParseError.within(name, read(members[0].value, as: branch)))])
        }
        var candidates = branches.filter { $0.form != .primitive(.null) }
        if candidates.count > 1 { candidates = candidates.filter { isOfKind(value, $0) } }
        guard let branch = candidates.first, candidates.count == 1 || isInDefault else {
            let names = branches.map { $0.form.name(among: definitions) }
            throw ParseError(
                "The value has to name its type, as in {\"\(names.last ?? "")\": …}; the union has \(names).")
        }
        return .object([JSONMember(branch.form.name(among: definitions), try read(value, as: branch))])
    }

    /// Whether a type takes this kind of JSON value. What arrays and objects hold is not looked at.
    private func isOfKind(_ value: JSONValue, _ type: AvroType) -> Bool {
        if !isInDefault, AvroLogicalType(of: type, among: definitions)?.encoded(value) != nil { return true }
        guard case .named(let place) = type.form else {
            return switch (type.form, value) {
            case (.primitive(let primitive), _): primitive.takes(value)
            case (.array, .array), (.map, .object): true
            default: false
            }
        }
        return switch (definitions[place].body, value) {
        case (.record, .object), (.fixed, .string): true
        case (.enumeration(let symbols, _), .string(let symbol)): symbols.contains(symbol)
        default: false
        }
    }

    private mutating func read(_ value: JSONValue, as logicalType: AvroLogicalType) throws(ParseError) -> JSONValue {
        var meant = value
        if logicalType.isDecimal, case .string(let text) = value {
            switch decimalStrings {
            case .numbers: meant = JSONNumber(validating: text) == nil ? .null : .number(text)
            case .bytes: break
            case .undecided:
                if DecimalStrings.looksTyped(text) { hasDoubts = true }
                guard !(refusesDoubts && DecimalStrings.looksTyped(text)) else {
                    throw ParseError(
                        "\(value.excerpt) could be a number, Base64, or the bytes of a decimal in Avro's JSON "
                            + "encoding. Write a decimal without quotes, such as 12.50.")
                }
                if DecimalStrings.isBinary(text) { decimalStrings = .bytes }
            }
        }
        guard let encoded = logicalType.encoded(meant) else {
            throw ParseError("\(value.excerpt) is not \(logicalType.expectation).")
        }
        return encoded
    }
}

extension AvroType {
    fileprivate var isNullable: Bool {
        guard case .union(let branches) = form else { return form == .primitive(.null) }
        return branches.contains(where: \.isNullable)
    }
}
