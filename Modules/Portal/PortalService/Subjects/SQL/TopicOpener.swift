// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import DuckDBProcess
internal import Iceberg
internal import LakeTail
internal import MyelinClient
internal import PortalAPI
internal import Primitives
internal import RowStore
internal import ServiceSettings
internal import Settings
internal import Tenancy
internal import WireProtocol

/// Opens the topics that an account names, with their tables and their tails.
///
/// - SeeAlso: docs/contributing/decisions/0095-tail.md
struct TopicOpener: Sendable {
    /// A query that would have to read more is first planned, because it may need only the latest records.
    private static let unplannedCountMax: Int64 = 20_000
    private static let commitPause = Duration.milliseconds(50)

    let access: TableAccess
    let cluster: ClusterEnvironment
    let account: Account
    let duckDB: DuckDB
    /// An uptime.
    let end: Duration
    /// Whether the caller may read a top-level column.
    var mayRead: @Sendable (String) -> Bool
    /// What a query gives up while it waits for a worker; nil for a caller that has no turn.
    var held: (slot: QuerySlot, session: QuerySession)?

    var clock: PortalClock { access.clock }
    /// The uptime until which a query waits for a worker to catch up. The other half of its time is for running it.
    var patience: Duration { clock.uptime + (end - clock.uptime) / 2 }

    /// The rows of a name, without its table's files or its tail.
    ///
    /// - Parameter known: Saves the search for a topic without a table.
    /// - Throws: `TableDenied`, `MissingTable`, or `TenancyRefusal` if it is unknown or withheld.
    func find(_ name: TableName, known: OwnedTopic? = nil) async throws -> QueriedTopic {
        if let found = try await look(for: name, known: known) { return found }
        // A client may have created the topic a moment ago.
        let spellings = [LakeName.identifier(name.description), name.name].flatMap {
            [$0, QueriedState.baseName(of: $0) ?? $0]
        }
        let lengths = Set(spellings.map(\.utf8.count))
        let listed = try? await cluster.ask { try await $0.topics().map(\.name) }
        for topic in listed ?? [] where lengths.contains(topic.utf8.count) {
            if spellings.contains(LakeName.identifier(topic)) {
                try await access.lakeService.provisioner.catalog(topic, in: cluster)
            }
        }
        guard let found = try await look(for: name, known: nil) else {
            throw TenancyRefusal.notFound("table", name: name.description)
        }
        return found
    }

    /// What `find` would give now, for a name that it has found a moment ago.
    func findAgain(_ found: QueriedTopic) async throws -> QueriedTopic {
        if try await access.store.read({ $0.rows.mark }) == found.mark { return found }
        return try await find(found.name, known: found.state == nil ? found.topic : nil)
    }

    private func look(for name: TableName, known: OwnedTopic?) async throws -> QueriedTopic? {
        try await access.store.read { rows in
            let claim = try QueriedState.claim(to: name.description, in: cluster.name, rows)
            try claim?.requireNoRival(for: name)
            var found =
                try claim.map { try state(of: $0, named: name, rows) } ?? history(named: name, known: known, rows)
            found?.mark = rows.rows.mark
            return found
        }
    }

    private func history(named name: TableName, known: OwnedTopic?, _ rows: StoredRows) throws -> QueriedTopic? {
        let region = access.lakeService.access?.region
        let entry = try rows.lake.entry(named: name.description, in: cluster.name)
        var topic = entry?.topic
        if topic == nil, let known, try rows.lake.table(of: known) == nil {
            topic = try rows.find(OwnedTopic.self, known.id)
        }
        guard let topic = try topic ?? TopicNames.topic(named: name.description, in: cluster.name, rows) else {
            return nil
        }
        if topic.isAggregate {
            // A sum over all records of an aggregate would add up each group's history.
            let groups = QueriedState(history: entry, showsGroups: true)
            return try state(of: .init(state: groups, topic: topic), named: name, rows)
        }
        guard try rows.lake.mayRead(topic, account, at: rows.now) else { throw TableDenied(topic: topic) }
        if let entry { try rows.requireServed(entry, to: account, inRegion: region, reading: mayRead) }
        return QueriedTopic(name: name, topic: topic, entry: entry)
    }

