// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

extension ErasureService {
    /// The orders that wait for a search of the lake. A worker's first question records that the cluster has a lake.
    func ordersAwaitingLake() async throws(RPCError) -> Admin.ErasureOrdersResponse {
        let image = await cluster.image()
        let known = LakeSetting.clusterIDs(in: image)
        let own: Set = [cluster.broker.clusterID, ClusterLife.clusterID(in: image.life.restoredFrom)]
        let added = own.subtracting(known + [""]).sorted()
        if !image.isRestoring, !added.isEmpty { try await noteLake(of: added) }
        return .with {
            $0.lakeClusterIDs = known + added
            $0.awaitingIDs = image.openErasures().filter {
                $0.awaitsLakeSearch(in: image) && !FollowUp.isOpen(after: $0.order, in: image)
            }.map(\.order.id)
            $0.history = Self.tracesForDerivedTopics(in: image)
        }
    }

    /// A worker compares these before and after each slice, during which a whole order can come and go.
    private static func tracesForDerivedTopics(in image: MetadataImage) -> [Admin.ErasureTrace] {
        let relevant = image.erasures().filter { erasure in
            erasure.progress.stage != .certified || erasure.order.scopes.contains { $0.isDerived == true }
        }
        return relevant.flatMap { erasure in
            erasure.order.scopes.map { scope in
                Admin.ErasureTrace.with {
                    $0.id = erasure.order.id
                    $0.topicID = scope.id
                    $0.isRunning = erasure.progress.stage == .running
                }
            }
        }
    }

    private func noteLake(of clusterIDs: [String]) async throws(RPCError) {
        let name = LakeSetting.name
        let change = AlterConfigs.Change(.append, name: name, value: clusterIDs.joined(separator: ","))
        let outcome = try await cluster.command(AlterConfigs([(ConfigTarget(.broker, name: ""), [change])]))
        if case .failure(let refusal)? = outcome.first { throw RPCError(.refused, "\(name) cannot be set: \(refusal)") }
    }
}
