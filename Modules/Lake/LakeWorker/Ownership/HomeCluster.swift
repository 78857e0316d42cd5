// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Primitives
internal import WireProtocol

/// The cluster that has the portal's rows, as it describes itself at one moment.
struct HomeCluster {
    let info: Admin.ClusterInfoResponse
    let hasLinkedRows: Bool
    /// A name that changes with every restore and takeover; nil in a standby.
    let tenure: String?

    init(asking home: SourceCluster) async throws {
        let mirror = try await home.existingTopics([InternalTopic.portal.name]).first?.mirror
        let info = try await home.brokers.clusterInfo()
        let generation = mirror?.generation ?? 0
        let name = info.lifeName + (info.isRestored ? "-restored" : "") + (generation > 0 ? "-\(generation)" : "")
        self.info = info
        hasLinkedRows = mirror != nil
        tenure = (mirror?.state ?? .writable) == .writable ? name : nil
    }
}
