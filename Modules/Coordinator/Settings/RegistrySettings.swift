// SPDX-License-Identifier: Apache-2.0

/// Settings of the schema registry in each broker.
let registrySettings: [SettingDefinition] = [
    SettingDefinition(
        "myelin.registry.port", .int, default: nil, .between(0, 65535),
        meaning: "Port for the schema registry's REST API and for HTTP produce; 0 takes any free one. Not set: 8081, "
            + "or any free port if that is in use."),
    SettingDefinition(
        "myelin.registry.listener", .string, default: nil, .nonEmpty,
        meaning: "Kafka listener whose address, TLS and authentication the registry's port shares. Not set: the first "
            + "listener."),
    SettingDefinition(
        "myelin.registry.http.enable", .boolean, default: "true",
        meaning: "Whether the broker opens the port of the registry and of HTTP produce. Validation, "
            + "the myelin tool and the portal work without it."),
]

extension BrokerKey where Value == Int? {
    public static var registryPort: Self { Self("myelin.registry.port") }
}

extension BrokerKey where Value == String? {
    public static var registryListener: Self { Self("myelin.registry.listener") }
}

extension BrokerKey where Value == Bool {
    public static var registryServesHTTP: Self { Self("myelin.registry.http.enable") }
}
