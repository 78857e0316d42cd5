// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol

/// What a statement asks for.
enum Command {
    /// Nil stands for the value that the connection began with.
    typealias Assignment = (name: String, value: String?)

    case query([Token])
    case set([Assignment], isLocal: Bool, tag: String)
    case resetAll
    /// Nil for all settings.
    case show(String?)
    case begin([Assignment], tag: String)
    case end(commits: Bool, chains: Bool)
    case savepoint(String), release(String), rollBack(to: String)
    case declare(String, query: [Token])
    case fetch(String, count: Int)
    /// Nil for all cursors, or all prepared statements.
    case close(String?), deallocate(String?)
    case discardAll
    /// It removes something of which a connection has none here.
    case nothing(tag: String)

    private static let queries: Set = [
        "select", "with", "values", "table", "from", "(", "describe", "summarize", "pivot", "unpivot",
    ]
    private static let changes: Set = ["insert", "update", "delete", "merge"]
    private static let writes = changes.union([
        "alter", "analyze", "cluster", "comment", "copy", "create", "drop", "grant", "import", "lock", "reassign",
        "refresh", "reindex", "revoke", "truncate", "vacuum",
    ])

    init(_ tokens: [Token]) throws(PostgresError) {
        var words = Words(rest: tokens[...])
        let first = tokens.key(at: 0)
        if first == "copy", tokens.contains(where: { $0.key == "to" }) {
            throw PostgresError(
                .featureNotSupported, "COPY is not supported: with connectorx or polars, pass protocol='cursor'",
                hint: "Run the SELECT itself, as with psql --csv, or export it with myelin sql --format csv.")
        }
        if Self.writes.contains(first) || Self.changesRows(tokens) {
            throw PostgresError(.readOnlySQLTransaction, "Myelin's SQL only reads. Send records by Kafka or HTTP.")
        }
        if Self.queries.contains(first) || words.take("show", "tables") {
            self = .query(tokens)
            return
        }
        words.rest = tokens.dropFirst()
        self = try Self.command(first, &words)
        guard words.rest.isEmpty else { throw words.syntaxError }
    }

    /// Whether a failed transaction accepts it.
    var endsFailure: Bool {
        switch self {
        case .end, .rollBack: true
        default: false
        }
    }

    /// This only chooses the error. DuckDB's parser refuses a change that is missed here.
    private static func changesRows(_ tokens: [Token]) -> Bool {
        tokens.indices.contains { index in
            let (token, next) = (tokens[index], tokens.key(at: index + 1))
            if token.key == "into" { return !tokens.isLabel(at: index) && queries.contains(tokens.key(at: 0)) }
            return tokens.key(at: 0) == "with" && token.key == "("
                && (changes.contains(next) && !tokens.contains { $0.key == "select" }
                    || tokens.key(at: index - 1) == "as" && changes.contains(token.children.key(at: 0)))
        }
    }

    private static func command(_ first: String, _ words: inout Words) throws(PostgresError) -> Command {
        switch first {
        case "set": return try set(&words)
        case "reset":
            return words.take("all") ? .resetAll : .set([(try words.setting(), nil)], isLocal: false, tag: "RESET")
        case "show": return .show(words.take("all") ? nil : try words.setting())
        case "begin", "start":
            _ = words.take("transaction") || words.take("work")
            return .begin(try words.transactionModes(), tag: first == "start" ? "START TRANSACTION" : "BEGIN")
        case "commit", "end", "rollback", "abort":
            _ = words.take("transaction") || words.take("work")
            if first == "rollback", words.take("to") { return .rollBack(to: try words.name(after: "savepoint")) }
            let chains = !words.take("and", "no", "chain") && words.take("and", "chain")
            return .end(commits: first == "commit" || first == "end", chains: chains)
        case "savepoint": return .savepoint(try words.name())
        case "release": return .release(try words.name(after: "savepoint"))
        case "declare": return try declaration(&words)
        case "fetch": return try fetch(&words)
        case "close": return .close(words.take("all") ? nil : try words.name())
        case "deallocate":
            return .deallocate(
                words.take("all") || words.take("prepare", "all") ? nil : try words.name(after: "prepare"))
        case "discard":
            if words.take("all") { return .discardAll }
            guard let kind = ["plans", "sequences", "temp", "temporary"].first(where: { words.take($0) }) else {
                throw words.syntaxError
            }
            return .nothing(tag: "DISCARD \(kind == "temporary" ? "TEMP" : kind.uppercased())")
        case "unlisten":
            if !words.take("*") { _ = try words.name() }
            return .nothing(tag: "UNLISTEN")
        case "call", "checkpoint", "do", "execute", "explain", "listen", "load", "move", "notify", "prepare":
            throw PostgresError(
                .featureNotSupported, "\(first.uppercased()) is not supported", hint: "Myelin's SQL runs SELECT.")
        default: throw PostgresError(.syntaxError, "syntax error at or near \"\(first.prefix(100))\"")
        }
    }

