// SPDX-License-Identifier: Apache-2.0

package import MyelinClient

/// How a `TopicFollower` reads, and how long it waits.
package struct FollowerSettings: Sendable {
    package var isolationLevel = IsolationLevel.readUncommitted
    /// Whether tombstones delete from the copy. It is then read again from the start if compaction has overtaken it.
    package var needsTombstones = false
    /// How long a request is tried before the topic counts as unreadable.
    package var requestMilliseconds: Int64 = 10_000
    /// How long a poll waits for records.
    package var pollMilliseconds: Int32 = 500
    /// The pause after a failure.
    package var retryMilliseconds: Int64 = 500
    /// How often to look for a topic that does not exist.
    package var searchMilliseconds: Int64 = 500
    /// How often to check whether the topic was replaced. Offsets cannot tell, since a new topic may be just as long.
    package var watchMilliseconds: Int64 = 5_000

    package init() {}

    /// For an owner that calls `TopicFollower.noteMetadataChange`, which does the work of both intervals sooner.
    package mutating func relyOnMetadataChanges() { (searchMilliseconds, watchMilliseconds) = (60_000, 60_000) }
}
