// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
package import Primitives
internal import RecordBatch
package import Tenancy

/// One worker's input partitions of one revision of a derived topic, and their exactly-once commits.
///
/// Each input partition has a transactional id. Any worker may claim it at any time, which fences the previous one. A
/// claim ends with the first error, because only the next claim can tell whether the transaction was committed. All
/// partitions of an aggregate share one id and one transaction.
///
/// A partition that fails does not hold up the others: see `takeFailure`. Calls must not overlap.
/// - SeeAlso: docs/contributing/decisions/0067-derived-topics.md
package actor DerivedPartitions {
    private struct Claim {
        var writer: ApplicationCalls.Writer
        /// The group's committed offset, for as long as `writer` is not fenced.
        let position: ReadPosition
        let retried: RunOffset.Retried?
        var unread: PartitionSlice?

        /// The claim once `output` is committed.
        func advanced(by output: PartitionOutput) -> Claim {
            // Output from any other position would repeat or skip records.
            let start = output.retried == nil ? unread?.start : output.next
            precondition(start == position, "a partition is at \(position), and commits from \(start as Any)")
            return Claim(
                writer: writer, position: output.next, retried: output.retried ?? retried,
                unread: unread?.remainder(after: output.next))
        }
    }

    private struct Transaction {
        let writer: ApplicationCalls.Writer
        let offsets: [TopicPartition: RunOffset]
        let batches: [TopicPartition: [BatchBuilder]]
    }

    private let derived: DerivedTopic
    private let rows: WorkerRows
    private var claims: [Int32: Claim] = [:]
    /// By input. The first partitions of a fetch get its bytes, so they take turns.
    private var fetchCounts: [Int: Int] = [:]
    private var failure: (any Error)?

    package init(of derived: DerivedTopic, rows: any PortalRows, runtime: any WorkerRuntime) {
        self.derived = derived
        self.rows = WorkerRows(port: rows, runtime: runtime)
    }

    /// The committed offsets of the claimed partitions.
    var offsets: [Int32: Offset] { claims.mapValues(\.position.offset) }

    var positions: [Int32: ReadPosition] { claims.mapValues(\.position) }

    /// The same with their metadata.
    var committed: [Int32: RunOffset] {
        claims.mapValues { RunOffset($0.position, run: derived.run, retried: $0.retried) }
    }

    var unreadByteCount: Int { claims.values.flatMap { $0.unread?.batches ?? [] }.reduce(0) { $0 + $1.bytes.count } }

    /// The first error of a single partition since the last call.
    package func takeFailure() -> (any Error)? { failure.take() }

    package func release() { claims = [:] }

    func dropUnread() { for index in claims.keys { claims[index]?.unread = nil } }

    // MARK: Claiming

    /// Gives up all other partitions, and takes over those that it lacks. That also renews their offsets' retention.
    package func claim(_ indices: [Int32], through calls: ApplicationCalls) async throws {
        let wanted = Set(indices)
        claims = claims.filter { wanted.contains($0.key) }
        let ids = wanted.subtracting(claims.keys).map { ($0, derived.transactionalID(ofPartition: $0)) }
        let writers = await attempt(on: Dictionary(uniqueKeysWithValues: ids)) { try await calls.takeOver($1) }
        guard !writers.isEmpty else { return }
        // The revision is checked after the fencing. Otherwise a worker that has stalled in between could fence the
        // worker of the next revision, and continue with the old query.
        let status = try await rows.changeStatus(of: derived) { _ in }
        let begun = Set(status.begunPartitions)
        let new = await attempt(on: writers) { index, writer in
            let found = try await calls.committedOffset(of: self.input(index), in: self.derived.group)
            let position = try await self.resumption(
                of: index, from: found, hasBegun: begun.contains(index), through: calls)
            let offset = RunOffset(position, run: self.derived.run, retried: found?.retried)
            try await calls.add([self.input(index): offset], in: self.derived.group, as: writer)
            let next = try await calls.end(as: writer, committing: true)
            return Claim(writer: next, position: position, retried: found?.retried)
        }
        if !begun.isSuperset(of: new.keys) || status.openLoss != nil {
            try await rows.changeStatus(of: derived) {
                $0.begunPartitions = Set($0.begunPartitions + new.keys).sorted()
                $0.forgetGaps(besides: new.mapValues(\.position.offset))
            }
        }
        claims.merge(new) { $1 }
    }

    /// Takes over all partitions of an aggregate. The offsets of its group only show its progress.
    ///
    /// - Parameter restore: Called once no other worker can commit. It gives the checkpoint to continue from.
    func claimAll(
        _ indices: [Int32], through calls: ApplicationCalls,
        resuming restore: @Sendable (DerivedStatus) async throws -> GroupCheckpoint
    ) async throws -> GroupCheckpoint {
        claims = [:]
        let writer = try await calls.takeOver(derived.transactionalID(ofPartition: 0))
        // As in `claim`, the revision is checked after the fencing.
        let status = try await rows.changeStatus(of: derived) { _ in }
        let checkpoint: GroupCheckpoint
        do { checkpoint = try await restore(status) } catch let trouble as DerivedTrouble where trouble.kind == .query {
            // A worker that was fenced meanwhile may have read half of its successor's transaction. Then this fails.
            _ = try await calls.end(as: writer, committing: false)
            throw trouble
        }
        // A broker may not have heard of a new partition yet. Without its position, it would be counted again.
        var positions = checkpoint.positions
        for index in indices where positions[index] == nil {
            positions[index] = try await start(of: index, through: calls)
        }
        try await calls.add(offsets(at: positions), in: derived.group, as: writer)
        let next = try await calls.end(as: writer, committing: true)
        if status.openLoss != nil {
            try await rows.changeStatus(of: derived) { [positions] in
                $0.forgetGaps(besides: positions.mapValues(\.offset))
            }
        }
        claims = positions.mapValues { Claim(writer: next, position: $0, retried: nil) }
        return checkpoint
    }

    private nonisolated func resumption(
        of index: Int32, from committed: RunOffset?, hasBegun: Bool, through calls: ApplicationCalls
    ) async throws -> ReadPosition {
        switch RunOffset.resumption(from: committed, in: derived.run, hasBegun: hasBegun) {
        case .at(let position): return position
        case .unknown: throw DerivedTrouble.lostOffsets(of: derived)
        case .atStartOfRun: return try await start(of: index, through: calls)
        }
    }

    private nonisolated func start(of index: Int32, through calls: ApplicationCalls) async throws -> ReadPosition {
        // The first fetch then reports the records that were deleted since the team has started the run.
        if derived.definition.aggregate != nil {
            return ReadPosition(offset: Offset(derived.firstOffsets?[Int(index)] ?? 0), epoch: .none)
        }
        // Negative times have meanings of their own in ListOffsets.
        let place = derived.start.map { OffsetPlace.at(max($0, Timestamp(0))) } ?? .earliest
        return ReadPosition(offset: try await calls.offset(at: place, of: input(index)), epoch: .none)
    }

    // MARK: Reading

    /// What the last commit has left of the claimed ones among these partitions, or else a new fetch from them.
    ///
    /// - Parameter ends: As for `SliceFetch`. A partition without one is fetched once. An aggregate gets no batch
    ///   beyond them, so that none of its inputs gets ahead of the others.
    package func read(
        _ indices: [Int32], until ends: [Int32: Offset] = [:], byteCountMax: Int, through calls: ApplicationCalls
    ) async throws -> [PartitionSlice] {
        let inputs = Dictionary(grouping: indices) { InputPartition(index: $0).input }
        for (place, own) in inputs.sorted(by: { $0.key < $1.key }) where own.allSatisfy({ claims[$0]?.unread == nil }) {
            try await fetch(own, ofInput: place, until: ends, byteCountMax: byteCountMax / inputs.count, through: calls)
        }
        return indices.compactMap { claims[$0]?.unread }
    }

    private func fetch(
        _ indices: [Int32], ofInput place: Int, until ends: [Int32: Offset], byteCountMax: Int,
        through calls: ApplicationCalls
    ) async throws {
        let positions = indices.compactMap { index in claims[index].map { (input(index), $0.position) } }
        guard !positions.isEmpty else { return }
        fetchCounts[place, default: 0] += 1
        let first = fetchCounts[place, default: 0] % positions.count
        let topic = derived.definition.inputs[place].topicID
        let ownEnds = indices.compactMap { index in ends[index].map { (InputPartition(index: index).partition, $0) } }
        let answers = await SliceFetch.continuations(
            of: Array(positions[first...] + positions[..<first]), until: Dictionary(ownEnds) { $1 },
            byteCountMax: byteCountMax
        ) { await calls.brokers.continuations(of: $0, in: topic, byteCountMax: $1) }
        for (partition, position) in positions {
            guard let answer = answers[partition] else { continue }
            let index = InputPartition(partition.partition.rawValue, ofInput: place).index
            var slice = try await slice(of: index, from: position, in: answer, through: calls)
            if derived.definition.aggregate != nil, let end = ends[index] { slice = slice?.ending(at: end) }
            claims[index]?.unread = slice
        }
    }

    private func slice(
        of index: Int32, from start: ReadPosition, in answer: Continuation, through calls: ApplicationCalls
    )
        async throws -> PartitionSlice?
    {
        let end: ReadPosition
        switch answer {
        case .batches(let batches, let next):
            return next == start ? nil : PartitionSlice(index: index, start: start, batches: batches, end: next)
        case .diverged(let shared):
            end = ReadPosition(offset: min(shared.offset, start.offset), epoch: shared.epoch)
        case .refused(let error) where error.reason == .refused("OFFSET_OUT_OF_RANGE"):
            let earliest = try await calls.offset(at: .earliest, of: input(index))
            let latest = try await calls.offset(at: .latest, of: input(index))
            end = ReadPosition(offset: max(earliest, min(start.offset, latest)), epoch: .none)
        case .refused(let error):
            failure = failure ?? error
            return nil
        }
        guard end.offset != start.offset else {
            return PartitionSlice(index: index, start: start, batches: [], end: end)
        }
        // A worker that was fenced without noticing has an old position, and would report a loss where there is none.
        guard try await calls.committedOffset(of: input(index), in: derived.group)?.position == start else {
            claims = claims.filter { derived.claim(ofPartition: $0.key) != derived.claim(ofPartition: index) }
            return nil
        }
        let topic = derived.definition.inputs.count > 1 ? input(index).topic : nil
        let jump = DerivedStatus.Jump(partition: index, of: topic, from: start.offset, to: end.offset)
        guard try await rows.changeStatus(of: derived, { $0.meet(jump) }).allows(jump) else {
            failure = DerivedTrouble(.obstacle, jump.warning)
            return nil
        }
        return PartitionSlice(index: index, start: start, batches: [], end: end)
    }

    // MARK: Committing

    /// Commits each partition's output together with its offset.
    ///
    /// - Parameter confirm: Called before the first record is written and after the last. If it throws, all is aborted.
    /// - Returns: The partitions whose commit is certain.
    @discardableResult
    package func commit(
        _ outputs: [Int32: PartitionOutput], through calls: ApplicationCalls,
        if confirm: @Sendable () async throws -> Void
    ) async throws -> [Int32] {
        var advanced: [Int32: Claim] = [:]
        var open: [Int32: Transaction] = [:]
        for (index, output) in outputs {
            guard let claim = claims.removeValue(forKey: index) else { preconditionFailure("\(index) is not claimed") }
            let next = claim.advanced(by: output)
            let offset = RunOffset(next.position, run: derived.run, retried: next.retried)
            advanced[index] = next
            open[index] = Transaction(writer: claim.writer, offsets: [input(index): offset], batches: output.batches)
        }
        let writers = try await commit(open, through: calls, if: confirm)
        for (index, writer) in writers {
            claims[index] = advanced[index]
            claims[index]?.writer = writer
        }
        return writers.keys.sorted()
    }

    /// Commits the outputs of an aggregate's partitions, its further batches and all its offsets in one transaction.
    func commitAll(
        _ outputs: [Int32: PartitionOutput], with batches: [TopicPartition: [BatchBuilder]],
        through calls: ApplicationCalls, if confirm: @Sendable () async throws -> Void
    ) async throws {
        var advanced = exchange(&claims, with: [:])
        guard let writer = advanced.values.first?.writer else { throw RoundEnd.overtaken }
        var batches = batches
        for (index, output) in outputs.sorted(by: { $0.key < $1.key }) {
            advanced[index] = advanced[index]?.advanced(by: output)
            batches.merge(output.batches) { $0 + $1 }
        }
        let transaction = Transaction(
            writer: writer, offsets: offsets(at: advanced.mapValues(\.position)), batches: batches)
        guard let next = try await commit([0: transaction], through: calls, if: confirm)[0] else {
            throw failure.take() ?? RoundEnd.overtaken
        }
        claims = advanced
        for index in advanced.keys { claims[index]?.writer = next }
    }

    /// The offsets come first, which opens a transaction. So however long a worker stalls after `confirm`, it can write
    /// only while that transaction lasts, and an erasure waits for its end (`ErasureBarrier`).
    ///
    /// - Returns: For each transaction whose commit is certain, the writer of the next.
    private func commit(
        _ open: [Int32: Transaction], through calls: ApplicationCalls, if confirm: @Sendable () async throws -> Void
    ) async throws -> [Int32: ApplicationCalls.Writer] {
        let begun = try await advance(open, through: calls, if: confirm) { [group = derived.group] in
            try await calls.add($0.offsets, in: group, as: $0.writer)
        }
        let written = try await advance(begun, through: calls, if: confirm) { transaction in
            let produced = await Attempts(on: transaction.batches) {
                try await calls.produce($1, to: $0, as: transaction.writer)
            }
            if let error = produced.error { throw error }
        }
        return await attempt(on: written) { try await calls.end(as: $1.writer, committing: true) }
    }

    /// Takes one step in each transaction, and then calls `confirm`.
    ///
    /// - Returns: The transactions that are still open.
    private func advance(
        _ open: [Int32: Transaction], through calls: ApplicationCalls, if confirm: @Sendable () async throws -> Void,
        by step: @escaping @Sendable (Transaction) async throws -> Void
    ) async throws -> [Int32: Transaction] {
        let advanced = await attempt(on: open) { _, transaction in
            do { try await step(transaction) } catch {
                // This only spares readers a wait. The next claim or the transaction's timeout would abort it too.
                _ = try? await calls.end(as: transaction.writer, committing: false)
                throw error
            }
            return transaction
        }
        do { try await confirm() } catch {
            _ = await attempt(on: advanced) { try await calls.end(as: $1.writer, committing: false) }
            throw error
        }
        return advanced
    }

    private func offsets(at positions: [Int32: ReadPosition]) -> [TopicPartition: RunOffset] {
        Dictionary(uniqueKeysWithValues: positions.map { (input($0), RunOffset($1, run: derived.run)) })
    }

    private func attempt<Input: Sendable, Value: Sendable>(
        on inputs: [Int32: Input], _ step: @escaping @Sendable (Int32, Input) async throws -> Value
    ) async -> [Int32: Value] {
        let attempts = await Attempts(on: inputs, step)
        failure = failure ?? attempts.error
        return attempts.values
    }

    private nonisolated func input(_ index: Int32) -> TopicPartition {
        let own = InputPartition(index: index)
        return TopicPartition(
            topic: derived.definition.inputs[own.input].topic, partition: PartitionIndex(own.partition))
    }
}

extension WorkerRows {
    /// Decides on the latest rows even if nothing changes.
    ///
    /// - Throws: `RoundEnd.overtaken` if `derived` is not the present revision.
    @discardableResult
    func changeStatus(of derived: DerivedTopic, _ body: @escaping @Sendable (inout DerivedStatus) -> Void) async throws
        -> DerivedStatus
    {
        guard let status = try await change({ try $0.derived.changeStatus(of: derived, body) }) else {
            throw RoundEnd.overtaken
        }
        return status
    }
}
