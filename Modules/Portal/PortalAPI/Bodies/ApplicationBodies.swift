// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
package import Tenancy
package import Text

extension ProvisioningState: Choice {}
extension Program: Choice {}
extension NameClaim.Resource: Choice {}

package struct NewApplication: APIBody {
    package var name: String
    package var environment: String?
    /// Absent: a plain client.
    package var program: Program?
    package var identity: IdentityWish?

    package init(name: String, environment: String? = nil, program: Program? = nil, identity: IdentityWish? = nil) {
        (self.name, self.environment, self.program, self.identity) = (name, environment, program, identity)
    }

    package static let example = NewApplication(
        name: "billing", environment: "production", program: .client, identity: .example)
    package static let rules: [String: JSONValue] = [
        "name": .name, "identity": ["description": "What it logs in with in place of a key"],
    ]
}

package struct ApplicationChange: APIBody {
    package var program: Program

    package init(program: Program) { self.program = program }

    package static let example = ApplicationChange(program: .kafkaStreams)
}

/// A file of settings for the program that an application is.
package struct ProgramFile: APIBody {
    package var fileName, text: String
    /// What each source connector needs among its own settings; absent unless the program is Connect.
    package var connectorConfig: [String: String]?

    package init(fileName: String, text: String, connectorConfig: [String: String]?) {
        (self.fileName, self.text, self.connectorConfig) = (fileName, text, connectorConfig)
    }

    package static let example = ProgramFile(
        fileName: "worker.properties", text: "group.id=workers__payments.billing\n…",
        connectorConfig: ["topic.prefix": "payments.billing"])
}

/// Where the clients of one network reach a cluster.
package struct ListenerAddresses: APIBody {
    package var name, bootstrapServers: String
    package var registryURL: String?

    package init(name: String, bootstrapServers: String, registryURL: String?) {
        self.name = name
        self.bootstrapServers = bootstrapServers
        self.registryURL = registryURL
    }

    package static let example = ListenerAddresses(
        name: "LOGIN", bootstrapServers: "127.0.0.1:9092", registryURL: "https://127.0.0.1:8081")
}

/// The settings of an application. They contain the password only in the response that issues a key.
package struct ApplicationKey: APIBody {
    package var name, principal: String
    /// What a Kafka client needs, by Kafka's names.
    package var clientConfig: [String: String]
    /// What a client of the schema registry needs. It is separate because Kafka clients refuse unknown settings.
    package var registryConfig: [String: String]?
    /// Absent for a plain client.
    package var programSettings: ProgramFile?
    /// The number of the key that was issued.
    package var number: Int?
    /// Absent unless `bootstrap.servers` has the addresses of several listeners.
    package var listeners: [ListenerAddresses]?
    /// Where the brokers take events over HTTP; absent if they have no HTTP listener.
    package var httpUrl: String?
    /// The whole address to which a sender posts; absent for other applications.
    package var eventsUrl: String?
    /// Whether a new sender cannot send until another tenant grants it write access; absent in other answers.
    package var needsGrant: Bool?
    /// The identity that the settings log in with; absent for a key.
    package var identity: IdentityView?
    /// The request that a platform administrator has to approve before that identity works.
    package var request: String?
    /// What the user has to add to the settings of an identity.
    package var advice: [String]?

    package init(
        name: String, principal: String, clientConfig: [String: String], registryConfig: [String: String]? = nil,
        programSettings: ProgramFile? = nil, number: Int? = nil, listeners: [ListenerAddresses]? = nil,
        httpUrl: String? = nil, eventsUrl: String? = nil, needsGrant: Bool? = nil, identity: IdentityView? = nil,
        request: String? = nil, advice: [String]? = nil
    ) {
        (self.name, self.principal, self.clientConfig) = (name, principal, clientConfig)
        (self.registryConfig, self.programSettings, self.number) = (registryConfig, programSettings, number)
        self.listeners = listeners
        self.httpUrl = httpUrl
        self.eventsUrl = eventsUrl
        self.needsGrant = needsGrant
        (self.identity, self.request, self.advice) = (identity, request, advice)
    }

    package static let example = ApplicationKey(
        name: "payments.billing", principal: "User:payments.billing",
        clientConfig: [
            "bootstrap.servers": "127.0.0.1:9092", "security.protocol": "SASL_SSL", "sasl.mechanism": "SCRAM-SHA-512",
            "sasl.username": "payments.billing", "sasl.password": "…", "ssl.ca.pem": "…",
        ], registryConfig: ["url": "https://127.0.0.1:8081", "basic.auth.user.info": "payments.billing:…"],
        programSettings: .example, number: 1, listeners: [.example], httpUrl: "https://127.0.0.1:8081",
        eventsUrl: "https://127.0.0.1:8081/topics/payments.orders/events", needsGrant: false, identity: .example,
        request: "fJ2bx7Kq", advice: ["Save the keytab as payments.billing.keytab."])
}

/// A key that works.
package struct KeyEntry: APIBody {
    package var number: Int
    package var issuedAt: Moment

    package init(number: Int, issuedAt: Moment) { (self.number, self.issuedAt) = (number, issuedAt) }

    package static let example = KeyEntry(number: 1, issuedAt: .example)
}

extension KeyEntry {
    package init(_ key: IssuedKey) { self.init(number: key.number, issuedAt: Moment(key.issuedAt)) }
}

/// Names that an application may use as its tenant's own.
package struct ClaimedNames: APIBody {
    package var resource: NameClaim.Resource
    package var prefix: String

    package static let example = ClaimedNames(resource: .topic, prefix: "payments.")
}

package struct ApplicationView: APIBody {
    package var name, principal, tenant, environment: String
    package var state: ProvisioningState
    package var createdBy: String
    package var createdAt: Moment
    /// When it got its newest key; absent while it has none.
    package var keyedAt: Moment?
    package var program: Program
    /// The older key comes first.
    package var keys: [KeyEntry]
    package var names: [ClaimedNames]
    /// The only topic that it can write; absent unless it is a sender.
    package var sendsTo: String?
    package var signature: WebhookScheme?
    /// Its external identities, and those that wait for an approval; absent if there are none.
    package var identities: [IdentityView]?

    package static let example = ApplicationView(
        name: "payments.billing", principal: "User:payments.billing", tenant: "payments", environment: "production",
        state: .ready, createdBy: "ann@example.com", createdAt: .example, keyedAt: .example, program: .client,
        keys: [.example], names: [.example], sendsTo: "payments.orders", signature: .stripe, identities: [.example])
    package static let schemaName = "Application"
}

extension ApplicationView {
    package init(_ application: ClientApplication, identities: [IdentityView]) {
        self.init(
            name: application.user, principal: application.principal, tenant: application.tenant,
            environment: application.environment, state: application.state, createdBy: application.createdBy,
            createdAt: Moment(application.createdAt), keyedAt: application.keyedAt.map(Moment.init),
            program: application.program,
            keys: application.keys.map(KeyEntry.init),
            names: application.claims.map { ClaimedNames(resource: $0.resource, prefix: $0.name) },
            sendsTo: application.sender?.topic, signature: application.sender?.signature,
            identities: identities.isEmpty ? nil : identities)
    }
}

/// The Kafka Connect workers that keep their state in a topic.
package struct TopicWorkers: APIBody {
    package var applications: [String]

    package init(applications: [String]) { self.applications = applications }

    package static let example = TopicWorkers(applications: ["payments.cdc"])
}
