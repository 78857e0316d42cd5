// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Decides how long the readers of a mirror's partition wait for schemas, which the link copies apart from the records.
///
/// Each record gets a whole wait after it has arrived. One wait covers all records that are there when it begins, so
/// readers make progress even if no record has a known schema.
package struct SchemaWait {
    private static let milliseconds: Int64 = 60_000

    /// The records below this have had their wait.
    private var waitedEnd = Offset.zero
    private var current: (end: Offset, start: Instant)?

    package init() {}

    /// The offset below which records with an unknown schema are withheld; nil if the one at `offset` has to wait.
    ///
    /// - Parameter logEnd: The records below it have arrived.
    package mutating func end(missingAt offset: Offset, logEnd: Offset, at now: Instant) -> Offset? {
        if let current, now.milliseconds(since: current.start) >= Self.milliseconds {
            (waitedEnd, self.current) = (max(waitedEnd, current.end), nil)
        }
        guard offset >= waitedEnd else { return waitedEnd }
        if current == nil { current = (logEnd, now) }
        return nil
    }
}