    private static func set(_ words: inout Words) throws(PostgresError) -> Command {
        if words.take("session", "characteristics", "as", "transaction") {
            return .set(
                try words.transactionModes().map { ("default_" + $0.name, $0.value) }, isLocal: false, tag: "SET")
        }
        if words.take("transaction") { return .set(try words.transactionModes(), isLocal: true, tag: "SET") }
        let isLocal = words.take("local")
        if words.rest.dropFirst().first?.key != "authorization" { _ = words.take("session") }
        let name = try words.setting()
        _ = words.take("to") || words.take("=")
        if words.take("default") || name == "timezone" && words.take("local") {
            return .set([(name, nil)], isLocal: isLocal, tag: "SET")
        }
        guard !words.rest.isEmpty else { throw words.syntaxError }
        let values = exchange(&words.rest, with: []).items.map { $0.map { $0.name ?? $0.text }.joined() }
        return .set([(name, values.joined(separator: ", "))], isLocal: isLocal, tag: "SET")
    }

    private static func declaration(_ words: inout Words) throws(PostgresError) -> Command {
        let name = try words.name()
        while words.take("no", "scroll") || words.take("insensitive") || words.take("asensitive") {}
        guard words.take("cursor"), !words.take("with", "hold") else {
            throw PostgresError(.featureNotSupported, "a cursor cannot be SCROLL, BINARY or WITH HOLD")
        }
        _ = words.take("without", "hold")
        guard words.take("for"), queries.contains(words.rest.first?.key ?? "") else { throw words.syntaxError }
        let query = Array(exchange(&words.rest, with: []))
        return .declare(name, query: query)
    }

    private static func fetch(_ words: inout Words) throws(PostgresError) -> Command {
        _ = words.take("forward") || words.take("next")
        var count = words.take("all") ? Int.max : 1
        if let token = words.rest.first, token.kind == .number {
            count = Int(token.text) ?? 0
            words.rest.removeFirst()
        }
        _ = words.take("from") || words.take("in")
        guard count > 0, words.rest.count == 1 else {
            throw PostgresError(.featureNotSupported, "a cursor only moves forward", hint: "Write FETCH 100 FROM name.")
        }
        return .fetch(try words.name(), count: count)
    }
}

/// The part of a command that is not read yet.
private struct Words {
    private static let settingPhrases = [
        "time zone": "timezone", "transaction isolation level": "transaction_isolation", "schema": "search_path",
        "names": "client_encoding", "session authorization": "role",
    ]

    var rest: ArraySlice<Token>

    var syntaxError: PostgresError {
        let place = rest.first.map { "or near \"\($0.text.prefix(100))\"" } ?? "end of input"
        return PostgresError(.syntaxError, "syntax error at \(place)")
    }

    mutating func take(_ keys: String...) -> Bool { take(all: keys) }

    private mutating func take(all keys: [String]) -> Bool {
        guard rest.starts(with: keys, by: { $0.key == $1 }) else { return false }
        rest.removeFirst(keys.count)
        return true
    }

    private mutating func take(phrase: String) -> Bool { take(all: phrase.split(separator: " ").map(String.init)) }

    /// PostgreSQL cuts a name after 63 bytes, and that bounds what a connection keeps.
    ///
    /// - Parameter word: May precede the name.
    mutating func name(after word: String? = nil) throws(PostgresError) -> String {
        if let word, rest.count > 1 { _ = take(word) }
        guard let name = rest.first?.name else { throw syntaxError }
        rest.removeFirst()
        return String(decoding: name.utf8.prefix(63), as: UTF8.self)
    }

    mutating func setting() throws(PostgresError) -> String {
        if let known = Self.settingPhrases.first(where: { take(phrase: $0.key) }) { return known.value }
        var parts = [try name()]
        while take(".") { parts.append(try name()) }
        return parts.joined(separator: ".").lowercased()
    }

    mutating func transactionModes() throws(PostgresError) -> [Command.Assignment] {
        var modes: [Command.Assignment] = []
        while !rest.isEmpty {
            if take("isolation", "level") {
                guard let level = SessionSettings.isolationLevels.first(where: { take(phrase: $0) }) else {
                    throw syntaxError
                }
                modes.append(("transaction_isolation", level))
            } else if !["read only", "read write", "deferrable", "not deferrable", ","].contains(where: {
                take(phrase: $0)
            }) {
                throw syntaxError
            }
        }
        return modes
    }
}
