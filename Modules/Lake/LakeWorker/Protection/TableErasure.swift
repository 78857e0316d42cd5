// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import DuckDBProcess
internal import Iceberg
internal import LakeRows
internal import LakeTail
internal import MaskedReading
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import SchemaRegistry
internal import Tenancy
internal import WireProtocol

/// The orders that one pass over a table's files carries out.
struct ErasurePass {
    var orders: [TableOrder] = []
    /// Those that the brokers had finished when the pass began, and that it therefore confirms.
    var confirmed: Set<String>
    /// Those for which the brokers have found nobody in the topic, so that none of its records needs a look.
    var fruitless: Set<String> = []
    var isReplay: Bool
    var unreadCounts: [String: Int64] = [:]
    /// Whether the orders have seen the rows of their erased keys.
    var hasNotedKeys = false
}

/// Carries out the orders that wait for a table, and confirms them when no file has the people any more.
struct TableErasure {
    /// A pass waits for the brokers. If they take longer than this, the table leaves the outside catalog too.
    private static let patience = Duration.seconds(60)

    private let round: TableRound

    init(_ round: TableRound) { self.round = round }

    private var brokers: any SourceBrokers { round.source.brokers }
    private var memory: TableMemory { round.memory }

    func run(seeing seen: OrderWatch.Orders) async throws {
        let custody = round.head.custody
        let isOpen = custody[owes: .erasure] || custody[owes: .replay] || custody.awaitsUploads == true
        guard memory.protection.settledOrders != seen || isOpen else {
            return round.source.orders.note(seen, in: round)
        }
        memory.protection.settledOrders = nil
        round.source.orders.note(nil, in: round)
        if memory.protection.erasure == nil { memory.protection.erasure = try await plan() }
        guard let planned = memory.protection.erasure else {
            // Each heartbeat wakes a table whose orders are not settled.
            guard !round.head.custody[owes: .erasure], round.head.custody.awaitsUploads == nil else { return }
            memory.protection.settledOrders = seen
            return round.source.orders.note(seen, in: round)
        }
        guard round.tools.store.mayDelete else { return memory.protection.erasure = nil }
        try await round.askRegistry(round.masking.refresh)
        if !planned.orders.isEmpty { try await erase(notingKeys(for: planned)) }
        let remains = try await round.purge()
        // The portal's rows of an order stay open for a moment, or for as long as a mirror takes.
        let open = try await round.rows.read { [head = round.head] rows in
            try head.erasures.filter {
                try rows.find(Erasure.self, Erasure.id(head.environment, $0))?.state != .certified
            }
        }
        let done = planned.orders.map(\.id).filter { memory.protection.ordersSeenAt[$0] != nil }
        try await round.write { head in
            head.erasures = (open.filter { !done.contains($0) } + done).suffix(400)
            if planned.isReplay { head.custody[owes: .replay] = false }
        }
        if !planned.confirmed.isEmpty, round.head.custody.awaitsUploads == nil {
            try await confirm(planned.confirmed, remains)
        }
        memory.protection.erasure = nil
        throw RoundEnd.unfinished
    }

    private func confirm(_ ids: Set<String>, _ remains: Remains?) async throws {
        let strays = try await round.strayNames()
        let schema = try await round.table()?.metadata.schema
        for id in ids.sorted() {
            let unreadCount = memory.protection.erasure?.unreadCounts[id] ?? 0
            let order = memory.protection.erasure?.orders.first { $0.id == id }
            let namesColumn = schema.flatMap { order?.namesColumn(of: $0) } ?? false
            try await brokers.confirm(
                .init(id, by: round.head, unreadCount: unreadCount, strays: strays, namesColumn: namesColumn, remains))
        }
        // The brokers name them for the orders that begin from now on.
        try await round.announce(strays: strays)
    }

