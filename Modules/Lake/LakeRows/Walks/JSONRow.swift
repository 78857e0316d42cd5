// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// Writes one JSON document by the plan of its JSON Schema or Connect schema, which the document need not fit.
struct JSONRow {
    private static let byteOrderMark: [UInt8] = [0xef, 0xbb, 0xbf]
    /// A double tells all numbers apart that have this many digits.
    private static let exactDigitCount = 15

    let plan: RowPlan
    let row: Row
    let isConnect: Bool

    static func document(in bytes: SharedBytes) throws(Row.Failure) -> JSONValue {
        let budget = WorkBudget(.record)
        do { return try JSONValue(parsing: bytes.array.trimmingPrefix(byteOrderMark), budget: budget) } catch {
            throw budget.refusal == nil ? .malformed : .tooLarge
        }
    }

    func write(_ value: JSONValue, _ index: Int) throws(Row.Failure) {
        let (node, line) = (plan.nodes[index], row.line)
        try row.enter(node)
        switch (node.kind, value) {
        case (_, .null): break
        case (.text, _): line.append(string: value.text)
        case (.boolean, .boolean(let flag)): row.write(flag)
        case (.string, .string(let text)): line.append(string: text)
        case (.double, _) where isConnect, (.int, _), (.float, _), (.bytes, _), (.decimal, _), (.connect, _):
            if try !maybeWrite(connect: value, as: node.kind) { row.misfit("has another type than its schema names") }
        case (.long, .number(let text)), (.promoted, .number(let text)):
            guard let integer = Int(text) ?? JSONNumber(text).integer else {
                return row.misfit("is not an integer of 64 bits")
            }
            guard case .promoted(let isFloat) = node.kind else { return line.append(integer: Int64(integer)) }
            row.write(promoted: Int64(integer), isFloat: isFloat)
        case (.double, .number(let text)):
            guard let number = Double(text), number.isFinite else { return row.misfit("is too large for a double") }
            row.write(number)
            let isShort = text.utf8.count <= Self.exactDigitCount && number.isNormal
            if !isShort, !JSONNumber(text).denotes(number) { row.keep(text, ofInexact: .number) }
        case (.date, .string(let text)):
            guard let parts = TimeText.parts(of: text), let date = parts.date, parts.clockNanoseconds == nil else {
                return row.misfit("is not a date")
            }
            row.write(day: Int64(date.dayNumber))
        case (.timestamp, .string(let text)): write(time: text)
        case (.list, .array(let elements)):
            let type = plan.members[node.members.lowerBound].node
            row.beginList()
            for element in elements {
                let start = try row.beginElement(plan.nodes[type])
                try write(element, type)
                row.endElement(from: start)
            }
            row.endList()
        case (.map, .object(let members)):
            let (type, mark) = (plan.members[node.members.lowerBound + 1].node, row.beginMap(node))
            for member in members {
                try row.writeEntry(of: node, value: plan.nodes[type]) { isKey throws(Row.Failure) in
                    if isKey { line.append(string: member.name) } else { try write(member.value, type) }
                }
            }
            row.endMap(node, from: mark)
        case (.record, .object(let members)): try write(members, node)
        default: row.misfit("has another type than its schema names")
        }
    }

    private func write(_ members: [JSONMember], _ node: RowPlan.Node) throws(Row.Failure) {
        let (positions, line) = (plan.positions[node.members.lowerBound] ?? [:], row.line)
        line.append("{")
        for (index, member) in members.enumerated() {
            // Most writers keep the order of the schema, and comparing a name costs less than hashing it.
            let name = PropertyName(rawValue: member.name)
            let isInOrder =
                index < node.members.count
                && name == PropertyName(rawValue: plan.names[plan.members[node.members.lowerBound + index].name].own)
            guard let position = isInOrder ? index : positions[name] else {
                try row.enter(node)
                row.keep(member.value.text, below: member.name)
                continue
            }
            let (field, start) = (plan.members[node.members.lowerBound + position], line.count)
            guard !field.isSkipped else {
                try row.enter(node)
                try keepUndeclared(in: member.value, field.node, at: member.name)
                continue
            }
            line.append(field.key, of: plan.texts)
            let valueStart = line.count
            try write(member.value, field.node)
            row.endMember(from: start, valueStart: valueStart, of: node)
        }
        line.close("}")
    }

