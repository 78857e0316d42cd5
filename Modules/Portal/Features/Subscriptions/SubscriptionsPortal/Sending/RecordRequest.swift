// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import SubscriptionsModel
internal import Tenancy
internal import Text

/// The records of one fetch, partition by partition. Only one batch at a time is decompressed.
struct FetchedRecords {
    /// A record, or the offsets without one at the end of a partition's part.
    struct Step {
        let partition: TopicPartition
        let record: Record?
        let next: ReadPosition
    }

    private struct Part {
        let partition: TopicPartition
        let start: Offset
        var batches: ArraySlice<Batch>
        let end: ReadPosition
    }

    private let decompressor = Decompressor()
    private var parts: ArraySlice<Part>
    private var records: Records?

    /// - Parameter positions: What was asked for, in the order of delivery.
    init(_ answers: TopicWatch.Answers, after positions: [(TopicPartition, ReadPosition)]) {
        parts =
            positions.compactMap { partition, position in
                guard case .batches(let batches, let end) = answers[partition], end != position else { return nil }
                return Part(partition: partition, start: position.offset, batches: batches[...], end: end)
            }[...]
    }

    var isEmpty: Bool { parts.isEmpty }

    /// A partition in which compaction or an erasure has removed records.
    var thinnedPartition: TopicPartition? {
        parts.first { part in
            part.batches.map(\.header).contains {
                Int64($0.recordCount) < $0.nextOffset.rawValue - $0.baseOffset.rawValue
            }
        }?.partition
    }

    mutating func next() throws -> Step? {
        while let part = parts.first {
            if let record = try records?.next(), let epoch = records?.header.partitionLeaderEpoch {
                guard record.offset >= part.start else { continue }
                let next = ReadPosition(offset: record.offset.next, epoch: epoch)
                return Step(partition: part.partition, record: record, next: next)
            }
            records = try parts[parts.startIndex].batches.popFirst().map { try Records($0, using: decompressor) }
            guard records == nil else { continue }
            parts.removeFirst()
            return Step(partition: part.partition, record: nil, next: part.end)
        }
        return nil
    }
}

/// One request to a receiver, and the positions that follow once it is taken.
///
/// - SeeAlso: docs/reference/subscriptions.md
struct RecordRequest {
    private(set) var body: [UInt8]
    private(set) var positions: [TopicPartition: ReadPosition] = [:]
    private(set) var firstRecord: (partition: TopicPartition, offset: Offset)?
    private(set) var lastPartition: TopicPartition?
    private var ids: [String] = []

    var recordCount: Int { ids.count }
    /// The same for the same records, and different for any others.
    var id: String { ids.count == 1 ? ids[0] : String(fingerprint(of: ids.joined(separator: " ").utf8).prefix(32)) }

    /// Takes as many of the records as the size allows.
    init(
        from fetched: inout FetchedRecords, _ size: RequestSize, of subscription: Subscription, by writer: RecordWriter
    ) async throws {
        body = Array(#"{"subscription":\#(JSONValue.string(subscription.user).text),"records":["#.utf8)
        while ids.isEmpty || ids.count < size.recordCount && body.count < size.byteCount, let step = try fetched.next()
        {
            positions[step.partition] = step.next
            lastPartition = step.partition
            guard let record = step.record else { continue }
            let id = "\(subscription.token)-\(step.partition.partition)-\(record.offset)-\(record.digest)"
            if ids.isEmpty { firstRecord = (step.partition, record.offset) } else { body.append(UInt8(ascii: ",")) }
            ids.append(id)
            body += try await writer.json(of: record, in: step.partition, id: id).utf8
        }
        body += "]}".utf8
    }
}

extension Record {
    /// Tells the record from a new one that takes its offset after a failover or a restore. The leader epoch cannot,
    /// because a mirror stamps its own on the same record.
    fileprivate var digest: String {
        var bytes = Array("\(timestamp.rawValue)".utf8)
        for part in [key, value] + headers.flatMap({ [$0.key, $0.value] }) {
            bytes += " \(part?.count ?? -1) ".utf8
            if let part { bytes += part.array }
        }
        return String(fingerprint(of: bytes).prefix(16))
    }
}
