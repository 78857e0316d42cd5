// SPDX-License-Identifier: Apache-2.0

internal import Derivation
internal import DuckDBProcess
internal import Iceberg
internal import LakeRows
internal import LakeTail
internal import PortalAPI
internal import Primitives
package import Tenancy

/// The account may not read a table that its query names.
package struct TableDenied: Error {
    package let topic: OwnedTopic
}

/// The tables that one query reads, as they were when it began.
struct QueryTables: Sendable {
    /// The parts of the tables that one plan needs.
    struct Lent {
        let tables: [TableName: LocalTable]
        /// For each source, the bytes of those files and of its tail's records.
        fileprivate let byteCounts: [Int64]
    }

    /// A mirror always trails its source a little, which deserves no warning.
    private static let linkLagMillisecondsMax: Int64 = 10_000

    fileprivate let sources: [QueriedTopic]
    fileprivate let access: TableAccess
    fileprivate let cluster: ClusterEnvironment
    fileprivate let account: Account
    /// A time before any tail was read.
    fileprivate let start: Timestamp
    /// An uptime.
    fileprivate let end: Duration

    var schemas: [TableName: IcebergSchema] { named(\.schema) }
    /// Whether a column of JSON can have text that is not JSON.
    var hasText: Bool { sources.contains(where: \.hasText) }
    /// Whatever has seen these tables has to end once `TableAccess.isCurrent` denies one of these.
    var editions: Set<TableCache.Edition> { Set(sources.flatMap(\.editions)) }

    /// Whether a plan could spare the query a file or a refusal.
    var maySkipFiles: Bool { sources.contains { $0.omitted != nil || $0.state?.live == nil && $0.filled != nil } }

    private var topicNames: [String] { sources.map(\.topic.name) }

    /// The topics whose current state it reads, and of which no worker keeps one.
    var unkeptStates: [OwnedTopic] { sources.filter { $0.state?.isKept == false }.map(\.topic) }

    private var lacking: [FieldsWithoutColumns] {
        sources.compactMap { FieldsWithoutColumns(of: $0.name.description, $0.storedSchema, errorCount: $0.errorCount) }
    }

    func refusals(for query: Query) -> ColumnRefusals {
        let tables = named {
            ColumnRefusals.Table(topic: $0.topic.name, schema: query.aliases.hidingColumns(of: $0.schema))
        }
        return ColumnRefusals(tables: tables, coversCiphertext: true)
    }

    func lend(by plan: QueryPlan, for loan: TableCache.Loan) async throws -> Lent {
        var (tables, byteCounts) = ([TableName: LocalTable](), [Int64]())
        for source in sources {
            if let omitted = source.omitted, plan.needs(omitted, of: source.name, schema: source.schema) {
                throw access.refusal(ofLong: source, recordCount: nil, isBounded: false)
            }
        }
        let selections = sources.map { source -> [TableCache.Selection] in
            if let live = source.state?.live { return source.selections(of: live) }
            guard let entry = source.filled, let table = source.table else { return [] }
            return [TableCache.Selection(from: table, of: entry, named: source.name, by: plan)]
        }
        var local = try await access.lend(selections.flatMap(\.self), for: loan, until: end, in: cluster)
        for (source, own) in zip(sources, selections) {
            let lent = own.map { _ in local.removeFirst() }
            var table = lent.first ?? LocalTable(schema: source.storedSchema, files: [])
            if let live = source.state?.live {
                let (history, basis) = live.parts(lent)
                table = live.table(of: history, on: basis)
            } else if let tail = source.tail {
                table = table.adding(
                    tail.files, openLines: tail.openLines, as: tail.columns.schema, stored: tail.columns.stored,
                    omitted: source.omitted)
            }
            tables[source.name] = source.groupSchema.map(table.showing) ?? table
            byteCounts.append(own.reduce(Int64(source.tail?.byteCount ?? 0)) { $0 + $1.byteCount })
        }
        return Lent(tables: tables, byteCounts: byteCounts)
    }

    /// Bills the account, also if the caller's task is cancelled.
    func meter(_ lent: Lent) async {
        let scans = Array(zip(sources.map(\.topic), lent.byteCounts))
        await Task { await access.lakeService.meter(scans, by: account) }.value
    }

    /// For a result that cannot say up to when it is complete.
    func requireTails() throws {
        for source in sources {
            guard let delay = source.delay else { continue }
            throw TenancyRefusal.conflict(
                .busy,
                "the result would lack the newest records of '\(source.name)', because \(delay). Ask again once its "
                    + "worker has caught up, which 'myelin table describe \(source.topic.name)' shows")
        }
    }

