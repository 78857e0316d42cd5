// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import Ledger
package import Logging
internal import OrderedCollections
internal import PortalAPI
package import Primitives
package import RowStore
package import Tenancy

/// The rows of the portal: accounts, tenants, topics, requests.
package struct TenancyStore: Sendable {
    let clock: PortalClock
    package let table: Table
    /// The rules of the portal's features, which all rows of this store carry.
    package let features: [any FeatureRules]
    let migrator: Migrator
    private let monitor: HealthMonitor
    let logger: Logger
    let standing = Standing()
    private let decoded = DecodedRows()
    /// Whether a change can be the decision of the current request, to which its `ChangeTerms` apply.
    var heedsTerms = true

    /// Begins to follow the table in the environment's cluster, which need not answer yet. If it does, this returns
    /// with the changes that other portals have made while this one was down.
    package init(
        _ settings: TableSettings, features: [any FeatureRules], in environment: ClusterEnvironment, logger: Logger
    ) async throws {
        self.features = features
        migrator = Migrator(RowMigrations(features: features))
        clock = environment.clock
        self.logger = logger
        var settings = settings
        settings.changeMilliseconds = clock.milliseconds(of: .call)
        table = try Table(
            settings, client: environment.client, admin: environment.admin,
            find: { [standing] in try await standing.find(with: environment.admin) },
            report: { logger.warning("\($0)") })
        monitor = environment.monitor
        await table.start()
        await table.awaitFirstReading(withinMilliseconds: clock.milliseconds(of: .firstRows))
    }

    package func close() async { await table.close() }

    /// Like `change`, it waits for the migrations that are due, so `body` never sees an old form of a row.
    ///
    /// - Throws: `StandingBy` while a link fills the rows, so that no job or request acts on them.
    package func read<Value: Sendable>(_ body: @escaping @Sendable (StoredRows) throws -> Value) async throws -> Value {
        try await onceMigrated {
            try await readWhileStandingBy { [standing, migrator] in
                try standing.check()
                try migrator.check($0)
                return try body($0)
            }
        }
    }

    func readWhileStandingBy<Value: Sendable>(
        _ body: @escaping @Sendable (StoredRows) throws -> Value
    ) async throws -> Value {
        try await table.read { [standing, clock, features, decoded] in
            try body(StoredRows(rows: $0, now: clock.now, features: features, home: standing.home, decoded: decoded))
        }
    }

    /// Ends the standby if this cluster has taken over, and returns whether it did.
    func resumeIfWritable() async throws -> Bool {
        try await table.lookUp()
        guard !standing.isReadOnly else { return false }
        try await table.catchUp()
        standing.release()
        return standing.hold == nil
    }

    /// Waits until reads see every change that any portal has made so far.
    func catchUp() async throws { try await table.catchUp() }

    /// Like `catchUp`, but gives up if the cluster is in trouble, which `trouble` and `change` report.
    fileprivate func catchUpIfPossible() async {
        try? await monitor.untilObstacle { [table] in try await table.catchUp() }
    }

    /// Runs `decide` on the current rows and writes its changes atomically.
    package func change<Answer: Sendable>(
        _ decide: @escaping @Sendable (inout Draft) throws -> Answer
    ) async throws -> Answer {
        let terms = heedsTerms ? ChangeTerms.current : nil
        let reported = Self.reportedInEmergency(decide)
        let decide = terms?.applied(to: reported) ?? reported
        let (answer, keys) = try await onceMigrated {
            try await write { [migrator] (stored, draft) -> (Answer, [RowKey]) in
                try migrator.check(stored)
                let answer = try decide(&draft)
                try draft.tenures.endTenures(since: stored)
                let keys = Array(draft.changes.keys)
                try migrator.migrations.noteNothingWasDue(in: &draft)
                return (answer, keys)
            }
        }
        RequestTrail.note { $0.rows += keys.filter { $0.kind != KeyedRequest.kind } }
        return answer
    }

    /// Stores a decision as it is, whether or not migrations are due.
    func write<Answer: Sendable>(
        _ decide: @escaping @Sendable (StoredRows, inout Draft) throws -> Answer
    ) async throws -> Answer {
        try standing.check()
        try await monitor.awaitTime()
        return try await monitor.whileWritable { [table, standing, clock, features] in
            try await table.change { rows in
                try standing.check()
                let stored = StoredRows(rows: rows, now: clock.now, features: features, home: standing.home)
                var draft = Draft(stored, at: stored.now)
                let answer = try decide(stored, &draft)
                return (try TableChange(draft.changes), answer)
            }
        }
    }

    /// In an emergency session, a decision is stored together with a notice of its changes.
    private static func reportedInEmergency<Answer: Sendable>(
        _ decide: @escaping @Sendable (inout Draft) throws -> Answer
    ) -> @Sendable (inout Draft) throws -> Answer {
        guard let facts = RequestTrail.notedFacts, let session = facts.emergencySession else { return decide }
        return { draft in
            let answer = try decide(&draft)
            try draft.accounts.reportChanges(inEmergency: session, except: facts.rows)
            return answer
        }
    }

    /// Why the rows are stale or cannot be changed; nil if all is well.
    package var trouble: String? {
        get async {
            // A standby writes nothing, so a change that failed when it became one would count for ever.
            let trouble = standing.hold == nil ? await table.trouble : await table.readTrouble
            return trouble ?? monitor.writeObstacle
        }
    }

    /// Deletes some of the rows of a type whose `member` is a time up to `limit`.
    package func expire<R: Row>(_ type: R.Type, where member: String, upTo limit: Timestamp) async throws {
        let due: @Sendable (StoredRows) throws -> [R] = {
            try $0.all(type, where: member, upTo: limit.rawValue, atMost: PortalWorker.batchCount)
        }
        guard try await !read(due).isEmpty else { return }
        let count = try await table.change { rows in
            let keys = try due(StoredRows(rows: rows, now: limit, features: features)).map {
                TableChange.Row(kind: R.kind, id: $0.id, document: nil)
            }
            return (TableChange(keys), keys.count)
        }
        if count > 0 { logExpiry(of: "\(count) rows of kind \(R.kind)") }
    }

    func logExpiry(of what: String) { logger.info("retention removed \(what)") }

    fileprivate func probe() async throws { try await table.probe() }
}

