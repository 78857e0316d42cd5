// SPDX-License-Identifier: Apache-2.0

public import SchemaRegistry
public import Tenancy
internal import Text

/// A job for Flink's SQL client: settings, a table for each input, and the query with its output. It has no password.
public struct FlinkScript: Sendable {
    /// A topic, with the name that it has in SQL.
    public struct Table: Sendable {
        public let topic: String
        let database: String
        let name: String

        public init(topic: String, database: String, name: String) {
            self.topic = topic
            self.database = database
            self.name = name
        }

        public var fullName: String { "\(database).\(name)" }

        package func sql(suffix: String = "") -> String {
            "\(FlinkSettings.name(database)).\(FlinkSettings.name(name + suffix))"
        }
    }

    /// How a table gets the values of its records.
    package enum Values: Sendable {
        /// `_value_bytes` and `_value`, for JSON with or without a schema id.
        case text
        case avro(AvroSchema)
    }

    /// Goes before `_key` and the metadata columns where a value might have such names itself.
    package static let ownPrefix = "_kafka"

    /// What the user should know before running it, in sentences.
    public private(set) var warnings: [String] = []
    private let settings: FlinkSettings
    private let registryURL: String?
    private let latenessMilliseconds: Int64?
    private var databases: Set<String> = []
    private var statements: [String] = []

    private static let ownColumns = ["_key", "_value", "_partition", "_offset", "_timestamp"]
    /// Flink has no format for JSON behind a schema id. In Latin-1 each byte is a character, so those five can be cut.
    private static let jsonText = """
        `_value` AS DECODE(ENCODE(REGEXP_REPLACE(DECODE(`_value_bytes`, 'ISO-8859-1'), '(?s)^\\x00.{4}', ''), \
        'ISO-8859-1'), 'UTF-8')
        """

    /// - Parameter latenessMilliseconds: How late a record may arrive, below 1,000 days. Without it the tables have no
    ///   watermark, so Flink drops no record, and refuses what needs a time attribute.
    public init(_ settings: FlinkSettings, registryURL: String?, latenessMilliseconds: Int64? = nil) {
        self.latenessMilliseconds = latenessMilliseconds
        self.settings = settings
        self.registryURL = registryURL
    }

    public var text: String {
        let naming = "SET 'pipeline.name' = \(FlinkSettings.literal(settings.user))"
        let creations = databases.sorted().map { "CREATE DATABASE IF NOT EXISTS \(FlinkSettings.name($0))" }
        return FlinkSettings.preamble + ([naming] + creations + statements).map { "\n\($0);\n" }.joined()
    }

    /// - Parameter schema: The latest schema of the topic's values, or the one inferred from plain JSON.
    public mutating func read(_ table: Table, schema: ParsedSchema?) {
        switch schema {
        case nil: addSource(table, columns: ["`_value` STRING"])
        case .json(let json): addJSONSource(table, fields: FieldTree(of: .json(json)).children)
        case .protobuf: addBytes(of: table, because: "Flink has no format for Protobuf with a schema registry")
        case .avro(let written):
            if let obstacle = obstacle(to: written) { return addBytes(of: table, because: obstacle) }
            let avro = written.withOptionalNestedFields
            let isOwn = { (column: String) in Self.ownColumns.contains { column.hasPrefix(FlinkSettings.name($0)) } }
            let columns = FlinkAvroColumns.columns(of: avro) ?? []
            addSource(
                table, columns: columns, format: avroFormat(avro),
                ownPrefix: columns.contains(where: isOwn) ? Self.ownPrefix : "")
        }
    }

    /// Declares a table whose own columns have `ownPrefix`. Avro must have no `obstacle`.
    ///
    /// - Parameter isUpsert: Whether a record replaces the row of its key.
    package mutating func read(_ table: Table, as values: Values, isUpsert: Bool) {
        var (columns, format) = (["`_value_bytes` BYTES", Self.jsonText], ["value.format": "raw"])
        if case .avro(let written) = values {
            let avro = written.withOptionalNestedFields
            (columns, format) = (FlinkAvroColumns.columns(of: avro) ?? [], avroFormat(avro))
        }
        addSource(table, columns: columns, format: format, ownPrefix: Self.ownPrefix, isUpsert: isUpsert)
    }

