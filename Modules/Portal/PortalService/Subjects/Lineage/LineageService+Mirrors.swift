// SPDX-License-Identifier: Apache-2.0

package import Tenancy
internal import Usage

/// A mirror of a topic, and the applications that read it there.
package struct MirrorLineage: Sendable {
    package let mirror: TopicMirror
    /// The link's writes; nil until it has copied a record.
    package let copied: SeenLink?
    package let consumers: [SeenLink]
}

extension LineageService {
    /// Follows a topic into the other environments. Their usage is in this portal's folder, so no cluster is asked.
    func lineage(
        of mirrors: [TopicMirror], over days: ClosedRange<Day>, for account: Account,
        showsConsumer: @escaping @Sendable (String) -> Bool = { _ in true }
    ) async throws -> [MirrorLineage] {
        let viewer = try await store.read { try LineageViewer(account, in: $0) }
        var found: [MirrorLineage] = []
        for mirror in mirrors {
            guard let environment = try? environment(mirror.environment) else { continue }
            let graph = try await self.graph(
                around: mirror.name, in: environment, upstream: 1, downstream: 1, for: viewer,
                showsConsumer: showsConsumer)
            let links = try await seen(
                graph, of: mirror.name, over: days, in: environment, for: account)
            found.append(
                MirrorLineage(
                    mirror: mirror, copied: links.first { $0.link.distance == -1 && $0.edge.link == mirror.link },
                    consumers: links.filter { $0.link.distance == 1 }))
        }
        return found
    }
}
