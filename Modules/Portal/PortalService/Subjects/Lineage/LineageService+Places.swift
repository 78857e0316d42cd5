// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
package import PortalAPI
package import Tenancy
internal import WireProtocol

extension LineageService {
    /// The most copies of a topic whose readers are followed.
    private static let holderCountMax = 20

    /// Where the records of a topic are. Accounts outside its tenant see only where their own applications take them.
    package func places(of view: TopicView, for account: Account) async throws -> PlacesView {
        let (topic, isMember) = (view.topic, view.role != nil)
        let cluster = try environment(topic.environment)
        var (graph, gaps) = (Admin.CopyGraphResponse(), [String]())
        do {
            graph = try await cluster.ask(within: .activity) {
                try await $0.call(Admin.copyGraph, .with { $0.topic = topic.name })
            }
        } catch {
            try Task.checkCancellation()
            gaps.append(
                "Its copies are not listed: cluster '\(cluster.name)' does not answer, or is too old to know them.")
        }
        let known = Set(graph.nodes.map(\.cluster)).compactMap { id in
            regionService.environment(ofCluster: id).map { (id, $0.name) }
        }
        let tenants = try await store.read { try $0.tenantNames(of: account) }
        var list = PlaceList(
            of: topic, replicas: view.live?.replicationFactor, graph: graph, isMember: isMember,
            seesFields: view.showsSchemas, environments: Dictionary(uniqueKeysWithValues: known), tenants: tenants)

        var isTruncated = list.holders.count > Self.holderCountMax
        for holder in list.holders.prefix(Self.holderCountMax) {
            let environment = holder.environment ?? topic.environment
            let found = try await inferredTopics(of: holder.topic, in: environment, for: account) {
                isMember || tenants.contains($0.tenantPrefix)
            }
            list.add(found.topics, below: holder, tenants: tenants)
            isTruncated = isTruncated || found.isTruncated
        }
        if isTruncated || list.isTruncated { gaps.append("There are more places than can be listed.") }
        return PlacesView(places: list.places, gaps: gaps)
    }
}
