// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// Copies ordinary JSON into Avro without a tree, which takes most of the full encoder's time.
///
/// It has no rules of its own. It gives up at a value that needs a conversion or is wrong, and
/// `ParsedSchema.payload(ofPlain:)` then decides about the whole record. Otherwise both write the same bytes.
struct SimpleAvroWalk {
    private let plan: SimpleAvroPlan
    private let json: SharedBytes
    private let budget: WorkBudget
    private var writer: ByteWriter
    /// Where the value of each field is, for the records that are open. Empty for a field that is left out.
    private var places: [Range<Int>] = []

    private init(_ plan: SimpleAvroPlan, _ json: SharedBytes, _ budget: WorkBudget) {
        self.plan = plan
        self.json = json
        self.budget = budget
        writer = ByteWriter(capacity: json.count)
    }

    /// Nil if the value needs the full encoder.
    static func encode(_ json: JSONSlice, after tag: [UInt8], by plan: SimpleAvroPlan, _ budget: WorkBudget)
        -> SharedBytes?
    {
        var walk = SimpleAvroWalk(plan, json.bytes, budget)
        walk.writer.writeBytes(tag)
        return walk.write(0..<json.bytes.count, as: plan.root) ? walk.writer.shared : nil
    }

    private mutating func write(_ place: Range<Int>, as part: Int) -> Bool {
        switch (plan.parts[part], Unicode.Scalar(json[place.lowerBound])) {
        case (.string, "\""): return writeString(place)
        case (.int, _): return writeInteger(place, in: Int64(Int32.min)...Int64(Int32.max))
        case (.long, _): return writeInteger(place, in: Int64.min...Int64.max)
        case (.boolean, "t"): writer.writeBool(true)
        case (.boolean, "f"): writer.writeBool(false)
        case (.leaf(let index), _): return writeLeaf(place, index)
        case (.optional(_, let nullIndex), "n"): writer.writeVarint64(nullIndex)
        case (.optional(let inner, let nullIndex), _):
            writer.writeVarint64(1 - nullIndex)
            return write(place, as: inner)
        case (.array(let element), "["): return writeArray(place, of: element)
        case (.record(let fields), "{"): return writeRecord(place, fields)
        default: return false
        }
        return true
    }

    private mutating func writeString(_ place: Range<Int>) -> Bool {
        guard let content = try? JSONSlice(bytes: json.slice(place)).content(budget) else { return false }
        writer.writeVarint64(Int64(content.count))
        writer.writeBytes(content)
        return true
    }

    private mutating func writeInteger(_ place: Range<Int>, in range: ClosedRange<Int64>) -> Bool {
        guard let number = Int64(json.text(in: place)), range.contains(number) else { return false }
        writer.writeVarint64(number)
        return true
    }

    private mutating func writeLeaf(_ place: Range<Int>, _ index: Int) -> Bool {
        guard let value = try? JSONSlice(bytes: json.slice(place)).tree(budget),
            let bytes = try? plan.schema.encode(value, as: plan.leaves[index])
        else { return false }
        writer.writeBytes(bytes)
        return true
    }

    private mutating func writeArray(_ place: Range<Int>, of element: Int) -> Bool {
        var cursor = JSONCursor(json, at: place.lowerBound + 1)
        var count: Int64 = 0
        while cursor.skipItem() != nil { count += 1 }
        guard budget.spend(steps: Int(count) + place.count / 16) else { return false }
        if count > 0 { writer.writeVarint64(count) }
        cursor = JSONCursor(json, at: place.lowerBound + 1)
        for _ in 0..<count {
            guard let item = cursor.skipItem(), write(item, as: element) else { return false }
        }
        writer.writeVarint64(0)
        return true
    }

    private mutating func writeRecord(_ place: Range<Int>, _ fields: Range<Int>) -> Bool {
        guard budget.spend(steps: fields.count + place.count / 16) else { return false }
        let shift = places.count - fields.lowerBound
        places.append(contentsOf: repeatElement(0..<0, count: fields.count))
        var cursor = JSONCursor(json, at: place.lowerBound + 1)
        var next = fields.lowerBound
        while let name = cursor.skipItem(), let value = cursor.skipItem() {
            guard let field = field(named: name, among: fields, likely: next) else { return false }
            places[shift + field] = value
            next = field + 1
        }
        for field in fields {
            if places[shift + field].isEmpty {
                guard let absence = plan.fields[field].absence, budget.spend(text: absence.count) else { return false }
                for index in absence { writer.writeUInt8(plan.bytes[index]) }
            } else if !write(places[shift + field], as: plan.fields[field].part) {
                return false
            }
        }
        places.removeLast(fields.count)
        return writer.count <= EventLimits.encodedByteCountMax
    }

    private func field(named name: Range<Int>, among fields: Range<Int>, likely: Int) -> Int? {
        if fields.contains(likely), isName(name, of: likely) { return likely }
        guard budget.spend(steps: fields.count * name.count / 64) else { return nil }
        return fields.first { isName(name, of: $0) }
    }

    private func isName(_ place: Range<Int>, of field: Int) -> Bool {
        let name = plan.fields[field].name
        guard name.count == place.count else { return false }
        for index in 0..<name.count where json[place.lowerBound + index] != plan.bytes[name.lowerBound + index] {
            return false
        }
        return true
    }
}
