// SPDX-License-Identifier: Apache-2.0

import Foundation
import Settings

/// What a variable in the environment of one of Kafka's images is for.
enum KafkaVariableKind {
    /// The image would write it into `server.properties` under this name.
    case setting(String)
    /// Users, key stores and topics, which are not one setting each.
    case readElsewhere
    /// A shell command that the image's start script runs.
    case command
    /// How a client logs in or encrypts. Its author may believe that it protects the broker.
    case clientLogin
    /// For the JVM, the start scripts or clients, or set by Kubernetes or Docker for a service.
    case other

    /// The variables whose names do not follow from their settings.
    private static let aliases = [
        "CLUSTER_ID": "myelin.cluster.id", "KRAFT_CLUSTER_ID": "myelin.cluster.id", "LOGS_DIRS": "log.dirs",
        "SEGMENT_BYTES": "log.segment.bytes", "MAX_MESSAGE_BYTES": "message.max.bytes",
        "ZOOKEEPER_CONNECT_TIMEOUT_MS": "zookeeper.connection.timeout.ms",
    ]

    // Shell patterns for what follows `KAFKA_`.
    private static let ofOtherReaders = [
        "CREATE_TOPICS", "CREATE_TOPICS_SEPARATOR", "CLIENT_USERS", "CLIENT_USERS_FILE", "CLIENT_PASSWORDS",
        "CLIENT_PASSWORDS_FILE", "BROKER_USER", "BROKER_PASSWORD", "CERTIFICATE_PASSWORD", "CERTIFICATE_PASSWORD_FILE",
        "TLS_TYPE", "TLS_TRUSTSTORE_FILE", "TLS_*CLIENT_AUTH", "SSL_KEYSTORE_FILENAME", "SSL_TRUSTSTORE_FILENAME",
        "SSL_KEY_CREDENTIALS",
    ]
    private static let ofClientLogins = [
        "SECURITY_PROTOCOL", "SASL_MECHANISM", "SASL_MECHANISMS", "SASL_USER*", "SASL_PASSWORD", "SASL_PLAIN_*", "USER",
        "USERNAME", "PASSWORD", "API_KEY", "API_SECRET", "SSL_CA*", "SSL_CERT*", "SSL_KEY_LOCATION",
    ]
    private static let ofOthers = [
        // The JVM, logging and the start scripts.
        "HOME", "VERSION", "DEBUG", "OPTS", "*_OPTS", "EXTRA_*", "JAVA_TOOL_OPTIONS", "JMX_*", "LOG", "LOG4J_*",
        "TOOLS_LOG4J_*", "LOG_LEVEL", "LOG_FORMAT", "DATA_DIR", "DATA_DIRS", "BASE_DIR", "VOLUME_DIR", "*CONF_DIR",
        "DAEMON_*", "ENABLE_KRAFT", "SKIP_KRAFT_STORAGE_INIT", "ALLOW_PLAINTEXT_LISTENER", "REST_*",
        // Logins between nodes, and the passwords of Java's stores.
        "INTER_BROKER_USER*", "INTER_BROKER_PASSWORD*", "CONTROLLER_USER*", "CONTROLLER_PASSWORD*",
        "SSL_KEYSTORE_CREDENTIALS", "SSL_TRUSTSTORE_CREDENTIALS",
        // Clients.
        "BOOTSTRAP_*", "BROKER", "BROKERS", "HOST", "URL", "TOPIC", "TOPICS", "GROUP_ID", "CLIENT_ID",
        "CLIENT_LISTENER*",
        "CLIENT_SASL_MECHANISM", "CONSUMER_*", "PRODUCER_*", "CLUSTERS_*", "CONNECT_*", "SCHEMA_REGISTRY_*",
        // Docker's links.
        "NAME", "ENV_*",
    ]

    /// The variables of the names that are left out are meant for log4j and for clients.
    private static let kafkaNames = Set(KafkaSettings.names).subtracting([
        "log.level", "log.format", "bootstrap.servers", "schema.registry.url",
    ])

    init(_ variable: String, _ value: String) {
        let bare = String(variable.trimmingPrefix("KAFKA_"))
        let stem = String(bare.trimmingPrefix("CFG_"))
        let name =
            Self.aliases[stem]
            ?? stem.lowercased().replacing("_", with: ".").replacing("...", with: "-").replacing("..", with: "_")
        self =
            if Self.isServiceLink(variable, value) {
                .other
            } else if bare.matches(anyOf: Self.ofOtherReaders)
                || value.contains(KafkaLogins.fileOption) && KafkaLogins.javaVariables.contains(variable)
            {
                .readElsewhere
            } else if stem.matches(anyOf: ["*_COMMAND", "CUSTOM_INIT_SCRIPT"]) {
                .command
            } else if Self.kafkaNames.contains(name) {
                .setting(name)
            } else if stem.matches(anyOf: Self.ofClientLogins) {
                .clientLogin
            } else {
                stem.matches(anyOf: Self.ofOthers) ? .other : .setting(name)
            }
    }

    var isSetting: Bool { if case .setting = self { true } else { false } }

    /// Kubernetes sets such variables in every pod for each service whose name begins with `kafka`.
    private static func isServiceLink(_ variable: String, _ value: String) -> Bool {
        variable.hasSuffix("_PORT") && value.contains("://")
            || variable.matches(anyOf: ["*_SERVICE_HOST", "*_SERVICE_PORT*", "*_PORT_[0-9]*_*"])
    }
}

extension String {
    /// Whether one of the shell patterns matches the whole text.
    func matches(anyOf patterns: [String]) -> Bool { patterns.contains { fnmatch($0, self, 0) == 0 } }
}
