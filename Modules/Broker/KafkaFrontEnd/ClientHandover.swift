// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import DequeModule
internal import Primitives

/// All that a `KafkaConnection` passes to its successor on another shard. Its caches begin empty there, and its quotas
/// and budgets belong to the whole broker.
package struct ClientHandover: Sendable {
    let client: ClientIdentity
    let loginExpiresAt: Instant?
    let software: (name: String, version: String)
    let decisions: AccessDecisions
    let steeringPausedUntil: Instant?
    let turnBudget: TurnBudget?
    let fetchSession: FetchSessions.Moved?
    let affinity: ShardAffinity?
    let seat: ShardSeats.Seat
    /// The requests that have been read and not begun.
    let frames: Deque<SharedBytes>
}
