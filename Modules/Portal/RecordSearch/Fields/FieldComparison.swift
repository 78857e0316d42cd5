// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// One field of a value, and what it has to be: `refund`, `store = Frome` or `cents > 2500`.
struct FieldComparison: Sendable {
    typealias Finding = FieldFindings.Finding

    private enum Operator: Equatable {
        case exists, equal, unequal
        /// The orders of the value against the operand that hold, among -1, 0 and 1.
        case ordering(ClosedRange<Int>)
    }

    /// A longer sign stands before those that it begins with.
    private static let signs: [(text: String, operator: Operator)] = [
        ("==", .equal), ("!=", .unequal), ("<>", .unequal), ("≠", .unequal), ("<=", .ordering(-1...0)),
        ("≤", .ordering(-1...0)), (">=", .ordering(0...1)), ("≥", .ordering(0...1)), ("<", .ordering(-1 ... -1)),
        (">", .ordering(1...1)), ("=", .equal),
    ]
    private static let nullTests = [(" is null", "=null"), (" is not null", "!=null")]
    /// A path that begins with one of these starts at the top of a change event.
    private static let envelopeSteps = ChangeEvent.rowFields + ["source", "op", "tsms", "transaction"]
    private static let syntax = "Write a field, one of = != < <= > >= and a value, as in cents > 2500"

    let name: String
    private let path: [String]
    /// Whether the field is one that a table adds to a change event.
    private let isDerived: Bool
    private let `operator`: Operator
    private let operand: Operand

    static func hasOperator(_ text: Substring) -> Bool {
        text.contains(where: "=<>≠≤≥".contains) || nullTests.contains { text.trimmed.lowercased().hasSuffix($0.0) }
    }

    init(_ clause: Substring, time: RecordFilter.TimeReader) throws(ConditionFlaw) {
        let quoted = QuotedText(leading: clause)
        var rest = quoted?.rest ?? clause
        while quoted == nil, !rest.isEmpty, !Self.signs.contains(where: { rest.hasPrefix($0.text) }) {
            rest = rest.dropFirst()
        }
        var head = clause[..<rest.startIndex].trimmed
        if quoted != nil || rest.isEmpty,
            let test = Self.nullTests.first(where: { clause.lowercased().hasSuffix($0.0) }),
            quoted == nil || rest.trimmed.count < test.0.count
        {
            (head, rest) = (clause.dropLast(test.0.count).trimmed, test.1[...])
        }
        rest = rest.trimmed
        // A line of JSON, as a record shows it.
        if quoted != nil, rest.first == ":" { rest = "=\(rest.dropFirst().dropLast(rest.last == "," ? 1 : 0))"[...] }
        name = quoted?.text ?? String(head)
        path = Self.steps(of: name)
        isDerived = [[RowChange.operationField], [RowChange.changedField]].contains(path)
        let sign = Self.signs.first { rest.hasPrefix($0.text) }
        let value = rest.dropFirst(sign?.text.count ?? 0).trimmed
        (`operator`, operand) = (sign?.operator ?? .exists, Operand(value, time: time))
        guard !path.isEmpty else { throw ConditionFlaw("names no field. \(Self.syntax)") }
        guard let sign else {
            guard quoted == nil ? Self.isOrdinary(name) : rest.isEmpty else {
                throw ConditionFlaw("has no comparison in '\(clause)'. \(Self.syntax), or a name in quotation marks")
            }
            return
        }
        try check(value, after: sign.text)
    }

