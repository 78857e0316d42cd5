// SPDX-License-Identifier: Apache-2.0

/// The options with which Flink's Kafka connector logs in as an application, and delivers exactly once.
public struct FlinkSettings: Sendable {
    public typealias Options = [String: String]

    /// The statements that a script begins with.
    public static let preamble = """
        -- Results become visible at each checkpoint. The cluster needs execution.checkpointing.dir on durable storage.
        SET 'execution.checkpointing.mode' = 'EXACTLY_ONCE';
        SET 'execution.checkpointing.interval' = '30 s';
        SET 'execution.checkpointing.externalized-checkpoint-retention' = 'RETAIN_ON_CANCELLATION';
        -- Without this, one quiet partition would keep all windows open.
        SET 'table.exec.source.idle-timeout' = '1 min';
        SET 'table.local-time-zone' = 'UTC';
        """

    /// They have the names of the columns in a topic's table.
    public static let metadataColumns = [
        "`_partition` INT METADATA FROM 'partition' VIRTUAL", "`_offset` BIGINT METADATA FROM 'offset' VIRTUAL",
        "`_timestamp` TIMESTAMP_LTZ(3) METADATA FROM 'timestamp' VIRTUAL",
    ]

    public let user: String
    public let proof: ClientLogin
    private let login: Options

    /// - Parameters:
    ///   - clientConfig: How the application logs in, by librdkafka's names.
    ///   - isShaded: Whether Flink has `flink-sql-connector-kafka`, which renames Kafka's classes.
    public init(user: String, clientConfig: [String: String], isShaded: Bool = false) {
        var java = clientConfig.connection.withPasswordPlaceholder.forJava
        // SQL has no escape for the end of a line, and Kafka takes any white space in PEM.
        java["ssl.truststore.certificates"]?.replace("\\n", with: " ")
        if isShaded {
            for name in ["sasl.jaas.config", "sasl.login.callback.handler.class"] {
                guard let value = java[name], value.hasPrefix("org.apache.kafka.") else { continue }
                java[name] = "org.apache.flink.kafka.shaded." + value
            }
        }
        proof = ClientLogin(in: clientConfig) ?? .password(user: user)
        self.user = user
        login = Options(uniqueKeysWithValues: java.map { ("properties.\($0.key)", $0.value) })
    }

    /// A job without a checkpoint has lost its state, so it must not go on from the group's offsets.
    public var source: Options {
        login.merging([
            "connector": "kafka", "properties.group.id": user, "properties.isolation.level": "read_committed",
            "scan.startup.mode": "earliest-offset",
        ]) { $1 }
    }

    /// - Parameter name: Keeps the application's sinks apart, which would otherwise fence each other.
    public func sink(named name: String) -> Options {
        login.merging([
            "connector": "kafka", "sink.delivery-guarantee": "exactly-once",
            "sink.transactional-id-prefix": "\(user).\(name).flink",
            // The most that brokers allow by default. Flink would ask for an hour.
            "properties.transaction.timeout.ms": "900000",
        ]) { $1 }
    }

    /// How the format `avro-confluent` logs in to the schema registry; empty if `proof` has a `registryObstacle`.
    public var registryLogin: Options {
        guard !proof.isPassword else {
            return [
                "basic-auth.credentials-source": "USER_INFO",
                "basic-auth.user-info": "\(user):\(ProgramSettings.passwordPlaceholder)",
            ]
        }
        let settings = proof.registrySettings(forJava: true) ?? [:]
        return Options(uniqueKeysWithValues: settings.map { ("properties.\($0.key)", $0.value) })
    }

    /// The file that comes with a key: two tables to copy with LIKE.
    var starter: String {
        """
        -- For a whole job with its tables, run: myelin flink script \(user)\(proof.isPassword ? " --password-from flink.sql" : "")
        -- Or start Flink with sql-client.sh -i flink.sql, and declare each topic like this:
        --   CREATE TABLE orders (id BIGINT) WITH ('topic' = 'TOPIC', 'format' = 'json') LIKE myelin_source
        -- A window also needs a watermark among the columns, and then drops the records that arrive later than that:
        --   WATERMARK FOR _timestamp AS _timestamp - INTERVAL '1' MINUTE
        -- With flink-sql-connector-kafka, put org.apache.flink.kafka.shaded. before the name of the login module.

        \(Self.preamble)

        \(Self.creation(of: "myelin_source", columns: Self.metadataColumns, options: source));

        -- Give each further sink a sink.transactional-id-prefix of its own.
        \(Self.creation(of: "myelin_sink", columns: [], options: sink(named: "output")));

        """
    }

    /// CREATE TABLE, without its semicolon.
    public static func creation(of table: String, columns: [String], options: Options) -> String {
        func list(_ items: [String]) -> String { "(\n  \(items.joined(separator: ",\n  "))\n)" }
        let pairs = options.sorted { $0.key < $1.key }.map { "\(literal($0.key)) = \(literal($0.value))" }
        return "CREATE TABLE \(table) \(columns.isEmpty ? "" : list(columns) + " ")WITH \(list(pairs))"
    }

    public static func literal(_ text: String) -> String { quoted(text, by: "'") }
    public static func name(_ text: String) -> String { quoted(text, by: "`") }

    private static func quoted(_ text: String, by mark: Unicode.Scalar) -> String {
        "\(mark)\(text.unicodeScalars.map { $0 == mark ? "\($0)\($0)" : "\($0)" }.joined())\(mark)"
    }
}
