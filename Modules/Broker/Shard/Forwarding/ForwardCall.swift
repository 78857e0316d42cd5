// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Replication
internal import WireProtocol

/// A leader's permission for one call of `Replicas.forward`.
struct ForwardTicket {
    let number: UInt64
    /// The leader issued it earlier than this, so its time runs out there first.
    let receivedAt: Instant

    /// Until then, enough of its time is left for a large call.
    var usableUntil: Instant { receivedAt.advanced(byMilliseconds: Replicas.ticketMilliseconds / 4) }
    /// From then on the leader refuses it, even if the leader's clock runs a fifth slower.
    var voidAt: Instant { receivedAt.advanced(byMilliseconds: Replicas.ticketMilliseconds * 5 / 4) }
}

/// The batches of one call of `Replicas.forward`, and their message.
struct ForwardCall {
    /// Bounds the leader's work in one round, and the attachment. A larger batch goes alone.
    private static let costMax = 4 << 20
    /// With the longest transactional ids, their entries still fit into a message.
    private static let producerCountMax = 64

    let ticket: ForwardTicket
    private(set) var request: Replicas.ForwardRequest
    private(set) var batches: [PendingForward] = []
    private(set) var attachments: [SharedBytes] = []
    private var cost = 0

    init(_ request: Replicas.ForwardRequest, with ticket: ForwardTicket) {
        self.ticket = ticket
        self.request = request
        self.request.ticket = ticket.number
    }

    /// The numbers under which the leader reports the batches.
    var numbers: [UInt64] { batches.indices.map { ticket.number &+ UInt64($0) } }

    /// Adds a batch, unless the call is full.
    mutating func maybeAdd(_ batch: PendingForward) -> Bool {
        guard batches.isEmpty || cost + batch.cost <= Self.costMax else { return false }
        let producer = request.producers.lastIndex(of: batch.producer) ?? request.producers.count
        guard producer < Self.producerCountMax else { return false }
        if producer == request.producers.count { request.producers.append(batch.producer) }

        var entry = Replicas.ForwardedBatch()
        entry.topicID = batch.partition.topic
        entry.partitionIndex = batch.partition.index
        entry.producer = UInt32(producer)
        let nanoseconds = batch.deadline.nanoseconds - ticket.receivedAt.nanoseconds
        entry.timeoutMilliseconds = Int32(clamping: nanoseconds / 1_000_000)
        entry.expectedEnd = batch.records.expectedEnd
        entry.byteCount = UInt32(batch.records.bytes.count)
        if let receipt = batch.receipt {
            entry.object = receipt.reference.object
            entry.position = UInt32(receipt.reference.position)
            entry.holders = receipt.holders
        } else {
            attachments.append(batch.records.bytes)
        }
        request.batches.append(entry)
        batches.append(batch)
        cost += batch.cost
        return true
    }
}
