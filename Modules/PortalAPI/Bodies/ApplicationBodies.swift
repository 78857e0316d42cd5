// SPDX-License-Identifier: Apache-2.0

package import Tenancy
package import Text

extension ProvisioningState: Choice {}

package struct NewApplication: APIBody {
    package var name: String
    package var environment: String?

    package init(name: String, environment: String? = nil) {
        self.name = name
        self.environment = environment
    }

    package static let example = NewApplication(name: "billing", environment: "production")
    package static let rules: [String: JSONValue] = ["name": .name]
}

/// Only this response contains the password.
package struct ApplicationKey: APIBody {
    package var name, principal: String
    /// What a Kafka client needs, by Kafka's names.
    package var clientConfig: [String: String]
    /// What a client of the schema registry needs. It is separate because Kafka clients refuse unknown settings.
    package var registryConfig: [String: String]?

    package init(
        name: String, principal: String, clientConfig: [String: String], registryConfig: [String: String]? = nil
    ) {
        self.name = name
        self.principal = principal
        self.clientConfig = clientConfig
        self.registryConfig = registryConfig
    }

    package static let example = ApplicationKey(
        name: "payments.billing", principal: "User:payments.billing",
        clientConfig: [
            "bootstrap.servers": "127.0.0.1:9092", "security.protocol": "SASL_SSL", "sasl.mechanism": "SCRAM-SHA-512",
            "sasl.username": "payments.billing", "sasl.password": "…", "ssl.ca.pem": "…",
        ], registryConfig: ["url": "https://127.0.0.1:8081", "basic.auth.user.info": "payments.billing:…"])
}

package struct ApplicationView: APIBody {
    package var name, principal, tenant, environment: String
    package var state: ProvisioningState
    package var createdBy: String
    package var createdAt: Moment
    /// When it got its password; absent while it has none.
    package var keyedAt: Moment?

    package init(
        name: String, principal: String, tenant: String, environment: String, state: ProvisioningState,
        createdBy: String, createdAt: Moment, keyedAt: Moment? = nil
    ) {
        self.name = name
        self.principal = principal
        self.tenant = tenant
        self.environment = environment
        self.state = state
        self.createdBy = createdBy
        self.createdAt = createdAt
        self.keyedAt = keyedAt
    }

    package static let example = ApplicationView(
        name: "payments.billing", principal: "User:payments.billing", tenant: "payments", environment: "production",
        state: .ready, createdBy: "ann@example.com", createdAt: .example, keyedAt: .example)
    package static let schemaName = "Application"
}
