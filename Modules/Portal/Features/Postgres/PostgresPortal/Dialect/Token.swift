// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol
internal import ResultRows

/// A part of a statement. A pair of brackets is one token, which has the tokens between them as its children.
struct Token: Sendable {
    enum Kind: Equatable, Sendable {
        case word, quotedName, string, number, symbol, group
        case parameter(Int)
        /// SQL that no rewrite looks into.
        case verbatim
    }

    let kind: Kind
    /// A string or a quoted name is here without its quotes and escapes, and a group has its opening bracket.
    let text: String
    /// A word in lower case, a symbol or an opening bracket. It is empty for any other token.
    let key: String
    /// The white space before it. Comments have become white space too, so an error keeps its line.
    var space = " "
    var children: [Token] = []
    /// The closing bracket of a group, with the white space before it.
    var closing = ""

    init(_ kind: Kind, _ text: String, space: String = " ") {
        (self.kind, self.text, self.space) = (kind, text, space)
        key = kind == .word ? text.lowercased() : kind == .symbol || kind == .group ? text : ""
    }

    /// The name that it spells, with PostgreSQL's folding of letter case.
    var name: String? { kind == .word ? key : kind == .quotedName ? text : nil }
    var string: String? { kind == .string ? text : nil }
    /// DuckDB's list for a string that has an array in PostgreSQL's text, such as `'{a,b}'`.
    var list: String? { kind == .string ? Parameter(literal: sql).asList?.literal : nil }

    var sql: String {
        switch kind {
        case .string: SQLQuoting.literal(text)
        case .quotedName: SQLQuoting.name(text)
        case .group: text + children.sql + closing
        default: text
        }
    }
}

extension RandomAccessCollection<Token> where Index == Int {
    var sql: String { reduce(into: "") { $0 += $1.space + $1.sql } }

    /// The parts between its commas.
    var items: [[Token]] { isEmpty ? [] : split(omittingEmptySubsequences: false) { $0.key == "," }.map { Array($0) } }

    /// It is empty outside the bounds.
    func key(at index: Int) -> String { indices.contains(index) ? self[index].key : "" }

    /// The parts of a name such as `shop.orders` that begins at the index. It takes `2 * count - 1` tokens.
    func path(at index: Int) -> [String] {
        var (path, index) = ([String](), index)
        while indices.contains(index), let name = self[index].name {
            path.append(name)
            guard key(at: index + 1) == "." else { break }
            index += 2
        }
        return path
    }

    /// Whether the token is a FROM that begins a clause, unlike the one in `IS DISTINCT FROM`.
    func beginsFromClause(at index: Int) -> Bool {
        key(at: index) == "from" && !(key(at: index - 1) == "distinct" && ["is", "not"].contains(key(at: index - 2)))
    }

    /// Whether the token is a word that ends a list of outputs or of tables.
    func beginsLaterClause(at index: Int) -> Bool {
        switch key(at: index) {
        case "where", "having", "window", "qualify", "order", "limit", "offset", "fetch", "union", "intersect",
            "except":
            true
        case "group": key(at: index + 1) == "by"
        default: false
        }
    }

    /// Whether the token is a name, even if it is spelled like a keyword.
    func isLabel(at index: Int) -> Bool { key(at: index - 1) == "." || key(at: index - 1) == "as" }
}
