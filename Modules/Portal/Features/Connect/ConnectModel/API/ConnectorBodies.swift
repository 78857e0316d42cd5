// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
package import Tenancy

extension Connector.Direction: Choice {}
extension ConnectorFormat: Choice {}
extension ConnectorState: Choice {}

package struct WorkerRegistration: APIBody {
    /// Of the worker's REST port.
    package var url: String
    /// For HTTP Basic. An absent password is kept while `url` and `user` stay the same.
    package var user, password: String?
    /// The CA certificates of the REST port, in PEM.
    package var ca: String?
    /// The worker's own application, whose keys then only platform administrators get.
    package var application: String?
    package var region: String?
    /// Only if the worker reaches the cluster at other addresses than applications are given.
    package var bootstrapServers, registryUrl: String?
    /// The names of the losses that the caller accepts. A refusal tells them.
    package var accept: [String]?

    package init(
        url: String, user: String? = nil, password: String? = nil, ca: String? = nil, application: String? = nil,
        region: String? = nil, bootstrapServers: String? = nil, registryUrl: String? = nil, accept: [String]? = nil
    ) {
        self.url = url
        self.user = user
        self.password = password
        self.ca = ca
        self.application = application
        self.region = region
        self.bootstrapServers = bootstrapServers
        self.registryUrl = registryUrl
        self.accept = accept
    }

    package static let example = WorkerRegistration(
        url: "https://connect.example.com:8083", user: "portal", password: "x7Kq…", ca: "-----BEGIN CERTIFICATE-----…",
        application: "shop.connect", region: "eu", bootstrapServers: "kafka.example.com:9093",
        registryUrl: "https://kafka.example.com:8081", accept: ["keys"])
}

package struct WorkerView: APIBody {
    package var tenant, environment, url: String
    package var user, ca, application, region, bootstrapServers, registryUrl: String?
    package var state: ConnectorState
    package var cause: String?
    package var warnings: [String]

    package static let example = WorkerView(
        tenant: "shop", environment: "production", url: "https://connect.example.com:8083", user: "portal",
        ca: "-----BEGIN CERTIFICATE-----…", application: "shop.connect", region: "eu",
        bootstrapServers: "kafka.example.com:9093", registryUrl: "https://kafka.example.com:8081", state: .unreachable,
        cause: "the worker refuses the portal's login", warnings: ["The registration names no application."])
    package static let schemaName = "Worker"
}

extension WorkerView {
    package init(_ entry: WorkerEntry) {
        let worker = entry.worker
        self.init(
            tenant: worker.tenant, environment: worker.environment, url: worker.url, user: worker.user, ca: worker.ca,
            application: worker.application, region: worker.region, bootstrapServers: worker.bootstrapServers,
            registryUrl: worker.registryURL, state: entry.state, cause: entry.cause, warnings: entry.warnings)
    }
}

package struct ConnectorRequest: APIBody {
    /// As Connect takes it. An update may leave its secrets out.
    package var config: [String: SettingText]
    /// Absent: as before, or else as the topic has it. A new topic gets Avro.
    package var format, keyFormat: ConnectorFormat?
    /// For a sink's request to read another team's topic. Absent: masked if the topic has masks.
    package var masked: Bool?
    package var purpose: String?
    /// The names of the losses that the caller accepts. A refusal tells them.
    package var accept: [String]?

    package init(
        config: [String: String], format: ConnectorFormat? = nil, keyFormat: ConnectorFormat? = nil,
        masked: Bool? = nil, purpose: String? = nil, accept: [String]? = nil
    ) {
        self.config = config.mapValues { SettingText($0) }
        self.format = format
        self.keyFormat = keyFormat
        self.masked = masked
        self.purpose = purpose
        self.accept = accept
    }

    package static let example = ConnectorRequest(
        config: [
            "connector.class": "MongoSinkConnector", "topics": "sales.orders", "database": "reports",
            "connection.uri": "mongodb://reports:x7Kq@db.example.com",
        ], format: .avro, keyFormat: .string, masked: true, purpose: "Sales by city", accept: ["error-texts"])
}

