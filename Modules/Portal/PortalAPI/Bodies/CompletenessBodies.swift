// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import Usage

extension Completeness.Verdict: Choice {}
extension Completeness.Gap.Kind: Choice {}

package struct TopicCompleteness: APIBody {
    package struct Window: Codable, Sendable {
        package var start: Moment
        package var written, stored, lost: Int64
        package var groups: [GroupFigures]

        package init(start: Moment, written: Int64, stored: Int64, lost: Int64, groups: [GroupFigures]) {
            (self.start, self.written, self.stored) = (start, written, stored)
            (self.lost, self.groups) = (lost, groups)
        }
    }

    package var topic: String
    package var from, to: Moment
    package var verdict: Completeness.Verdict
    package var written, stored, lost: Int64
    /// Offsets that are in no figure yet.
    package var uncounted: Int64
    /// False if the share of transaction markers in some offsets is an estimate.
    package var isExact: Bool
    package var lastWritten: Moment?
    package var groups: [GroupFigures]
    /// The hours in which records were written.
    package var windows: [Window]
    package var gaps: [GapFigures]
    /// It includes the gaps that are not listed.
    package var gapCount: Int
    /// Whether the period begins before the topic was restored.
    package var precedesRestore: Bool

    package init(
        topic: String, from: Moment, to: Moment, verdict: Completeness.Verdict, written: Int64, stored: Int64,
        lost: Int64, uncounted: Int64, isExact: Bool, lastWritten: Moment? = nil, groups: [GroupFigures],
        windows: [Window], gaps: [GapFigures], gapCount: Int, precedesRestore: Bool = false
    ) {
        self.precedesRestore = precedesRestore
        (self.topic, self.from, self.to, self.verdict) = (topic, from, to, verdict)
        (self.written, self.stored, self.lost, self.uncounted) = (written, stored, lost, uncounted)
        (self.isExact, self.lastWritten, self.groups) = (isExact, lastWritten, groups)
        (self.windows, self.gaps, self.gapCount) = (windows, gaps, gapCount)
    }

    package static let example = TopicCompleteness(
        topic: "payments.orders", from: .example, to: .example, verdict: .incomplete, written: 10_000, stored: 10_000,
        lost: 0, uncounted: 0, isExact: true, lastWritten: .example, groups: [.example],
        windows: [Window(start: .example, written: 10_000, stored: 10_000, lost: 0, groups: [.example])],
        gaps: [.example], gapCount: 1, precedesRestore: false)
}

package struct PipelineCompleteness: APIBody {
    package struct HopFigures: Codable, Sendable {
        package var topic: String
        package var verdict: Completeness.Verdict
        package var written, stored, lost: Int64
        package var isExact: Bool
        /// The users that read this topic and write the next.
        package var applications: [String]
        /// Absent for the last topic, and if no such user is known.
        package var reader: GroupFigures?
        package var gaps: [GapFigures]
        /// As for one topic.
        package var precedesRestore: Bool

        package init(
            topic: String, verdict: Completeness.Verdict, written: Int64, stored: Int64, lost: Int64, isExact: Bool,
            applications: [String], reader: GroupFigures? = nil, gaps: [GapFigures], precedesRestore: Bool = false
        ) {
            self.precedesRestore = precedesRestore
            (self.topic, self.verdict, self.written) = (topic, verdict, written)
            (self.stored, self.lost, self.isExact) = (stored, lost, isExact)
            (self.applications, self.reader, self.gaps) = (applications, reader, gaps)
        }
    }

    package var from, to: Moment
    package var agrees: Bool
    /// The topic of the first hop whose verdict is not `complete`.
    package var firstDisagreement: String?
    package var hops: [HopFigures]

    package init(from: Moment, to: Moment, agrees: Bool, firstDisagreement: String? = nil, hops: [HopFigures]) {
        (self.from, self.to, self.agrees) = (from, to, agrees)
        (self.firstDisagreement, self.hops) = (firstDisagreement, hops)
    }

    package static let example = PipelineCompleteness(
        from: .example, to: .example, agrees: false, firstDisagreement: "payments.orders",
        hops: [
            HopFigures(
                topic: "payments.orders", verdict: .incomplete, written: 10_000, stored: 10_000, lost: 0, isExact: true,
                applications: ["payments.billing"], reader: .example, gaps: [.example], precedesRestore: false)
        ])
}

package struct GroupFigures: Codable, Sendable {
    package var group: String
    package var read, pending, missed, unverified, beforeStart: Int64
    /// The age of the oldest unread record now. Absent in windows, and while it is not known.
    package var timeLagMilliseconds: Int64?

    package static let example = GroupFigures(
        group: "payments.billing", read: 9_999, pending: 0, missed: 1, unverified: 0, beforeStart: 0,
        timeLagMilliseconds: 0)
}

extension GroupFigures {
    package init(_ group: String, _ reading: Completeness.Reading, lag: Int64?) {
        self.init(
            group: group, read: reading.read, pending: reading.pending, missed: reading.missed,
            unverified: reading.unverified, beforeStart: reading.beforeStart, timeLagMilliseconds: lag)
    }
}

package struct GapFigures: Codable, Sendable {
    package var kind: Completeness.Gap.Kind
    package var isFailure: Bool
    /// Absent for `lost` and `uncounted`.
    package var group: String?
    package var partition: Int32
    /// Both are part of the gap.
    package var firstOffset, lastOffset: Int64
    package var records: Int64

    package static let example = GapFigures(
        kind: .skipped, isFailure: true, group: "payments.billing", partition: 0, firstOffset: 5_000,
        lastOffset: 5_000, records: 1)
}

extension GapFigures {
    package init(_ gap: Completeness.Gap) {
        self.init(
            kind: gap.kind, isFailure: gap.kind.isFailure, group: gap.group, partition: gap.partition.rawValue,
            firstOffset: gap.offsets.lowerBound.rawValue, lastOffset: gap.offsets.upperBound.rawValue - 1,
            records: gap.recordCount)
    }
}
