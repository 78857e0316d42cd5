// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import Text

/// A schema of any format, compiled for writing its values as JSON. Nodes and members are plain numbers, so a walk
/// allocates nothing for them.
///
/// The nodes that a format's reader makes can form cycles, and write names as the schema has them. `ColumnBinder` adds
/// a tree of copies, which write the ids of columns and values in the form that DuckDB reads.
struct RowPlan {
    enum Kind {
        case null, boolean, int, long, float, double, string, date
        /// Avro's `fixed` has a count.
        case bytes(count: Int?)
        case decimal(precision: Int, scale: Int, byteCount: Int?)
        case timestamp(unitNanoseconds: Int64, isLocal: Bool)
        /// A value that no type of Iceberg holds exactly for all readers. It is written as a string.
        case spelled(AvroLogicalType, byteCount: Int?)
        /// A logical type of Kafka Connect or Debezium whose values have to be converted.
        case connect(ConnectLogicalType)
        /// An integer in a column of floats or doubles.
        case promoted(isFloat: Bool)
        /// Its symbols are in `symbols`.
        case enumeration(Int)
        case scalar(ProtoScalar)
        /// Confluent's decimal in Protobuf, in which each value has its own scale. A field's option can declare it.
        case scaledNumber(declaredScale: Int?)
        case record, list, map
        /// An Avro union with several branches besides null.
        case union
        /// Stands for the member that has a value: an Avro union with null, or a wrapper of Protobuf.
        case transparent
        /// Its member as JSON in a string. In JSON Schema it has no member, and stands for any value.
        case text
    }

    struct Node {
        var kind: Kind
        var members = 0..<0
        /// Its index in `paths`; nil within JSON text.
        var column: Int?
        /// How many values DuckDB keeps for it, null or not.
        var cellCount = 1
    }

    /// A field, a branch, the element of a list, or the key or value of a map.
    struct Member {
        var node: Int
        /// `"name":` or `"id":`, in `texts`.
        var key = 0..<0
        /// Its index in `names`.
        var name = 0
        /// Whether it has no column.
        var isSkipped = false
        /// For an Avro field that only the latest version has: the index of its default in `constants`.
        var constant: Int32?
        // Only Protobuf has these.
        var number: Int32 = 0
        var wireType = ProtoWireType.counted
        var canBePacked = false
        var isRequired = false
        var oneof: Int?
        /// Whether it has a value when the message leaves it out.
        var hasDefault = true
    }

    /// Iceberg's widest decimal.
    static let precisionMax = 38
    static let longDigitCount = 19

    /// The precision that a decimal needs at a finer scale; nil if Iceberg has no such type.
    static func precision(_ precision: Int, scale: Int, atScale finer: Int) -> Int? {
        // The widest precision stands for one that is not declared.
        let needed = precision == precisionMax ? precision : precision + finer - scale
        return needed <= precisionMax ? needed : nil
    }

    var nodes: [Node] = []
    var members: [Member] = []
    private(set) var names: [(own: String, others: MaskedTopic.Names)] = [("", MaskedTopic.Names(masking: []))]
    private(set) var texts: [UInt8] = []
    /// For each enum, its symbols as JSON strings in `texts`.
    var symbols: [[Int32: Range<Int>]] = []
    var constants: [SharedBytes] = []
    /// The names that lead to each column, with nil for a position in a list or map.
    var paths: [[String?]] = []
    /// See `Row.columnPaths`.
    var columnPaths: [[String]] = []
    /// For the objects of a JSON Schema, by `members.lowerBound`: the position of each member.
    var positions: [Int: [PropertyName: Int]] = [:]

    mutating func add(_ kind: Kind, _ list: [Member] = []) -> Int {
        nodes.append(node(kind, list))
        return nodes.count - 1
    }

    mutating func node(_ kind: Kind, _ list: [Member]) -> Node {
        members += list
        return Node(kind: kind, members: members.count - list.count..<members.count)
    }

    mutating func member(_ name: String, _ others: MaskedTopic.Names, node: Int) -> Member {
        names.append((name, others))
        return Member(node: node, key: text(name, suffix: ":"), name: names.count - 1)
    }

    /// Stores a JSON string.
    mutating func text(_ string: String, suffix: String = "") -> Range<Int> {
        let start = texts.count
        texts += (JSONValue.string(string).text + suffix).utf8
        return start..<texts.count
    }
}

extension RowPlan.Kind {
    var isNull: Bool { if case .null = self { true } else { false } }
    var isRecord: Bool { if case .record = self { true } else { false } }

    /// Whether it is a decimal whose column is text, because it has too many digits or no fixed scale.
    var isDecimalText: Bool {
        switch self {
        case .scaledNumber, .spelled(.decimal, _), .spelled(.bigDecimal, _), .connect(.decimal(_, 0...)): true
        default: false
        }
    }

    /// The scale of such a decimal; nil if its schema names none.
    var decimalTextScale: Int? {
        switch self {
        case .spelled(.decimal(_, let scale, _), _), .connect(.decimal(_, let scale)): scale
        case .scaledNumber(let scale): scale
        default: nil
        }
    }

    /// Nil for a kind whose members decide. Spark has no `time`, and readers disagree about `uuid` and `fixed`.
    var columnType: IcebergType? {
        switch self {
        case .boolean, .scalar(.bool): .boolean
        case .int, .scalar(.int32), .scalar(.sint32), .scalar(.sfixed32): .int
        case .scalar(.uint64), .scalar(.fixed64): .decimal(precision: 20, scale: 0)
        case .float, .scalar(.float): .float
        case .double, .scalar(.double): .double
        case .null, .string, .spelled, .enumeration, .scaledNumber, .scalar(.string), .text: .string
        case .bytes, .scalar(.bytes): .binary
        case .long, .scalar: .long
        case .date: .date
        case .decimal(let precision, let scale, _): .decimal(precision: precision, scale: scale)
        case .timestamp(_, let isLocal): isLocal ? .timestamp : .timestamptz
        case .connect(let type): type.columnType
        case .promoted(let isFloat): isFloat ? .float : .double
        case .record, .list, .map, .union, .transparent: nil
        }
    }

    /// How a number goes into a column of another type of number, and the type that the column needs for that.
    func promotion(to column: IcebergType) -> (kind: Self, type: IcebergType)? {
        switch (self, column) {
        case (.int, .float), (.int, .double), (.long, .float), (.long, .double):
            return (.promoted(isFloat: column == .float), column)
        case (.int, .decimal), (.long, .decimal): return column.joined(with: .long).map { (self, $0) }
        case (.decimal(let precision, let scale, let byteCount), .decimal(let known, let finer)) where finer > scale:
            guard let needed = RowPlan.precision(precision, scale: scale, atScale: finer) else { return nil }
            let kind = Self.decimal(precision: needed - finer + scale, scale: scale, byteCount: byteCount)
            return (kind, .decimal(precision: max(known, needed), scale: finer))
        default: return nil
        }
    }
}
