// SPDX-License-Identifier: Apache-2.0

internal import Derivation
internal import DuckDBProcess
internal import Iceberg
internal import Logging
internal import PortalAPI
internal import Primitives
package import Tenancy
internal import Transport

/// The account may not read a table that its query names.
package struct TableDenied: Error {
    package let topic: OwnedTopic
}

/// The tables that one query reads, as they were when it began.
struct QueryTables: Sendable {
    /// The parts of the tables that one plan needs.
    struct Lent {
        let tables: [TableName: LocalTable]
        fileprivate let selections: [TableCache.Selection]
    }

    fileprivate struct Source {
        let name: TableName
        let entry: LakeEntry
        let table: IcebergTable
    }

    fileprivate let sources: [Source]
    fileprivate let service: SQLService
    fileprivate let cluster: ClusterEnvironment
    fileprivate let account: Account
    /// An uptime.
    fileprivate let end: Duration

    var schemas: [TableName: IcebergSchema] { named(\.table.metadata.schema) }
    /// Whether a column of JSON can have text that is not JSON.
    var hasText: Bool {
        sources.contains { $0.entry.table.infersColumns == true && $0.entry.head.hasRawValues == true }
    }
    /// Whatever has seen these tables has to end once `SQLService.isCurrent` denies one of these.
    var editions: Set<TableCache.Edition> { Set(sources.map { TableCache.Edition($0.entry) }) }

    private var lacking: [FieldsWithoutColumns] {
        sources.compactMap { FieldsWithoutColumns(of: $0.entry, $0.table.metadata.schema) }
    }

    func refusals(for query: Query) -> ColumnRefusals {
        let tables = named {
            ColumnRefusals.Table(
                topic: $0.entry.topic.name, schema: query.aliases.hidingColumns(of: $0.table.metadata.schema))
        }
        return ColumnRefusals(tables: tables, coversCiphertext: true)
    }

    func lend(by plan: QueryPlan, for loan: TableCache.Loan) async throws -> Lent {
        let cache = try service.requireState().cache
        let selections = sources.map { TableCache.Selection(from: $0.table, of: $0.entry, named: $0.name, by: plan) }
        let local = try await service.fetching(until: end, in: cluster) {
            try await cache.lend(selections, for: loan, at: service.clock.uptime)
        }
        return Lent(tables: Dictionary(uniqueKeysWithValues: zip(sources.map(\.name), local)), selections: selections)
    }

    /// Bills the account, also if the caller's task is cancelled.
    func meter(_ lent: Lent) async {
        let scans = lent.selections.map { ($0.entry, $0.byteCount) }
        await Task { await service.lakeService.meter(scans, by: account) }.value
    }

    /// Refuses after an erasure, a mask or a revocation.
    func requireUnchanged() async throws { try await service.requireUnchanged(sources.map(\.entry), for: account) }

    /// DuckDB's error for a query, with what the tables can add to it.
    func explain(_ cause: String, of text: String) -> String {
        let entries = sources.map(\.entry)
        if cause.hasPrefix("Binder Error"),
            let empty = entries.first(where: { $0.table.infersColumns == true && $0.head.recordCount == 0 })
        {
            return "\(empty.table.fullName) has no rows yet, and gets its columns from the first ones. \(cause)"
        }
        for topic in entries.map(\.topic) {
            guard let mask = ColumnRefusals.mask(among: topic.maskedFields, missedIn: cause) else { continue }
            return "'\(mask)' is masked in '\(topic.name)', so its table lacks it. \(cause)"
        }
        let advice =
            (ColumnRefusals.isAboutMissingColumn(cause) ? lacking.map(\.advice) : [])
            + sources.compactMap {
                TypeAdvice.advice(for: cause, of: text, on: $0.entry.table, $0.table.metadata.schema)
            }
        return ([cause] + advice.prefix(1)).joined(separator: " ")
    }

    func summaries(of lent: Lent) -> [QueryAnswer.Source] {
        lent.selections.map { selection in
            let entry = selection.entry
            return .init(
                name: entry.table.fullName, topic: entry.topic.name,
                completeUntil: entry.completeUntil.map(Moment.init), records: entry.head.recordCount,
                sizeBytes: entry.head.byteCount, scannedBytes: selection.byteCount)
        }
    }

    func warnings(about check: ColumnCheck, giving columns: [String]) throws -> [String] {
        sources.compactMap { source in source.entry.head.errorWarning.map { "\(source.entry.table.fullName): \($0)" } }
            + (try lacking.compactMap { try $0.warning(about: check, giving: columns) })
    }

    private func named<Value>(_ value: (Source) -> Value) -> [TableName: Value] {
        Dictionary(uniqueKeysWithValues: sources.map { ($0.name, value($0)) })
    }
}

extension SQLService {
    package func columns(of table: String, in environment: String?, for account: Account) async throws
        -> [TableColumn]
    {
        let entry = try await lakeService.served(table, in: environment, to: account) { _ in false }
        return TableColumn.all(in: try await lakeService.metadata(of: entry).schema, masks: entry.topic.maskedFields)
    }

