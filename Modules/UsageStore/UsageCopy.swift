// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import MyelinClient
internal import Primitives
internal import Tables
internal import TopicLog

/// Adds the reports of `__usage` up into an index.
actor UsageCopy: TopicCopy {
    /// While the index catches up, it stores this often. Summing in memory meanwhile saves most of the writes.
    private static let storeSeconds = 30

    private let path: String
    private var skipped: @Sendable (String) -> Void = { _ in }
    /// Nil until the file has been opened.
    private var index: UsageIndex?
    /// Holds the sums that are not stored yet; nil after a failure.
    private var reader: UsageReader?
    /// How far the index has read; nil until it has caught up. A failure of the cluster does not withdraw it.
    private var position: Offset?
    private var storedAt = ContinuousClock.now

    init(path: String) { self.path = path }

    func reportSkipped(to skipped: @escaping @Sendable (String) -> Void) { self.skipped = skipped }

    /// The index, if it has caught up and has everything below `offset`.
    func index(reaching offset: Offset) -> UsageIndex? {
        if let position, position >= offset { index } else { nil }
    }

    func begin(_ topic: TopicID?, holding offsets: Range<Offset>) async throws -> Offset {
        let index = try index ?? UsageIndex(path: path)
        self.index = index
        let reader = try await UsageReader(index, of: "\(topic ?? .zero)", holding: offsets)
        guard self.index === index else { throw TopicInterruption.copyLost }
        (self.reader, storedAt) = (reader, .now)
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
        for record in records {
            do throws(DecodeError) {
                try reader.add(record.value ?? .empty, at: record.offset, storedAt: record.timestamp)
            } catch {
                skipped("offset \(record.offset) of __usage is not a usage report, and is skipped: \(error)")
            }
        }
        if !offsets.isEmpty, isComplete || storedAt + .seconds(Self.storeSeconds) < .now {
            try await reader.store()
            storedAt = .now
            if isComplete, self.index === index { position = offsets.upperBound }
        }
        self.reader = reader
    }

    func recover(from error: any Error) throws {
        reader = nil
        // A `DecodeError` comes from the file, since the topic's records are skipped.
        if error as? TopicInterruption == .copyLost || error is DecodeError || TableIndex.isDamage(error) {
            try discard()
        }
    }

    /// Removes the file. Reads in progress finish on the old one.
    func discard() throws {
        (index, position) = (nil, nil)
        try TableIndex.remove(path)
    }

    func close() throws { try index?.close() }
}
