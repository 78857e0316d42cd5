// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Usage

/// The most gaps that an answer lists for one topic. The most severe come first.
private let gapCountMax = 500

extension TopicCompleteness {
    init(_ audit: TopicAudit) {
        let (completeness, total) = (audit.completeness, audit.completeness.total)
        func groups(of figures: Completeness.Figures, lags: [String: Int64] = [:]) -> [GroupFigures] {
            figures.readings.sorted { $0.key < $1.key }.map { GroupFigures($0.key, $0.value, lag: lags[$0.key]) }
        }
        self.init(
            topic: audit.topic, from: Moment(audit.times.lowerBound), to: Moment(audit.times.upperBound),
            verdict: completeness.verdict, written: total.written, stored: total.stored, lost: total.lost,
            uncounted: completeness.uncountedOffsetCount, isExact: audit.isExact,
            lastWritten: audit.freshness.writtenAt.map(Moment.init),
            groups: groups(of: total, lags: audit.freshness.lagMilliseconds),
            windows: completeness.windows.map {
                Window(
                    start: Moment($0.start), written: $0.figures.written, stored: $0.figures.stored,
                    lost: $0.figures.lost, groups: groups(of: $0.figures))
            }, gaps: completeness.gaps.prefix(gapCountMax).map(GapFigures.init), gapCount: completeness.gaps.count,
            precedesRestore: completeness.precedesRestore)
    }
}

extension PipelineCompleteness {
    init(_ pipeline: PipelineAudit) {
        let hops = pipeline.hops.map { audit, hop in
            let total = hop.completeness.total
            let reader = hop.group.flatMap { group in
                hop.reading.map { GroupFigures(group, $0, lag: audit.freshness.lagMilliseconds[group]) }
            }
            return HopFigures(
                topic: audit.topic, verdict: hop.verdict, written: total.written, stored: total.stored,
                lost: total.lost, isExact: audit.isExact, applications: hop.applications, reader: reader,
                gaps: hop.gaps.prefix(gapCountMax).map(GapFigures.init),
                precedesRestore: hop.completeness.precedesRestore)
        }
        self.init(
            from: Moment(pipeline.times.lowerBound), to: Moment(pipeline.times.upperBound),
            agrees: pipeline.firstDisagreement == nil, firstDisagreement: pipeline.firstDisagreement, hops: hops)
    }
}