    /// Why Flink cannot read values of that schema; nil if it can.
    package func obstacle(to avro: AvroSchema) -> String? {
        let hasColumns = FlinkAvroColumns.columns(of: avro.withOptionalNestedFields) != nil
        return settings.proof.registryObstacle
            ?? (hasColumns ? nil : "its schema has a type that Flink lacks, such as a union")
    }

    /// Lets each aggregate compute its result once for many records.
    package mutating func enableMiniBatches() {
        statements += [("enabled", "true"), ("allow-latency", "5 s"), ("size", "20000")].map {
            "SET 'table.exec.mini-batch.\($0)' = '\($1)'"
        }
    }

    /// Ends the script with a query whose rows go to a topic as JSON.
    ///
    /// - Parameter key: The query's further and last column, whose text is the key by which a later row replaces an
    ///   earlier one; nil if rows are only added.
    package mutating func insert(_ query: String, into topic: String, columns: [String], key: String?) {
        var (options, columns) = (jsonSink(topic), columns)
        if let key {
            columns += ["\(key) STRING", "PRIMARY KEY (\(key)) NOT ENFORCED"]
            options.merge([
                "connector": "upsert-kafka", "key.format": "raw", "value.fields-include": "EXCEPT_KEY",
                // Flink changes some rows by deleting and adding them. The buffer keeps the last change of each key.
                "sink.buffer-flush.max-rows": "10000", "sink.buffer-flush.interval": "1 s",
            ]) { $1 }
        }
        let table = FlinkSettings.name(topic)
        statements += [
            "-- The state can outgrow the heap.\nSET 'state.backend.type' = 'rocksdb'",
            "SET 'execution.checkpointing.incremental' = 'true'",
            FlinkSettings.creation(of: table, columns: columns, options: options), "INSERT INTO \(table)\n\(query)",
        ]
    }

    /// Ends the script with a query whose rows go to `output` as JSON, or else to the screen.
    ///
    /// - Parameter key: The columns by which a later row replaces an earlier one; empty if rows are only added.
    public mutating func run(_ query: String, into output: Table?, key: [String]) {
        var query = query[...]
        while let last = query.last, last.isWhitespace || last == ";" { query.removeLast() }
        // The query's last line may be a comment, which would swallow the semicolon.
        guard let output else { return statements.append("\(query)\n") }
        var options = jsonSink(output.topic)
        var constraints: [String] = []
        if !key.isEmpty {
            options["connector"] = "upsert-kafka"
            options["key.format"] = "json"
            constraints = ["PRIMARY KEY (\(key.map(FlinkSettings.name).joined(separator: ", "))) NOT ENFORCED"]
        }
        databases.insert(output.database)
        let creation = FlinkSettings.creation(of: output.sql(), columns: constraints, options: options)
        statements.append("\(creation) AS\n\(query)\n")
    }

    /// The names of two parts in a query, in lower case. Those after FROM, JOIN or TABLE are sure to mean tables.
    public static func names(in query: String) -> (all: Set<String>, ofTables: Set<String>) {
        let words = query.lowercased().filter { $0 != "`" && $0 != "\"" }
            .split { !($0.isLetter || $0.isNumber || $0 == "_" || $0 == ".") }.map(String.init)
        let places = words.indices.filter { words[$0].split(separator: ".").count == 2 }
        let sure = places.filter { place in
            let before = words[..<place].suffix(3)
            return ["from", "join", "table"].contains(before.last) && before.first != "extract"
        }
        return (Set(places.map { words[$0] }), Set(sure.map { words[$0] }))
    }

