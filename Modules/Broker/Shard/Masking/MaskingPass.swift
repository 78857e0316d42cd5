// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import RecordPrivacy
internal import SchemaRegistry
internal import Transport

/// Masks the runs of one response, a bounded step at a time. It is handed back and forth between shard and worker.
final class MaskingPass: @unchecked Sendable {
    // Proof of @unchecked: only the side that holds the pass touches it, and a queue or a mailbox hands it over.

    struct Item {
        let run: MaskingRun
        /// Nil if the topic is open, or gone.
        let mask: TopicMask?
        var result = MaskedRun()
        var withheldCount = 0
        /// Whether it has ended at a batch that is damaged, or that a file no longer has.
        var isUnreadable = false
        /// The tombstone at which it has ended, because the reader may not get its key.
        var lostDeletion: Offset?
        /// The record at which it has ended, because a masked column may have another name there.
        var unknownColumn: Offset?
    }

    enum Step: Sendable { case working, needsSchema, finished }

    /// The bytes that one step reads, which usually take a few milliseconds. A larger batch is masked alone.
    private static let stepByteCountMax = 256 << 10
    /// What each call of the masker adds to a step, so that one has 16 calls at most.
    private static let callByteCount = stepByteCountMax / 16
    /// Bounds the memory of one response. The client gets more with its next fetch.
    private static let responseByteCountMax = 8 << 20

    private(set) var items: [Item]
    /// The item that is being masked.
    private(set) var place = 0
    /// The bytes of its run that are done, and what they have become.
    private var position = 0
    private var pieces: [SharedBytes] = []
    private var itemByteCount = 0
    private var byteCount = 0
    private let byteCountMax: Int
    var registry: RegistryImage
    /// In the current item's batches that begin below this, a record is withheld if `registry` lacks its schema.
    var withholdingEnd = Offset.zero
    /// Where the step has ended that needs a schema.
    private(set) var missingOffset = Offset.zero

    /// - Parameter byteCountMax: Bounds the results, but for the first batch.
    init(_ items: [Item], byteCountMax: Int, registry: RegistryImage) {
        (self.items, self.registry) = (items, registry)
        self.byteCountMax = min(byteCountMax, Self.responseByteCountMax)
    }

    /// Runs on the worker. It may block on the disk, if the page cache has just dropped a range of a file.
    func step(with masker: RecordMasker) -> Step {
        var work = 0
        while place < items.count {
            guard let mask = items[place].mask, position < items[place].run.records.byteCount, hasRoom else {
                endItem()
                continue
            }
            guard work < Self.stepByteCountMax else { return .working }
            guard let (input, first) = nextBatches() else {
                items[place].isUnreadable = true
                endItem(isDeferred: true)
                continue
            }
            let room = min(items[place].run.room - itemByteCount, byteCountMax - byteCount)
            let masked = masker.mask(
                input, by: mask, registry: registry, isLatest: first < withholdingEnd, byteCountMax: max(0, room))
            work += max(masked.inputByteCount, masked.bytes.count)
            // Masks can make a batch larger, and the client may have no buffer for more than it has asked for.
            guard byteCount == 0 || byteCount + masked.bytes.count <= byteCountMax else {
                end()
                break
            }
            add(masked)
            switch masked.end {
            case .complete where masked.inputByteCount > 0: work += Self.callByteCount
            case .limit: work = Self.stepByteCountMax
            case .missingSchema:
                missingOffset = masked.nextOffset ?? first
                return .needsSchema
            case .lostDeletion(let offset):
                items[place].lostDeletion = offset
                endItem(isDeferred: true)
            case .unknownColumn(let offset):
                items[place].unknownColumn = offset
                endItem(isDeferred: true)
            case .complete, .corruptBatch:
                items[place].isUnreadable = true
                endItem(isDeferred: true)
            }
        }
        return .finished
    }

    /// Leaves the current item with what it has, and goes on to the next.
    ///
    /// - Parameter isDeferred: Whether the client gets an error if that is nothing.
    func endItem(isDeferred: Bool = false) {
        if itemByteCount > 0 {
            items[place].result.records = .bytes(pieces.count == 1 ? pieces[0] : SharedBytes(joining: pieces))
        }
        items[place].result.isDeferred = isDeferred && itemByteCount == 0
        (place, position, pieces, itemByteCount, withholdingEnd) = (place + 1, 0, [], 0, .zero)
    }

    /// Leaves all items with what they have. The client gets an error if that is nothing at all.
    func end() { while place < items.count { endItem(isDeferred: byteCount == 0) } }

    var hasResults: Bool { byteCount > 0 }

    private var hasRoom: Bool {
        byteCount == 0 || byteCount < byteCountMax && (itemByteCount == 0 || itemByteCount < items[place].run.room)
    }

    private func add(_ masked: MaskedBatches) {
        guard let nextOffset = masked.nextOffset else { return }
        pieces.append(masked.bytes)
        position += masked.inputByteCount
        itemByteCount += masked.bytes.count
        byteCount += masked.bytes.count
        items[place].result.nextOffset = nextOffset
        items[place].result.withheld += masked.withheldOffsets
        items[place].withheldCount += masked.withheldCount
    }

    /// The bytes from `position` on, with at least one whole batch, and all on one side of `withholdingEnd`; nil if the
    /// file has been cut meanwhile.
    private func nextBatches() -> (bytes: SharedBytes, first: Offset)? {
        let records = items[place].run.records
        let rest = records.byteCount - position
        func read(_ count: Int) -> SharedBytes? {
            switch records {
            case .none: nil
            case .bytes(let bytes): bytes.slice(from: position, count: min(count, rest))
            case .file(let file): file.lease.bytes(at: file.position + Int64(position), count: min(count, rest))
            }
        }
        guard let start = read(BatchHeader.byteCount), let header = try? BatchHeader(parsing: start),
            let bytes = read(max(Self.stepByteCountMax, BatchHeader.lengthPrefixByteCount + Int(header.batchLength)))
        else { return nil }
        guard header.baseOffset < withholdingEnd else { return (bytes, header.baseOffset) }
        var (batches, count) = (Batches(bytes), 0)
        while let batch = try? batches.next(), batch.header.baseOffset < withholdingEnd { count += batch.bytes.count }
        return (count > 0 ? bytes.slice(from: 0, count: count) : bytes, header.baseOffset)
    }
}
