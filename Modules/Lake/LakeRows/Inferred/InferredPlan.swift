// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import Primitives
internal import RecordPrivacy
internal import ShapeInference
internal import Text

/// A table's columns, compiled for finding them by the names in JSON.
final class InferredPlan {
    /// A column of a struct, the element of a list or the value of a map.
    struct Member {
        var node: Int
        /// The JSON member's name, and `"id":`, in `texts`.
        var name = 0..<0, key = 0..<0
        var isMasked = false
        var isDeclared = false
        /// What its innermost strings are known to have, if they are text that is not declared.
        var kinds = ValueKinds.strings
    }

    /// A node has the kind `null` if its column takes no value of JSON. A `record` without members is a string column
    /// that takes only empty objects.
    private(set) var nodes: [RowPlan.Node] = []
    private(set) var members: [Member] = []
    private(set) var texts: [UInt8] = []
    private(set) var paths: [[String?]] = []
    /// For each node, the indexes in `members` by name.
    private(set) var positions: [[SharedBytes: Int]] = []
    /// For each node, the indexes in `members` by `foldedHash`, of those whose names have only one spelling.
    private var spellings: [[UInt64: Int]] = []
    private(set) var root = 0
    /// How many more columns the table may get.
    let room: Int
    let masks: MaskedTopic
    private let declared: DeclaredTypes

    init(_ fields: [IcebergField], _ masks: MaskedTopic, declared: DeclaredTypes) {
        self.masks = masks
        self.declared = declared
        room = ColumnInference.room(beside: fields)
        root = add(.structure(fields), at: [], strings: .string)
    }

    func isNamed(_ member: Int, _ name: SharedBytes) -> Bool {
        let own = members[member].name
        return own.count == name.count && own.allSatisfy { texts[$0] == name[$0 - own.lowerBound] }
    }

    /// The member of a node whose name differs only in letter case; nil if there is none, or several.
    func position(spelled name: SharedBytes, in node: Int) -> Int? {
        guard let position = spellings[node][Self.foldedHash(of: name)] else { return nil }
        let own = String(decoding: texts[members[position].name], as: UTF8.self)
        return InferredShape.folded(own) == InferredShape.folded(name.text(in: 0..<name.count)) ? position : nil
    }

    /// FNV-1a of the folded name. A query passes over most names, so those in ASCII must cost no allocation.
    private static func foldedHash(of name: SharedBytes) -> UInt64 {
        let isASCII = (0..<name.count).allSatisfy { name[$0] < 0x80 }
        let bytes = isASCII ? name : SharedBytes(InferredShape.folded(name.text(in: 0..<name.count)))
        return (0..<bytes.count).reduce(0xcbf2_9ce4_8422_2325 as UInt64) { hash, index in
            let isCapital = bytes[index] &- UInt8(ascii: "A") < 26
            return (hash ^ UInt64(isCapital ? bytes[index] | 0x20 : bytes[index])) &* 0x100_0000_01b3
        }
    }

    /// Nil if a mask hides what lies at the path.
    func place(at path: [String?]) -> MaskedTopic.Place? {
        guard masks.hasMasks else { return .top }
        return path.compactMap(\.self).reduce(MaskedTopic.Place?.some(.top)) { outer, name in
            outer.flatMap { masks.place(below: [name], from: $0) }
        }
    }

    /// - Parameter strings: The kind of the type's innermost strings.
    private func add(_ type: IcebergType, at path: [String?], strings: RowPlan.Kind) -> Int {
        var node = RowPlan.Node(kind: type == .string ? strings : Self.kind(of: type))
        var own: [Member] = []
        if case .structure(let fields) = type {
            own = members(for: fields, at: path)
            node.cellCount += IcebergSchema(fields: fields).allFields.count
        } else if let inner = type.children.last {
            own = [Member(node: add(inner.type, at: path + [nil], strings: strings))]
        }
        node.members = members.count..<members.count + own.count
        node.column = paths.count
        members += own
        paths.append(path)
        let names = own.map { SharedBytes(Array(texts[$0.name])) }
        positions.append(Dictionary(zip(names, node.members)) { first, _ in first })
        let alike = Dictionary(grouping: node.members) { Self.foldedHash(of: names[$0 - node.members.lowerBound]) }
        spellings.append(alike.compactMapValues { $0.count == 1 ? $0[0] : nil })
        nodes.append(node)
        return nodes.count - 1
    }

    /// Of several columns with one name, which schemas can add, JSON fills the first.
    private func members(for fields: [IcebergField], at path: [String?]) -> [Member] {
        var names: Set<[UInt8]> = []
        var own: [Member] = []
        for field in fields {
            let name = ColumnInference.member(of: field.name)
            guard names.insert(name).inserted else { continue }
            let inner = path + [String(decoding: name, as: UTF8.self)]
            let node = add(field.type, at: inner, strings: Self.kind(ofStringsIn: field))
            own.append(
                Member(
                    node: node, name: store(name), key: store("\"\(field.id)\":".utf8),
                    isMasked: place(at: inner) == nil, isDeclared: declared[inner.compactMap(\.self)] != nil,
                    kinds: field.mark?.kinds ?? .strings))
        }
        return own
    }

    private func store(_ bytes: some Sequence<UInt8>) -> Range<Int> {
        let start = texts.count
        texts += bytes
        return start..<texts.count
    }

    private static func kind(ofStringsIn field: IcebergField) -> RowPlan.Kind {
        switch field.doc {
        case IcebergField.onlyNullNote: .null
        case IcebergField.onlyEmptyNote: .record
        default: field.isJSONText ? .text : .string
        }
    }

    private static func kind(of type: IcebergType) -> RowPlan.Kind {
        switch type {
        case .boolean: .boolean
        case .long: .long
        case .double: .double
        case .decimal(let precision, let scale): .decimal(precision: precision, scale: scale, byteCount: nil)
        case .date: .date
        case .timestamp, .timestamptz: .timestamp(unitNanoseconds: 1_000, isLocal: type == .timestamp)
        case .structure: .record
        case .list: .list
        case .map(let key, _) where key.type == .string: .map
        default: .null
        }
    }
}
