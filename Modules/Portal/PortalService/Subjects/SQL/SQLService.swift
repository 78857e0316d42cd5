// SPDX-License-Identifier: Apache-2.0

internal import Derivation
internal import DuckDBProcess
internal import Iceberg
internal import Logging
internal import ObjectStorage
package import PortalAPI
internal import Primitives
internal import ServiceSettings
internal import Settings
package import Tenancy
internal import Text
internal import Transport

/// The account may not read a table that its query names.
package struct TableDenied: Error {
    package let topic: OwnedTopic
}

/// Answers questions in SQL from the tables that the account may read.
///
/// - SeeAlso: docs/guides/sql.md
package struct SQLService: SubjectService {
    /// What a portal with a lake keeps between queries.
    struct State {
        let turns = QueryTurns()
        let cache: TableCache
        let exports: ResultSpool.Room
        let processorCount = ProcessLimits.current().processorCount

        init(_ access: LakeAccess, logger: Logger) {
            cache = TableCache(access)
            exports = ResultSpool.Room(byteCountMax: access.settings[.sqlCacheBytes])
            guard let gap = SQLSandbox.gap else { return }
            if access.settings.requiresSQLSandbox {
                logger.error("the portal refuses SQL queries, because its sandbox lacks \(gap)")
            } else {
                logger.warning("DuckDB runs in a sandbox that lacks \(gap)")
            }
        }
    }

    private enum Form {
        case answer(byteCountMax: Int)
        case export
    }

    private struct Outcome {
        let answer: QueryAnswer
        var entries: [LakeEntry] = []
        /// Has the rows of an export.
        var spool: ResultSpool?
        var mixed = MixedOutputs()
    }

    package static let answerByteCountMax = 16 << 20
    private static let tableCountMax = 32
    /// A query whose bounds have moved into another file after each of this many plans gets all files.
    private static let planCountMax = 3

    package let context: ServiceContext
    @Given var lakeService: LakeService
    @Given var recordService: RecordService
    let state: State?

    /// How long a query may take with all that it waits for; 0 without a lake.
    package var timeoutMilliseconds: Int { lakeService.access?.settings[.sqlTimeoutMilliseconds] ?? 0 }
    var rowCountMax: Int { lakeService.access?.settings[.sqlRowCountMax] ?? 0 }

    package func columns(of table: String, in environment: String?, for account: Account) async throws
        -> [TableColumn]
    {
        let entry = try await lakeService.served(table, in: environment, to: account) { _ in false }
        return TableColumn.all(in: try await lakeService.metadata(of: entry).schema, masks: entry.topic.maskedFields)
    }

    /// The first rows of a query, as many as `myelin.sql.max.rows` allows.
    ///
    /// - Parameter host: The address of the client, for the audit log.
    package func answer(
        _ query: NewQuery, in environment: String?, byteCountMax: Int = answerByteCountMax, for account: Account,
        from host: String
    ) async throws -> QueryAnswer {
        try await runAudited(query, in: environment, as: .answer(byteCountMax: byteCountMax), for: account, from: host)
            .answer
    }

    /// All rows of a query, or a refusal if they exceed a limit.
    package func export(_ query: NewQuery, in environment: String?, for account: Account, from host: String)
        async throws -> QueryExport
    {
        let outcome = try await runAudited(query, in: environment, as: .export, for: account, from: host)
        return QueryExport(answer: outcome.answer, spool: outcome.spool, mixed: outcome.mixed, clock: clock) {
            try await requireUnchanged(outcome.entries, for: account)
        }
    }

    /// Writes the query to the audit log however it ends.
    private func runAudited(
        _ query: NewQuery, in environment: String?, as form: Form, for account: Account, from host: String
    ) async throws -> Outcome {
        let cluster = try self.environment(environment)
        var action = PortalAction(host: host, action: "Query", outcome: .failed)
        (action.person, action.personID) = (account.email, "\(account.email)/\(account.createdAt.rawValue)")
        let result: Result<Outcome, any Error>
        do {
            result = .success(try await run(query, in: cluster, as: form, for: account, noting: &action.resources))
            action.outcome = .done
        } catch {
            result = .failure((error as? DuckDBFault).map { refusal(for: $0, in: cluster) } ?? error)
            if error is TableDenied { action.outcome = .denied }
        }
        let rowCount = (try? result.get()).map { $0.spool?.rowCount ?? $0.answer.rows.count } ?? 0
        action.detail = "environment=\(cluster.name), rows=\(rowCount), query=\(Self.withoutValues(query.query))"
        await context.auditLog.write(action)
        // This entry takes the place of the one that the portal's frame writes for a request.
        RequestTrail.note { ($0.isDryRun, $0.rows) = (true, []) }
        return try result.get()
    }

    private func run(
        _ new: NewQuery, in cluster: ClusterEnvironment, as form: Form, for account: Account,
        noting resources: inout [String]
    ) async throws -> Outcome {
        let state = try requireState()
        let start = clock.uptime
        guard new.limit ?? 1 > 0 else {
            throw TenancyRefusal.invalid(field: "limit", "has to be at least 1", validValue: "100")
        }
        let (text, access) = (String(new.query.trimmingPrefix("\u{feff}")), try lakeService.requireAccess())
        let (rowCountMax, byteCountMax): (Int, Int) =
            switch form {
            case .answer(let byteCountMax): (min(new.limit ?? .max, self.rowCountMax), byteCountMax)
            case .export: (new.limit ?? .max, state.exports.byteCountMax)
            }
        // DuckDB is told of no table that a query does not name.
        if text.utf8.count < 100,
            text.lowercased().split(whereSeparator: { $0.isWhitespace || $0 == ";" }) == ["show", "tables"]
        {
            let names = try await lakeService.names(in: cluster.name, for: account)
            var byteCount = 0
            let shown = names.prefix(rowCountMax).prefix {
                byteCount += $0.utf8.count + 5
                return byteCount <= byteCountMax
            }
            let answer = QueryAnswer(
                columns: ["name"], types: ["VARCHAR"], rows: shown.map { [.string($0)] },
                isCut: shown.count < names.count,
                tables: [], milliseconds: 0)
            return Outcome(answer: answer)
        }
        let slot = try await slot(in: cluster, for: account)
        defer { slot.release() }
        func limits() -> QueryLimits { slot.limits(rowCountMax: rowCountMax, byteCountMax: byteCountMax) }

        var folders: [String] = []
        for name in Self.likelyTables(in: text) {
            guard let entry = try? await lakeService.served(name, in: cluster.name, to: account) else { continue }
            if let folder = state.cache.folder(of: entry) { folders.append(folder) }
        }
        let query = try await Query(checking: text, by: slot.duckDB, limits: limits(), expecting: folders)
        guard query.tables.count <= Self.tableCountMax else {
            throw DuckDBFault.refused("a query reads at most \(Self.tableCountMax) tables")
        }
        var entries: [LakeEntry] = []
        let mayRead = query.columnCheck.columnFilter
        for name in query.tables {
            if let entry = try await store.read({ try $0.lake.entry(named: name.description, in: cluster.name) }) {
                resources.append("topic:\(entry.topic.name)")
            }
            entries.append(try await served(name.description, in: cluster.name, to: account, reading: mayRead))
        }
        // The check after the query sees what this finds.
        if !entries.isEmpty { try await recordService.confirm(entries.map(\.topic.name), in: cluster) }
        var spool: ResultSpool?
        if case .export = form { spool = try ResultSpool(in: access.cacheFolder, sharing: state.exports) }
        let (selections, outcome) = try await execute(
            query, on: entries, from: state.cache, into: spool, until: slot.end, in: cluster, limits)
        await meter(selections, for: outcome, by: account)
        // An error can quote a row too, so neither leaves the portal after an erasure, a mask or a revocation.
        try await requireUnchanged(entries, for: account)
        if case .failure(.refused(let cause)) = outcome, cause.hasPrefix("Binder Error"),
            let empty = entries.first(where: { $0.table.infersColumns == true && $0.head.recordCount == 0 })
        {
            throw DuckDBFault.refused(
                "\(empty.table.fullName) has no rows yet, and gets its columns from the first ones. \(cause)")
        }
        let lacking = selections.compactMap { FieldsWithoutColumns(of: $0.entry, $0.schema) }
        if case .failure(.refused(let cause)) = outcome {
            for topic in entries.map(\.topic) {
                guard let mask = ColumnRefusals.mask(among: topic.maskedFields, missedIn: cause) else { continue }
                throw DuckDBFault.refused("'\(mask)' is masked in '\(topic.name)', so its table lacks it. \(cause)")
            }
            let advice =
                (ColumnRefusals.isAboutMissingColumn(cause) ? lacking.map(\.advice) : [])
                + selections.compactMap { TypeAdvice.advice(for: cause, of: text, on: $0.entry.table, $0.schema) }
            throw DuckDBFault.refused(([cause] + advice.prefix(1)).joined(separator: " "))
        }
        let result = try outcome.get()
        if spool != nil, result.isCutOff {
            let rule =
                "has more than \(byteCountMax >> 20) MiB of rows (myelin.sql.cache.bytes), or a row of more than "
                + "\(ResultSpool.rowByteCountMax >> 20) MiB. Export it in parts, or use Trino or Spark"
            throw TenancyRefusal.invalid(field: "query", rule, validValue: "")
        }
        let warnings = try lacking.compactMap { try $0.warning(about: query.columnCheck, giving: result.columns) }
        let answer = QueryAnswer(
            columns: result.columns, types: result.types, rows: result.rows, isCut: result.isCutOff,
            tables: zip(entries, selections).map {
                .init(
                    name: $0.table.fullName, topic: $0.topic.name, completeUntil: $0.completeUntil.map(Moment.init),
                    records: $0.head.recordCount, sizeBytes: $0.head.byteCount, scannedBytes: $1.byteCount)
            }, milliseconds: Int64((clock.uptime - start) / .milliseconds(1)),
            warnings: entries.compactMap { entry in entry.head.errorWarning.map { "\(entry.table.fullName): \($0)" } }
                + warnings)
        guard spool != nil else { return Outcome(answer: answer, entries: entries) }
        let schemas = zip(query.tables, selections.map { query.aliases.hidingColumns(of: $0.schema) })
        let mixed = try await MixedOutputs(
            of: query.columnCheck, on: Dictionary(uniqueKeysWithValues: schemas), limits: limits())
        return Outcome(answer: answer, entries: entries, spool: spool, mixed: mixed)
    }

    private func requireState() throws -> State {
        let settings = try lakeService.requireAccess().settings
        guard let state, settings[.sqlConcurrency] > 0 else {
            throw TenancyRefusal.conflict(
                .notConfigured, "this portal answers no SQL, because myelin.sql.concurrency is 0")
        }
        if settings.requiresSQLSandbox, let gap = SQLSandbox.gap {
            throw TenancyRefusal.conflict(
                .notConfigured,
                "this portal answers no SQL, because its sandbox lacks \(gap) and myelin.sql.sandbox is 'required': "
                    + "ask the platform's operator")
        }
        return state
    }

    /// Waits for a turn to run DuckDB. The caller has to release it.
    func slot(in cluster: ClusterEnvironment, for account: Account) async throws -> QuerySlot {
        let state = try requireState()
        let settings = try lakeService.requireAccess().settings
        let duckDB = try DuckDB(setting: settings[.duckDBPath], requiresSandbox: settings.requiresSQLSandbox)
        let timeout = Duration.milliseconds(timeoutMilliseconds)
        let end = clock.uptime + timeout
        // A query that has waited keeps most of its time.
        let patience = min(clock.duration(of: .queryTurn), timeout / 3)
        guard
            let turn = try await state.turns.take(of: settings[.sqlConcurrency], for: account, within: patience, clock)
        else {
            let cause = "the portal runs \(settings[.sqlConcurrency]) queries already (myelin.sql.concurrency)"
            throw ClusterTrouble.unable(environment: cluster.name, because: cause)
        }
        return QuerySlot(
            duckDB: duckDB, end: end, memoryBytes: settings[.sqlMemoryBytes], processorCount: state.processorCount,
            clock: clock, release: { state.turns.end(turn) })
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

    /// Runs a query on the files that it needs.
    private func execute(
        _ query: Query, on entries: [LakeEntry], from cache: TableCache, into spool: ResultSpool?, until end: Duration,
        in cluster: ClusterEnvironment, _ limits: () -> QueryLimits
    ) async throws -> ([TableCache.Selection], Result<QueryResult, DuckDBFault>) {
        func named<Value>(_ values: [Value]) -> [TableName: Value] {
            Dictionary(uniqueKeysWithValues: zip(query.tables, values))
        }
        var tables: [IcebergTable] = []
        for entry in entries {
            tables.append(
                try await fetching(until: end, in: cluster) { try await cache.table(of: entry, at: clock.uptime) })
        }
        let checked = zip(entries, tables).map {
            ColumnRefusals.Table(topic: $0.topic.name, schema: query.aliases.hidingColumns(of: $1.metadata.schema))
        }
        let refusals = ColumnRefusals(tables: named(checked), coversCiphertext: true)
        try await refusals.requireExactAnswer(query.columnCheck, limits: limits())
        let hasText = entries.contains { $0.table.infersColumns == true && $0.head.hasRawValues == true }
        for attempt in 0...Self.planCountMax {
            let plan =
                attempt < Self.planCountMax
                ? try await query.plan(on: named(tables.map(\.metadata.schema)), limits: limits()) : QueryPlan()
            let selections = entries.indices.map {
                TableCache.Selection(from: tables[$0], of: entries[$0], named: query.tables[$0], by: plan)
            }
            let loan = TableCache.Loan()
            defer { loan.end() }
            let local = try await fetching(until: end, in: cluster) {
                try await cache.lend(selections, for: loan, at: clock.uptime)
            }
            do throws(DuckDBFault) {
                let result = try await query.run(
                    on: named(local), toleratesText: hasText, into: spool, limits: limits())
                return (selections, .success(result))
            } catch {
                if error != .planOutdated { return (selections, .failure(error)) }
            }
        }
        preconditionFailure("a query with all files has no plan that could be outdated")
    }

    /// The first words with one dot. Only DuckDB's parser knows which tables the query reads.
    package static func likelyTables(in text: String) -> Set<String> {
        let words = text.prefix(4_000).lowercased().filter { $0 != "\"" }.split {
            !$0.isLetter && !$0.isNumber && !"._".contains($0)
        }
        return Set(words.filter { $0.count { $0 == "." } == 1 }.prefix(tableCountMax).map(String.init))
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

    private func fetching<Value: Sendable>(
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

    /// A query that has run costs the size of the files that it needs, also if it ran away or its caller has left.
    private func meter(
        _ selections: [TableCache.Selection], for outcome: Result<QueryResult, DuckDBFault>, by account: Account
    ) async {
        if case .failure(let fault) = outcome, ![.timedOut, .outOfMemory, .cancelled].contains(fault) { return }
        await Task { await lakeService.meter(selections.map { ($0.entry, $0.byteCount) }, by: account) }.value
    }

    func refusal(for fault: DuckDBFault, in cluster: ClusterEnvironment) -> any Error {
        let invalid = { (rule: String) in TenancyRefusal.invalid(field: "query", rule, validValue: "") }
        let advice = "Read fewer rows or columns, or use Trino or Spark"
        switch fault {
        case .refused(let cause): return invalid("cannot be run: \(cause)")
        case .timedOut: return invalid("was ended at its time limit of \(timeoutMilliseconds) ms. \(advice)")
        case .outOfMemory: return invalid("was ended at its memory limit (myelin.sql.memory.bytes). \(advice)")
        case .notInstalled: return TenancyRefusal.conflict(.wrongState, "\(fault)")
        case .cancelled, .couldNotStart, .failed, .planOutdated, .crowded:
            return ClusterTrouble.unable(environment: cluster.name, because: "\(fault)")
        }
    }

    /// The query with `?` for its texts, numbers and comments. They are often personal data, which no erasure could
    /// take out of the audit log.
    package static func withoutValues(_ query: String) -> String {
        let parts =
            #/(?s)("[^"]*")|(\s+)|\b[eE]'(?:\\.|[^'])*'?|'[^']*'?|\$\w*\$.*|--[^\n]*|/\*.*?(?:\*/|$)|\b\d[\w.]*/#
        return String(String.UnicodeScalarView(query.unicodeScalars.prefix(2_000)))
            .replacing(parts.matchingSemantics(.unicodeScalar).wordBoundaryKind(.simple)) {
                $0.1 ?? ($0.2 == nil ? "?" : " ")
            }
    }
}
