// SPDX-License-Identifier: Apache-2.0

/// What a query does with fields, apart from putting them into its result.
struct FieldUses {
    /// The table of the stand-ins for rows that the query lists itself, as with VALUES.
    private static let listed = TableName(namespace: "", name: "")

    /// Whether reading a value counts for nothing as long as the query only passes it on.
    var ignoresUnchanged = false
    /// The fields that decide which rows there are.
    private(set) var conditions: Set<SourceField> = []
    /// The fields that an operator has read on the way, perhaps only to get at a part of them.
    private var touched: Set<SourceField> = []
    /// For each stand-in, the fields that choose among its rows. A join with VALUES is a CASE in other words.
    private var choosers: [SourceField: Set<SourceField>] = [:]
    /// For each field, those on the other side of an `=`.
    private var equated: [SourceField: Set<SourceField>] = [:]
    /// Each list as often as the query unnests it.
    private var unnested: [SourceField] = []

    mutating func makeStandIn() -> SourceField {
        let standIn = SourceField(table: Self.listed, id: choosers.count, path: ["\(choosers.count)"])
        choosers[standIn] = []
        return standIn
    }

    mutating func touch(_ origins: [Origin]) {
        for origin in origins { touched.formUnion(ignoresUnchanged ? origin.changedSources : origin.sources) }
    }

    mutating func unnest(_ elements: [Origin]) {
        touch(elements)
        // The calls of one SELECT advance together.
        unnested += Set(elements.compactMap(\.copied))
    }

    /// Whether one row can have several values of the field, because its list is unnested twice.
    func isAmbiguous(_ field: SourceField) -> Bool {
        let lists = unnested.filter { $0.contains(field) }
        return Set(lists).count < lists.count
    }

    mutating func addCondition(on fields: Set<SourceField>) {
        conditions.formUnion(Self.real(fields))
        for field in fields { choosers[field]?.formUnion(fields) }
    }

    mutating func equate(_ left: Origin, _ right: Origin) {
        for field in left.sources { equated[field, default: []].formUnion(right.sources) }
        for field in right.sources { equated[field, default: []].formUnion(left.sources) }
    }

    func sources(of origin: Origin) -> Set<SourceField> { Self.real(withChoosers(origin)) }

    func revealed(by origin: Origin) -> Set<SourceField> { Self.real(withEquated(origin)) }

    func rewritten(in origin: Origin) -> Set<SourceField> {
        withEquated(origin).filter { $0.isRewritten && !$0.isTruncated && !$0.isSpelled }
    }

    func untruncated(in origin: Origin) -> Set<SourceField> { Self.real(origin.untruncated) }

    func spelled(in origin: Origin) -> Set<SourceField> {
        let spelled = origin.sources.filter(\.isSpelled)
        return Self.real(origin.sources).filter { field in spelled.contains { $0.contains(field) } }
    }

    /// All fields that a result with these columns depends on.
    func all(with columns: [Origin]) -> Set<SourceField> {
        let used = conditions.union(Origin(from: columns).sources)
        guard !ignoresUnchanged else { return Self.real(used.union(touched)) }
        return Self.real(used.union(touched.subtracting(used).filter { !used.contains(where: $0.contains) }))
    }

    private func withChoosers(_ origin: Origin) -> Set<SourceField> {
        Self.closure(of: origin.sources) { Array(choosers[$0] ?? []) }
    }

    private func withEquated(_ origin: Origin) -> Set<SourceField> {
        Self.closure(of: withChoosers(origin)) { field in
            equated.filter { $0.key.contains(field) || field.contains($0.key) }.flatMap(\.value)
        }
    }

    private static func real(_ fields: Set<SourceField>) -> Set<SourceField> {
        fields.filter { $0.table != listed && !$0.isRewritten && !$0.isTruncated && !$0.isSpelled }
    }

    private static func closure(of fields: Set<SourceField>, next: (SourceField) -> [SourceField]) -> Set<SourceField> {
        var found = fields
        var pending = Array(fields)
        while let field = pending.popLast() { pending += next(field).filter { found.insert($0).inserted } }
        return found.filter { $0.table != listed }
    }
}