    /// Whether a query has a window that a watermark closes.
    public static func hasWindow(_ query: String) -> Bool {
        query.contains(#/(?i)\b(?:tumble|hop|cumulate|session)\s*\(/#.wordBoundaryKind(.simple))
    }

    private func jsonSink(_ topic: String) -> FlinkSettings.Options {
        settings.sink(named: topic).merging([
            "topic": topic, "value.format": "json", "value.json.timestamp-format.standard": "ISO-8601",
            "value.json.encode.decimal-as-plain-number": "true",
        ]) { $1 }
    }

    private var watermark: [String] {
        guard let latenessMilliseconds else { return [] }
        let (days, rest) = latenessMilliseconds.quotientAndRemainder(dividingBy: 86_400_000)
        let clock = [rest / 3_600_000, rest / 60_000 % 60, rest / 1_000 % 60].map { $0.zeroPadded(to: 2) }
        let interval = "\(days) \(clock.joined(separator: ":")).\((rest % 1_000).zeroPadded(to: 3))"
        return ["WATERMARK FOR `_timestamp` AS `_timestamp` - INTERVAL '\(interval)' DAY(3) TO SECOND(3)"]
    }

    /// - Parameter ownPrefix: Goes before `_key` and the metadata columns, if the value has such names itself.
    private mutating func addSource(
        _ table: Table, suffix: String = "", columns: [String], format: FlinkSettings.Options = ["value.format": "raw"],
        ownPrefix: String = "", isUpsert: Bool = false
    ) {
        var options = settings.source.merging(format) { $1 }
        options["topic"] = table.topic
        options["key.format"] = "raw"
        options["key.fields"] = ownPrefix + "_key"
        options["value.fields-include"] = "EXCEPT_KEY"
        if isUpsert {
            (options["connector"], options["key.fields"], options["scan.startup.mode"]) = ("upsert-kafka", nil, nil)
        }
        let key = isUpsert ? ["PRIMARY KEY (`_key`) NOT ENFORCED"] : []
        let own = (["`_key` STRING"] + FlinkSettings.metadataColumns + watermark + key).map {
            $0.replacing("`_", with: "`\(ownPrefix)_")
        }
        databases.insert(table.database)
        statements.append(
            FlinkSettings.creation(of: table.sql(suffix: suffix), columns: columns + own, options: options))
    }

    private mutating func addBytes(of table: Table, because reason: String) {
        warnings.append("\(table.fullName) has its values only as _value_bytes, because \(reason).")
        addSource(table, columns: ["`_value_bytes` BYTES"])
    }

    private mutating func addJSONSource(_ table: Table, fields: [FieldTree]) {
        let suffix = "$records"
        addSource(table, suffix: suffix, columns: ["`_value_bytes` BYTES", Self.jsonText])
        let columns = fields.compactMap(Self.jsonColumn) + Self.ownColumns.map(FlinkSettings.name)
        let list = columns.joined(separator: ",\n  ")
        statements.append("CREATE VIEW \(table.sql()) AS SELECT\n  \(list)\nFROM \(table.sql(suffix: suffix))")
    }

    /// A JSON path as a literal.
    package static func jsonPath(_ path: [String]) -> String {
        let steps = path.map { name in
            name.utf16.map { unit -> String in
                let plain = Unicode.Scalar(unit).flatMap { scalar in
                    scalar.properties.isAlphabetic || "0123456789_-. ".unicodeScalars.contains(scalar) ? scalar : nil
                }
                return plain.map(String.init) ?? "\\u" + String(0x10000 + Int(unit), radix: 16).dropFirst()
            }
        }
        return FlinkSettings.literal("$" + steps.map { "['\($0.joined())']" }.joined())
    }

    /// The text of a field in an expression that gives JSON.
    package static func jsonText(at path: [String], in document: String) -> String {
        let arguments = "(\(document), \(jsonPath(path)))"
        // Each of the two functions gives null for the values of the other.
        return "COALESCE(JSON_VALUE\(arguments), JSON_QUERY\(arguments))"
    }

    /// A field without a column is still in `_value`.
    private static func jsonColumn(_ field: FieldTree) -> String? {
        guard !field.name.isEmpty, !ownColumns.contains(field.name),
            !field.name.unicodeScalars.contains(where: { $0.value < 0x20 })
        else { return nil }
        let text = jsonText(at: [field.name], in: "`_value`")
        let value =
            switch field.kind {
            // Flink would cast 19.5 to 19. With a comma in place of the point, the job fails instead.
            case .integer: "CAST(REPLACE(REGEXP_REPLACE(\(text), '\\.0*$', ''), '.', ',') AS BIGINT)"
            case .number: "CAST(\(text) AS DOUBLE)"
            case .boolean: "CAST(\(text) AS BOOLEAN)"
            case .object, .array, .string, .date, .time, .timestamp, nil: text
            }
        return "\(value) AS \(FlinkSettings.name(field.name))"
    }

    private mutating func avroFormat(_ schema: AvroSchema) -> FlinkSettings.Options {
        if registryURL == nil { warnings.append("Replace REGISTRY_URL: the schema registry has given no address.") }
        let format = [
            "value.format": "avro-confluent", "value.avro-confluent.url": registryURL ?? "REGISTRY_URL",
            "value.avro-confluent.schema": FlinkAvroColumns.readerText(of: schema),
        ]
        return format.merging(settings.registryLogin.map { ("value.avro-confluent.\($0.key)", $0.value) }) { $1 }
    }
}
