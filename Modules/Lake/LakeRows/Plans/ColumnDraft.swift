// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import RecordPrivacy
internal import SchemaRegistry

/// The columns that a node of a plan asks for, whatever the table has.
struct ColumnDraft {
    enum Form: Equatable {
        case primitive(IcebergType)
        case text, structure, list, map, transparent
        case masked
        /// The null branch of a union.
        case absent
    }

    /// DuckDB takes 32 levels, and a map counts twice.
    static let depthMax = 15

    let node: Int
    var form: Form
    /// One for each member of the node, unless the form is that of one column.
    var children: [ColumnDraft] = []

    /// What is left after looking through unions with null and wrappers.
    var content: ColumnDraft {
        form == .transparent
            ? children.first { $0.form != .absent }?.content ?? ColumnDraft(node: node, form: .absent) : self
    }

    var hasColumns: Bool {
        switch form {
        case .primitive, .text: true
        case .masked, .absent: false
        case .structure, .transparent: children.contains(where: \.hasColumns)
        case .list, .map: children.allSatisfy(\.hasColumns)
        }
    }

    /// The values within its lists and maps.
    var innermost: ColumnDraft {
        let content = content
        return content.form == .list || content.form == .map
            ? content.children.last?.innermost ?? ColumnDraft(node: node, form: .absent) : content
    }

    var innermostForm: Form { innermost.form }

    /// Whether a column of this type takes the values, as it is or widened.
    ///
    /// - Parameter plan: Given if numbers may also be promoted.
    func fits(_ type: IcebergType, promotingIn plan: RowPlan? = nil) -> Bool {
        let content = content
        switch (content.form, type) {
        case (.primitive(let own), _):
            return own == type || own.widens(to: type) || type.widens(to: own)
                || plan?.nodes[content.node].kind.promotion(to: type) != nil
        case (.text, .string), (.structure, .structure): return true
        case (.list, .list(let element)): return content.children[0].fits(element.type, promotingIn: plan)
        case (.map, .map(let key, let value)):
            return content.children[0].form == .primitive(key.type)
                && content.children[1].fits(value.type, promotingIn: plan)
        default: return false
        }
    }
}

/// Unfolds the nodes of a plan into drafts.
struct ColumnDrafter {
    /// Below a table's limit, so that later versions have room.
    private static let countMax = 800

    private let plan: RowPlan
    private let masks: MaskedTopic
    private var depthMax = ColumnDraft.depthMax
    private var count = 0
    /// The nodes around the one at hand.
    private var open: [Int] = []
    /// Set for a change event.
    private let rowColumns: [String]?

    init(_ plan: RowPlan, _ masks: MaskedTopic, rowColumns: [String]? = nil) {
        self.plan = plan
        self.masks = masks
        self.rowColumns = rowColumns
    }

    /// If the columns are too many, the deepest levels become JSON text.
    mutating func draft(top node: Int, at place: MaskedTopic.Place) -> ColumnDraft {
        while true {
            count = 0
            let made = draft(node, at: place, path: [])
            if count <= Self.countMax || depthMax == 1 { return made }
            depthMax -= 1
        }
    }

    /// For each member of a node, the place below it; nil if it is masked.
    func places(in node: RowPlan.Node, at place: MaskedTopic.Place, path: [String] = []) -> [MaskedTopic.Place?] {
        let isUnion = if case .union = node.kind { true } else { false }
        let isNamed = isUnion || node.kind.isRecord
        let places = plan.members[node.members].map { member -> MaskedTopic.Place? in
            guard member.name > 0, !plan.nodes[member.node].kind.isNull || node.kind.isRecord else { return place }
            let (own, others) = plan.names[member.name]
            let names = others.masking + (isNamed ? others.former + [own] : [])
            return masks.place(below: names, as: role(of: member, in: node, at: path), from: place)
        }
        // In a union without null, the blank for a masked branch looks like a value of another branch.
        guard isUnion, places.contains(where: { $0 == nil }),
            !plan.members[node.members].contains(where: { plan.nodes[$0.node].kind.isNull })
        else { return places }
        return places.map { _ in nil }
    }

    private func role(of member: RowPlan.Member, in node: RowPlan.Node, at path: [String]) -> FieldRole {
        let inner = plan.nodes[member.node]
        guard node.kind.isRecord else {
            // The converter has chosen the names of these branches.
            if case .connect(.variableScaleDecimal) = inner.kind { return .own(isShadowed: true) }
            guard let rowColumns, inner.kind.isRecord, let name = plan.names[member.name].others.masking.first,
                path.count == 1 || name.hasPrefix("io.debezium.")
            else { return .data }
            return .own(isShadowed: rowColumns.contains { $0.lowercased() == name.lowercased() })
        }
        guard let rowColumns else { return .data }
        return FieldRole(
            inEnvelope: path + [plan.names[member.name].own], isScalar: isScalar(inner), columns: rowColumns)
    }

    private func isScalar(_ node: RowPlan.Node) -> Bool {
        switch node.kind {
        case .transparent: plan.members[node.members].allSatisfy { isScalar(plan.nodes[$0.node]) }
        case .text: false
        default: node.kind.columnType != nil
        }
    }

    private mutating func draft(_ index: Int, at place: MaskedTopic.Place, path: [String]) -> ColumnDraft {
        let node = plan.nodes[index]
        let depth = path.count
        if case .connect(.variableScaleDecimal) = node.kind, masks.hidesPartOfDecimal(at: place) {
            return ColumnDraft(node: index, form: .masked)
        }
        let form: ColumnDraft.Form =
            switch node.kind {
            case .record, .union: .structure
            case .list: .list
            case .map: .map
            case .transparent: .transparent
            case .text: .text
            default: .primitive(node.kind.columnType ?? .string)
            }
        if form != .transparent { count += 1 }
        guard node.kind.columnType == nil else { return ColumnDraft(node: index, form: form) }
        let isTooDeep = depth > 0 && (depth >= depthMax || count > Self.countMax || node.members.isEmpty)
        guard form == .transparent || !isTooDeep && !open.contains(index) else {
            return ColumnDraft(node: index, form: .text)
        }
        open.append(index)
        defer { open.removeLast() }
        let isUnion = form == .transparent || form == .structure && !node.kind.isRecord
        let children = zip(plan.members[node.members], places(in: node, at: place, path: path)).map { member, place in
            guard let place else { return ColumnDraft(node: member.node, form: .masked) }
            if isUnion, plan.nodes[member.node].kind.isNull { return ColumnDraft(node: member.node, form: .absent) }
            return draft(
                member.node, at: place, path: form == .transparent ? path : path + [plan.names[member.name].own])
        }
        return ColumnDraft(node: index, form: form, children: children)
    }
}

extension MaskedTopic {
    /// Debezium's decimal with a scale of its own is one column, and a struct to masks.
    func hidesPartOfDecimal(at outer: Place) -> Bool {
        ["scale", "value"].contains { place(below: [$0], as: .own(isShadowed: true), from: outer) == nil }
    }
}