    /// Adds the table's version and the tail, unless that has so many unread records that a plan should come first.
    /// It then has a sample for its columns, and `isSample` is set.
    func begin(_ found: QueriedTopic) async throws -> (source: QueriedTopic, isSample: Bool) {
        do { return (try await open(found, .whole(unreadCountMax: Self.unplannedCountMax)), false) } catch TailRefusal
            .tooLong
        {
            do { return (try await open(found, .sample, isExact: false), true) } catch TailRefusal.tooLong {
                return (try await finish(found, since: nil), false)
            }
        }
    }

    /// Adds the table's version and the tail. While that is too long, it has the table's worker commit. If that takes
    /// too long, it says why the table answers alone.
    func finish(_ found: QueriedTopic, since: Timestamp?) async throws -> QueriedTopic {
        let (range, patience) = (since.map(TailRange.since) ?? .whole(), self.patience)
        var source = found
        while true {
            do { return try await open(source, range) } catch TailRefusal.tooLong(let count) {
                if let next = try await nextVersion(of: source, until: patience) {
                    source = next
                    continue
                }
                guard source.filled?.completeUntil != nil else {
                    throw access.refusal(ofLong: source, recordCount: count, isBounded: since != nil)
                }
                var alone = try await withTable(source)
                alone.delay = "the table is further behind its topic than a query reads (myelin.sql.tail.records)"
                return alone
            }
        }
    }

    /// - Parameter isExact: Whether the caller reads the rows, and not only their columns. Those of a current state
    ///   need `open(state:by:during:)`.
    /// - Throws: Of `TailRefusal`, only `tooLong`.
    func open(_ found: QueriedTopic, _ range: TailRange, isExact: Bool = true) async throws -> QueriedTopic {
        guard found.state == nil else { return try await columns(ofState: found, range) }
        var source = found
        while true {
            source = try await withTable(source)
            let obstacle: String
            do {
                let tail = try await self.tail(range, of: source)
                source.tail = tail
                guard isExact, let unsettled = try unsettledColumn(in: tail, of: source) else { return source }
                obstacle = "new records have changed the type of its column \(unsettled)"
            } catch TailRefusal.tableLacksMask {
                obstacle = "its topic has a new mask"
            } catch TailRefusal.tableHasGap {
                guard isExact else { return source }
                throw await refusal(ofGapIn: source)
            } catch TailRefusal.tableIsApart(let cause), TailRefusal.waiting(let cause) {
                if isExact { await hastenWorker(of: source.entry) }
                guard source.filled?.completeUntil != nil else { throw source.unreadable(in: cluster, because: cause) }
                source.delay = cause
                return source
            } catch TailRefusal.unreadable(let cause) {
                throw source.unreadable(in: cluster, because: cause)
            }
            guard let next = try await nextVersion(of: source, until: end) else {
                throw source.awaitingRewrite(because: obstacle)
            }
            source = next
        }
    }

    func withTable(_ found: QueriedTopic) async throws -> QueriedTopic {
        var source = QueriedTopic(name: found.name, topic: found.topic, entry: found.entry, table: found.table)
        source.state = found.state
        guard source.table == nil, let entry = source.filled else { return source }
        let cache = access.cache
        source.table = try await access.fetching(until: end, in: cluster) {
            try await cache.table(of: entry, at: clock.uptime)
        }
        return source
    }

    /// Finds out for a table or a state that answers alone what its tail would have told.
    func confirm(alone found: QueriedTopic) async throws -> QueriedTopic {
        let origin = try await tailSource(of: history(of: found))
        do {
            if try await cluster.within(.question, origin.tableLacksMask) {
                await hastenWorker(of: found.history)
                throw found.awaitingRewrite(because: "its topic has a new mask")
            }
        } catch TailRefusal.unreadable(let cause) {
            throw found.unreadable(in: cluster, because: cause)
        }
        var source = found
        source.isTableOfMirror = try await cluster.description(of: found.topic).followsSource
        return source
    }

    /// The topic's records as a query of them would open them, without their tail.
    func history(of source: QueriedTopic) async throws -> QueriedTopic {
        guard source.state != nil else { return source }
        return try await withTable(QueriedTopic(name: source.name, topic: source.topic, entry: source.history))
    }

