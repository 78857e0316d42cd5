// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// An input to `GroupCoordinator.step`.
public enum Event: Sendable {
    /// Every record of the partition has been replayed; from here on the coordinator serves.
    case loaded
    /// This node no longer leads the partition. Every pending request fails and all state is dropped.
    case resigned
    /// A client sent a request.
    case requested(RequestToken, GroupRequest)
    /// The records of the ticket are durable. Successes come in the order of their tickets.
    case appended(AppendTicket)
    /// The append of this ticket was not acknowledged.
    case appendFailed(AppendTicket, AppendFailure)
    /// The marker that ends a producer's transaction is in the partition and below the high watermark.
    case transactionEnded(ProducerID, committed: Bool)
    /// The topics do not exist any more.
    case topicsDeleted([String])
    /// The partition has lost its records from `from` on, which the group had read when it made the commit `behind`.
    case recordsLost(GroupID, TopicPartition, behind: CommittedOffset, from: Offset)
    /// The metadata has changed. `topics` were created, grown or deleted since the previous view.
    case clusterChanged(any ClusterView, topics: [String], hasOtherAccess: Bool)
    /// `nextDeadline` has come.
    case timePassed
}

/// What the driver must do, in order.
public enum Effect: Equatable, Sendable {
    /// Answer the request. Each token is answered once.
    case reply(RequestToken, GroupReply)
    /// Write the records as one batch with acks=all and report `.appended` or `.appendFailed` with the ticket.
    case append([GroupRecord], AppendTicket)
    /// As `append`, as part of the producer's transaction.
    case appendTransactional([GroupRecord], ProducerID, ProducerEpoch, AppendTicket)
}