extension SelfService {
    /// Waits until reads see every change that any portal has made so far, unless the cluster is in trouble.
    package func catchUp() async { await store.catchUpIfPossible() }

    /// Whether no portal had written a row when this one last asked the cluster.
    package var lacksRows: Bool {
        get async { await store.table.lacksTopic }
    }
}

extension Job {
    /// A portal that is not ready gets no requests, so it has to find out by itself that it can store changes again.
    package static let storeProbe = Job.repeating("probe", seconds: 1) { try await $0.store.probe() }
        .woken(by: [.pending { $0.store.table.needsProbe }])
}

/// Rows of a table as values.
package struct StoredRows: WalkableRows {
    package let rows: TableRows
    /// When they were read.
    package let now: Timestamp
    package let features: [any FeatureRules]
    package var home: RowHome?
    var decoded: DecodedRows?

    package func find<R: Row>(_ type: R.Type, _ id: String) throws -> R? {
        try remembered(type, [id]) { try rows.document(R.kind, id).map { [$0] } ?? [] }.first
    }

    package func all<R: Row>(_ type: R.Type, where member: String, is value: String) throws -> [R] {
        try remembered(type, [member, value]) { try rows.documents(R.kind, where: member, is: value) }
    }

    package func all<R: Row>(
        _ type: R.Type, matching values: KeyValuePairs<String, String>, atMost count: Int
    ) throws -> [R] {
        var question = ["\(count)", "", ""]
        for (member, value) in values { question += [member, value] }
        return try remembered(type, question) { try rows.documents(R.kind, matching: values, atMost: count) }
    }

    package func ids(
        of kind: String, where filter: RowMigration.Filter?, after id: String, atMost count: Int
    ) throws -> [String] {
        try rows.ids(kind, where: filter, after: id, atMost: count)
    }

    /// Rows of a type whose member has a number up to `limit`, the smallest first.
    package func all<R: Row>(_ type: R.Type, where member: String, upTo limit: Int64, atMost count: Int) throws -> [R] {
        try rows.documents(R.kind, where: member, upTo: limit, atMost: count).map { try Self.decode(type, $0) }
    }

    /// A page of rows of a type, ascending by id.
    package func page<R: Row>(
        _ type: R.Type, where filter: (member: String, value: String)? = nil, from start: Int = 0, atMost count: Int
    ) throws -> [R] {
        try rows.documents(R.kind, where: filter?.member, is: filter?.value ?? "", atMost: count, from: start)
            .map { try Self.decode(type, $0) }
    }

    /// - Parameter ids: Nil for all rows of the type.
    package func find<R: Row>(_ type: R.Type, among ids: Set<String>?) throws -> [R] {
        try ids?.sorted().compactMap { try find(type, $0) } ?? page(type, atMost: .max)
    }

    /// - Parameter question: Tells the answer from others. Each caller's has another length.
    private func remembered<R: Row>(_ type: R.Type, _ question: [String], documents: () throws -> [String]) throws
        -> [R]
    {
        func decode() throws -> [R] { try documents().map { try Self.decode(type, $0) } }
        return try decoded?.rows(question, at: rows.mark, decode: decode) ?? decode()
    }

    private static func decode<R: Row>(_ type: R.Type, _ document: String) throws -> R {
        try JSONDecoder().decode(type, from: Data(document.utf8))
    }
}

extension TableChange {
    fileprivate init(_ changes: some Sequence<(key: RowKey, value: (any Tenancy.Row)?)>) throws {
        self.init(
            try changes.map { key, row in
                let document = try row.map { String(decoding: try $0.json(), as: UTF8.self) }
                return Row(kind: key.kind, id: key.id, document: document)
            })
    }
}