    /// After a bare `=` most texts are values, so only the records can show that one was not meant as such.
    private func check(_ value: Substring, after sign: String) throws(ConditionFlaw) {
        let more = value.prefix(while: "=<>~".contains)
        if !more.isEmpty, sign != "=" || Operand(value.dropFirst(more.count).trimmed, time: { _, _ in nil }).isFigure {
            throw ConditionFlaw("has '\(sign)\(more)', which is not a valid operator. \(Self.syntax)")
        }
        guard sign != "=" else { return }
        guard !value.isEmpty else { throw ConditionFlaw("has no value after '\(sign)'. The empty text is \"\"") }
        if let flaw = operand.flaw, flaw.isCertain || `operator` != .equal { throw ConditionFlaw(flaw.message) }
        guard case .ordering = `operator` else { return }
        if operand.isNull { throw ConditionFlaw("compares with null, which only = and != can") }
        if let ambiguity = operand.ambiguity { throw ConditionFlaw(ambiguity) }
    }

    private static func isOrdinary(_ name: String) -> Bool {
        name.allSatisfy { $0.isLetter || $0.isNumber || "_-.@$#/[]*".contains($0) }
    }

    /// The steps of a path or of a member's name, so that `a.b` is the same flat and nested. Protobuf shows the field
    /// `card_number` as `cardNumber`, so only a leading underscore counts.
    private static func steps(of name: String) -> [String] {
        let parts = name.lowercased().utf8.split { $0 == 0x2e || $0 == 0x5b || $0 == 0x5d }
        return parts.compactMap { part in
            let step = String(decoding: part.prefix(1) + part.dropFirst().filter { $0 != 0x5f }, as: UTF8.self)
            return parts.count > 1 && (step == "$" || step == "*") ? nil : step
        }
    }

    /// Whether it is `name` or `name=value`.
    var isPlain: Bool { `operator` == .exists || `operator` == .equal }

    var comparesFigures: Bool { `operator` != .equal && operand.isFigure && Self.isOrdinary(name) }

    /// Whether the result can depend on the content of a field, and not only on its being there or being null.
    func mayReadContent(at field: [String]) -> Bool {
        guard `operator` != .exists, !operand.isNull else { return false }
        // A path may leave out outer fields, or add the keys of maps and the indexes of arrays.
        let steps = field.flatMap(Self.steps)
        return Self.occur(path, in: steps) || Self.occur(steps, in: path)
    }

    /// Whether the path is that of the field, in a record or in the row of a change event.
    func names(_ field: [String]) -> Bool { [path, ["after"] + path].contains(field.flatMap(Self.steps)) }

    private static func occur(_ steps: [String], in path: [String]) -> Bool {
        path.reduce(steps[...]) { $0.first == $1 ? $0.dropFirst() : $0 }.isEmpty
    }

    // MARK: Matching

    /// Tells by the text alone, so that most records need not be parsed.
    func cannotMatch(_ value: ShownPart, _ budget: WorkBudget) -> Bool {
        guard `operator` == .equal, !isDerived, value.plain == nil, let bytes = value.encoded.bytes else {
            return false
        }
        return operand.cannotOccur(in: bytes, budget)
    }

    /// Whether it names `_tombstone`, which every record has, as in a table.
    var isOfTombstone: Bool { path.count == 1 && path[0] == "_tombstone" }

    func finding(isTombstone: Bool, _ budget: WorkBudget) -> Finding {
        `operator` == .exists && !isTombstone ? .compared : finding(at: .boolean(isTombstone), budget)
    }

    /// Nil if the value has no fields.
    func finding(hasTwoForms: Bool, _ budget: WorkBudget, in document: (_ isPlain: Bool) -> JSONValue?) -> Finding? {
        // The plain form has also the fields that a record leaves out.
        guard let first = document(`operator` != .exists || isDerived), first.stringValue == nil else { return nil }
        let finding = finding(inRowOf: first, budget) ?? finding(in: first, budget)
        // A date of Connect or Debezium can also be compared as the number that is stored.
        if hasTwoForms, finding > .null, finding < .compared, operand.isFigure, let second = document(false),
            case let stored = self.finding(in: second, budget), stored >= .compared
        {
            return stored
        }
        // The path or the operand may name the branch of a union.
        guard hasTwoForms, finding == .unseen || operand.document != nil, let second = document(false) else {
            return finding
        }
        return max(finding, self.finding(in: second, budget))
    }