    /// Withholds the table for every order that it lacks.
    ///
    /// - Returns: Nil if no pass is due.
    private func plan() async throws -> ErasurePass? {
        let (name, isReplay) = (round.head.copyName, round.head.custody[owes: .replay])
        var request = Admin.ErasureOrdersRequest(of: name)
        request.readsArchive = isReplay
        let answer = try await brokers.erasureOrders(request)
        let history = answer.history.filter { $0.topicID == round.topic.topicID }
        let (waiting, known) = (answer.awaitingIDs, memory.protection.ordersSeenAt)
        memory.protection.ordersSeenAt = Dictionary(waiting.map { ($0, known[$0] ?? round.now) }) { $1 }
        let running = history.filter(\.isRunning).map(\.id).filter(waiting.contains)
        let lacking = waiting.filter { running.contains($0) || !round.head.erasures.contains($0) }
        memory.protection.isErasureDelayed = running.contains {
            round.head.outsideFile == nil || round.now - (known[$0] ?? round.now) > Self.patience
        }
        try await round.write { head in
            // An earlier release has served the table before the brokers were done.
            head.erasures.removeAll(where: running.contains)
            head.custody[owes: .erasure] = !lacking.isEmpty
            head.custody.tallies = head.custody.tallies.filter { waiting.contains($0.key) }
        }
        // No order can be confirmed while files may arrive, so only those that withhold the table need a pass.
        let due = round.head.custody.awaitsUploads == nil ? waiting : lacking
        let finished = Set(due).subtracting(running)
        // An order that withholds the table waits for its own pass, since the topic may still have its records.
        let replayed = isReplay ? history.map(\.id).filter { !lacking.contains($0) } : []
        var wanted = finished.union(replayed)
        guard !wanted.isEmpty || isReplay else { return nil }
        var pass = ErasurePass(confirmed: finished, isReplay: isReplay)
        while !wanted.isEmpty {
            let texts = try await brokers.erasureOrders(.init(of: name, wanting: wanted.sorted())).orders
            let orders = try texts.map { try TableOrder($0, for: round.topic.topicID) }
            guard !orders.isEmpty else {
                let reason =
                    "The cluster has lost the subjects of an erasure that the table may lack. Rebuild the table."
                throw TablePause(cause: "erasure", reason: reason, details: "\(wanted.sorted())", mayPass: true)
            }
            pass.orders += orders
            wanted.subtract(orders.map(\.id))
        }
        for order in finished.isEmpty || isReplay ? [] : try await brokers.erasures(finished.sorted()) {
            let isFound = order.findings.contains { $0.topic == round.topic.name && !$0.found.isEmpty }
            if order.tracksSubjects, !isFound { pass.fruitless.insert(order.id) }
        }
        return pass
    }

    /// A mask may have changed the keys of rows, so that only their hashes tell which rows have an erased key.
    private func notingKeys(for pass: ErasurePass) async throws -> ErasurePass {
        guard round.head.custody.wasMasked, !pass.hasNotedKeys, pass.orders.contains(where: \.hasErasedKeys) else {
            return pass
        }
        var pass = pass
        try await round.pass("erased keys", for: "\(pass.orders.map(\.id))") { _, copy, table in
            let lost = try await round.positions().lost
            try await round.scan(copy, of: table, columns: RowLayout(table.metadata.schema).ids(with: [.keyHash])) {
                row in
                guard lost.range(ofGeneration: row.generation, partition: row.partition, offset: row.offset) == nil
                else { return }
                for place in pass.orders.indices { pass.orders[place].noteKey(of: row) }
            }
            memory.protection.erasure = pass
            return []
        }
        pass.hasNotedKeys = true
        memory.protection.erasure = pass
        return pass
    }

