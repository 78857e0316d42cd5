// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalService
internal import RowStore
internal import Tenancy

enum AwaitedTables {
    /// Gives the new topics of connectors the tables that were asked for.
    static let job = Job.repeating("awaited tables", seconds: 2) { portal in
        guard let lake = portal.service.lake.access else { return }
        let isDue = RowCondition.all([
            .member("state", among: [AwaitedTable.State.waiting.rawValue]), .namesake(OwnedTopic.kind, .always),
        ])
        for id in try await portal.store.read({ try $0.rows.ids(AwaitedTable.kind, where: isDue) }) {
            try await portal.store.changeIfNeeded { try $0.connectors.fulfilTable(id, lakeRegion: lake.region) }
        }
    }
    .woken(by: [.having(AwaitedTable.self, "state", among: [AwaitedTable.State.waiting.rawValue])])
}
