// SPDX-License-Identifier: Apache-2.0

import KafkaProtocol
import Primitives

/// Follows each batch of the producers without idempotence. They send it once, and no sequence number hides a batch
/// that is forwarded late, twice or out of order.
final class ForwardLedger {
    final class Entry {
        /// Grows with each batch of the run, and is the key of its record.
        let number: Int
        /// The number of the first batch on the same connection.
        let connection: Int
        /// When the request's timeout has passed on every clock.
        let expiry: Nanoseconds
        /// The batch that was sent just before, in the same instant, to a broker that does not lead the partition.
        var predecessor: Entry?
        /// Whether its timestamp is so far ahead that a leader refuses it, unless the leader sets the time itself.
        var isPostdated = false
        fileprivate var isForwarded = false
        fileprivate var failure: (time: Nanoseconds, code: ErrorCode)?
        fileprivate var offset: Int64?

        init(number: Int, connection: Int, expiry: Nanoseconds) {
            self.number = number
            self.connection = connection
            self.expiry = expiry
        }
    }

    private let world: World
    private var byKey: [SharedBytes: Entry] = [:]
    private var byBatch: [SharedBytes: Entry] = [:]
    /// The number of each connection's last committed batch.
    private var lastCommitted: [Int: Int] = [:]

    init(world: World) { self.world = world }

    /// All have six digits, so that batches differ in nothing but their content.
    var nextNumber: Int { 100_000 + byKey.count }

    /// A paused broker reads a request at any later time, and its timeout begins only then.
    private var knowsArrivals: Bool { !world.options.faults.contains(.pause) }

    func willSend(_ entry: Entry, as batch: SharedBytes) {
        byKey[SharedBytes("\(entry.number)")] = entry
        byBatch[batch] = entry
    }

    /// Nil for a batch of another producer.
    func forwarded(_ batch: SharedBytes) -> Entry? {
        let entry = byBatch[batch]
        entry?.isForwarded = true
        return entry
    }

    func admitted(_ entry: Entry, arrival: Nanoseconds) {
        if let failure = entry.failure, failure.time < arrival {
            world.fail("no forward is admitted after its error", "batch \(entry.number) after \(failure.code)")
        }
        world.check(
            arrival <= entry.expiry || !knowsArrivals, "a forward expires with its request",
            "batch \(entry.number) is \((arrival - entry.expiry) / 1_000_000) ms late")
    }

    func committed(_ batch: PartitionChecker.Batch) {
        guard let key = batch.records.first?.key, let entry = byKey[key] else {
            return world.fail("only what was sent is read", "\(ZonesWorkload.topic) at \(batch.base)")
        }
        world.check(entry.offset == nil, "no batch is stored twice", "batch \(entry.number) again at \(batch.base)")
        entry.offset = batch.base
        let last = lastCommitted.updateValue(entry.number, forKey: entry.connection) ?? 0
        world.check(
            last < entry.number, "a connection's batches are stored in its order", "\(entry.number) after \(last)")
    }

    func acknowledged(_ entry: Entry, at offset: Int64) {
        world.check(
            entry.offset == offset, "acknowledged is committed",
            "batch \(entry.number) is at \(entry.offset ?? -1), not \(offset)")
        guard let predecessor = entry.predecessor, entry.isForwarded, knowsArrivals else { return }
        world.check(
            predecessor.isForwarded || predecessor.failure?.code != ErrorCode.requestTimedOut,
            "a batch that fails at its entrance fails those behind it", "\(entry.number) after \(predecessor.number)")
    }

    func failed(_ entry: Entry, with code: ErrorCode) { entry.failure = (world.now, code) }
}
