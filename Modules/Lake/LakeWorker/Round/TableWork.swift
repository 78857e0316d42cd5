// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import LakeRows
internal import LakeTail
internal import NodeRuntime
internal import Primitives
internal import Synchronization
internal import Tenancy
internal import WireProtocol

/// One round of one table from its beginning to its end, whatever goes wrong.
struct TableWork: Sendable {
    /// Nil if the worker has nothing more to do with the table.
    typealias Next = Schedule.Due?

    private static let retryDelayMax = Duration.seconds(15)
    /// A fault that may pass shows in the head when it has lasted this long.
    private static let tolerance = Duration.seconds(3)

    let uuid: String
    let memory: TableMemory
    /// Nil for an environment that the worker's settings lack.
    let source: SourceCluster?
    let rows: WorkerRows
    let tools: WorkerTools
    /// Why the worker must not use the lake now.
    let hindrance: TablePause?

    private var heads: HeadWriter { HeadWriter(rows: rows, tools: tools, memory: memory) }

    /// - Parameter isKept: False if the table has gone to another worker.
    func run(isKept: Bool) async -> Next {
        let began = tools.now
        do {
            let (head, entry) = try await rows.read { [uuid] rows -> (LakeHead?, LakeEntry?) in
                guard let head = try rows.find(LakeHead.self, uuid) else { return (nil, nil) }
                return (head, try rows.lake.entry(OwnedTopic.id(head.environment, head.topic)))
            }
            // The brokers may have been rolled back under a running worker.
            if head?.metadataFile != memory.head?.metadataFile { memory.protection.isFolderChecked = false }
            memory.head = head
            if head?.quietRun != tools.run || head?.state != .current { memory.quiet = nil }
            guard var head else { return nil }
            guard isKept else {
                head.quietRun = nil
                if memory.quiet != nil { _ = try await heads.write(head) }
                return nil
            }
            // The other installation may commit, or publish its own versions, before this one claims the lake.
            if hindrance == .rival {
                memory.protection.isFolderChecked = false
                memory.upkeep = UpkeepMemory(tools)
            }
            if let hindrance { throw hindrance }
            guard head.state != .dropped else { return try await dispose(of: head) }
            guard let entry, entry.head.id == uuid else {
                throw TablePause(cause: "topic", reason: "The portal does not know the table's topic.", mayPass: true)
            }
            return try await keep(entry)
        } catch let end as RoundEnd {
            memory.cache.writer = nil
            guard end == .overtaken else { return .init(inBackground: tools.now) }
            tools.counters.withLock { $0.failedRoundCount += 1 }
            // The pause grows with the rounds, so that the other worker can finish work that takes several writes.
            let longest = max(.milliseconds(500), min((tools.now - began) * 2, Self.retryDelayMax))
            let share = 0.1 + 0.9 * tools.runtime.randomFraction()
            return .init(promptly: tools.now + longest * share)
        } catch {
            if !Task.isCancelled { await stop(for: TablePause(error), since: began) }
            return .init(
                inBackground: memory.retries.backOff(at: tools.now, atMost: min(Self.retryDelayMax, tools.lease)))
        }
    }

    private func keep(_ entry: LakeEntry) async throws -> Next {
        guard let source else {
            throw TablePause(cause: "source", reason: "The lake worker's settings lack the table's environment.")
        }
        if let outage = source.outage.withLock({ $0 }) { throw outage }
        let began = tools.wallClock
        let topic = try await source.brokers.describeTopics([entry.table.topic]).first ?? .init()
        if let error = topic.error, error.code != .notFound { throw error }
        let round = TableRound(
            entry, topic: topic, began: began, from: source, memory: memory, rows: rows, tools: tools)
        do {
            var steps = RoundSteps(round)
            let next = try await steps.run()
            memory.outline = SourceCluster.outline(of: topic, registryPosition: memory.reading.registryPosition)
            await round.close()
            return next
        } catch {
            await round.close()
            if !(error is RoundEnd) { await round.withdrawIfStopped() }
            throw error
        }
    }

    /// Deletes a dropped table's folder at once, and again after each lease until no file can arrive. It does so at
    /// least twice, because a worker that has not heard of the drop may put the table back into an outside catalog.
    private func dispose(of head: LakeHead) async throws -> Next {
        guard tools.store.mayDelete || head.custody.isForeign else { throw TablePause.unclaimed }
        let isLast = memory.disposedAt.map { $0 + tools.lease <= tools.now } ?? false
        memory.cache.shrink()
        let isGone = try await TableProtection.dispose(of: head, in: source, rows: rows, tools: tools)
        guard isLast, isGone else {
            memory.disposedAt = memory.disposedAt ?? tools.now
            return .init(inBackground: tools.now + tools.lease)
        }
        try await rows.change { [tools] draft in
            try draft.changeUploads(to: head.id, tools) { $0 = LakeUploads(id: head.id) }
            if let attempts = try draft.find(CommitAttempts.self, head.id) { draft.delete(attempts) }
            if let demand = try draft.find(CommitDemand.self, head.id) { draft.delete(demand) }
            draft.delete(head)
        }
        return nil
    }

    private func stop(for pause: TablePause, since began: Instant) async {
        let since = memory.retries.failingSince ?? began
        memory.retries.failingSince = since
        memory.cache.writer = nil
        memory.reading.dueAt = nil
        tools.parquet.reset()
        tools.counters.withLock { $0.failedRoundCount += 1 }
        guard !pause.mayPass || tools.now - since >= Self.tolerance else { return }
        let name = memory.head.map { "of topic \($0.topic)" } ?? uuid
        tools.log.warning("the table \(name) has stopped: \(pause)", limitedBy: "lake")
        guard var head = memory.head else { return }
        if head.state != .dropped { head.state = .stopped }
        (head.cause, head.reason, head.worker) = (pause.cause, pause.reason, tools.id)
        // The next attempt fails in the same way, and writes it then.
        if head != memory.head { _ = try? await heads.write(head) }
    }
}
