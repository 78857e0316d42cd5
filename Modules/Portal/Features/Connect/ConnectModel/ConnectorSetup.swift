// SPDX-License-Identifier: Apache-2.0

public import Tenancy

/// Adds the portal's settings to those of a team: the connector's key, its converters and its dead letters.
public struct ConnectorSetup: Sendable {
    private static let jaasSetting = "sasl.jaas.config"
    /// The trust store is the worker's own, so that a new CA needs no change of each connector.
    private static let loginSettings = ["bootstrap.servers", "security.protocol", "sasl.mechanism", jaasSetting]
    /// A team's own value of these could misuse the database's password, but the portal's value is harmless.
    static let harmlessDefaults = [SourceHeartbeat.querySetting, initialStatements] + DatabaseProduct.tlsSettings
    private static let initialStatements = "database.initial.statements"

    private let clientConfig: [String: String]
    private let demanded: [String: String]
    private let registryURL: String?

    /// - Parameters:
    ///   - clientConfig: How the connector's application logs in, by librdkafka's names.
    ///   - demanded: The settings that the cluster's policies demand of a source's topics.
    public init(clientConfig: [String: String], demanded: [String: String] = [:], registryURL: String?) {
        self.clientConfig = clientConfig
        self.demanded = demanded
        self.registryURL = registryURL
    }

    /// The password of the connector's key in a worker's copy; nil if the portal has not made that copy.
    public static func password(of connector: Connector, in copy: [String: String]) -> String? {
        let parts = copy["admin.override.\(jaasSetting)"]?.split(separator: "\"") ?? []
        return parts.count == 5 && parts[1] == connector.user ? String(parts[3]) : nil
    }

    /// All that the worker gets.
    public func config(
        of connector: Connector, with settings: [String: String], password: String = ProgramSettings.passwordPlaceholder
    ) -> [String: String] {
        let login = clientConfig.merging(["sasl.password": password]) { $1 }
        let overrides = login.forJava.filter { Self.loginSettings.contains($0.key) }
        var config = connector.direction == .source ? defaults(of: connector, beside: settings) : [:]
        config.add(settings)
        config.add(["name": connector.name, ConnectorPolicy.classSetting: connector.className])
        // With the protocol among the overrides, a worker on a port without logins cannot lend its own rights.
        for client in ["producer", "consumer", "admin"] { config.add(overrides, under: "\(client).override.") }
        for (part, format) in [("key", connector.keyFormat), ("value", connector.format)] {
            config["\(part).converter"] = format.converter
            config.add(converterSettings(format, of: connector, login), under: "\(part).converter.")
        }
        config.add(connector.direction == .sink ? sinkSettings(connector) : sourceSettings(connector, overrides))
        return config
    }

    private var trust: [String: String] {
        clientConfig["ssl.ca.pem"].map { ["ssl.truststore.type": "PEM", "ssl.truststore.certificates": $0] } ?? [:]
    }

    private func defaults(of source: Connector, beside settings: [String: String]) -> [String: String] {
        var application = source.application
        application.program = source.isDebeziumSource ? .debezium : .connect
        var defaults = ProgramSettings.connector(
            application, demanded.merging(["myelin.owner": source.tenant]) { $1 },
            source.format.needsRegistry || source.keyFormat.needsRegistry ? .avro : .json)
        // A task counts as running while it retries. This limit does not hold once a source streams.
        if source.isDebeziumSource { defaults["errors.max.retries"] = "6" }
        // Debezium's own default needs an extension that PostgreSQL does not come with.
        if source.product == .postgresql { defaults["plugin.name"] = "pgoutput" }
        if source.keepsHistory { defaults[Connector.historySetting] = source.defaultHistoryTopic }
        if let product = source.product { defaults.add(SourceHeartbeat.defaults(for: product, beside: settings)) }
        defaults.add(source.product?.tlsDefaults(beside: settings) ?? [:])
        if source.product == .postgresql { defaults[Self.initialStatements] = statements(of: source, beside: settings) }
        return defaults
    }

    /// What Debezium runs in PostgreSQL before it opens its slot, and before it publishes the tables.
    private func statements(of source: Connector, beside settings: [String: String]) -> String? {
        var configured = source
        configured.config = settings
        var statements: [String] = []
        // PostgreSQL allows no other characters in the name of a slot, so this one needs no quoting.
        if let slot = settings["slot.name", default: "debezium"].wholeMatch(of: #/[a-z0-9_]+/#)?.output {
            statements.append(DatabaseSource.slotCheck(of: String(slot)))
        }
        if settings["publication.autocreate.mode"] == "filtered", let database = DatabaseSource(configured) {
            statements.append(database.identityStatement)
        }
        // Debezium splits the setting at single semicolons.
        return statements.isEmpty ? nil : statements.map { $0.replacing(";", with: ";;") }.joined(separator: ";")
    }

    private func converterSettings(_ format: ConnectorFormat, of connector: Connector, _ login: [String: String])
        -> [String: String]
    {
        switch format {
        case .string, .bytes: return [:]
        case .json, .connectJSON:
            return ["schemas.enable": "\(format == .connectJSON)", "replace.null.with.default": "false"]
        case .avro, .protobuf, .jsonSchema:
            var settings = ProgramSettings.registryLogin(of: connector.user, login, url: registryURL)
            settings.add(trust, under: "schema.registry.")
            return settings
        }
    }

    private func sinkSettings(_ sink: Connector) -> [String: String] {
        [
            "topics": sink.topics.joined(separator: ","),
            "consumer.override.group.id": sink.user,
            "consumer.override.client.id": Sink.clientID(of: sink.user),
            "consumer.override.isolation.level": "read_committed",
            "errors.deadletterqueue.topic.name": sink.user + Connector.deadLetterSuffix,
            // Connect would replace a deleted topic by one without protection. With this factor it fails instead.
            "errors.deadletterqueue.topic.replication.factor": "\(Int16.max)",
        ]
    }

    private func sourceSettings(_ source: Connector, _ overrides: [String: String]) -> [String: String] {
        // A task commits its offsets with the connector's key, to which the worker's own topics are closed.
        var settings = ["offsets.storage.topic": WorkerTopic.Store.offset.topic(of: source.user)]
        guard source.keepsHistory else { return settings }
        settings["schema.history.internal.kafka.bootstrap.servers"] = overrides["bootstrap.servers"]
        settings["schema.history.internal.consumer.group.id"] = "\(source.user)-history"
        for client in ["producer", "consumer"] {
            settings.add(overrides.merging(trust) { $1 }, under: "schema.history.internal.\(client).")
        }
        return settings
    }
}

extension [String: String] {
    fileprivate mutating func add(_ settings: [String: String], under prefix: String = "") {
        for (name, value) in settings { self[prefix + name] = value }
    }
}