    /// Nil unless the document is a change event, and the path begins at a column of its row.
    private func finding(inRowOf document: JSONValue, _ budget: WorkBudget) -> Finding? {
        guard let event = ChangeEvent(document), !Self.envelopeSteps.contains(path[0]) else { return nil }
        let rows = isDerived ? [.object(event.cells)] : isLoose ? [event.after, event.before] : [event.row]
        return rows.compactMap { $0.map { finding(in: $0, budget) } }.filter { $0 > .unseen }.max()
    }

    func holds(_ finding: Finding) -> Bool {
        let isMatch = finding == .matched || operand.isNull && finding <= .null
        return `operator` == .unequal ? !isMatch && finding != .masked : isMatch
    }

    /// Whether a field deeper in the record counts even if the record has one at exactly the path.
    private var isLoose: Bool { `operator` == .exists || `operator` == .equal && !operand.isNull }

    private func finding(in document: JSONValue, _ budget: WorkBudget) -> Finding {
        var (exact, loose) = (Finding.unseen, Finding.unseen)
        func visit(_ value: JSONValue, _ rest: ArraySlice<String>, isExact: Bool) {
            guard budget.spend(), exact != .matched else { return }
            if rest.count < path.count {
                let finding = rest.isEmpty ? finding(at: value, budget) : finding(above: value)
                if isExact { exact = max(exact, finding) } else { loose = max(loose, finding) }
            }
            switch value {
            case .array(let elements):
                for element in elements { visit(element, rest, isExact: isExact) }
                if let index = rest.first.flatMap({ Int($0) }), elements.indices.contains(index) {
                    visit(elements[index], rest.dropFirst(), isExact: isExact)
                }
            case .object(let members) where rest.isEmpty:
                // JSON without a schema may wrap an optional value as Avro does.
                guard isLoose || members.count == 1 && !operand.isNull && operand.document == nil else { return }
                for member in members { visit(member.value, rest, isExact: isExact) }
            case .object(let members):
                for member in members where budget.spend(steps: 1 + member.name.utf8.count / 4) {
                    var (rest, isExact) = (rest, isExact)
                    for step in Self.steps(of: member.name) {
                        if step == rest.first { rest.removeFirst() } else { isExact = false }
                    }
                    visit(member.value, rest, isExact: isExact)
                }
            default: break
            }
        }
        visit(document, path[...], isExact: true)
        return exact > .unseen && !isLoose ? exact : max(exact, loose)
    }

    /// For a value on the way to the field.
    private func finding(above value: JSONValue) -> Finding {
        value == maskedValue ? .masked : value == .null || value == [] ? .null : .unseen
    }

    private func finding(at value: JSONValue, _ budget: WorkBudget) -> Finding {
        switch `operator` {
        case .exists: .matched
        case .equal, .unequal: operand.equality(with: value, budget)
        case .ordering(let orders): operand.order(of: value, among: orders, budget)
        }
    }

    /// - Parameter finding: The most that any record of a scan has had.
    func flaw(after finding: Finding) -> ConditionFlaw? {
        switch finding {
        case .unseen, .null, .matched: nil
        case .absent(let others):
            // A program may wait with `=` for the first record that has a field.
            ConditionFlaw(
                "names '\(name)', which none of the searched records has. "
                    + (others.isEmpty ? "Their values have no fields" : "One has the fields \(others)"),
                isCertain: !(isLoose || `operator` == .equal) || !Self.isOrdinary(name.filter { $0 != " " }))
        case .otherKind(let kind):
            operand.flaw.map { ConditionFlaw($0.message) }
                ?? ConditionFlaw(
                    operand.ambiguity ?? "compares '\(name)' with \(operand.typed), but that field has \(kind)")
        case .masked: .masked(name)
        case .compared: operand.flaw
        }
    }
}

extension ConditionFlaw {
    package static func masked(_ name: String) -> ConditionFlaw {
        ConditionFlaw("names '\(name)', which is masked and cannot be searched")
    }
}
