// SPDX-License-Identifier: Apache-2.0

internal import Derivation
internal import DuckDBProcess
internal import Logging
package import PortalAPI
internal import Primitives
internal import RecordSearch
internal import ResultRows
internal import ServiceSettings
internal import Settings
internal import Synchronization
package import Tenancy
internal import Text
internal import Transport

/// Answers questions in SQL from the tables that the account may read.
///
/// - SeeAlso: docs/guides/sql.md
package struct SQLService: SubjectService {
    /// What a portal keeps between queries.
    struct State {
        let turns: QueryTurns
        let sessions: SessionPool
        let cache: TableCache
        let exports: ResultSpool.Room
        let processorCount = ProcessLimits.current().processorCount

        init(_ access: LakeAccess?, settings: BrokerSettings, dataDirectory: String, logger: Logger) {
            turns = QueryTurns(countMax: settings[.sqlConcurrency])
            sessions = SessionPool(idleCountMax: settings[.sqlSessionCountMax])
            cache = TableCache(access, settings: settings, dataDirectory: dataDirectory)
            exports = ResultSpool.Room(byteCountMax: settings[.sqlCacheBytes])
            guard let gap = SQLSandbox.gap else { return }
            if settings.requiresSQLSandbox {
                logger.error("the portal refuses SQL queries, because its sandbox lacks \(gap)")
            } else {
                logger.warning("DuckDB runs in a sandbox that lacks \(gap)")
            }
        }
    }

    enum Form: Equatable {
        case answer(byteCountMax: Int)
        /// All rows in a spool. An export also needs to know its mixed columns.
        case rows, export
        /// Only the columns and their types.
        case description

        var isSpooled: Bool { self == .rows || self == .export }
    }

    struct Outcome {
        let answer: QueryAnswer
        /// Refuses after an erasure, a mask or a revocation.
        var check: RepeatedCheck?
        /// Has the rows in place of the answer.
        var spool: ResultSpool?
        var mixed = ResultCSV.MixedColumns()
    }

    package static let answerByteCountMax = 16 << 20
    private static let tableCountMax = 32
    /// A query whose bounds have moved into another file after each of this many plans gets all files.
    private static let planCountMax = 3
    /// Quoted names, spaces, and values. Each instance is compiled at its first use.
    private static let queryParts = Mutex(
        #/(?s)("[^"]*")|(\s+)|\b[eE]'(?:\\.|[^'])*'?|'[^']*'?|\$\w*\$.*|--[^\n]*|/\*.*?(?:\*/|$)|\b\d[\w.]*/#
            .matchingSemantics(.unicodeScalar).wordBoundaryKind(.simple))

    package let context: ServiceContext
    @Given var lakeService: LakeService
    @Given var recordService: RecordService
    let state: State

    /// How long a query may take with all that it waits for.
    package var timeoutMilliseconds: Int { state.cache.settings[.sqlTimeoutMilliseconds] }
    var rowCountMax: Int { state.cache.settings[.sqlRowCountMax] }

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

    /// Writes the query to the audit log however it ends.
    func runAudited(
        _ query: NewQuery, in environment: String?, as form: Form, for account: Account, from host: String,
        timeZone: String? = nil
    ) async throws -> Outcome {
        let cluster = try self.environment(environment)
        var action = PortalAction(host: host, action: "Query", outcome: .failed)
        (action.person, action.personID) = (account.email, "\(account.email)/\(account.createdAt.rawValue)")
        let result: Result<Outcome, any Error>
        do {
            result = .success(
                try await run(query, in: cluster, as: form, for: account, timeZone: timeZone, noting: &action.resources)
            )
            action.outcome = .done
        } catch {
            result = .failure((error as? DuckDBFault).map { refusal(for: $0, in: cluster) } ?? error)
            if error is TableDenied { action.outcome = .denied }
        }
        let rowCount = (try? result.get()).map { $0.spool?.rowCount ?? $0.answer.rows.count } ?? 0
        action.detail = "environment=\(cluster.name), rows=\(rowCount), query=\(Self.withoutValues(query.query))"
        // A client has each statement described before it runs, and only the run reads rows.
        if form != .description || action.outcome != .done { await context.auditLog.write(action) }
        // This entry takes the place of the one that the portal's frame writes for a request.
        RequestTrail.note { ($0.isDryRun, $0.rows) = (true, []) }
        return try result.get()
    }

    private func run(
        _ new: NewQuery, in cluster: ClusterEnvironment, as form: Form, for account: Account, timeZone: String?,
        noting resources: inout [String]
    ) async throws -> Outcome {
        let state = try requireState()
        let start = clock.uptime
        guard new.limit ?? 1 > 0 else {
            throw TenancyRefusal.invalid(field: "limit", "has to be at least 1", validValue: "100")
        }
        let text = String(new.query.trimmingPrefix("\u{feff}"))
        let (rowCountMax, byteCountMax): (Int, Int) =
            switch form {
            case .answer(let byteCountMax): (min(new.limit ?? .max, self.rowCountMax), byteCountMax)
            case .rows, .export, .description: (new.limit ?? .max, state.exports.byteCountMaxOfAccount)
            }
        // DuckDB is told of no table that a query does not name.
        if text.utf8.count < 100,
            text.lowercased().split(whereSeparator: { $0.isWhitespace || $0 == ";" }) == ["show", "tables"]
        {
            let names = try await self.names(in: cluster.name, for: account)
            var byteCount = 0
            let shown = names.prefix(rowCountMax).prefix {
                byteCount += $0.utf8.count + 5
                return byteCount <= byteCountMax
            }
            let answer = QueryAnswer(
                columns: ["name"], types: ["VARCHAR"], rows: shown.map { [.string($0)] },
                isCut: shown.count < names.count,
                tables: [], milliseconds: 0)
            let spool = form.isSpooled ? try spool(for: account) : nil
            spool?.finish(with: RowBatch(answer.rows, columnCount: 1))
            return Outcome(answer: answer, spool: spool)
        }
        return try await withSession(of: .tables, in: cluster, for: account, timeZone: timeZone) {
            member, slot, account in
            resources = []
            return try await run(
                text, in: cluster, as: form, for: account, by: member, during: slot, since: start, noting: &resources
            ) { slot.limits(rowCountMax: rowCountMax, byteCountMax: byteCountMax) }
        }
    }

    /// - Parameter start: An uptime.
    private func run(
        _ text: String, in cluster: ClusterEnvironment, as form: Form, for account: Account,
        by member: SessionPool.Member, during slot: QuerySlot, since start: Duration, noting resources: inout [String],
        _ limits: () -> QueryLimits
    ) async throws -> Outcome {
        let query = try await Query(checking: text, in: member.session, limits: limits())
        guard query.tables.count <= Self.tableCountMax else {
            throw DuckDBFault.refused("a query reads at most \(Self.tableCountMax) tables")
        }
        let tables = try await tables(
            of: query, by: member, during: slot, in: cluster, for: account, noting: &resources)
        member.note(tables.editions)
        guard form != .description else {
            do { return try await describe(query, written: text, on: tables, limits) } catch TenancyRefusal.conflict {
                throw restart(member)
            }
        }
        if form.isSpooled { try tables.requireTails() }
        let spool = form.isSpooled ? try spool(for: account) : nil
        let (lent, outcome) = try await execute(query, on: tables, into: spool, limits)
        // An error can quote a row too, so neither leaves the portal after an erasure, a mask or a revocation.
        let check = RepeatedCheck(of: tables, in: store, confirmedAt: start)
        var objection: (any Error)?
        do { try await check.run() } catch TenancyRefusal.conflict { throw restart(member) } catch { objection = error }
        // A query that has run costs the size of the files that it needs, also if it ran away or its caller has left.
        switch outcome {
        case .failure(.cancelled) where member.session.isRevoked: break
        case .success, .failure(.timedOut), .failure(.outOfMemory), .failure(.cancelled): await tables.meter(lent)
        case .failure: break
        }
        if let objection { throw objection }
        if case .failure(.refused(let cause)) = outcome { throw DuckDBFault.refused(tables.explain(cause, of: text)) }
        let result = try outcome.get()
        if let spool { try requireState().sessions.watch(spool, of: tables.editions, for: account) }
        if spool != nil, result.isCutOff {
            let rule =
                "has more than \(limits().byteCountMax >> 20) MiB of rows (three quarters of myelin.sql.cache.bytes), "
                + "or a row of more than \(ResultSpool.rowByteCountMax >> 20) MiB. Export it in parts, or use Trino or "
                + "Spark"
            throw TenancyRefusal.invalid(field: "query", rule, validValue: "")
        }
        let answer = QueryAnswer(
            columns: result.columns, types: result.types, rows: result.rows, isCut: result.isCutOff,
            tables: tables.summaries(of: lent), milliseconds: Int64((clock.uptime - start) / .milliseconds(1)),
            warnings: try tables.warnings(about: query.columnCheck, giving: result.columns))
        guard form == .export else { return Outcome(answer: answer, check: check, spool: spool) }
        let mixed = try await ResultCSV.MixedColumns(
            of: query.columnCheck, on: tables.schemas.mapValues(query.aliases.hidingColumns), limits: limits())
        return Outcome(answer: answer, check: check, spool: spool, mixed: mixed)
    }

    private func describe(_ query: Query, written text: String, on tables: QueryTables, _ limits: () -> QueryLimits)
        async throws -> Outcome
    {
        try await tables.refusals(for: query).requireExactAnswer(query.columnCheck, limits: limits())
        do {
            let result = try await query.describe(on: tables.schemas, limits: limits())
            try await tables.requireUnchanged()
            return Outcome(
                answer: QueryAnswer(
                    columns: result.columns, types: result.types, rows: [], isCut: false, tables: [], milliseconds: 0))
        } catch DuckDBFault.refused(let cause) {
            throw DuckDBFault.refused(tables.explain(cause, of: text))
        }
    }

    func requireState() throws -> State {
        let settings = state.cache.settings
        guard settings[.sqlConcurrency] > 0 else {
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
        let settings = state.cache.settings
        let duckDB = try DuckDB(setting: settings[.duckDBPath], requiresSandbox: settings.requiresSQLSandbox)
        let timeout = Duration.milliseconds(timeoutMilliseconds)
        let (turns, clock) = (state.turns, self.clock)
        let end = clock.uptime + timeout
        // A query that has waited keeps most of its time.
        let patience = min(clock.duration(of: .queryTurn), timeout / 3)
        let cause = "the portal runs \(settings[.sqlConcurrency]) queries already (myelin.sql.concurrency)"
        let busy = ClusterTrouble.unable(environment: cluster.name, because: cause)
        guard let turn = try await turns.take(for: account, within: patience, clock) else { throw busy }
        return QuerySlot(
            duckDB: duckDB, end: end, memoryBytes: settings[.sqlMemoryBytes], processorCount: state.processorCount,
            clock: clock, release: { turns.end(turn) }, pause: { turns.pause(turn) },
            resume: {
                let timeLeft = max(.zero, end - clock.uptime)
                guard try await turns.resume(turn, within: min(patience, timeLeft), clock) else { throw busy }
            })
    }

    /// Runs a query on the files that it needs.
    private func execute(_ query: Query, on tables: QueryTables, into spool: ResultSpool?, _ limits: () -> QueryLimits)
        async throws -> (QueryTables.Lent, Result<QueryResult, DuckDBFault>)
    {
        try await tables.refusals(for: query).requireExactAnswer(query.columnCheck, limits: limits())
        for attempt in 0...Self.planCountMax {
            let isPlanned = tables.maySkipFiles && attempt < Self.planCountMax
            let plan = isPlanned ? try await query.plan(on: tables.schemas, limits: limits()) : QueryPlan()
            let loan = TableCache.Loan()
            defer { loan.end() }
            let lent = try await tables.lend(by: plan, for: loan)
            do throws(DuckDBFault) {
                let result = try await query.run(
                    on: lent.tables, toleratesText: tables.hasText, into: spool, limits: limits())
                return (lent, .success(result))
            } catch {
                if error != .planOutdated { return (lent, .failure(error)) }
            }
        }
        preconditionFailure("a query with all files has no plan that could be outdated")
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
        let start = String(String.UnicodeScalarView(query.unicodeScalars.prefix(2_000)))
        return queryParts.withLock { parts in start.replacing(parts) { $0.1 ?? ($0.2 == nil ? "?" : " ") } }
    }
}
