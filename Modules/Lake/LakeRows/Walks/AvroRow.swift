// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// Writes one Avro value by its plan.
struct AvroRow {
    /// What the walk needs of a `RowPlan`. Each record then retains one object instead of every array.
    final class Plan {
        fileprivate let nodes: [RowPlan.Node]
        fileprivate let members: [RowPlan.Member]
        fileprivate let texts: [UInt8]
        fileprivate let symbols: [[Int32: Range<Int>]]
        fileprivate let constants: [SharedBytes]

        init(_ plan: RowPlan) {
            nodes = plan.nodes
            members = plan.members
            texts = plan.texts
            symbols = plan.symbols
            constants = plan.constants
        }
    }

    private let plan: Plan
    private let row: Row
    private let line: LineBuffer
    private var cursor: AvroCursor
    /// Serializers leave out the length of a value that is all bytes.
    private let isAllBytes: Bool

    init(_ plan: Plan, _ bytes: SharedBytes, isAllBytes: Bool, into row: Row) {
        self.plan = plan
        self.row = row
        self.isAllBytes = isAllBytes
        line = row.line
        cursor = AvroCursor(bytes)
    }

    /// - Parameter isBranch: Whether the caller has read the index of a union around the value.
    /// - Throws: unless the bytes are exactly one value.
    mutating func run(_ node: Int, isBranch: Bool = false) throws(Row.Failure) {
        if isBranch { try cursor.enter() }
        try write(node)
        try cursor.finish()
    }

    private mutating func write(_ index: Int) throws(Row.Failure) {
        let node = plan.nodes[index]
        try row.enter(node)
        switch node.kind {
        case .scalar, .scaledNumber: break
        case .null: try cursor.readNull()
        case .boolean: row.write(try cursor.readBoolean())
        case .int: line.append(integer: try cursor.readInt())
        case .long: line.append(integer: try cursor.readLong())
        case .float: row.write(try cursor.readFloat())
        case .double: row.write(try cursor.readDouble())
        // The line checks the UTF-8 while it copies, so that a bad string costs only its own column.
        case .string: try row.write(string: readBytes(nil))
        case .bytes(let count): try row.write(bytes: readBytes(count))
        case .date: row.write(day: try cursor.readLong())
        case .decimal(let precision, let scale, let count):
            row.write(decimal: try readBytes(count), precision: precision, scale: scale)
        case .timestamp(let unit, let isLocal):
            let (seconds, fraction) = try cursor.readLong().floorDivided(by: 1_000_000_000 / unit)
            row.write(seconds: seconds, nanoseconds: fraction * unit, isLocal: isLocal)
        case .spelled(let type, let count): try spell(type, byteCount: count)
        case .connect(let type): try convert(type)
        case .promoted(let isFloat): row.write(promoted: try cursor.readLong(), isFloat: isFloat)
        case .enumeration(let symbols):
            let number = try cursor.readIndex(below: plan.symbols[symbols].count)
            guard let symbol = plan.symbols[symbols][Int32(number)] else { throw .malformed }
            line.append(symbol, of: plan.texts)
        case .text: try writeMembers(of: node)
        case .record, .union, .transparent, .list, .map:
            if node.kind.isRecord { try cursor.enterRecord() } else { try cursor.enter() }
            try writeMembers(of: node)
            cursor.leave()
        }
    }

    private mutating func writeMembers(of node: RowPlan.Node) throws(Row.Failure) {
        let first = node.members.lowerBound
        switch node.kind {
        case .record:
            line.append("{")
            for index in node.members { try write(plan.members[index], of: node) }
            line.close("}")
        case .union, .transparent:
            let branch = plan.members[try first + cursor.readIndex(below: node.members.count)]
            guard case .union = node.kind, !plan.nodes[branch.node].kind.isNull else { return try write(branch.node) }
            line.append("{")
            try write(branch, of: node)
            line.close("}")
        case .list:
            let element = plan.members[first].node
            row.beginList()
            while let count = try cursor.readBlock()?.count {
                for _ in 0..<count {
                    let start = try row.beginElement(plan.nodes[element])
                    try write(element)
                    row.endElement(from: start)
                }
            }
            row.endList()
        case .map:
            let (key, value, row) = (plan.members[first].node, plan.members[first + 1].node, row)
            let mark = row.beginMap(node)
            while let count = try cursor.readBlock()?.count {
                for _ in 0..<count {
                    try row.writeEntry(of: node, value: plan.nodes[value]) { isKey throws(Row.Failure) in
                        try write(isKey ? key : value)
                    }
                }
            }
            guard !row.endMap(node, from: mark) else { return }
            try row.enter(node)
            row.misfit("has a key twice, and its last entry was kept")
        default:
            let start = line.count
            try write(plan.members[first].node)
            row.quote(from: start)
        }
    }

    @inline(__always)
    private mutating func write(_ member: RowPlan.Member, of node: RowPlan.Node) throws(Row.Failure) {
        if let constant = member.constant { return try write(plan.constants[Int(constant)], for: member, of: node) }
        let start = line.count
        guard !member.isSkipped else {
            // The masker has left a blank here.
            let error = row.error
            try write(member.node)
            row.error = error
            return line.rewind(to: start)
        }
        line.append(member.key, of: plan.texts)
        let valueStart = line.count
        try write(member.node)
        row.endMember(from: start, valueStart: valueStart, of: node)
    }

    /// JSON text has only what the record has. A default that does not fit its column is null, without an error.
    @inline(never)
    private func write(_ constant: SharedBytes, for member: RowPlan.Member, of node: RowPlan.Node) throws(Row.Failure) {
        guard !member.isSkipped, node.column != nil else { return }
        let start = line.count
        let error = row.error
        line.append(member.key, of: plan.texts)
        let valueStart = line.count
        var walk = AvroRow(plan, constant, isAllBytes: false, into: row)
        try walk.run(member.node)
        row.error = error
        row.endMember(from: start, valueStart: valueStart, of: node)
    }

    @inline(never)
    private mutating func convert(_ type: ConnectLogicalType) throws(Row.Failure) {
        switch type {
        case .date, .time, .timestamp: row.write(count: try cursor.readLong(), as: type)
        case .decimal(_, let scale): try row.write(unscaled: readBytes(nil), scale: scale, as: type)
        case .variableScaleDecimal:
            let scale = Int(try cursor.readInt())
            try row.write(unscaled: readBytes(nil), scale: scale, as: type)
        default: row.write(iso: String(decoding: try readBytes(nil).array, as: UTF8.self), as: type)
        }
    }

    private mutating func spell(_ type: AvroLogicalType, byteCount: Int?) throws(Row.Failure) {
        let encoded: JSONValue
        if case .time = type {
            encoded = .number("\(try cursor.readLong())")
        } else {
            let bytes = try readBytes(byteCount)
            // A decimal takes time by the square of its length.
            try row.spend(bytes.count * bytes.count / 16)
            encoded = .string(String(String.UnicodeScalarView(bytes.array.map(Unicode.Scalar.init))))
        }
        guard let plain = type.plain(encoded) else { return row.misfit("is out of the range of its logical type") }
        line.append(string: plain.stringValue ?? plain.text)
    }

    @inline(__always)
    private mutating func readBytes(_ fixedCount: Int?) throws(Row.Failure) -> SharedBytes {
        let place: Range<Int>
        if let count = isAllBytes ? cursor.bytes.count : fixedCount {
            place = try cursor.readFixed(byteCount: count)
        } else {
            place = try cursor.readBytes()
        }
        return cursor.bytes.slice(from: place.lowerBound, count: place.count)
    }
}
