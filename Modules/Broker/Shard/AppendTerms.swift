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
    /// To a request that waits at `place` in the front end of the shard `home`. This allocates nothing.
    case routed(on: BrokerShard, home: Int, place: Int)
    /// To one position among the appends of a request.
    case part(of: AppendOutcomes.Collector, position: Int)
    case callback((Result<ProducedBatch, ProduceFailure>) -> Void)

    func callAsFunction(_ result: Result<ProducedBatch, ProduceFailure>) {
        switch self {
        case .routed(let shard, let home, let place): shard.answerRouted(on: home, at: place, result)
        case .part(let outcomes, let position): outcomes.set(result, at: position)
        case .callback(let callback): callback(result)
        }
    }
}