    /// Brings the masks in the topics' rows up to date, and refuses if a schema may mask a further field.
    func confirmMasks() async throws {
        guard !sources.isEmpty else { return }
        try await access.lakeService.recordService.confirm(topicNames, in: cluster)
        for source in sources {
            guard let watch = source.latestTail?.schemaWatch else { continue }
            do {
                if try await cluster.within(.question, watch.mayHaveNewMask) { throw source.changed }
            } catch TailRefusal.unreadable(let cause) {
                throw source.unreadable(in: cluster, because: cause)
            }
        }
    }

    /// Lets `requireUnchanged` know every erasure that has been ordered so far.
    func confirmOrders() async throws {
        if !sources.isEmpty { try await access.confirmOrders(reaching: topicNames, in: cluster) }
    }

    /// Refuses after an erasure, a mask or a revocation.
    func requireUnchanged() async throws { try await access.store.read { try requireUnchanged(in: $0) } }

    func requireUnchanged(in rows: StoredRows) throws {
        let account = try access.requireEnabled(account, rows)
        for entry in sources.compactMap(\.filled) { try access.requireUnchanged(entry, for: account, rows) }
        for source in sources {
            guard let edition = source.tail?.edition, try !access.isCurrent([.tail(edition)], for: account, rows) else {
                continue
            }
            let isReader = try rows.lake.mayRead(source.topic, account, at: rows.now)
            guard isReader else { throw TableDenied(topic: source.topic) }
            throw source.changed
        }
    }

    /// DuckDB's error for a query, with what the tables can add to it.
    func explain(_ cause: String, of text: String) -> String {
        let inferring = sources.filter { OwnColumn.infersColumns($0.schema) }
        if cause.hasPrefix("Binder Error"),
            let empty = inferring.first(where: { $0.recordCount == 0 && $0.tail?.since == nil })
        {
            return "\(empty.name) has no rows, and gets its columns from its records. \(cause)"
        }
        for topic in sources.map(\.topic) {
            guard let mask = ColumnRefusals.mask(among: topic.maskedFields, missedIn: cause) else { continue }
            return "'\(mask)' is masked in '\(topic.name)', so SQL has no such column. \(cause)"
        }
        if ColumnRefusals.isAboutMissingColumn(cause),
            let long = inferring.first(where: { $0.entry == nil && $0.tail?.since != nil })
        {
            return "\(long.name) is long and has no table, so it has only the columns of its latest records and of "
                + "those since the query's lower bound on _timestamp. For all columns, run 'myelin table create "
                + "\(long.topic.name)'. \(cause)"
        }
        let advice =
            (ColumnRefusals.isAboutMissingColumn(cause) ? lacking.map(\.advice) : [])
            + sources.compactMap { TypeAdvice.advice(for: cause, of: text, on: $0.topic.name, $0.schema) }
        return ([cause] + advice.prefix(1)).joined(separator: " ")
    }

    func summaries(of lent: Lent) -> [QueryAnswer.Source] {
        zip(sources, lent.byteCounts).map { source, byteCount in
            .init(
                name: source.name.description, topic: source.topic.name, isCurrentState: source.state != nil,
                completeUntil: source.completeUntil(inQueryOf: start).map(Moment.init),
                records: source.recordCount,
                sizeBytes: (source.filled?.head.byteCount ?? 0) + Int64(source.tail?.byteCount ?? 0),
                scannedBytes: byteCount)
        }
    }

    /// Those that hold whatever the query reads.
    var warnings: [String] {
        var warnings: [String] = []
        for source in sources {
            if let cause = source.state?.groupDelay ?? source.delay ?? linkDelay(of: source) {
                let extent = source.completeUntil(inQueryOf: start).map { "is complete only until \(Moment($0).text)" }
                warnings.append("\(source.name): The answer \(extent ?? "may lack records"), because \(cause).")
            }
            // The table of a state that a worker keeps shows this count.
            if let state = source.state, !state.isKept, let count = state.live?.skippedCount, count > 0 {
                warnings.append("\(source.name): It leaves out records that have no key or cannot be read: \(count).")
            }
            if let errors = LakeHead.warning(ofErrors: source.errorCount) {
                warnings.append("\(source.name): \(errors)")
            }
        }
        return warnings
    }

    /// A clause; nil unless the source is a mirror whose link is paused, cut off or far behind.
    private func linkDelay(of source: QueriedTopic) -> String? {
        guard let link = source.latestTail?.link else { return nil }
        let isRecent = link.completeTime.map { $0.advanced(byMilliseconds: Self.linkLagMillisecondsMax) >= start }
        return isRecent == true ? nil : "its topic is a mirror that is not up to date, as 'myelin link status' shows"
    }

    func warnings(about check: ColumnCheck, giving columns: [String]) throws -> [String] {
        warnings + (try lacking.compactMap { try $0.warning(about: check, giving: columns) })
    }

