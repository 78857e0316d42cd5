// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeTail
internal import ServiceSettings
internal import Settings
package import Tenancy

// What an account can query, for the editor and for the catalogs of SQL tools.
extension SQLService {
    /// A list of columns that has to read more records waits for the other such lists.
    private static let promptCountMax: Int64 = 2_000

    /// All tables and topics that the account may read, as `namespace.name`, sorted. It asks no broker.
    package func names(in environment: String?, for account: Account) async throws -> [String] {
        let (cluster, names) = (try self.environment(environment), state.cache.names)
        let topics = try await store.read { try names.all(in: cluster.name, for: account, $0) }
        return (try await lakeService.names(in: environment, for: account) + topics).sorted()
    }

    /// The columns that a query of one of the `names` has now, with `_value` wherever the table stores it.
    ///
    /// It reads the topic's tail, which later queries then need not do. If that is too long, the columns are those of
    /// the table and of the topic's latest records. It takes no query's turn.
    package func columns(of table: String, in environment: String?, for account: Account) async throws
        -> [TableColumn]
    {
        let source = try await source(named: table, in: environment, for: account)
        return TableColumn.all(in: source.schema, masks: source.topic.maskedFields)
    }

    private func source(named table: String, in environment: String?, for account: Account) async throws
        -> QueriedTopic
    {
        let (cluster, cache) = (try self.environment(environment), try requireState().cache)
        let parts = table.lowercased().split(separator: ".", maxSplits: 1).map(String.init)
        guard parts.count == 2 else { throw TenancyRefusal.notFound("table", name: table) }
        let opener = TopicOpener(
            access: tableAccess, cluster: cluster, account: account,
            duckDB: try DuckDB(
                setting: cache.settings[.duckDBPath], requiresSandbox: cache.settings.requiresSQLSandbox),
            end: clock.uptime + .milliseconds(timeoutMilliseconds), mayRead: { _ in false })
        let found: QueriedTopic
        do { found = try await opener.find(TableName(namespace: parts[0], name: parts[1])) } catch let denial
            as TableDenied
        {
            throw TenancyRefusal.forbidden(needs: "access to topic '\(denial.topic.name)'")
        }
        @Sendable func open(_ range: TailRange) async throws -> QueriedTopic? {
            do { return try await opener.open(found, range, isExact: false) } catch TailRefusal.tooLong { return nil }
        }
        do {
            try await tableAccess.confirmOrders(reaching: [found.topic.name], in: cluster)
            var source = try await open(.whole(unreadCountMax: Self.promptCountMax))
            if source == nil {
                source = try await cache.columnLists.run {
                    if let whole = try await open(.whole()) { return whole }
                    return try await open(.sample)
                }
            }
            if let source { return source }
        } catch is ClusterTrouble where found.filled != nil {
            // The table's own columns need no broker.
        }
        guard found.filled != nil, found.state == nil || found.entry?.isCurrentState == true else {
            throw tableAccess.refusal(ofLong: found, recordCount: nil, isBounded: false)
        }
        return try await opener.withTable(found)
    }
}
