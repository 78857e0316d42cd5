// SPDX-License-Identifier: Apache-2.0

public import AdminClient
internal import FoundationEssentials
public import MyelinClient
public import Primitives
internal import Synchronization
internal import TopicLog

/// Rows that several processes read, search and change: the newest record of each key in a compacted topic.
///
/// A record's key is `kind/id` and its value is a JSON object. Each process copies the topic into its own SQLite file
/// and reads from there. A change is decided on a snapshot of the rows and written as one batch, but only if the topic
/// still ends at that snapshot's offset; otherwise it is decided again. Changes are therefore serialized without locks,
/// even if a process dies.
/// - SeeAlso: docs/contributing/formats/tables.md
public final class Table: Sendable {
    /// The pause between two looks for a write whose response was lost.
    private static let lookMilliseconds = 500
    /// More changes than this cannot be written within their timeout, so further ones fail at once.
    private static let waitingCountMax = 10_000

    private let settings: TableSettings
    private let topic: InternalTopic
    private let admin: AdminClient
    private let index: TableIndex
    private let follower: TopicFollower
    private let writer: TopicWriter
    private let report: @Sendable (String) -> Void
    /// Why the last change could not be stored; nil once another one was.
    private let writeTrouble = Mutex<TableError?>(nil)

    /// Opens the index; `start` begins to follow the topic.
    ///
    /// - Parameters:
    ///   - admin: Creates the topic when the first row is written.
    ///   - find: Returns what identifies the topic's history, or nil if there is no topic. The index is built anew when
    ///     that changes. The default is the topic's id.
    ///   - report: Receives the reason why the topic cannot be read, once for each outage or new reason.
    public init(
        _ settings: TableSettings, client: MyelinClient, admin: AdminClient,
        find: (@Sendable () async throws -> TopicID?)? = nil, report: @escaping @Sendable (String) -> Void
    ) throws {
        guard let topic = InternalTopic(rawValue: settings.topic) else {
            preconditionFailure("\(settings.topic) is not an internal topic")
        }
        self.settings = settings
        self.topic = topic
        self.admin = admin
        self.report = report
        index = try TableIndex(settings)
        var following = FollowerSettings()
        following.needsTombstones = true
        following.requestMilliseconds = settings.changeMilliseconds
        following.pollMilliseconds = 2_000
        following.watchMilliseconds = settings.watchMilliseconds
        if settings.hearsOfMetadata { following.relyOnMetadataChanges() }
        follower = TopicFollower(
            topic, into: TableCopy(index, markMilliseconds: following.watchMilliseconds), client: client,
            settings: following, find: find ?? { try await admin.id(of: topic) })
        writer = TopicWriter(
            topic, client: client, appendMilliseconds: settings.changeMilliseconds,
            waitingCountMax: Self.waitingCountMax)
    }

    public func start() async {
        await follower.start { [report, topic] in
            report("topic \(topic.name) cannot be read: \(TableIndex.text(of: $0))")
        }
    }

    /// Waits until the index has first caught up with the topic, but does not insist on it.
    public func awaitFirstReading(withinMilliseconds milliseconds: Int64) async {
        try? await follower.reach(.zero, until: .now + .milliseconds(milliseconds))
    }

    public func close() async {
        await follower.close()
        await writer.close()
        do { try index.close() } catch { report("the index \(settings.indexPath) could not be closed: \(error)") }
    }

    // MARK: Reading

    /// Reads a snapshot of the rows. It includes this process's changes; those of others appear within milliseconds.
    ///
    /// Waits while the index is being built. A complete index is readable even while the topic is not.
    public func read<Value: Sendable>(
        _ body: @escaping @Sendable (TableRows) throws -> Value
    ) async throws -> Value {
        let deadline = ContinuousClock.now + .milliseconds(settings.changeMilliseconds)
        while true {
            do {
                if let value = try await index.read(body) { return value }
            } catch {
                guard TableIndex.isDamage(error), ContinuousClock.now < deadline else { throw error }
                await follower.rebuild()
            }
            try await reach(.zero, until: deadline)
        }
    }

    /// Waits until the index has everything that the topic held when this was called.
    public func catchUp() async throws {
        let deadline = ContinuousClock.now + .milliseconds(settings.changeMilliseconds)
        try await reach(try await end(), until: deadline)
    }

    /// Finds out now, rather than within `watchMilliseconds`, whether the topic was replaced.
    public func lookUp() async throws { try await follower.lookUp() }

    /// Makes the table look its topic up in the background.
    public func noteMetadataChange() async { await follower.noteMetadataChange() }

    /// Whether the last look-up has found that no row was ever written.
    public var lacksTopic: Bool {
        get async { await follower.lacksTopic }
    }

    /// Grows after the rows have changed, and costs one atomic load.
    public var changeCount: Int { follower.changeCount }

    /// Waits until `changeCount` differs from `count`, or until the time is up or the task is cancelled.
    public func awaitChange(after count: Int, withinMilliseconds milliseconds: Int64) async {
        try? await follower.awaitChange(after: count, until: .now + .milliseconds(milliseconds))
    }

    // MARK: Changing