    private func named<Value>(_ value: (QueriedTopic) -> Value) -> [TableName: Value] {
        Dictionary(uniqueKeysWithValues: sources.map { ($0.name, value($0)) })
    }
}

extension QueriedTopic {
    fileprivate var changed: TenancyRefusal {
        .conflict(
            .busy, "topic '\(topic.name)' has had an erasure, another mask or another schema meanwhile: ask again")
    }
}

extension SQLService {
    var tableAccess: TableAccess { TableAccess(lakeService: lakeService, cache: state.cache) }

    /// - Parameter resources: Gets the topics for the audit log, also those that the account may not read.
    func tables(
        of query: Query, by member: SessionPool.Member, during slot: QuerySlot, in cluster: ClusterEnvironment,
        for account: Account, noting resources: inout [String]
    ) async throws -> QueryTables {
        let start = clock.now
        let opener = TopicOpener(
            access: tableAccess, cluster: cluster, account: account, duckDB: slot.duckDB, end: slot.end,
            mayRead: query.columnCheck.columnFilter, held: (slot, member.session))
        var sources: [QueriedTopic] = []
        for name in query.tables {
            do { sources.append(try await opener.find(name)) } catch {
                let entry = try await store.read { try $0.lake.entry(named: name.description, in: cluster.name) }
                if let topic = entry?.topic ?? (error as? TableDenied)?.topic {
                    resources.append("topic:\(topic.name)")
                }
                throw error
            }
            resources += sources.suffix(1).map { "topic:\($0.topic.name)" }
        }
        if case let topics = sources.map(\.topic.name), !topics.isEmpty {
            async let listing: Void = opener.access.confirmOrders(reaching: topics, in: cluster)
            try await recordService.confirm(topics, in: cluster)
            try await listing
        }
        var sampled: [Int] = []
        for (index, source) in sources.enumerated() {
            let found = try await opener.findAgain(source)
            guard found.state == nil else {
                sources[index] = try await opener.open(state: found, by: member, during: slot)
                continue
            }
            let (begun, isSample) = try await opener.begin(found)
            sources[index] = begun
            if isSample { sampled.append(index) }
        }
        func tables() -> QueryTables {
            QueryTables(
                sources: sources, access: tableAccess, cluster: cluster, account: account, start: start, end: slot.end)
        }
        // A sample may lack a column that the query names, so this plan's error counts only if nothing else helps.
        var (plan, mistake) = (QueryPlan(), String?.none)
        do throws(DuckDBFault) {
            if !sampled.isEmpty {
                plan = try await query.plan(
                    on: tables().schemas, limits: slot.limits(rowCountMax: 1, byteCountMax: 1 << 20))
            }
        } catch {
            guard case .refused(let cause) = error else { throw error }
            mistake = cause
        }
        for index in sampled {
            do {
                sources[index] = try await opener.finish(sources[index], since: sources[index].earliestTime(in: plan))
            } catch let long as LongTopic {
                guard let mistake else { throw long }
                throw DuckDBFault.refused(tables().explain(mistake, of: ""))
            }
        }
        for index in sources.indices where sources[index].delay != nil {
            sources[index] = try await opener.confirm(alone: sources[index])
        }
        return tables()
    }

    /// The current states that a derived topic joins, as a query that begins now would read them. The caller has had
    /// the cluster confirm their topics' protection.
    func states(_ names: [TableName], during slot: QuerySlot, in cluster: ClusterEnvironment, for account: Account)
        async throws -> QueryTables
    {
        let start = clock.now
        // The session is in no pool, and ends with this call.
        let session = QuerySession(slot.duckDB, scratchFolder: state.cache.folder)
        let member = SessionPool.Member(session, of: .tables, for: account, in: cluster)
        let opener = TopicOpener(
            access: tableAccess, cluster: cluster, account: account, duckDB: slot.duckDB, end: slot.end,
            mayRead: { _ in true }, held: (slot, session))
        if !names.isEmpty { try await tableAccess.confirmOrders(reaching: nil, in: cluster) }
        var sources: [QueriedTopic] = []
        for name in names {
            let found = try await opener.find(name)
            guard found.state != nil else { throw TenancyRefusal.notFound("current state", name: name.description) }
            do {
                let state = try await opener.open(state: found, by: member, during: slot)
                sources.append(state.delay == nil ? state : try await opener.confirm(alone: state))
            } catch let long as LongTopic {
                throw TenancyRefusal.invalid(field: "query", long.rule, validValue: "")
            }
        }
        return QueryTables(
            sources: sources, access: tableAccess, cluster: cluster, account: account, start: start, end: slot.end)
    }
}
