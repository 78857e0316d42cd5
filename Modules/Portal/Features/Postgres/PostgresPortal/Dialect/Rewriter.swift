// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol
internal import ResultRows

/// Rewrites what tools send to PostgreSQL, and DuckDB would refuse or silently read in another way.
///
/// All else keeps DuckDB's meaning. So `7 / 2` is 3.5.
struct Rewriter {
    let settings: SessionSettings
    /// Whether the query names no topic. A topic may have a column `user`.
    let isForCatalog: Bool
    /// The functions that the rewritten query calls.
    private(set) var functions: Set<String> = []
    private var castByteCount = 0

    init(settings: SessionSettings, isForCatalog: Bool) {
        self.settings = settings
        self.isForCatalog = isForCatalog
    }

    mutating func rewritten(_ original: [Token]) throws(PostgresError) -> [Token] {
        var tokens = try Patterns.rewritten(Self.withoutSystemSchemas(original))
        for index in tokens.indices where tokens[index].kind == .group {
            tokens[index].children = try rewritten(tokens[index].children)
        }
        var (result, index) = ([Token](), 0)
        while index < tokens.count {
            let token = tokens[index]
            if token.key == "::", !result.isEmpty, let type = CastType(tokens[(index + 1)...]) {
                let start = CastType.startOfOperand(endingWith: result)
                let cast = try cast(Array(result[start...]), to: type)
                result[start...] = [Token(.verbatim, cast, space: result[start].space)]
                index += 1 + type.tokenCount
            } else if !tokens.isLabel(at: index), let (sql, count) = try replacement(at: index, of: tokens) {
                result.append(Token(sql.isEmpty ? .symbol : .verbatim, sql, space: token.space))
                index += count
            } else {
                if let name = token.name, tokens.key(at: index + 1) == "(" { functions.insert(name) }
                result.append(token)
                index += 1
            }
        }
        return result
    }

    /// DuckDB has schemas of these names too, with its own contents.
    private static func withoutSystemSchemas(_ tokens: [Token]) -> [Token] {
        var result: [Token] = []
        for var token in tokens {
            if result.last?.key == ".", let schema = result.dropLast().last, Catalog.isSystem(schema.name ?? "") {
                token.space = schema.space
                result.removeLast(2)
            }
            result.append(token)
        }
        return result
    }

    /// - Returns: The SQL, and the number of tokens that it replaces.
    private mutating func replacement(at index: Int, of tokens: [Token]) throws(PostgresError) -> (String, Int)? {
        let token = tokens[index]
        guard let next = tokens[(index + 1)...].first, next.key != "." else {
            return index + 1 == tokens.count ? constant(token.key).map { ($0, 1) } : nil
        }
        if next.key == "(", let call = try call(of: token.key, next.children) { return (call, 2) }
        if next.key != "(", let constant = constant(token.key) { return (constant, 1) }
        switch token.key {
        case "collate" where ["default", "c"].contains(next.name?.lowercased()): return ("", 2)
        default:
            guard next.kind == .string, token.kind == .word, let type = CastType([token]), type.isNumber else {
                return nil
            }
            return (try cast([next], to: type), 2)
        }
    }

    private func constant(_ word: String) -> String? {
        switch word {
        case "user" where isForCatalog, "current_user", "session_user", "current_role":
            SQLQuoting.literal(settings.user)
        case "current_catalog": SQLQuoting.literal(settings.database)
        case "current_schema": settings.currentSchemas.first.map(SQLQuoting.literal) ?? "NULL"
        default: nil
        }
    }

