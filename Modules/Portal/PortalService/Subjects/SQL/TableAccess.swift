// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import LakeTail
internal import Logging
internal import ServiceSettings
internal import Settings
internal import Tenancy

/// A query needs more of a topic than it can get without a table, or without a current state that a worker keeps.
package struct LongTopic: Error {
    package let topic: String
    /// Continues a sentence that begins with the query.
    package let rule: String
    package var needsState = false
}

/// What queries need for their tables and tails while they run, and for as long as their results are kept.
struct TableAccess: Sendable {
    let lakeService: LakeService
    let cache: TableCache

    var store: TenancyStore { lakeService.store }
    var clock: PortalClock { lakeService.clock }

    /// Whether the account may read all these now, and none has had an erasure or a new mask.
    func isCurrent(_ editions: Set<TableCache.Edition>, for account: Account, _ rows: StoredRows) throws -> Bool {
        let region = lakeService.access?.region
        return try editions.allSatisfy { edition in
            switch edition {
            case .tail(let tail):
                guard let topic = try rows.find(OwnedTopic.self, tail.topic) else { return false }
                return try tail.isCurrent(in: rows, orders: cache.listed.orders)
                    && rows.lake.mayRead(topic, account, at: rows.now)
            case .files(let files):
                let history = try rows.lake.entry(files.topic)
                guard let entry = files.isCurrentState ? history?.currentState : history else { return false }
                let reason = try rows.lake.reasonToWithhold(entry, inRegion: region, isForReader: true) { _ in false }
                return try TableCache.Edition(entry) == edition && reason == nil
                    && rows.lake.mayRead(entry.topic, account, at: rows.now)
            }
        }
    }

    /// Refuses if a table has had an erasure, a mask or a revocation since it was served.
    func requireUnchanged(_ entry: LakeEntry, for account: Account, _ rows: StoredRows) throws {
        let (name, region) = (entry.table.fullName, lakeService.access?.region)
        let now: LakeEntry
        do {
            // The flaws of single columns were checked for the version that was read.
            now = try rows.served(name, in: entry.table.environment, to: account, inRegion: region) { _ in false }
        } catch TenancyRefusal.forbidden(let needs) {
            let denied = try rows.lake.entry(named: name, in: entry.table.environment)
            throw denied.map { TableDenied(topic: $0.topic) } ?? TenancyRefusal.forbidden(needs: needs)
        }
        guard TableCache.Edition(now) == TableCache.Edition(entry) else {
            throw TenancyRefusal.conflict(.busy, "table '\(name)' was rewritten meanwhile: ask again")
        }
    }

    /// - Parameter end: An uptime.
    func lend(
        _ selections: [TableCache.Selection], for loan: TableCache.Loan, until end: Duration,
        in cluster: ClusterEnvironment
    ) async throws -> [LocalTable] {
        guard !selections.isEmpty else { return [] }
        return try await fetching(until: end, in: cluster) {
            try await cache.lend(selections, for: loan, at: clock.uptime)
        }
    }

    func fetching<Value: Sendable>(
        until end: Duration, in cluster: ClusterEnvironment, _ fetch: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        do {
            return try await firstToEnd(fetch) {
                try await clock.sleep(for: end - clock.uptime)
                throw TableCache.Trouble(
                    "the tables' files were not fetched in time; the next query continues with that")
            }
        } catch let error where !(error is TenancyRefusal) && !Task.isCancelled {
            // A store's fault names paths and servers, which are for operators.
            if !(error is TableCache.Trouble) { lakeService.logger.warning("a query did not get its files: \(error)") }
            let cause = (error as? TableCache.Trouble)?.cause ?? "the lake does not give the tables' files"
            throw ClusterTrouble.unable(environment: cluster.name, because: cause)
        }
    }

    func refusal(ofLong source: QueriedTopic, recordCount: Int64?, isBounded: Bool) -> LongTopic {
        let limit = cache.settings[.sqlTailRecordCountMax]
        let size = recordCount.map { "up to \($0) records" } ?? "too many records"
        let (lack, remedy) =
            source.entry == nil
            ? ("no table", "run 'myelin table create \(source.topic.name)'")
            : ("a table that lacks them", "wait until the table is filled")
        let (extent, bound) =
            isBounded
            ? (" from the query's lower bound on _timestamp to its end", "Raise that bound")
            : ("", "Bound _timestamp from below")
        let rule =
            "reads \(source.name), which has \(size)\(extent), and \(lack). A query reads at most \(limit) records "
            + "(myelin.sql.tail.records) and \(Tails.byteCountMax >> 20) MiB from a topic, and an upper bound does not "
            + "reduce them. \(bound), as in WHERE _timestamp >= now() - INTERVAL 1 HOUR, or \(remedy)"
        return LongTopic(topic: source.topic.name, rule: rule)
    }
}