    private func erase(_ pass: ErasurePass) async throws {
        if let error = round.topic.partitions.lazy.compactMap(\.error).first { throw error }
        let (custody, registry) = (round.head.custody, round.masking.registry ?? RegistryImage())
        let secret = try await TableIdentity(round).storedSecret()
        let groups = Dictionary(grouping: pass.orders, by: \.reading).values.sorted { $0[0].id < $1[0].id }.map {
            (sieve: $0[0].sieve(registry, masked: custody.maskedRows, secret: secret), orders: $0)
        }
        // In a compacted topic, a missing record may be anybody's.
        let kept =
            custody.wasCompacted
            ? [] : round.topic.partitions.map { $0.logStartOffset..<max($0.logStartOffset, $0.logEndOffset) }
        try await round.pass("erasure", for: "\(pass.orders.map(\.id))") { file, copy, table in
            let layout = RowLayout(table.metadata.schema)
            var positions = try await round.positions()
            // Both have the rows' timestamps.
            var erased: [RowRange: Timestamp] = [:]
            var asked: [RowRange: Timestamp] = [:]
            var askers: Set<String> = []
            var (tallies, unreadCounts, errorCount) = (round.head.custody.tallies, [String: Int64](), 0)
            try await round.scan(copy, of: table, columns: Set(groups.flatMap { $0.sieve.columns(in: layout) })) {
                row in
                errorCount += row.hasError ? 1 : 0
                let (partition, offset) = (row.partition, row.offset)
                let place = RowRange(
                    partition: partition, offsets: offset.rawValue...offset.rawValue, generation: row.generation)
                let isInTopic =
                    kept.indices.contains(partition) && kept[partition].contains(offset)
                    && positions.loss(of: row) == nil
                for (sieve, orders) in groups {
                    let reading = sieve.read(row)
                    for order in orders {
                        let isReplay = memory.protection.ordersSeenAt[order.id] == nil
                        switch order.decide(row, reading, lost: positions.lost, isReplay: isReplay) {
                        case .keep: break
                        case .erase(let subjects):
                            erased[place] = row.timestamp
                            tallies[order.id, default: .init()].found.formUnion(SubjectSet(subjects))
                            tallies[order.id]?.erasedCount += 1
                        case .askTopic where !isInTopic:
                            unreadCounts[order.id, default: 0] += 1
                        case .askTopic:
                            guard !pass.fruitless.contains(order.id) else { break }
                            asked[place] = row.timestamp
                            askers.insert(order.id)
                        }
                    }
                }
            }
            for (partition, rows) in Dictionary(grouping: asked.keys, by: \.partition).sorted(by: { $0.key < $1.key }) {
                let present = try await round.offsets(among: rows.map(\.offsets.lowerBound), of: partition)
                let gone = rows.filter { present[$0.offsets.lowerBound] == nil && erased[$0] == nil }
                for row in gone { erased[row] = asked[row] }
                for id in askers { tallies[id, default: .init()].erasedCount += Int64(gone.count) }
            }
            for (row, time) in erased {
                positions.noteErased(Offset(row.offsets.lowerBound), of: row.partition, at: time)
            }
            let rows = Array(erased.keys)
            var files: [DataFile] = []
            if !rows.isEmpty {
                let rest = try await round.rewrite(copy, of: file.day, in: table, dropping: rows)
                files = try await round.replace(
                    file, errorCount: errorCount, with: rest, warrant: .erasure, positions: positions
                ) {
                    head in
                    head.custody.tallies = tallies.filter { memory.protection.ordersSeenAt[$0.key] != nil }
                }
            }
            memory.protection.erasure?.unreadCounts.merge(unreadCounts, uniquingKeysWith: +)
            return files
        }
    }
}

extension SourceBrokers {
    /// An order that no longer waits for the table needs no answer.
    func confirm(_ request: Admin.ErasureConfirmRequest) async throws {
        do throws(RPCError) { try await confirmErasure(request) } catch {
            guard error.code == .notFound else { throw error }
        }
    }
}

extension TableRound {
    /// The timestamps of those of these records that the topic has.
    func offsets(among wanted: [Int64], of index: Int) async throws -> [Int64: Timestamp] {
        var present: [Int64: Timestamp] = [:]
        try await read(wanted, of: index) { present[$0.offset.rawValue] = $0.timestamp }
        return present
    }

    /// Visits those of these records that the topic has.
    func read(_ wanted: [Int64], of index: Int, _ visit: (Record) -> Void) async throws {
        let all = Set(wanted)
        var rest = wanted.sorted()[...]
        while let first = rest.first {
            let next = try await source.read(topic, partition: index, at: Offset(first)) { record, _ in
                if all.contains(record.offset.rawValue) { visit(record) }
            }
            rest = rest.drop { $0 < next.rawValue }
        }
    }
}
