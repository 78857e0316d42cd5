// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol

/// The settings of one connection. Each is honoured, can change no result, or is refused.
struct SessionSettings: Sendable {
    private struct Definition: Sendable {
        let name, initial: String
        /// Whether the server tells the client of each change.
        var isReported = false
        /// What a client may set, for the hint of a refusal.
        var rule = "It cannot be changed."
        /// The value as it is kept; nil to refuse it.
        var accepted: @Sendable (String) -> String? = { _ in nil }

        /// One that has a single value, for which there may be several spellings in lower case.
        static func fixed(_ name: String, _ value: String, isReported: Bool = false, or others: Set<String> = [])
            -> Self
        {
            Self(name: name, initial: value, isReported: isReported, rule: "It is always \(value).") {
                $0.lowercased() == value.lowercased() || others.contains($0.lowercased()) ? value : nil
            }
        }

        static func free(_ name: String, _ value: String, isReported: Bool = false) -> Self {
            Self(name: name, initial: value, isReported: isReported) { $0 }
        }

        static func choice(_ name: String, _ values: [String]) -> Self {
            Self(name: name, initial: values[0], rule: "Use one of: \(values.joined(separator: ", ")).") {
                values.contains($0.lowercased()) ? $0.lowercased() : nil
            }
        }
    }

    static let serverVersion = "15.0"
    static let isolationLevels = ["read committed", "read uncommitted", "repeatable read", "serializable"]
    private static let valueByteCountMax = 1_000
    private static let truths: Set = ["true", "yes", "1"]
    private static let booleans = truths.union(["off", "false", "no", "0"])

