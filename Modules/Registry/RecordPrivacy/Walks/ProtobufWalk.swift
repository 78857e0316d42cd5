// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// Steps through one Protobuf message by its plan, and notes which bytes to replace.
///
/// Each occurrence of a field is judged by itself, so one that a later occurrence overrides is masked too.
struct ProtobufWalk {
    /// What becomes of one occurrence of a field.
    private enum Fate { case kept, blank, dropped }

    private let plan: ProtobufPlan
    private let inspection: Inspection
    private let budget: WorkBudget
    private var reader: ByteReader
    private var splices = Splices()
    private var meter = StepMeter()
    private var depth = 0

    init(_ plan: ProtobufPlan, _ bytes: SharedBytes, from position: Int, for inspection: Inspection) {
        (self.plan, self.inspection, budget) = (plan, inspection, inspection.budget)
        reader = ByteReader(bytes, from: position)
    }

    /// - Returns: The masked bytes; nil if nothing changes.
    mutating func run(_ message: Int, from state: PathState) throws(DecodeError) -> SharedBytes? {
        try passFields(of: message, upTo: reader.bytes.count, in: state)
        return splices.applied(to: reader.bytes)
    }

    /// - Parameter group: The field whose end-group tag ends the message; nil if the message runs up to `end`.
    private mutating func passFields(
        of index: Int, upTo end: Int, group: Int32? = nil, in state: PathState
    ) throws(DecodeError) {
        depth += 1
        defer { depth -= 1 }
        guard depth <= ProtobufPlan.depthMax else { throw .unreadable }
        let message = plan.messages[index]
        if message.isComposite { inspection.meetComposite(in: state) }
        let packedType = message.kind == .any ? try typeOfAny(upTo: end, group: group) : nil
        while reader.position < end {
            let start = reader.position
            let (number, wireType) = try readTag()
            if wireType == .groupEnd {
                guard number == group, reader.position <= end else { throw .unreadable }
                return
            }
            guard let field = plan.field(number, of: message),
                wireType == field.wireType || wireType == .counted && field.canBePacked
            else {
                try dropUnknown(number, wireType, of: index, from: start, in: state)
                continue
            }
            let next = plan.table.state(below: field.field, from: state, budget)
            var fate =
                message.kind == .any && number == 2
                ? try passContentOfAny(packedType, in: next) : try pass(field, wireType, upTo: end, in: next)
            guard state != .matched else { continue }
            if next == .matched { fate = field.isRequired ? .blank : .dropped }
            guard fate != .kept else { continue }
            try replace(from: start) { [plan, budget, fate] in
                fate == .dropped || plan.writeBlank(of: field, to: &$0, budget)
            }
        }
        guard group == nil, reader.position == end else { throw .unreadable }
    }

    private mutating func pass(
        _ field: ProtobufPlan.Field, _ wireType: ProtoWireType, upTo end: Int, in state: PathState
    ) throws(DecodeError) -> Fate {
        if case .message(let index) = field.type {
            guard wireType == .counted else {
                try passFields(of: index, upTo: end, group: field.number, in: state)
                return .kept
            }
            let next = plan.messages[index].kind == .mapEntry ? try self.state(belowEntry: index, from: state) : state
            try passCounted(index, in: next)
            return next == .matched ? .dropped : .kept
        }
        guard wireType == .counted else { return try keepsNumber(of: field, in: state) ? .kept : .blank }
        let start = reader.position
        guard field.wireType == .counted else {
            let end = try readEnd()
            var isKept = true
            while reader.position < end { isKept = try keepsNumber(of: field, in: state) && isKept }
            guard reader.position == end else { throw .unreadable }
            return isKept ? .kept : .dropped
        }
        let textEnd = try readEnd()
        let text = reader.position..<textEnd
        try reader.skip(text.count)
        if case .scalar(.string) = field.type, field.mustBeUTF8, !reader.bytes.isUTF8(in: text) { throw .unreadable }
        switch try inspection.inspect(text, of: reader.bytes, in: state) {
        case .kept: return .kept
        case .blank: return .blank
        case .changed(let document):
            try replace(from: start) {
                $0.writeUnsignedVarint64(UInt64(document.count))
                $0.writeBytes(document)
                return true
            }
            return .kept
        }
    }

