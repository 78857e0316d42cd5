// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
public import WireProtocol

extension Admin.ConfigResource {
    public static func topic(_ name: String) -> Self { .with { ($0.type, $0.name) = (.topic, name) } }
    /// A broker by its id; nil means the defaults of all brokers.
    public static func broker(_ id: Int32?) -> Self {
        .with { ($0.type, $0.name) = (.broker, id.map { "\($0)" } ?? "") }
    }
    /// A client metrics subscription (KIP-714), by its name.
    public static func clientMetrics(_ name: String) -> Self { .with { ($0.type, $0.name) = (.clientMetrics, name) } }
    public static func group(_ id: String) -> Self { .with { ($0.type, $0.name) = (.group, id) } }
}

extension Admin.ConfigAlteration {
    /// Whether it concerns a setting of topics, or a broker's default for one, that decides which records stay.
    package var mayDestroyRecords: Bool {
        let endings = [
            "retention.ms", "retention.minutes", "retention.hours", "retention.bytes", "cleanup.policy",
            "min.compaction.lag.ms", "remote.storage.enable",
        ]
        return endings.contains(where: name.hasSuffix)
    }
}

extension AdminClient {
    /// The configs that a kind of resource supports, sorted by name, with their defaults and documentation.
    public func configs(of type: Admin.ConfigResourceType) async throws(RPCError) -> [Admin.ConfigEntry] {
        try await call(Admin.configList, .with { $0.type = type }).entries
    }

    /// The configs of `resources`, in the order requested.
    ///
    /// - Parameter names: The configs to return; empty returns all.
    public func describeConfigs(
        _ resources: [Admin.ConfigResource], names: [String] = [], includingDocumentation: Bool = false,
        includingSynonyms: Bool = false
    ) async throws(RPCError) -> [Admin.ConfigDescription] {
        try await inBatches(resources) { batch throws(RPCError) in
            let request = Admin.ConfigDescribeRequest.with {
                $0.resources = batch
                $0.names = names
                $0.includesDocumentation = includingDocumentation
                $0.includesSynonyms = includingSynonyms
            }
            return try await call(Admin.configDescribe, request).resources
        }
    }

    /// Changes configs. Each resource succeeds or fails independently.
    public func alterConfigs(
        _ resources: [Admin.ConfigResourceAlteration], validateOnly: Bool = false
    ) async throws(RPCError) -> [Admin.ConfigOutcome] {
        try await call(Admin.configAlter, .with { ($0.resources, $0.validateOnly) = (resources, validateOnly) })
            .resources
    }

    /// The records that a change of configs would destroy; nil if there are none. Nothing is changed.
    ///
    /// - Throws: Also the reason why the change would be refused, and `.notSupported` if the broker cannot count.
    public func loss(
        ofAltering resource: Admin.ConfigResource, _ alterations: [Admin.ConfigAlteration]
    ) async throws(RPCError) -> Admin.Flaw? {
        guard alterations.contains(where: \.mayDestroyRecords) else { return nil }
        return try await losses(ofAltering: [resource], alterations).only(for: "the change").loss
    }

    /// Like `loss`, for the same change of several resources.
    ///
    /// - Parameter precedesChange: Whether the caller is about to make the change, so that a refusal is audited.
    package func losses(
        ofAltering resources: [Admin.ConfigResource], _ alterations: [Admin.ConfigAlteration],
        precedesChange: Bool = false
    ) async throws(RPCError) -> [Admin.ConfigOutcome] {
        try await inBatches(resources) { batch throws(RPCError) in
            let request = Admin.ConfigAlterRequest.with {
                $0.resources = batch.map { resource in .with { ($0.resource, $0.alterations) = (resource, alterations) }
                }
                ($0.validateOnly, $0.countsLosses, $0.precedesChange) = (true, true, precedesChange)
            }
            return try await call(Admin.configAlter, request).resources
        }
    }

    /// Explains a config's value: its origin, default and documentation, and every candidate value.
    public func explainConfig(
        _ name: String, of resource: Admin.ConfigResource
    ) async throws(RPCError) -> Admin.ConfigEntry {
        try await call(Admin.configExplain, .with { ($0.resource, $0.name) = (resource, name) }).entry
    }
}
