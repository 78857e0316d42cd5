// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import MyelinClient
internal import Primitives
internal import RowStore
internal import Synchronization
internal import TopicLog
internal import Usage

/// What the reader of `__usage` needs from the rest of the portal.
struct UsageContext: Sendable {
    var handovers: @Sendable (ClosedRange<Day>) async throws -> Handovers = { _ in Handovers() }
    /// All stretches that the archive has now.
    var archived: @Sendable () async throws -> [Stretch] = { [] }
    /// Receives a sentence about each record that cannot be decoded.
    var skipped: @Sendable (String) -> Void = { _ in }
    /// When the portal began to follow the topic.
    var startedAt = Timestamp.none
}

/// Adds the reports of `__usage` up into an index.
actor UsageCopy: TopicCopy {
    /// While the index catches up, it stores this often. Summing in memory meanwhile saves most of the writes.
    private static let storeSeconds = 30

    private let path: String
    private var context = UsageContext()
    /// Nil until the file has been opened.
    private var index: UsageIndex?
    /// Holds the sums that are not stored yet; nil after a failure.
    private var reader: UsageReader?
    /// How far the index has read; nil until it has caught up. A failure of the cluster does not withdraw it.
    private var position: Offset?
    private var storedAt = ContinuousClock.now
    /// Whether the cluster has answered since the last failure, so that the index is being filled.
    private(set) var isReading = false
    /// A copy of the reader's recent reports, since the reader is unavailable while it stores; nil after a failure.
    nonisolated let recent = Mutex<RecentReports?>(nil)

    init(path: String) { self.path = path }

    func use(_ context: UsageContext) { self.context = context }

    /// The index with whatever its file has, which is nothing if the file is new.
    func stored() throws -> UsageIndex {
        if let index { return index }
        let opened: UsageIndex
        do { opened = try UsageIndex(path: path) } catch  where TableIndex.isDamage(error) {
            try discard()
            opened = try UsageIndex(path: path)
        }
        index = opened
        return opened
    }

    /// Reads a snapshot of `index`, and discards the file if it proves to be damaged.
    nonisolated func read<Value: Sendable>(
        _ index: UsageIndex, _ body: @escaping @Sendable (UsageRows) throws -> Value
    ) async throws -> Value {
        do {
            return try await index.read(body)
        } catch  where TableIndex.isDamage(error) {
            try await discard()
            throw UsageUnavailable(reason: "its index was damaged, and is built again")
        }
    }

    /// The index, if it has caught up and has everything below `offset`.
    func index(reaching offset: Offset) -> UsageIndex? {
        if let position, position >= offset { index } else { nil }
    }

    func begin(_ topic: TopicID?, holding offsets: Range<Offset>) async throws -> Offset {
        isReading = true
        let (index, source) = (try stored(), "\(topic ?? .zero)")
        var reader = try await UsageReader(index, of: source, holding: offsets, at: context.startedAt)
        if reader.needsArchive { reader.archived = try await context.archived().filter { $0.source == source } }
        guard self.index === index else { throw TopicInterruption.copyLost }
        (self.reader, storedAt) = (reader, .now)
        recent.withLock { [reports = reader.recent] in $0 = reports }
        if reader.position >= offsets.upperBound {
            position = reader.position
        } else if let known = position, known > reader.position {
            position = nil
        }
        return reader.position
    }

    func apply(_ records: [ConsumerRecord], covering offsets: Range<Offset>, isComplete: Bool) async throws {
        guard let index, FileManager.default.fileExists(atPath: path), var reader = reader.take() else {
            throw TopicInterruption.copyLost
        }
        if let first = records.map(\.timestamp).min(), let last = records.map(\.timestamp).max() {
            // A report can belong to the day before the one on which it was stored.
            reader.handovers = try await context.handovers(Day(first).advanced(by: -1)...Day(last))
        }
        for record in records {
            do throws(DecodeError) {
                try reader.add(record.value ?? .empty, at: record.offset, storedAt: record.timestamp)
            } catch {
                context.skipped("offset \(record.offset) of __usage is not a usage report, and is skipped: \(error)")
            }
        }
        if !offsets.isEmpty, isComplete || storedAt + .seconds(Self.storeSeconds) < .now {
            try await reader.store()
            storedAt = .now
            if isComplete, self.index === index { position = offsets.upperBound }
        }
        self.reader = reader
        recent.withLock { [reports = reader.recent] in $0 = reports }
    }

    func recover(from error: any Error) throws {
        (reader, isReading) = (nil, error is TopicInterruption)
        recent.withLock { $0 = nil }
        // A `DecodeError` comes from the file, since the topic's records are skipped.
        if error as? TopicInterruption == .copyLost || error is DecodeError || TableIndex.isDamage(error) {
            try discard()
        }
    }

    /// Removes the file. Reads in progress finish on the old one.
    private func discard() throws {
        (index, position) = (nil, nil)
        try TableIndex.remove(path)
    }

    func close() throws { try index?.close() }
}