    /// Passes a message with its length, and corrects the length if the message changes.
    private mutating func passCounted(_ message: Int, in state: PathState) throws(DecodeError) {
        let start = reader.position
        let end = try readEnd()
        let (length, growth, slot) = (end - reader.position, splices.growth, splices.reserve(start..<reader.position))
        try passFields(of: message, upTo: end, in: state)
        guard splices.count > slot + 1 else { return splices.cancel() }
        let changed = length + splices.growth - growth
        budget.spend(bytes: Splices.byteCount)
        _ = splices.fill(slot) {
            $0.writeUnsignedVarint64(UInt64(changed))
            return true
        }
    }

    private mutating func keepsNumber(of field: ProtobufPlan.Field, in state: PathState) throws(DecodeError) -> Bool {
        guard meter.step(budget) else { throw .unreadable }
        return try readNumber(of: field, in: state).map { inspection.keeps($0, in: state) } ?? true
    }

    // MARK: Maps, Any and unknown fields

    /// The key of an entry is a name. It may follow the value, be repeated, or be left out for its default.
    private mutating func state(belowEntry index: Int, from state: PathState) throws(DecodeError) -> PathState {
        guard state != .matched, let key = plan.field(1, of: plan.messages[index]) else { return state }
        let before = reader
        defer { reader = before }
        let (end, matcher) = (try readEnd(), inspection.plans.matcher)
        var next: PathState?
        while reader.position < end {
            let (number, wireType) = try readTag()
            guard number == 1, wireType == key.wireType else {
                try skip(number, wireType)
                continue
            }
            let name = wireType == .counted ? try readCounted() : try readNumber(of: key, in: .matched)?.text ?? .empty
            next = matcher.state(below: name.string, from: next ?? state, budget)
        }
        return next ?? matcher.state(below: "", from: state, budget)
    }

    /// The type that the last URL of an `Any` names; nil if the schema does not have it.
    private mutating func typeOfAny(upTo end: Int, group: Int32?) throws(DecodeError) -> Int? {
        let before = reader
        defer { reader = before }
        var url: SharedBytes?
        while reader.position < end {
            let (number, wireType) = try readTag()
            if wireType == .groupEnd, number == group { break }
            if number == 1, wireType == .counted { url = try readCounted() } else { try skip(number, wireType) }
        }
        return url.flatMap { budget.spend(text: $0.count) ? plan.message(at: $0) : nil }
    }

    private mutating func passContentOfAny(_ message: Int?, in state: PathState) throws(DecodeError) -> Fate {
        if let message {
            try passCounted(message, in: state)
            return .kept
        }
        // Any field could be in there.
        let content = try readCounted()
        guard inspection.isMasking || content.isEmpty else { throw .unreadable }
        _ = inspection.keeps(.bytes(content), in: inspection.isMasking ? .matched : state)
        return .dropped
    }

    /// A field that the record's schema lacks can have any name in the producer's, so no masked reader gets it.
    private mutating func dropUnknown(
        _ number: Int32, _ wireType: ProtoWireType, of message: Int, from start: Int, in state: PathState
    ) throws(DecodeError) {
        guard inspection.isMasking else {
            // A later version of the schema may say that it is, or holds, the subject.
            let names = plan.history.names(ofNumber: number, in: plan.schema.types.messages[message].name)
            let fits = names.contains { inspection.plans.matcher.state(below: $0, from: state, budget) == .matched }
            guard names.isEmpty || !fits && wireType != .counted && wireType != .groupStart else {
                throw .unreadable
            }
            return try skip(number, wireType)
        }
        if wireType == .counted {
            _ = inspection.keeps(.bytes(try readCounted()), in: .matched)
        } else {
            try skip(number, wireType)
        }
        if state != .matched { try replace(from: start) { _ in true } }
    }

