// SPDX-License-Identifier: Apache-2.0

package import MyelinClient
package import Primitives

/// Where the records of `topic produce` go: to the brokers, or to a portal.
package protocol RecordSink: Sendable {
    /// Waits for the outcome of the record at `index` of a batch.
    ///
    /// - Returns: Nil if the record is stored, and the sink has not learned where.
    /// - Throws: The reason why the record is not stored, or may not be.
    typealias Outcomes = @Sendable (_ index: Int) async throws -> RecordPosition?

    /// What is stored so far.
    var tally: ProduceTally { get }

    /// Hands over a batch of any size, and waits while too many records are not acknowledged.
    ///
    /// - Throws: If an earlier batch has failed.
    func send(batch: [ProducerRecord]) async throws -> Outcomes

    /// Stores records as one batch if the partition ends at `end`.
    func append(_ records: [ProducerRecord], to partition: TopicPartition, ifEndsAt end: Offset) async throws
}

extension RecordSender: RecordSink {
    package func send(batch: [ProducerRecord]) async throws -> Outcomes {
        let deliveries = try await send(batch)
        return { try await deliveries[$0].position() }
    }
}
