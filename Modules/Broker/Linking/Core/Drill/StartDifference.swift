// SPDX-License-Identifier: Apache-2.0

package import Metadata
package import Primitives

/// Judges a mirror that begins at another offset than its source.
///
/// Each cluster applies retention in its own time, so that is a lack only if retention does not explain it.
package struct StartDifference: Sendable {
    let mirror: TopicPartition
    let own, source: Offset

    package init(of mirror: TopicPartition, own: Offset, source: Offset) {
        (self.mirror, self.own, self.source) = (mirror, own, source)
    }

    /// The offsets that only one side has.
    var offsets: Range<Offset> { min(own, source)..<max(own, source) }

    /// - Parameters:
    ///   - newest: The timestamp of the newest record among `offsets`, or of the oldest if that one is compacted away.
    ///   - terms: Those of the side that lacks the records. Nil if the source withholds them.
    package func judge(newest: Timestamp, by terms: CleanupTerms?, at now: Timestamp, in round: inout LinkRound) {
        let resource = "history:\(mirror.topic)"
        let problem = "\(mirror) begins at offset \(own), and at the source at \(source)"
        let remedy = own > source ? "" : Self.trimming(mirror, before: source)
        guard let terms else {
            return round.notes(resource, "\(problem), whose settings the link cannot read to tell why", remedy: remedy)
        }
        if terms.mayHaveExpired(newest, at: now) {
            let whose = own > source ? "its" : "the source's"
            round.notes(resource, "\(problem), which \(whose) retention explains", remedy: remedy)
        } else if own > source {
            round.lacks(resource, problem, remedy: RecordsVerdict.copyingAgain)
        } else {
            round.lacks(resource, "\(problem), so it serves records that the source has deleted", remedy: remedy)
        }
    }

    static func trimming(_ mirror: TopicPartition, before start: Offset) -> String {
        "To delete them here too, run 'myelin topic trim \(mirror.topic) --partitions \(mirror.partition) "
            + "--before \(start)'."
    }
}