    private mutating func call(of function: String, _ inner: [Token]) throws(PostgresError) -> String? {
        let arguments = inner.items.map { Self.hasCastToText($0, at: 0) && $0.count == 3 ? [$0[0]] : $0 }
        let strings = arguments.map { $0.count == 1 ? $0[0].string : nil }
        switch (function, arguments.count) {
        case ("operator", 1): return " " + inner.map(\.sql).joined() + " "
        case ("version", 0):
            return SQLQuoting.literal("PostgreSQL \(SessionSettings.serverVersion) (Myelin, DuckDB's SQL)")
        case ("current_database", 0): return constant("current_catalog")
        case ("current_schema", 0): return constant(function)
        case ("current_schemas", 1) where ["true", "false"].contains(inner.key(at: 0)):
            let schemas = (inner[0].key == "true" ? ["pg_catalog"] : []) + settings.currentSchemas
            return "CAST([\(schemas.map(SQLQuoting.literal).joined(separator: ", "))] AS VARCHAR[])"
        case ("json_build_object", _): return "json_object(\(inner.sql))"
        case ("current_setting", 1...2):
            if Self.isNull(arguments[0]) { return "CAST(NULL AS VARCHAR)" }
            guard let name = strings[0] else { return nil }
            if arguments.last?.first?.key == "true", (try? settings.value(of: name)) == nil { return "NULL::VARCHAR" }
            return SQLQuoting.literal(try settings.value(of: name).value)
        // asyncpg does this before it looks up a type.
        case ("set_config", 3) where strings[0] == "jit" && strings[1] == "off": return SQLQuoting.literal("off")
        case ("substring", 1...2):
            let last = inner.count - (Self.hasCastToText(inner, at: inner.count - 3) ? 3 : 1)
            guard inner[last].kind == .string, ["from", ","].contains(inner.key(at: last - 1)) else { return nil }
            // DuckDB would take a pattern of digits for a position.
            throw PostgresError(
                .featureNotSupported, "substring takes no pattern",
                hint: "Use regexp_extract(text, pattern), or give the position as an integer.")
        case ("cast", 1...), ("try_cast", 1...):
            guard let mark = inner.lastIndex(where: { $0.key == "as" }), let type = CastType(inner[(mark + 1)...]),
                mark + 1 + type.tokenCount == inner.count
            else { return nil }
            return try cast(Array(inner[..<mark]), to: type, isTry: function == "try_cast")
        case ("any", 1), ("all", 1):
            return inner.count == 1 ? inner[0].list.map { "\(function)(\($0))" } : nil
        case ("to_timestamp", 2), ("to_date", 2), ("to_char", 2):
            guard let pattern = strings[1] ?? (Self.isNull(arguments[1]) ? "YYYY" : nil) else {
                throw PostgresError(.featureNotSupported, "the format of \(function) has to be a constant")
            }
            let format = strings[1] == nil ? "NULL" : SQLQuoting.literal(try DateFormat.strftime(of: pattern))
            if function == "to_char" { return "strftime(\(arguments[0].sql), \(format))" }
            return "CAST(strptime(\(arguments[0].sql), \(format)) AS \(function == "to_date" ? "DATE" : "TIMESTAMPTZ"))"
        case ("format", 2...): return strings[0].flatMap { format($0, arguments.dropFirst()) }
        // DuckDB's function of this name would show the definitions of its own views, so no query may call it.
        case ("pg_get_viewdef", 1...): return "CAST(NULL AS VARCHAR)"
        default: return nil
        }
    }

    /// SQLAlchemy casts each parameter, as in `$1::VARCHAR`. A string or a null is the same without that.
    static func hasCastToText(_ tokens: [Token], at index: Int) -> Bool {
        index >= 0 && tokens.key(at: index + 1) == "::" && ["varchar", "text"].contains(tokens.key(at: index + 2))
            && (tokens[index].kind == .string || isNull([tokens[index]]))
    }

    /// Whether it is a parameter of a statement that is being described, or one without a value.
    static func isNull(_ argument: [Token]) -> Bool {
        argument.count == 1 && argument[0].kind == .verbatim
            && (argument[0].text == "(NULL)" || argument[0].text.hasPrefix("(CAST(NULL AS "))
    }

    /// Nil for a template in DuckDB's style, which has braces.
    private mutating func format(_ template: String, _ arguments: ArraySlice<[Token]>) -> String? {
        let marks = template.matches(of: #/%[sIL%]/#).filter { $0.output != "%%" }
        guard marks.count == arguments.count, !template.contains("{") else { return nil }
        var (parts, rest) = ([String](), template.startIndex)
        func text(upTo end: String.Index) -> String {
            SQLQuoting.literal(String(template[rest..<end].replacing("%%", with: "%")))
        }
        for (mark, argument) in zip(marks, arguments) {
            let function = ["%I": "quote_ident", "%L": "quote_literal"][mark.output] ?? ""
            functions.insert(function)
            parts += [text(upTo: mark.range.lowerBound), "\(function)(\(argument.sql))"]
            rest = mark.range.upperBound
        }
        return "concat(\((parts + [text(upTo: template.endIndex)]).joined(separator: ", ")))"
    }

    private mutating func cast(_ operand: [Token], to type: CastType, isTry: Bool = false) throws(PostgresError)
        -> String
    {
        if let function = type.function { functions.insert(function) }
        let sql = type.cast(operand, isTry: isTry)
        // A cast can repeat its operand, so nested casts would grow without bounds.
        castByteCount += sql.utf8.count
        guard castByteCount <= 4 * Statement.byteCountMax else { throw Statement.tooLong }
        return sql
    }
}
