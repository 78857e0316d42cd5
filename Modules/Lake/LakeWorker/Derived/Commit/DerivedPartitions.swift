// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
package import Primitives
internal import RecordBatch
package import Tenancy

/// One worker's input partitions of one revision of a derived topic, and their exactly-once commits.
///
/// Each input partition has a transactional id. Any worker may claim it at any time, which fences the previous one. A
/// claim ends with the first error, because only the next claim can tell whether the transaction was committed.
///
/// A partition that fails does not hold up the others: see `takeFailure`. Calls must not overlap.
/// - SeeAlso: docs/contributing/decisions/0067-derived-topics.md
package actor DerivedPartitions {
    private struct Claim {
        let writer: ApplicationCalls.Writer
        /// The group's committed offset, for as long as `writer` is not fenced.
        let position: ReadPosition
        let retried: RunOffset.Retried?
        var unread: PartitionSlice?
    }

    private typealias Work = (claim: Claim, output: PartitionOutput)

    private let derived: DerivedTopic
    private let rows: WorkerRows
    private var claims: [Int32: Claim] = [:]
    /// The first partitions of a fetch get its bytes, so they take turns.
    private var fetchCount = 0
    private var failure: (any Error)?

    package init(of derived: DerivedTopic, rows: any PortalRows, runtime: any WorkerRuntime) {
        self.derived = derived
        self.rows = WorkerRows(port: rows, runtime: runtime)
    }

    /// The committed offsets of the claimed partitions.
    var offsets: [Int32: Offset] { claims.mapValues(\.position.offset) }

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
            try await self.add(position, retried: found?.retried, of: index, as: writer, through: calls)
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

    private nonisolated func resumption(
        of index: Int32, from committed: RunOffset?, hasBegun: Bool, through calls: ApplicationCalls
    ) async throws -> ReadPosition {
        switch RunOffset.resumption(from: committed, in: derived.run, hasBegun: hasBegun) {
        case .at(let position): return position
        case .unknown: throw DerivedTrouble.lostOffsets(of: derived)
        case .atStartOfRun:
            // Negative times have meanings of their own in ListOffsets.
            let place = derived.start.map { OffsetPlace.at(max($0, Timestamp(0))) } ?? .earliest
            return ReadPosition(offset: try await calls.offset(at: place, of: input(index)), epoch: .none)
        }
    }

    // MARK: Reading

    /// What the last commit has left of the claimed ones among these partitions, or else a new fetch from them.
    ///
    /// - Parameter ends: As for `SliceFetch`. A partition without one is fetched once.
    package func read(
        _ indices: [Int32], until ends: [Int32: Offset] = [:], byteCountMax: Int, through calls: ApplicationCalls
    ) async throws -> [PartitionSlice] {
        let unread = indices.compactMap { claims[$0]?.unread }
        let positions = indices.compactMap { index in claims[index].map { (input(index), $0.position) } }
        guard unread.isEmpty, !positions.isEmpty else { return unread }
        fetchCount += 1
        let first = fetchCount % positions.count
        let topic = derived.definition.input.topicID
        let answers = await SliceFetch.continuations(
            of: Array(positions[first...] + positions[..<first]), until: ends, byteCountMax: byteCountMax
        ) { await calls.brokers.continuations(of: $0, in: topic, byteCountMax: $1) }
        for (partition, position) in positions {
            guard let answer = answers[partition] else { continue }
            let index = partition.partition.rawValue
            let slice = try await slice(of: index, from: position, in: answer, through: calls)
            claims[index]?.unread = slice
        }
        return indices.compactMap { claims[$0]?.unread }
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
            claims[index] = nil
            return nil
        }
        let jump = DerivedStatus.Jump(partition: index, from: start.offset, to: end.offset)
        guard try await rows.changeStatus(of: derived, { $0.meet(jump) }).allows(jump) else {
            failure = DerivedTrouble(.obstacle, jump.warning)
            return nil
        }
        return PartitionSlice(index: index, start: start, batches: [], end: end)
    }

    // MARK: Committing

    /// Commits each partition's output together with its offset.
    ///
    /// The offset comes first, which opens the transaction. So however long a worker stalls after `confirm`, it can
    /// write only while that transaction lasts, and an erasure waits for its end (`ErasureBarrier`).
    /// - Parameter confirm: Called before the first record is written and after the last. If it throws, all is aborted.
    /// - Returns: The partitions whose commit is certain.
    @discardableResult
    package func commit(
        _ outputs: [Int32: PartitionOutput], through calls: ApplicationCalls,
        if confirm: @Sendable () async throws -> Void
    ) async throws -> [Int32] {
        var open: [Int32: Work] = [:]
        for (index, output) in outputs {
            guard let claim = claims.removeValue(forKey: index) else { preconditionFailure("\(index) is not claimed") }
            // Output from any other position would repeat or skip records.
            let start = output.retried == nil ? claim.unread?.start : output.next
            precondition(start == claim.position, "\(index) is at \(claim.position), and commits from \(start as Any)")
            open[index] = (claim, output)
        }
        let begun = try await advance(open, through: calls, if: confirm) { index, work in
            let retried = work.output.retried ?? work.claim.retried
            try await self.add(work.output.next, retried: retried, of: index, as: work.claim.writer, through: calls)
        }
        let written = try await advance(begun, through: calls, if: confirm) { _, work in
            let writer = work.claim.writer
            let produced = await Attempts(on: work.output.batches) { try await calls.produce($1, to: $0, as: writer) }
            if let error = produced.error { throw error }
        }
        let committed = await attempt(on: written) { _, work in
            let writer = try await calls.end(as: work.claim.writer, committing: true)
            let next = work.output.next
            return Claim(
                writer: writer, position: next, retried: work.output.retried ?? work.claim.retried,
                unread: work.claim.unread?.remainder(after: next))
        }
        claims.merge(committed) { $1 }
        return committed.keys.sorted()
    }

    /// Takes one step in each transaction, and then calls `confirm`.
    ///
    /// - Returns: The transactions that are still open.
    private func advance(
        _ open: [Int32: Work], through calls: ApplicationCalls, if confirm: @Sendable () async throws -> Void,
        by step: @escaping @Sendable (Int32, Work) async throws -> Void
    ) async throws -> [Int32: Work] {
        let advanced = await attempt(on: open) { index, work in
            do { try await step(index, work) } catch {
                // This only spares readers a wait. The next claim or the transaction's timeout would abort it too.
                _ = try? await calls.end(as: work.claim.writer, committing: false)
                throw error
            }
            return work
        }
        do { try await confirm() } catch {
            _ = await attempt(on: advanced) { try await calls.end(as: $1.claim.writer, committing: false) }
            throw error
        }
        return advanced
    }

    private nonisolated func add(
        _ position: ReadPosition, retried: RunOffset.Retried?, of index: Int32, as writer: ApplicationCalls.Writer,
        through calls: ApplicationCalls
    ) async throws {
        let offset = RunOffset(position, run: derived.run, retried: retried)
        try await calls.add(offset, of: input(index), in: derived.group, as: writer)
    }

    private func attempt<Input: Sendable, Value: Sendable>(
        on inputs: [Int32: Input], _ step: @escaping @Sendable (Int32, Input) async throws -> Value
    ) async -> [Int32: Value] {
        let attempts = await Attempts(on: inputs, step)
        failure = failure ?? attempts.error
        return attempts.values
    }

    private nonisolated func input(_ index: Int32) -> TopicPartition {
        TopicPartition(topic: derived.definition.input.topic, partition: PartitionIndex(index))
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