    /// Runs `decide` on a snapshot of the rows and writes its change atomically.
    ///
    /// - Parameter decide: Returns the change to write and the caller's result. It is called again if another process
    ///   wrote first. An error that it throws is rethrown once the snapshot is known to have been current.
    /// - Throws: `TableError.unknownOutcome` when the change may have been written; after any other error it was not.
    public func change<Answer: Sendable>(
        _ decide: @escaping @Sendable (TableRows) throws -> (TableChange, Answer)
    ) async throws -> Answer {
        let deadline = ContinuousClock.now + .milliseconds(settings.changeMilliseconds)
        return try await writer.inTurn(orThrow: timedOut("too many changes are waiting") as any Error) {
            var lost: [LostWrite<Answer>] = []
            do {
                return try await change(decide, until: deadline, &lost)
            } catch {
                let error = lost.isEmpty ? error : TableError.unknownOutcome(topic: settings.topic)
                if let trouble = error as? TableError { writeTrouble.withLock { $0 = trouble } }
                throw error
            }
        }
    }

    /// Why the topic cannot be read now; nil if it can.
    public var readTrouble: String? {
        get async { await follower.trouble.map { "topic \(topic.name) cannot be read: \(TableIndex.text(of: $0))" } }
    }

    /// Why the topic cannot be read now, or why the last change could not be stored; nil if all is well.
    public var trouble: String? {
        get async {
            if let trouble = await readTrouble { return trouble }
            return writeTrouble.withLock { $0 }.map { "changes cannot be stored: \($0)" }
        }
    }

    /// Whether the last change could not be stored.
    public var needsProbe: Bool { writeTrouble.withLock { $0 != nil } }

    /// After a change that could not be stored, finds out whether one can be now, by deleting a row that never exists.
    public func probe() async throws {
        guard needsProbe else { return }
        try await change { _ in (TableChange([TableChange.Row(kind: "probe", id: "probe", document: nil)]), ()) }
    }

    /// A write whose response was lost. If it is stored at all, possibly later, it is stored at `position`.
    private struct LostWrite<Answer: Sendable> {
        let change: String
        let position: Offset
        let answer: Answer
    }

    private func change<Answer: Sendable>(
        _ decide: @escaping @Sendable (TableRows) throws -> (TableChange, Answer),
        until deadline: ContinuousClock.Instant,
        _ lost: inout [LostWrite<Answer>]
    ) async throws -> Answer {
        while true {
            try await reach(.zero, until: deadline)
            guard ContinuousClock.now < deadline else { throw timedOut("other processes kept changing the table") }
            guard let snapshot = try await self.snapshot(for: lost.map(\.change), decide) else { continue }
            if let stored = lost.first(where: { snapshot.known.contains($0.change) }) {
                lost = []
                return stored.answer
            }
            // Other records have taken these positions, so these writes can no longer succeed.
            lost.removeAll { $0.position < snapshot.position }
            guard case .success(let (change, answer)) = snapshot.value, !change.rows.isEmpty else {
                let end = try await end()
                if end > snapshot.position {
                    try await reach(end, until: deadline)
                } else if lost.isEmpty {
                    return try snapshot.value.get().1
                } else {
                    try await Task.sleep(for: .milliseconds(Self.lookMilliseconds))
                }
                continue
            }
            if await !hasTopic { try await admin.createStateTopic(topic) }
            let id = UUID().uuidString
            switch try await writer.append(change.records(in: topic, id: id), at: snapshot.position) {
            case .stored(let end):
                lost = []
                writeTrouble.withLock { $0 = nil }
                // The follower would find a new topic only at its next search.
                if await !hasTopic { try? await lookUp() }
                // The change is stored, so it succeeds even if it cannot be read back in time.
                try? await reach(end, until: deadline)
                return answer
            case .moved(let end): try await reach(end, until: deadline)
            case .unknown: lost.append(LostWrite(change: id, position: snapshot.position, answer: answer))
            }
        }
    }

    /// Runs `decide` on a snapshot of the rows; nil if the index must be built first.
    private func snapshot<Decision: Sendable>(
        for changes: [String], _ decide: @escaping @Sendable (TableRows) throws -> Decision
    ) async throws -> TableIndex.Snapshot<Result<Decision, any Error>>? {
        do {
            return try await index.snapshot(for: changes) { rows -> Result<Decision, any Error> in
                let decision = Result { try decide(rows) }
                if case .failure(let error) = decision, TableIndex.isDamage(error) { throw error }
                return decision
            }
        } catch {
            guard TableIndex.isDamage(error) else { throw error }
            await follower.rebuild()
            return nil
        }
    }

    // MARK: The topic

    /// Whether the topic is being read, and therefore exists.
    private var hasTopic: Bool {
        get async {
            let (position, topicID) = (await follower.position, await follower.topicID)
            return position != nil && topicID != nil
        }
    }

    /// The topic's end offset; 0 if the topic does not exist yet.
    private func end() async throws -> Offset {
        if await !hasTopic, try await follower.lookUp() == nil { return .zero }
        return try await follower.offset(at: .latest)
    }

    private func reach(_ offset: Offset, until deadline: ContinuousClock.Instant) async throws {
        do {
            try await follower.reach(offset, until: deadline)
        } catch FollowerRefusal.timedOut(let trouble) {
            throw timedOut(trouble.map(TableIndex.text) ?? "it could not be read up to offset \(offset)")
        } catch FollowerRefusal.closed {
            throw TableError.closed
        }
    }

    private func timedOut(_ reason: String) -> TableError { .timedOut(topic: settings.topic, because: reason) }
}
