// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Replication
internal import WireProtocol

/// A batch at its entrance, from its arrival until its producer is answered.
final class PendingForward {
    enum Stage {
        /// On its way through the object store.
        case shipping
        /// Can go to the leader, or is in a call that the leader has not answered.
        case ready
        case admitted
        case answered
    }

    /// The batches that must keep their order: those of one connection to one partition.
    struct Line: Hashable {
        let origin: ObjectIdentifier
        let partition: PartitionID
    }

    /// Kafka ignores the timeout of a request without `acks=all`, so clients may send any.
    private static let defaultMilliseconds: Int64 = 30_000
    /// A batch that expires in transit makes the leader refuse the whole call, so that must be rare.
    private static let millisecondsMin: Int64 = 1_000

    let records: ProducedRecords
    let partition: PartitionID
    let producer: Replicas.ForwardedProducer
    let origin: ForwardOrigin
    let deadline: Instant
    private let reply: ProduceReply
    private(set) var stage = Stage.shipping
    /// Nil if the call must carry the bytes.
    var receipt: RelayReceipt?

    init(
        _ records: ProducedRecords, to partition: PartitionID, by producer: Replicas.ForwardedProducer,
        from origin: ForwardOrigin, at now: Instant, reply: ProduceReply
    ) {
        self.records = records
        self.partition = partition
        self.producer = producer
        self.origin = origin
        self.reply = reply
        let timeout = records.terms.acks == .all ? records.terms.timeoutMilliseconds : Self.defaultMilliseconds
        deadline = now.advanced(byMilliseconds: max(timeout, Self.millisecondsMin))
    }

    var line: Line { Line(origin: ObjectIdentifier(origin), partition: partition) }

    /// The memory that the batch is counted with. The fixed part also bounds the number of small batches.
    var cost: Int { records.bytes.count + 512 }

    /// Whether its producer has given up. With `acks=0`, a producer closes its connection when it has sent everything.
    var isAbandoned: Bool { origin.isClosed && records.terms.acks != RequiredAcks.none }

    func shipped(_ receipt: RelayReceipt?) {
        guard stage == .shipping else { return }
        self.receipt = receipt
        stage = .ready
    }

    /// The leader's report can overtake its response, so the batch may be answered already.
    func admitted() {
        guard stage == .ready else { return }
        origin.endWaiting(of: partition)
        stage = .admitted
    }

    func answer(_ result: Result<ProducedBatch, ProduceFailure>) {
        precondition(stage != .answered, "a batch of \(partition) is answered twice")
        if stage != .admitted { origin.endWaiting(of: partition) }
        stage = .answered
        reply(result)
    }
}
