// SPDX-License-Identifier: Apache-2.0

/// The settings by which Kafka tells a process its place in a cluster. In Myelin, the executable decides the role.
let roleSettings: [BrokerSetting] = [
    .processRoles, .controllerListenerNames, .interBrokerListenerName, .interBrokerProtocol, .clusterID,
]

extension BrokerSetting {
    public static let processRoles = BrokerKey<[String]?>(
        "process.roles", .list, default: nil, .someOf(["broker", "controller"]),
        meaning: "Must match the executable: broker, controller, or both for myelin-standalone.")
    public static let controllerListenerNames = BrokerKey<[String]?>(
        "controller.listener.names", .list, default: nil,
        meaning: "Listeners that are not opened, because controllers use the RPC port. If one has TLS or SASL, a node "
            + "of a cluster needs myelin.rpc.tls=required.")
    public static let interBrokerListenerName = BrokerKey<String?>(
        "inter.broker.listener.name", .string, default: nil,
        meaning: "Brokers replicate through the RPC port. If this listener has TLS or SASL, a node of a cluster "
            + "needs myelin.rpc.tls=required.")
    public static let interBrokerProtocol = BrokerKey<String?>(
        "security.inter.broker.protocol", .string, default: nil,
        .oneOfInAnyCase(["plaintext", "ssl", "sasl_plaintext", "sasl_ssl"]),
        meaning: "With any value but plaintext, a node of a cluster needs myelin.rpc.tls=required.")
    public static let clusterID = BrokerKey<String?>(
        "myelin.cluster.id", .string, default: nil,
        meaning: "Cluster id that a standalone node gives a new data folder. Not set: a random one.")
}

extension BrokerSettings {
    /// Why Kafka's settings do not fit a dedicated node of a cluster; nil if they do.
    ///
    /// - Parameter role: `broker` or `controller`.
    public func fault(asDedicated role: String) -> String? {
        let roles = self[.processRoles] ?? []
        if roles.contains(where: { $0 != role }) {
            return "process.roles is \(roles.joined(separator: ",")), but myelin-\(role) is only a \(role): run "
                + "myelin-standalone for a single node, or make a cluster with 'myelin deploy init'"
        }
        let controllers = (self[.controllerListenerNames] ?? []).map { $0.uppercased() }
        if role == "broker", let own = self[.listeners].addresses.first(where: { controllers.contains($0.name) }) {
            return "\(own.name) is in controller.listener.names: remove it from the listeners of a broker"
        }
        let names = controllers + [self[.interBrokerListenerName]?.uppercased()].compactMap(\.self)
        let isProtected =
            names.contains { (self[.listenerProtocols][$0] ?? .plaintext) != .plaintext }
            || (self[.interBrokerProtocol] ?? "plaintext") != "plaintext"
        guard isProtected, self[.rpcEncryption] != .required else { return nil }
        return "the settings ask for TLS or SASL between nodes, which use the RPC port in Myelin: "
            + "set myelin.rpc.tls=required"
    }
}
