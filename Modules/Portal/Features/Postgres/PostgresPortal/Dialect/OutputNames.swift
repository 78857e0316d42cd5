// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol

/// Gives the columns of a result PostgreSQL's names, by which programs look them up: `count` for `count(*)`.
///
/// They are changed afterwards, because an alias in the query could change what its other names refer to.
struct OutputNames {
    /// The outputs of the first SELECT.
    private let items: [[Token]]

    init(of tokens: [Token]) {
        guard var start = tokens.firstIndex(where: { $0.key == "select" }).map({ $0 + 1 }),
            ["select", "with", "from"].contains(tokens.key(at: 0))
        else {
            items = []
            return
        }
        if ["distinct", "all"].contains(tokens.key(at: start)) { start += tokens.key(at: start + 1) == "on" ? 3 : 1 }
        let rest = tokens.dropFirst(start)
        let end = rest.indices.first {
            !tokens.isLabel(at: $0) && (tokens.beginsFromClause(at: $0) || tokens.beginsLaterClause(at: $0))
        }
        items = rest[..<(end ?? rest.endIndex)].items
    }

    /// - Parameter columns: With DuckDB's names.
    func applied(to columns: [PostgresColumn]) -> [PostgresColumn] {
        let names = columns.map(\.name)
        let (before, after) = (items.prefix { !Self.expands($0) }, items.reversed().prefix { !Self.expands($0) })
        guard before.count == items.count ? names.count == items.count : names.count >= before.count + after.count
        else { return columns }
        var result = columns
        for (index, item) in Array(zip(names.indices, before)) + zip(names.indices.reversed(), after) {
            result[index] = PostgresColumn(
                name: Self.name(of: item, calledByDuckDB: names[index]), type: columns[index].type)
        }
        return result
    }

    /// Whether an output can stand for several columns.
    private static func expands(_ item: [Token]) -> Bool {
        func hasExpansion(_ tokens: [Token]) -> Bool {
            tokens.contains { $0.key == "columns" || $0.key == "unnest" || hasExpansion($0.children) }
        }
        return hasExpansion(item)
            || item.indices.contains { item[$0].key == "*" && ($0 == 0 || item[$0 - 1].key == ".") }
    }

    private static func name(of item: [Token], calledByDuckDB given: String) -> String {
        guard let last = item.last, item.key(at: 1) != ":" else { return given }
        // It is an alias or a column. DuckDB numbers a name that is repeated, as in `id_1`.
        if last.name != nil || item.key(at: item.count - 2) == "as",
            given.lowercased().hasPrefix(last.text.lowercased()),
            given.dropFirst(last.text.count).allSatisfy({ $0 == "_" || $0.isNumber })
        {
            return String(given.prefix(last.text.count))
        }
        return implicitName(of: item) ?? "?column?"
    }

    private static func implicitName(of item: [Token]) -> String? {
        guard !item.contains(where: { $0.kind == .symbol && $0.key != "." && $0.key != "::" }) else {
            return item.key(at: 0) == "case" && item.last?.key == "end" ? "case" : nil
        }
        switch item.key(at: 0) {
        case "case": return "case"
        case "(": return implicitName(of: item[0].children)
        case "cast", "try_cast":
            return item.dropFirst().first.flatMap { implicitName(of: $0.children.prefix { $0.key != "as" }) }
        default:
            let path = item.path(at: 0)
            let rest = item.dropFirst(max(2 * path.count - 1, 0)).drop { $0.kind == .group }
            return rest.isEmpty || ["::", "filter", "over", "within"].contains(rest.first?.key) ? path.last : nil
        }
    }
}