    /// An object has no column if all its declared properties are masked. Its other members still belong in `_rest`.
    private func keepUndeclared(in value: JSONValue, _ index: Int, at path: String) throws(Row.Failure) {
        let node = plan.nodes[index]
        let first = node.members.lowerBound
        switch (node.kind, value) {
        case (.list, .array(let elements)):
            for (position, element) in elements.enumerated() {
                try keepUndeclared(in: element, plan.members[first].node, at: "\(path).\(position)")
            }
        case (.map, .object(let members)), (.record, .object(let members)):
            for member in members {
                try row.spend(1)
                let inner = "\(path).\(member.name)"
                if let position = node.kind.isRecord ? plan.positions[first]?[PropertyName(rawValue: member.name)] : 1 {
                    try keepUndeclared(in: member.value, plan.members[first + position].node, at: inner)
                } else {
                    row.keep(member.value.text, below: inner)
                }
            }
        default: break
        }
    }

    /// Writes a value as `JsonConverter` spells it. That has bytes in Base64, and `NaN` and `Infinity` as strings.
    private func maybeWrite(connect value: JSONValue, as kind: RowPlan.Kind) throws(Row.Failure) -> Bool {
        func bytes(_ value: JSONValue?) -> SharedBytes? {
            value?.stringValue.flatMap(Base64.decode).map { SharedBytes($0) }
        }
        switch (kind, value) {
        case (.int, .number(let text)):
            guard let integer = Int32(text) else { return false }
            row.line.append(integer: Int64(integer))
        case (.float, .number(let text)), (.float, .string(let text)):
            guard let number = Float(text) else { return false }
            row.write(number)
        case (.double, .number(let text)), (.double, .string(let text)):
            guard let number = Double(text) else { return false }
            row.write(number)
        case (.bytes, _):
            guard let content = bytes(value) else { return false }
            try row.write(bytes: content)
        case (.decimal(let precision, let scale, _), .number(let text)):
            row.write(number: text, precision: precision, scale: scale)
        case (.decimal(let precision, let scale, _), _):
            guard let content = bytes(value) else { return false }
            row.write(decimal: content, precision: precision, scale: scale)
        case (.connect(let type), _):
            switch (type, value) {
            case (.date, .number(let text)), (.time, .number(let text)), (.timestamp, .number(let text)):
                guard let count = Int64(text) else { return false }
                row.write(count: count, as: type)
            case (.zonedTimestamp, .string(let text)), (.isoDate, .string(let text)),
                (.isoTimestamp, .string(let text)):
                row.write(iso: text, as: type)
            case (.decimal, .number(let text)): row.write(number: text, as: type)
            case (.decimal(_, let scale), _):
                guard let content = bytes(value) else { return false }
                try row.write(unscaled: content, scale: scale, as: type)
            case (.variableScaleDecimal, .object(let members)) where members.count == 2:
                guard case .number(let text)? = value["scale"], let scale = Int32(text),
                    let content = bytes(value["value"])
                else { return false }
                try row.write(unscaled: content, scale: Int(scale), as: type)
            default: return false
            }
        default: return false
        }
        return true
    }

    /// A time without a zone counts as UTC. `_rest` gets its text, and that of a time with more than microseconds.
    private func write(time text: String) {
        guard let parts = TimeText.parts(of: text), let date = parts.date else { return row.misfit("is not a time") }
        let (clock, nanoseconds) = (parts.clockNanoseconds ?? 0).quotientAndRemainder(dividingBy: 1_000_000_000)
        let seconds = Int64(date.dayNumber) * 86_400 + clock - (parts.zoneSeconds ?? 0)
        row.write(seconds: seconds, nanoseconds: nanoseconds, isLocal: false, keepsDigits: false)
        let fraction = text.utf8.drop { $0 != 0x2e && $0 != 0x2c }.dropFirst().prefix { (0x30...0x39).contains($0) }
        if fraction.dropFirst(6).contains(where: { $0 != 0x30 }) {
            row.keep(JSONValue.string(text).text, ofInexact: .time)
        } else if parts.zoneSeconds == nil {
            row.keep(JSONValue.string(text).text, below: nil)
        }
    }
}
