// SPDX-License-Identifier: Apache-2.0

internal import Consensus
internal import Metadata
internal import Primitives

/// The records that a broker has received and not yet published. Fencing a broker writes one record for each of its
/// partitions in one entry, so they are replayed in slices. Only whole items are published.
struct MetadataReplay: Sendable {
    private struct Item: Sendable {
        /// The encoded records that are still to be replayed, with the base offset of their entry.
        var records: ArraySlice<(entry: Offset, value: SharedBytes)>
        let end: Offset
        let term: Term
    }

    private var items: [Item] = []
    /// Has the records of the first item that were replayed so far.
    private var recorder: MetadataDeltaRecorder?

    /// The offset after the last record that waits; nil if none does.
    var end: Offset? { items.last?.end }
    var recordCount: Int { items.reduce(0) { $0 + $1.records.count } }

    /// Queues the entries in `bytes`, which must begin at `start`.
    mutating func add(_ bytes: SharedBytes, from start: Offset, in term: Term) throws(MetadataOpenError) {
        let entries = try LogEntries.entries(in: bytes, from: start)
        guard let end = entries.last?.end else { return }
        var item = Item(records: [], end: end, term: term)
        for entry in entries { item.records += try LogEntries.values(of: entry).map { (entry.base, $0) } }
        items.append(item)
    }

    /// Replays at most `budget` records, and subtracts their number from it.
    ///
    /// - Parameter image: That of the last publication.
    /// - Returns: The next publication, if all its records have been replayed.
    mutating func advance(from image: MetadataImage, budget: inout Int) throws(MetadataOpenError)
        -> MetadataPublication?
    {
        guard !items.isEmpty else { return nil }
        var recorder = recorder.take() ?? MetadataDeltaRecorder(from: image)
        while budget > 0, let (entry, value) = items[0].records.popFirst() {
            budget -= 1
            let record = try LogEntries.record(decoding: value, ofEntryAt: entry)
            do throws(ReplayError) { try recorder.replay(record) } catch { throw .contradiction(at: entry, error) }
        }
        guard items[0].records.isEmpty else {
            self.recorder = recorder
            return nil
        }
        let item = items.removeFirst()
        return MetadataPublication(
            image: recorder.image, delta: recorder.delta(), nextOffset: item.end, term: item.term)
    }
}
