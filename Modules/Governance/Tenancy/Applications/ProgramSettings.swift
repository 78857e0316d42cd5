// SPDX-License-Identifier: Apache-2.0

/// The settings with which a program stays inside the names that its application claims, ready to be saved.
public struct ProgramSettings: Hashable, Sendable {
    /// What stands for the password where it is no longer known.
    public static let passwordPlaceholder = "PASSWORD"

    /// The name that the file usually has.
    public let fileName: String
    public let text: String
    /// What each source connector needs among its own settings; nil unless the program is Connect.
    public private(set) var connectorConfig: [String: String]?

    /// Returns nil for a plain client.
    ///
    /// - Parameters:
    ///   - clientConfig: How the application logs in, by librdkafka's names.
    ///   - demanded: The settings that the cluster's policies demand of the program's own topics.
    ///   - registryURL: Nil if the registry has no HTTP listener, or does not answer.
    public init?(
        for application: ClientApplication, clientConfig: [String: String], demanded: [String: String],
        converter: WorkerTopic.Converter = .avro, registryURL: String? = nil
    ) {
        // These programs create topics while they start or rebalance, which may outlast the timeouts of a plain client.
        let login = clientConfig.connection.withPasswordPlaceholder
        let topicSettings = demanded.merging(["myelin.owner": application.tenant]) { $1 }
        switch application.program {
        case .client: return nil
        case .kafkaStreams:
            fileName = "streams.properties"
            text = Self.streams(application, login, topicSettings)
        case .connect, .debezium:
            let connector = Self.connector(application, topicSettings, converter)
            let converters = Self.converters(converter, of: application, login, registryURL: registryURL)
            fileName = "worker.properties"
            text = Self.worker(application, login, topicSettings, connector, converters: converters)
            connectorConfig = connector
        case .quixStreams:
            fileName = "quix_settings.py"
            text = Self.quix(application, login)
        case .flink:
            fileName = "flink.sql"
            text = FlinkSettings(user: application.user, clientConfig: login).starter
        }
    }

    private static func streams(
        _ application: ClientApplication, _ login: [String: String], _ topicSettings: [String: String]
    ) -> String {
        var topics = topicSettings
        let factor = topics.removeValue(forKey: "replication.factor") ?? "-1"
        return """
            application.id=\(application.user)
            replication.factor=\(factor)
            \(properties(topics, under: "topic."))

            \(properties(login.forJava))

            """
    }

    private static func worker(
        _ application: ClientApplication, _ login: [String: String], _ topicSettings: [String: String],
        _ connector: [String: String], converters: String
    ) -> String {
        let storage = WorkerTopic.Store.allCases.map { store in
            let own = ["topic": store.topic(of: application.user), "replication.factor": "-1"]
            return properties(own.merging(topicSettings) { $1 }, under: "\(store.rawValue).storage.")
        }
        // The clients of a worker's tasks inherit its brokers, but not how it logs in.
        let security = login.forJava.filter { $0.key != "bootstrap.servers" }
        let logins = ["producer.", "consumer.", "admin."].map { properties(security, under: $0) }
        return """
            # Begin the name of each sink connector with \(NameClaim.sinkPrefix(of: application.tenant))
            # Give each source connector these settings:
            \(properties(connector, under: "#   "))

            group.id=\(NameClaim.workerGroupPrefix(of: application.tenant))\(application.name)
            exactly.once.source.support=enabled
            consumer.isolation.level=read_committed

            # Give the worker a password in a variable such as SECRET_DB, and the connector ${env:SECRET_DB}.
            config.providers=env
            config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
            config.providers.env.param.allowlist.pattern=SECRET_.*

            \(converters)

            # Keep these names: the portal lets only this application read them.
            \(storage.joined(separator: "\n"))
            offset.storage.partitions=1
            status.storage.partitions=1

            \(([properties(login.forJava)] + logins).joined(separator: "\n\n"))

            """
    }

    private static func converters(
        _ converter: WorkerTopic.Converter, of application: ClientApplication, _ login: [String: String],
        registryURL: String?
    ) -> String {
        var settings: [String: String] = [:]
        let obstacle = ClientLogin(in: login)?.registryObstacle
        // The JSON converter ignores these. With them, changing its class is all that a move to Avro takes.
        if converter == .avro || registryURL != nil && obstacle == nil {
            settings = registryLogin(of: application.user, login, url: registryURL)
            settings["schema.registry.ssl.truststore.type"] = login.forJava["ssl.truststore.type"]
            settings["schema.registry.ssl.truststore.certificates"] = login.forJava["ssl.truststore.certificates"]
        }
        // The JSON converter's setting that keeps a NULL.
        settings["replace.null.with.default"] = "false"
        let className =
            switch converter {
            case .avro: "io.confluent.connect.avro.AvroConverter"
            case .json: "org.apache.kafka.connect.json.JsonConverter"
            }
        var lines = ["key.converter", "value.converter"]
            .flatMap { ["\($0)=\(className)", properties(settings, under: "\($0).")] }
        if converter == .avro, let obstacle {
            lines.insert("# The converters need a login of their own, because \(obstacle).", at: 0)
        }
        return lines.joined(separator: "\n")
    }