    // MARK: Reading and replacing

    private mutating func readTag() throws(DecodeError) -> (number: Int32, wireType: ProtoWireType) {
        let tag = try reader.readUnsignedVarint64()
        guard meter.step(budget), let wireType = ProtoWireType(rawValue: tag & 7), (1..<1 << 29).contains(tag >> 3)
        else {
            throw .unreadable
        }
        return (Int32(tag >> 3), wireType)
    }

    /// Reads a length, and returns where its bytes end.
    private mutating func readEnd() throws(DecodeError) -> Int {
        let length = try reader.readUnsignedVarint64()
        guard length <= reader.remaining else { throw .unreadable }
        return reader.position + Int(length)
    }

    private mutating func readCounted() throws(DecodeError) -> SharedBytes {
        let end = try readEnd()
        return try reader.readBytes(count: end - reader.position)
    }

    /// Nil for a value that says nothing, or that nobody needs to know.
    private mutating func readNumber(of field: ProtobufPlan.Field, in state: PathState) throws(DecodeError) -> Scalar? {
        let bits =
            switch field.wireType {
            case .fixed32: UInt64(try reader.readInteger(as: UInt32.self).byteSwapped)
            case .fixed64: try reader.readInteger(as: UInt64.self).byteSwapped
            default: try reader.readUnsignedVarint64()
            }
        let (low, isVisible) = (UInt32(truncatingIfNeeded: bits), inspection.isPlainlyVisible(state))
        switch field.type {
        case .scalar(.int32), .scalar(.sfixed32): return .integer(Int64(Int32(bitPattern: low)))
        case .scalar(.int64), .scalar(.sfixed64): return .integer(Int64(bitPattern: bits))
        case .scalar(.uint32), .scalar(.fixed32): return .integer(Int64(low))
        case .scalar(.uint64), .scalar(.fixed64): return Scalar(unsigned: bits)
        case .scalar(.sint32): return .integer(Int64(low >> 1) ^ -Int64(low & 1))
        case .scalar(.sint64): return .integer(Int64(bits >> 1) ^ -Int64(bits & 1))
        case .scalar(.float): return isVisible ? nil : Scalar(Float(bitPattern: low))
        case .scalar(.double): return isVisible ? nil : Scalar(Double(bitPattern: bits))
        case .enumeration(let index):
            guard !isVisible else { return nil }
            let number = Int32(bitPattern: low)
            return plan.schema.types.enums[index].names[number].map(Scalar.string) ?? .integer(Int64(number))
        case .scalar(.bool), .scalar(.string), .scalar(.bytes), .message: return nil
        }
    }

    private mutating func skip(_ number: Int32, _ wireType: ProtoWireType) throws(DecodeError) {
        switch wireType {
        case .varint: _ = try reader.readUnsignedVarint64()
        case .fixed32: try reader.skip(4)
        case .fixed64: try reader.skip(8)
        case .counted: _ = try readCounted()
        case .groupEnd: throw .unreadable
        case .groupStart:
            depth += 1
            defer { depth -= 1 }
            guard depth <= ProtobufPlan.depthMax else { throw .unreadable }
            while true {
                let inner = try readTag()
                if inner.wireType == .groupEnd, inner.number == number { return }
                try skip(inner.number, inner.wireType)
            }
        }
    }

    /// Replaces what was read since `start`.
    private mutating func replace(from start: Int, by write: (inout ByteWriter) -> Bool) throws(DecodeError) {
        guard inspection.isMasking else { return }
        guard budget.spend(bytes: Splices.byteCount), splices.replace(start..<reader.position, by: write) else {
            throw .unreadable
        }
    }
}