    private static let definitions: [String: Definition] = Dictionary(
        uniqueKeysWithValues: [
            Definition.free("application_name", "", isReported: true),
            .free("search_path", #""$user", public"#),
            .choice("client_min_messages", ["notice", "warning", "error", "log", "debug1"]),
            .choice("default_transaction_isolation", isolationLevels),
            .choice("transaction_isolation", isolationLevels),
            Definition(
                name: "TimeZone", initial: "UTC", isReported: true, rule: "Name a zone, such as Europe/Rome.",
                accepted: { duckDBZone($0) == nil ? nil : $0 }),
            Definition(
                name: "statement_timeout", initial: "0", rule: "Give a duration, such as 500ms or 10s.",
                accepted: { milliseconds($0) == nil ? nil : $0 }),
            // Any positive value means the shortest text that keeps all digits.
            Definition(
                name: "extra_float_digits", initial: "1", rule: "Numbers keep all digits, so use 1, 2 or 3.",
                accepted: { ["1", "2", "3"].contains($0) ? $0 : nil }),
            // The order matters only to dates such as 1/2/2027, which DuckDB refuses.
            Definition(
                name: "DateStyle", initial: "ISO, MDY", isReported: true, rule: "Dates are always in ISO 8601.",
                accepted: { $0.wholeMatch(of: #/(?i)iso(\s*,\s*(mdy|dmy|ymd))?/#) == nil ? nil : "ISO, MDY" }),
            // A client in the C locale asks for SQL_ASCII, for which PostgreSQL converts nothing either.
            .fixed("client_encoding", "UTF8", isReported: true, or: ["utf-8", "'utf-8'", "unicode", "sql_ascii"]),
            .fixed("IntervalStyle", "postgres", isReported: true), .fixed("bytea_output", "hex"),
            .fixed("standard_conforming_strings", "on", isReported: true, or: truths),
            .fixed("role", "none"), .fixed("row_security", "on", or: truths),
            // Pools reset these without writing anything. A write is refused when it comes.
            .fixed("transaction_read_only", "on", or: booleans),
            .fixed("default_transaction_read_only", "on", isReported: true, or: booleans),
            // Nothing here takes a lock, writes or compiles.
            .free("lock_timeout", "0"), .free("idle_in_transaction_session_timeout", "0"), .free("jit", "off"),
            .free("synchronous_commit", "on"), .free("transaction_deferrable", "off"),
            .free("default_transaction_deferrable", "off"),
            .fixed("server_version", serverVersion, isReported: true), .fixed("server_version_num", "150000"),
            .fixed("server_encoding", "UTF8", isReported: true), .fixed("integer_datetimes", "on", isReported: true),
            .fixed("is_superuser", "off", isReported: true), .fixed("in_hot_standby", "off", isReported: true),
            .fixed("default_table_access_method", "heap"), .fixed("default_tablespace", ""),
            .fixed("lc_collate", "C"), .fixed("lc_ctype", "C"), .fixed("max_index_keys", "32"),
            // A topic's name can be as long, and SQLAlchemy refuses a longer name than this.
            .fixed("max_identifier_length", "255"),
        ].map { ($0.name.lowercased(), $0) })

    let user, database: String
    /// By their names in lower case.
    private var values: [String: String] = [:] {
        didSet {
            guard values["timezone"] != oldValue["timezone"] else { return }
            timeZone = Self.duckDBZone(self["timezone"]).flatMap { $0 == "UTC" ? nil : $0 }
        }
    }
    /// As DuckDB calls it; nil for UTC.
    private(set) var timeZone: String?
    /// Those of the start-up, to which RESET returns.
    private var startValues: [String: String] = [:]

    /// - Parameter startup: The parameters of the StartupMessage.
    init(database: String, startup: [String: String]) throws(PostgresError) {
        (user, self.database) = (startup["user"] ?? "", database)
        let options = (startup["options"] ?? "").matches(of: #/(?:\\.|\S)+/#).map { String($0.output) }
        for option in options where option != "-c" {
            guard let parts = option.replacing(#/\\(.)/#, with: \.1).wholeMatch(of: #/(?:-c|--)?([\w.-]+)=(.*)/#) else {
                throw PostgresError(.syntaxError, "options has to be a list of -c NAME=VALUE")
            }
            try set(String(parts.1.replacing("-", with: "_")), to: String(parts.2))
        }
        for (name, value) in startup.sorted(by: <)
        where !["user", "database", "options", "replication"].contains(name) {
            try set(name, to: value)
        }
        startValues = values
    }

    private subscript(key: String) -> String {
        values[key] ?? (key == "transaction_isolation" ? self["default_" + key] : Self.definitions[key]?.initial ?? "")
    }

    var all: [(name: String, value: String)] { Self.definitions.keys.sorted().compactMap { try? value(of: $0) } }

    var reported: [String: String] {
        Self.definitions.reduce(into: [:]) { if $1.value.isReported { $0[$1.value.name] = self[$1.key] } }
    }

    /// It is 0 for none.
    var timeoutMilliseconds: Int { Self.milliseconds(self["statement_timeout"]) ?? 0 }
    var wantsWarnings: Bool { self["client_min_messages"] != "error" }
    /// Whether the isolation level promises that all queries of a transaction see the same records.
    var promisesSnapshot: Bool { Self.isolationLevels.suffix(2).contains(self["transaction_isolation"]) }
    var hasDefaultSearchPath: Bool { searchPath == [user, "public"] }
    var currentSchemas: [String] { hasDefaultSearchPath ? ["public"] : searchPath }

    /// In lower case, like all names of topics in SQL.
    var searchPath: [String] {
        self["search_path"].lowercased().split { ", \"".contains($0) }.map { $0 == "$user" ? user : String($0) }
    }

    func value(of name: String) throws(PostgresError) -> (name: String, value: String) {
        (try Self.definition(of: name).name, self[name.lowercased()])
    }

    /// - Parameter value: Nil for the value of the start-up.
    mutating func set(_ name: String, to value: String?) throws(PostgresError) {
        let (definition, key) = (try Self.definition(of: name), name.lowercased())
        guard let value else {
            values[key] = startValues[key]
            return
        }
        guard value.utf8.count <= Self.valueByteCountMax, let accepted = definition.accepted(value) else {
            throw PostgresError(
                .invalidParameterValue, "Myelin does not support \(definition.name) = \"\(value.prefix(100))\"",
                hint: definition.rule)
        }
        values[key] = accepted
    }

    mutating func resetAll() {
        values = startValues.merging(values.filter { $0.key == "transaction_isolation" }) { $1 }
    }

    private static func definition(of name: String) throws(PostgresError) -> Definition {
        guard let definition = definitions[name.lowercased()] else {
            throw PostgresError(
                .undefinedObject, "unrecognized configuration parameter \"\(name.prefix(100))\"",
                hint: "SHOW ALL lists the settings that Myelin has.")
        }
        return definition
    }

    private static func milliseconds(_ text: String) -> Int? {
        let digits = text.prefix(while: \.isNumber)
        let units = ["": 1, "ms": 1, "s": 1_000, "min": 60_000, "h": 3_600_000, "d": 86_400_000]
        guard let number = UInt32(digits), let unit = units[String(text[digits.endIndex...].trimmingPrefix(" "))] else {
            return nil
        }
        return Int(number) * unit <= Int32.max ? Int(number) * unit : nil
    }

    /// PostgreSQL counts `GMT+02:00` westwards, as POSIX does, and DuckDB eastwards. pgJDBC sends that form for a JVM
    /// with a fixed offset.
    private static func duckDBZone(_ text: String) -> String? {
        if ["utc", "etc/utc", "gmt"].contains(text.lowercased()) { return "UTC" }
        if let offset = text.wholeMatch(of: #/(?i)(?:GMT|UTC)([+-])([0-9]{1,2})(:[0-9]{2})?/#) {
            return "GMT\(offset.1 == "+" ? "-" : "+")\(offset.2)\(offset.3 ?? "")"
        }
        return text.wholeMatch(of: #/[A-Za-z_]+(/[A-Za-z0-9_+-]+)*|[A-Z]{3}[0-9][A-Z]{3}/#) == nil ? nil : text
    }
}
