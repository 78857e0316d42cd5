// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// How long the table of a mirror waits for a schema, which the link copies apart from the records.
///
/// One wait covers all records that a partition has when it begins, so the table makes progress even if no record has a
/// known schema.
package struct SchemaGrace {
    private static let duration = Duration.seconds(120)

    private var wait: (end: Offset, start: ContinuousClock.Instant)?

    package init() {}

    /// The records below this offset have had their wait.
    package func waitedEnd(at now: ContinuousClock.Instant) -> Offset {
        wait.flatMap { now - $0.start >= Self.duration ? $0.end : nil } ?? .zero
    }

    package mutating func miss(at offset: Offset, logEnd: Offset, at now: ContinuousClock.Instant) {
        if offset >= wait?.end ?? .zero { wait = (max(logEnd, offset.next), now) }
    }
}
