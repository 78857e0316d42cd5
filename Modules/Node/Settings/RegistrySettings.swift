// SPDX-License-Identifier: Apache-2.0

/// Settings of each broker's HTTP port, which serves the schema registry and the records of topics.
let registrySettings: [BrokerSetting] = [.registryPort, .registryListener, .registryServesHTTP, .httpKeyIndexBytes]

extension BrokerSetting {
    public static let registryPort = BrokerKey<Int?>(
        "myelin.registry.port", .int, default: nil, .between(0, 65535),
        meaning: "Port for the schema registry's REST API, and for writing and reading topics over HTTP; 0 takes any "
            + "free one. Not set: 8081, or any free port if that is in use.")
    public static let registryListener = BrokerKey<String?>(
        "myelin.registry.listener", .string, default: nil, .nonEmpty,
        meaning: "Kafka listener whose address, TLS and authentication the registry's port shares. Not set: the first "
            + "listener.")
    public static let registryServesHTTP = BrokerKey<Bool>(
        "myelin.registry.http.enable", .boolean, default: "true",
        meaning: "Whether the broker opens the port of the registry and of topics over HTTP. Validation, "
            + "the myelin tool and the portal work without it.")
    public static let httpKeyIndexBytes = BrokerKey<Int>(
        "myelin.http.key.index.bytes", .long, default: "268435456", .atLeast(1_048_576), .bytes,
        meaning: "Memory that a broker may use to find the keys of all compacted topics that are read by key over HTTP."
    )
}