package struct ConnectorView: APIBody {
    package var name, tenant, environment: String
    /// False if it was made directly on a worker.
    package var isManaged: Bool
    /// The users of its own application, and of its worker's.
    package var application, worker: String?
    package var type: Connector.Direction?
    package var state: ConnectorState
    package var cause: OrNull<String>
    package var health: FlowHealth?
    package var since: Moment?
    package var tasks: [ConnectorTask]
    package var topics, warnings: [String]
    package var config: [String: String]?
    /// The settings of which `config` hides all or a part.
    package var secrets: [String]?
    package var format, keyFormat: ConnectorFormat?
    package var deadLetterTopic: String?
    /// The database or service at its other end.
    package var system: String?
    /// What to do about the cause, if the portal knows it.
    package var remedy: String?
    /// The name of a loss that a save can accept. The warnings explain it.
    package var openLoss: String?
    /// Whether its key has ended, so that it has to be saved again.
    package var needsKey: Bool

    package static let example = ConnectorView(
        name: "orders", tenant: "shop", environment: "production", isManaged: true, application: "shop.orders",
        worker: "shop.connect", type: .sink, state: .failed, cause: OrNull("Connection refused"), health: .example,
        since: .example,
        tasks: [ConnectorTask(id: 0, state: .failed, cause: "Connection refused")], topics: ["sales.orders"],
        warnings: ["It was restarted 3 times."], config: ["connection.uri": "mongodb://db.example.com/[hidden]"],
        secrets: ["connection.uri"], format: .avro, keyFormat: .string, deadLetterTopic: "shop.orders-dead-letters",
        system: "MongoDB db.example.com/reports", remedy: "Start the database.", openLoss: "lost-records:3f9c2a7b",
        needsKey: false)
    package static let schemaName = "Connector"
}

extension ConnectorView {
    package init(_ entry: ConnectorEntry) {
        let own = entry.connector
        self.init(
            name: entry.name, tenant: entry.tenant, environment: entry.environment, isManaged: own != nil,
            application: own?.user, worker: entry.worker, type: entry.direction, state: entry.state,
            cause: OrNull(entry.cause ?? entry.health.failure), health: entry.health,
            since: entry.since.map(Moment.init), tasks: entry.tasks, topics: entry.topics,
            warnings: entry.warnings, config: own?.config, secrets: own?.secretNames, format: own?.format,
            keyFormat: own?.keyFormat, deadLetterTopic: own?.deadLetterTopic, system: own?.system?.description,
            remedy: entry.health.remedy, openLoss: own?.openLoss?.name, needsKey: entry.needsKey)
    }
}

package struct ConnectorPlugin: APIBody {
    package var className: String
    package var type: Connector.Direction
    package var version: String?

    package init(className: String, type: Connector.Direction, version: String? = nil) {
        self.className = className
        self.type = type
        self.version = version
    }

    package static let example = ConnectorPlugin(
        className: "io.debezium.connector.postgresql.PostgresConnector", type: .source, version: "3.6.3.Final")
}

/// One setting of a plug-in, without its value.
package struct ConnectorField: APIBody {
    package var name, label: String
    /// In Connect's words.
    package var type = "STRING", group = "", importance = "HIGH"
    package var help = ""
    package var isRequired = false, isSecret = false, isVisible = true
    package var defaultValue: String?
    package var choices: [String] = []
    package var errors: [String]

    package init(name: String, errors: [String] = []) {
        self.name = name
        self.errors = errors
        label = name
    }

    package static var example: Self {
        var field = ConnectorField(name: "snapshot.mode", errors: ["Value must be one of initial, no_data"])
        field.defaultValue = "initial"
        field.choices = ["initial", "no_data"]
        return field
    }
}

package struct ConnectorValidation: APIBody {
    package var plugin: ConnectorPlugin
    package var errorCount: Int
    package var fields: [ConnectorField]

    package init(plugin: ConnectorPlugin, errorCount: Int, fields: [ConnectorField]) {
        self.plugin = plugin
        self.errorCount = errorCount
        self.fields = fields
    }

    package static let example = ConnectorValidation(plugin: .example, errorCount: 1, fields: [.example])
}

package struct ConnectorOffsets: APIBody {
    /// A source names the members of both as it likes.
    package struct Entry: Codable, Sendable {
        package var partition, offset: [String: String]

        package init(partition: [String: String], offset: [String: String]) {
            self.partition = partition
            self.offset = offset
        }
    }

    package var offsets: [Entry]

    package init(offsets: [Entry]) { self.offsets = offsets }

    package static let example = ConnectorOffsets(offsets: [
        Entry(partition: ["kafka_topic": "sales.orders", "kafka_partition": "0"], offset: ["kafka_offset": "120"])
    ])
}
