// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Primitives
internal import Tenancy
internal import WireProtocol

/// What a tiered topic has yet to upload.
package struct UploadState: Sendable {
    package var pendingByteCount: Int64
    /// Whether a leader has met a fault or does not answer. The cause is for operators, so it is left out.
    package var isTroubled: Bool
}

/// The tiered storage of one cluster.
package struct ClusterTier: ClusterPart {
    let cluster: ClusterEnvironment

    /// Whether topics can be tiered here, as of the last look at the cluster's health.
    package var hasStore: Bool { health.info.canTier }

    /// Refuses settings that ask for a tier where there can be none, in words for tenants.
    func requireStore(for settings: [String: String]) async throws {
        guard settings[KeepForEver.tierSetting]?.lowercased() == "true", !hasStore,
            try await !admin.clusterInfo().canTier
        else { return }
        throw TenancyRefusal.invalid(
            field: KeepForEver.tierSetting,
            "cannot be used, because environment '\(cluster.name)' has no object store: ask the platform's administrators",
            validValue: "")
    }

    package func uploadState(of topic: String) async throws -> UploadState {
        let partitions = try await admin.call(Admin.tierStatus, .with { $0.topics = [topic] }).partitions
        return UploadState(
            pendingByteCount: partitions.reduce(0) { $0 + $1.pendingByteCount },
            isTroubled: partitions.contains { $0.error != nil })
    }

    /// The deleted topics that the object store still has.
    ///
    /// - Parameter name: Empty for all.
    func restorableTopics(named name: String = "") async throws -> [Admin.RestorableTopic] {
        try await admin.call(Admin.restorableList, .with { $0.name = name }).topics
    }

    /// Makes a deleted topic again. That undoes a deletion, so policies that were set since do not stand in its way.
    func restore(_ topic: OwnedTopic, from folder: TopicID, validateOnly: Bool = false) async throws(RPCError) {
        let request = Admin.TopicRestoreRequest.with {
            ($0.name, $0.folderID, $0.validateOnly, $0.ignoresPolicies) = (topic.name, folder, validateOnly, true)
        }
        _ = try await admin.call(Admin.topicRestore, request).topic.checked()
    }
}
