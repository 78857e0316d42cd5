// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// When a produced batch is acknowledged: Kafka's `acks`.
package enum RequiredAcks: Int16, Sendable {
    /// The client waits for no answer.
    case none = 0
    /// The leader has the batch in its file.
    case leader = 1
    /// The batch is below the high watermark: durable on every in-sync replica.
    case all = -1
}

/// The conditions of an append: which acknowledgement it waits for, for how long, and at which offset it may go.
package struct AppendTerms: Sendable {
    let acks: RequiredAcks
    let deadline: Instant
    /// The append is refused unless the log ends at this offset. Nil accepts any end.
    var expectedEnd: Offset?
    /// The name of the user that the batch is counted for; empty if the broker wrote it.
    var principal = ""
    /// Whether followers get the batch at once, although its topic replicates through the object store.
    var isUrgent = false
}

/// Where a produced batch went.
package struct ProducedBatch: Sendable, Equatable {
    package let baseOffset: Offset
    /// Set by topics that stamp append time, else `.none`.
    package let logAppendTime: Timestamp
    package let logStartOffset: Offset
}

/// Where the outcome of an append goes.
enum ProduceReply {
    /// To the only append of a request that another shard has received. Unlike a callback, this allocates nothing.
    case only(of: LoopConfined<AppendOutcomes.Collector>, on: BrokerShard)
    /// To one position among the appends of a request.
    case part(of: AppendOutcomes.Collector, position: Int)
    case callback((Result<ProducedBatch, ProduceFailure>) -> Void)

    func callAsFunction(_ result: Result<ProducedBatch, ProduceFailure>) {
        switch self {
        case .only(let outcomes, let shard): shard.tell(outcomes.home) { outcomes.value(on: $0).set(result, at: 0) }
        case .part(let outcomes, let position): outcomes.set(result, at: position)
        case .callback(let callback): callback(result)
        }
    }
}