    /// The settings of a converter that uses the schema registry.
    package static func registryLogin(of user: String, _ login: [String: String], url: String?) -> [String: String] {
        let basic = [
            "basic.auth.credentials.source": "USER_INFO",
            "basic.auth.user.info": "\(user):\(login["sasl.password"] ?? passwordPlaceholder)",
        ]
        let settings = [
            // A key is also issued while the registry is down, and its file must not change the format then.
            "schema.registry.url": url ?? "REGISTRY_URL",
            // Otherwise a NULL becomes its column's default.
            "ignore.default.for.nullables": "true",
        ]
        let proof = ClientLogin(in: login) ?? .password(user: user)
        return settings.merging(proof.isPassword ? basic : proof.registrySettings(forJava: true) ?? [:]) { $1 }
    }

    package static func connector(
        _ application: ClientApplication, _ topicSettings: [String: String], _ converter: WorkerTopic.Converter
    ) -> [String: String] {
        let topics = ["partitions": "-1", "replication.factor": "-1"].merging(topicSettings) { $1 }
        var config = Dictionary(uniqueKeysWithValues: topics.map { ("topic.creation.default.\($0.key)", $0.value) })
        guard application.program == .debezium else { return config }
        config["topic.prefix"] = application.user
        // By default Debezium sends no truncates. They have no key, so a compacted topic would refuse them.
        if topics["cleanup.policy"]?.contains("compact") != true { config["skipped.operations"] = "none" }
        if converter == .avro {
            // Avro's names have no hyphens, which those of tenants, applications and columns may have.
            config["schema.name.adjustment.mode"] = "avro"
            config["field.name.adjustment.mode"] = "avro"
        }
        return config
    }

    private static func quix(_ application: ClientApplication, _ login: [String: String]) -> String {
        var entries = login.sorted { $0.key < $1.key }.map { "        \"\($0.key)\": \(pythonString($0.value))," }
        let readsTokenFile = ClientLogin(in: login)?.tokenFile != nil
        if readsTokenFile { entries.append("        \"oauth_cb\": \(ClientLogin.pythonTokenCallback),") }
        return """
            # Use it so: Application(**ARGUMENTS)
            \(readsTokenFile ? "import pathlib\nimport time\n" : "")from uuid import uuid4

            from quixstreams.kafka.configuration import ConnectionConfig

            ARGUMENTS = {
                "broker_address": ConnectionConfig.from_librdkafka_dict({
            \(entries.joined(separator: "\n"))
                }),
                "consumer_group": "\(application.user)",
                # For at-least-once, remove the next two lines.
                "processing_guarantee": "exactly-once",
                "producer_extra_config": {"transactional.id": f"\(application.user)-{uuid4()}"},
            }

            """
    }

    private static func properties(_ settings: [String: String], under prefix: String = "") -> String {
        settings.sorted { $0.key < $1.key }.map { "\(prefix)\($0.key)=\($0.value)" }.joined(separator: "\n")
    }

    private static func pythonString(_ text: String) -> String {
        let escapes: [Unicode.Scalar: String] = ["\\": "\\\\", "\"": "\\\"", "\n": "\\n", "\r": "\\r"]
        return "\"\(text.unicodeScalars.map { escapes[$0] ?? String($0) }.joined())\""
    }
}

extension [String: String] {
    /// The settings of a librdkafka client as a properties file of a Java client has them.
    public var forJava: [String: String] {
        var java = self
        java[ProducerSafeguard.partitioner.rawValue] = nil
        for timeout in ClientTimeout.allCases {
            guard let value = java.removeValue(forKey: timeout.rawValue) else { continue }
            for name in timeout.javaNames { java[name] = value }
        }
        if let login = ClientLogin(in: self), let settings = login.javaSettings {
            for name in login.settings.keys { java[name] = nil }
            java.merge(settings) { $1 }
        }
        if let user = java.removeValue(forKey: "sasl.username"),
            let password = java.removeValue(forKey: "sasl.password")
        {
            java["sasl.jaas.config"] =
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"\(user)\" password=\"\(password)\";"
        }
        if let authority = java.removeValue(forKey: "ssl.ca.pem") {
            java["ssl.truststore.type"] = "PEM"
            // Java reads \n as the end of a line.
            java["ssl.truststore.certificates"] = authority.split(whereSeparator: \.isNewline).joined(separator: "\\n")
        }
        return java
    }
}