    /// - Parameter resources: Gets the topics for the audit log, also those that the account may not read.
    func tables(
        of query: Query, during slot: QuerySlot, in cluster: ClusterEnvironment, for account: Account,
        noting resources: inout [String]
    ) async throws -> QueryTables {
        let (cache, mayRead) = (try requireState().cache, query.columnCheck.columnFilter)
        var entries: [LakeEntry] = []
        for name in query.tables {
            if let entry = try await store.read({ try $0.lake.entry(named: name.description, in: cluster.name) }) {
                resources.append("topic:\(entry.topic.name)")
            }
            entries.append(try await served(name.description, in: cluster.name, to: account, reading: mayRead))
        }
        // The check after the query sees what this finds.
        if !entries.isEmpty { try await recordService.confirm(entries.map(\.topic.name), in: cluster) }
        var sources: [QueryTables.Source] = []
        for (name, entry) in zip(query.tables, entries) {
            let table = try await fetching(until: slot.end, in: cluster) {
                try await cache.table(of: entry, at: clock.uptime)
            }
            sources.append(.init(name: name, entry: entry, table: table))
        }
        return QueryTables(sources: sources, service: self, cluster: cluster, account: account, end: slot.end)
    }

    /// Whether the account may read all these now, and none has had an erasure or a new mask.
    func isCurrent(_ editions: Set<TableCache.Edition>, for account: Account) async throws -> Bool {
        let region = try lakeService.requireAccess().region
        return try await store.read { rows in
            try editions.allSatisfy { edition in
                let history = try rows.lake.entry(edition.topic)
                guard let entry = edition.isCurrentState ? history?.currentState : history else { return false }
                return try TableCache.Edition(entry) == edition && rows.lake.mayRead(entry.topic, account, at: rows.now)
                    && rows.lake.reasonToWithhold(entry, inRegion: region, isForReader: true) { _ in false } == nil
            }
        }
    }

    /// All files of tables that are served, until the loan ends. The account pays for them as for a query.
    func lend(
        _ entries: [TableName: LakeEntry], for loan: TableCache.Loan, during slot: QuerySlot,
        in cluster: ClusterEnvironment, to account: Account
    ) async throws -> [TableName: LocalTable] {
        let cache = try requireState().cache
        return try await fetching(until: slot.end, in: cluster) {
            var selections: [TableCache.Selection] = []
            for (name, entry) in entries {
                let table = try await cache.table(of: entry, at: clock.uptime)
                selections.append(TableCache.Selection(from: table, of: entry, named: name, by: QueryPlan()))
            }
            let local = try await cache.lend(selections, for: loan, at: clock.uptime)
            await lakeService.meter(selections.map { ($0.entry, $0.byteCount) }, by: account)
            return Dictionary(uniqueKeysWithValues: zip(entries.keys, local))
        }
    }

    /// Refuses if a table has had an erasure, a mask or a revocation since it was served.
    func requireUnchanged(_ entries: some Sequence<LakeEntry>, for account: Account) async throws {
        for entry in entries {
            // The flaws of single columns were checked for the version that was read.
            let now = try await served(entry.table.fullName, in: entry.table.environment, to: account) { _ in false }
            guard TableCache.Edition(now) == TableCache.Edition(entry) else {
                throw TenancyRefusal.conflict(
                    .busy, "table '\(entry.table.fullName)' was rewritten meanwhile: ask again")
            }
        }
    }

    private func served(
        _ name: String, in environment: String, to account: Account,
        reading mayRead: @escaping @Sendable (String) -> Bool
    ) async throws -> LakeEntry {
        do {
            return try await lakeService.served(name, in: environment, to: account, reading: mayRead)
        } catch TenancyRefusal.forbidden(let needs) {
            let entry = try await store.read { try $0.lake.entry(named: name, in: environment) }
            throw entry.map { TableDenied(topic: $0.topic) } ?? TenancyRefusal.forbidden(needs: needs)
        } catch TenancyRefusal.notFound(let what, _) {
            // A client may have created the topic a moment ago.
            try await provisioner.catalog(name, in: self.environment(environment))
            let missing = try await store.read { try MissingTable(named: name, in: environment, for: account, $0) }
            throw missing ?? TenancyRefusal.notFound(what, name: name)
        } catch TenancyRefusal.conflict(.busy, let message) {
            let entry = try await store.read { try $0.lake.entry(named: name, in: environment) }
            throw entry.map { UnfilledTable(topic: $0.topic, message: message) }
                ?? TenancyRefusal.conflict(.busy, message)
        }
    }

    fileprivate func fetching<Value: Sendable>(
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
            if !(error is TableCache.Trouble) { logger.warning("a query did not get its files: \(error)") }
            let cause = (error as? TableCache.Trouble)?.cause ?? "the lake does not give the tables' files"
            throw ClusterTrouble.unable(environment: cluster.name, because: cause)
        }
    }
}
