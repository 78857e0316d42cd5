// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import Metadata
internal import Primitives
internal import WireProtocol

extension ErasureService {
    /// The orders that wait for a search of the lake. A worker's first question records that the cluster has a lake.
    func ordersAwaitingLake() async throws(RPCError) -> Admin.ErasureOrdersResponse {
        let image = await cluster.image()
        let known = LakeSetting.clusterIDs(in: image)
        let own: Set = [cluster.broker.clusterID, ClusterLife.clusterID(in: image.life.restoredFrom)]
        let added = own.subtracting(known + [""]).sorted()
        if image.allowsFitness, !image.isRestoring, !added.isEmpty { try await noteLake(of: added) }
        return .with {
            $0.lakeClusterIDs = known + added
            $0.awaitingIDs = image.openErasures().filter { $0.awaitsLakeSearch(in: image) }.map(\.order.id)
        }
    }

    private func noteLake(of clusterIDs: [String]) async throws(RPCError) {
        let name = LakeSetting.name
        let change = AlterConfigs.Change(.append, name: name, value: clusterIDs.joined(separator: ","))
        let outcome = try await cluster.command(AlterConfigs([(ConfigTarget(.broker, name: ""), [change])]))
        if case .failure(let refusal)? = outcome.first { throw RPCError(.refused, "\(name) cannot be set: \(refusal)") }
    }
}
