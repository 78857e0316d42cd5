// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Primitives
internal import Tenancy
internal import Transport

extension PortalWorker {
    /// A state that passes sooner, as when a broker restarts, is not worth a mail.
    private static let settleMilliseconds: Int64 = 5_000

    func tellHealth(of environment: ClusterEnvironment) async throws {
        let (health, key) = (environment.health, "cluster/\(environment.name)")
        // While the portal's own cluster stores nothing, pages and the API show the notice from memory.
        guard service.environments[0].monitor.writeObstacle == nil, let checkedAt = health.checkedAt,
            health.since.advanced(byMilliseconds: Self.settleMilliseconds) <= checkedAt
        else {
            alarm?.pollAgain()
            return
        }
        let told = try await store.read { try $0.first(Notice.self, matching: ["key": key]) }
        guard told?.text != health.warning else { return }
        let isFirst = environment.name == service.environments[0].name
        let path = isFirst ? "/cluster" : "/cluster?environment=\(environment.name.formEncoded)"
        try await store.change { draft in
            guard let text = health.warning else { return try draft.notices.end(key) }
            try draft.notices.raise(
                Notice(.clusterUnhealthy, key: key, to: .platform, about: health.environment, text: text, path: path))
        }
    }
}
