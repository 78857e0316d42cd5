// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol

/// What the places of a statement's parameters tell about their types.
///
/// DuckDB never sees a parameter, because the checks of a query need its constants. So its binder cannot tell.
struct ParameterUses {
    private enum Use {
        case type(PostgresType)
        /// It is compared with the column of this name, or with `ANY`, its elements are.
        case column([String], isArray: Bool)
    }

    private static let spellings: [String: PostgresType.Scalar] = [
        "boolean": .bool, "smallint": .int2, "int": .int4, "integer": .int4, "bigint": .int8, "real": .float4,
        "float": .float8, "double": .float8, "decimal": .numeric, "dec": .numeric, "character": .text,
    ]
    private static let texts: Set<PostgresType.Scalar> = [.text, .varchar, .bpchar, .char, .name, .json, .jsonb]
    private static let comparisons: Set = ["=", "<", ">", "!"]

    /// By the place of the parameter, from 0.
    private var uses: [Int: [Use]] = [:]
    private var selectCount = 0

    init(of statement: Statement) throws(PostgresError) { add(try Lexer.tokens(of: statement.text)) }

    /// The names of the columns that a parameter is compared with.
    func columnNames(of place: Int) -> [String] {
        // A subquery could give a column's name to another value.
        guard selectCount <= 1 else { return [] }
        return (uses[place] ?? []).compactMap { use in
            guard case .column(let path, _) = use else { return nil }
            return path.last
        }
    }

    /// Nil for text, and if its places tell no type or several.
    ///
    /// - Parameter columns: Those of the statement's topics.
    func type(of place: Int, among columns: [PostgresColumn]) -> PostgresType? {
        func types(named name: String?) -> [PostgresType] {
            columns.filter { $0.name.lowercased() == name }.map(\.type)
        }
        var found = Set<PostgresType>()
        for use in uses[place] ?? [] {
            switch use {
            case .type(let type): found.insert(type)
            case .column(let path, let isArray):
                // A name after that of a column is a field of a struct.
                guard selectCount <= 1, path.dropLast().allSatisfy({ types(named: $0).isEmpty }) else { continue }
                found.formUnion(types(named: path.last).map { PostgresType($0.scalar, isArray: isArray || $0.isArray) })
            }
        }
        guard found.count == 1, let type = found.first else { return nil }
        return type.isArray || !Self.texts.contains(type.scalar) ? type : nil
    }

    private mutating func add(_ tokens: [Token]) {
        for (index, token) in tokens.enumerated() {
            if token.key == "select" { selectCount += 1 }
            if token.kind == .group { add(token.children) }
            let previous = tokens.key(at: index - 1)
            if token.key != "(" {
                note(token, Self.use(at: index, of: tokens))
            } else if previous == "cast", token.children.key(at: 1) == "as" {
                note(token.children[0], Self.cast(to: token.children.dropFirst(2)))
            } else if previous == "in" {
                let use = Self.column(before: index - 1, of: tokens)
                for item in token.children.items where item.count == 1 { note(item[0], use) }
            } else if previous == "any" || previous == "all", token.children.count == 1 {
                note(token.children[0], Self.comparison(before: index - 1, of: tokens, isArray: true))
            }
        }
    }

    private mutating func note(_ token: Token, _ use: @autoclosure () -> Use?) {
        if case .parameter(let number) = token.kind, let use = use() { uses[number - 1, default: []].append(use) }
    }

    private static func use(at index: Int, of tokens: [Token]) -> Use? {
        let next = tokens.key(at: index + 1)
        if next == "::" { return cast(to: tokens[(index + 2)...]) }
        // It is only a part of the operand.
        if next == "at" || next != "," && !next.isEmpty && tokens[index + 1].kind != .word { return nil }
        switch tokens.key(at: index - 1) {
        case "limit", "offset", "first", "next": return .type(PostgresType(.int8))
        case "between": return column(before: index - 1, of: tokens)
        case "and": return tokens.key(at: index - 3) == "between" ? column(before: index - 3, of: tokens) : nil
        default: return comparison(before: index, of: tokens, isArray: false)
        }
    }

    private static func cast(to tokens: ArraySlice<Token>) -> Use? {
        guard let name = tokens.first?.name,
            var scalar = spellings[name] ?? PostgresType.Scalar.allCases.first(where: { "\($0)" == name })
        else { return nil }
        let words: Set = ["(", "precision", "varying", "with", "without", "time", "zone"]
        let rest = tokens.dropFirst().prefix { words.contains($0.key) }
        if rest.contains(where: { $0.key == "with" }) { scalar = scalar == .time ? .timetz : .timestamptz }
        return .type(PostgresType(scalar, isArray: tokens.key(at: rest.endIndex) == "["))
    }

    private static func comparison(before end: Int, of tokens: [Token], isArray: Bool) -> Use? {
        let signs = tokens[..<end].reversed().prefix { comparisons.contains($0.key) }.reversed().map(\.key)
        guard ["=", "<", ">", "<=", ">=", "<>", "!="].contains(signs.joined()) else { return nil }
        return column(before: end - signs.count, of: tokens, isArray: isArray)
    }

    /// Nil unless the whole operand is a name.
    private static func column(before end: Int, of tokens: [Token], isArray: Bool = false) -> Use? {
        var start = end - (tokens.key(at: end - 1) == "not" ? 2 : 1)
        while tokens.key(at: start - 1) == "." { start -= 2 }
        let (path, previous) = (tokens.path(at: start), tokens.key(at: start - 1))
        guard !path.isEmpty, previous != "zone", start == 0 || previous == "," || tokens[start - 1].kind == .word
        else { return nil }
        return .column(path.map { $0.lowercased() }, isArray: isArray)
    }
}