    private func tailSource(of source: QueriedTopic) async throws -> TailSource {
        let (cache, store) = (access.cache, access.store)
        var table: TailSource.Table?
        if let entry = source.entry { table = try await store.read { try TailSource.Table(entry, $0) } }
        table?.committed = source.table
        let parquet = ParquetFiles(
            duckDB, in: cache.folder, memoryBytes: cache.settings[.sqlMemoryBytes],
            timeoutMilliseconds: cache.settings[.sqlTimeoutMilliseconds])
        let (orders, brokers) = (cache.listed.orders(reaching: source.topic), ClusterTails(cluster: cluster))
        return TailSource(source.topic, table: table, orders: orders, brokers: brokers, parquet: parquet) { origins in
            try await store.read {
                try TailEdition(ofTopic: source.topic.id, origins: origins, orders: { _ in orders }, $0)
            }
        }
    }

    func tail(_ range: TailRange, of source: QueriedTopic, keySecret: UInt128? = nil) async throws -> TailRows {
        var origin = try await tailSource(of: source)
        origin.keySecret = keySecret
        return try await firstToEnd { [origin] in
            do { return try await access.cache.tails.rows(range, of: origin, at: clock.uptime) } catch is ClientError {
                throw TailRefusal.unreadable("its brokers do not tell its offsets")
            }
        } _: {
            try await clock.sleep(for: end - clock.uptime)
            throw TailRefusal.unreadable("its records were not read in time; the next query continues with that")
        }
    }

    /// A column that the caller may read, and that only the table's worker can get right.
    func unsettledColumn(in tail: TailRows, of source: QueriedTopic) throws -> String? {
        let split = tail.columns.splits.first { $0.contains { mayRead(String($0.prefix { $0 != "." })) } }
        guard let split, source.table == nil else {
            return split?.first ?? tail.columns.unsettled.filter(mayRead).min()
        }
        throw TenancyRefusal.conflict(
            .withheld,
            "a field of '\(source.topic.name)' has had several types, so its values are split between the columns "
                + "\(split.joined(separator: " and ")). Leave those out, or run 'myelin table create "
                + "\(source.topic.name)' and accept that flaw")
    }

    /// Asks the table's worker to read now, and waits for its commit; nil if there is none. For a current state, a
    /// commit of the history counts too.
    ///
    /// Other queries have the caller's turn meanwhile. Its DuckDB ends, because only the turns bound their memory.
    func nextVersion(of source: QueriedTopic, until patience: Duration) async throws -> QueriedTopic? {
        guard let head = source.history?.head else { return nil }
        try await access.store.change { try $0.demandCommit(of: head.id) }
        held?.session.endProcess()
        held?.slot.pause()
        let next = try await version(of: source, after: head, until: patience)
        try await held?.slot.resume()
        return next
    }

    private func version(of source: QueriedTopic, after head: LakeHead, until patience: Duration) async throws
        -> QueriedTopic?
    {
        let isState = source.state != nil
        while clock.uptime + Self.commitPause < patience {
            let next = try await find(source.name, known: isState ? nil : source.topic)
            guard let now = next.history, now.head.metadataFile == head.metadataFile,
                now.head.maskedFields == head.maskedFields,
                !isState || now.head.current?.servedFile == head.current?.servedFile
            else { return next }
            guard mayCommit(now), !isState || now.head.current?.trouble == nil else { break }
            try await clock.sleep(for: Self.commitPause)
        }
        return nil
    }

    /// Whether a worker has the table, or has yet to take a new one.
    private func mayCommit(_ entry: LakeEntry) -> Bool {
        entry.head.state != .stopped && (entry.lease?.isLive(at: clock.now) ?? (entry.head.metadataFile == nil))
    }

    /// Asks the table's worker to read now, for the sake of later queries. No answer depends on it.
    func hastenWorker(of entry: LakeEntry?) async {
        guard let head = entry?.head else { return }
        try? await access.store.change { try $0.demandCommit(of: head.id) }
    }

    /// Also has the worker record the gap, which gives it its name.
    func refusal(ofGapIn source: QueriedTopic) async -> TenancyRefusal {
        await hastenWorker(of: source.entry)
        let topic = source.topic.name
        return .conflict(
            .withheld,
            "table '\(source.name)' is withheld: it lacks records that left the topic before they were read. To use "
                + "it as it is, an administrator of the team can run 'myelin table accept-loss \(topic) NAME', with "
                + "the name that 'myelin table describe \(topic)' shows once the worker has recorded the gap")
    }
}
