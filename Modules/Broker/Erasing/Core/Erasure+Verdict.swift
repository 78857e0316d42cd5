// SPDX-License-Identifier: Apache-2.0

internal import Settings
internal import AdminProtocol
internal import ClusterControl
internal import Metadata
internal import Primitives
internal import WireProtocol

extension Erasure {
    /// Whether the order has finished, and data is known to remain.
    var hasFailed: Bool { progress.isJudged && progress.gaps.contains { $0.kind == .remains } }

    /// A check for each place: passed where the order has read everything, whether or not it has found somebody.
    ///
    /// - Parameter hidden: Dead-letter topics without a finding, which are counted and not named.
    func verdict(of gaps: [ErasureGap], besides hidden: Set<String>) -> Admin.Verdict {
        guard progress.isJudged else {
            let reason =
                progress.finishedAt == nil
                ? "the order has not finished"
                : "the order has finished below metadata level 12, which keeps no verdict"
            return Admin.Verdict([Admin.Check("order", unknownBecause: reason)] + gaps.map(Admin.Check.init))
        }
        var checks = order.scopes.map(\.name).filter { !hidden.contains($0) }.map(check(ofTopic:))
        if !hidden.isEmpty {
            let evidence = "no record of the subjects in \(hidden.count) further topics that take dead letters"
            checks.append(.passed("dead-letters", evidence, count: scannedCount(in: hidden)))
        }
        if let count = progress.deletedVersionCount, !gaps.contains(where: { $0.name.hasPrefix("versions:") }) {
            checks.append(.passed("versions", "\(count) old versions of objects deleted, and none left", count: count))
        }
        checks += progress.confirmations.filter { confirmation in
            !gaps.contains { $0.name.hasPrefix(ErasureGap.prefix(ofLink: confirmation.link, in: confirmation.cluster)) }
        }.map {
            guard !$0.isLakeSearch else { return .passed("lake", "searched for unknown tables", count: 1) }
            return $0.isTable
                ? .passed("table:\($0.link)", "no file of the table has a record of the subjects", count: 1)
                : .passed("link:\($0.cluster)/\($0.link)", "certified there as \($0.id)", count: 1)
        }
        return Admin.Verdict(checks + gaps.map(Admin.Check.init))
    }

    /// The topics in which a subject was found, or a record could not be decoded.
    var findings: [Admin.ErasureFinding] {
        let unread = progress.places.filter { $0.unreadCount != nil }.map { [$0.cluster, $0.topic] }
        let topics = Set(progress.findings.map { [$0.cluster, $0.topic] } + unread)
        return topics.sorted { $0.lexicographicallyPrecedes($1) }.map { names in
            .with {
                ($0.clusterID, $0.topic) = (names[0], names[1])
                $0.foundBitmap = SharedBytes(progress.found(in: names[1], of: names[0]).bitmap)
                $0.unreadRecordCount = progress.unreadCount(in: names[1], of: names[0])
            }
        }
    }

    /// The records that the last round has read in these topics of this cluster.
    func scannedCount(in topics: Set<String>) -> Int64 {
        progress.places.filter { $0.cluster.isEmpty && topics.contains($0.topic) }.reduce(0) { $0 + $1.scannedCount }
    }

    private func check(ofTopic name: String) -> Admin.Check {
        let count = progress.found(in: name).count
        let evidence =
            !decodes
            ? "no record of the subjects is left"
            : count == 0
                ? "no record of the subjects found" : "found and erased for \(count) of \(order.subjectCount) subjects"
        return .passed("topic:\(name)", evidence, count: scannedCount(in: [name]))
    }
}

extension Admin.Check {
    fileprivate static func passed(_ name: String, _ evidence: String, count: Int64) -> Admin.Check {
        .with { ($0.name, $0.result, $0.evidence, $0.comparedCount) = (name, .passed, evidence, count) }
    }

    fileprivate init(_ gap: ErasureGap) {
        guard gap.kind == .remains else {
            self.init(gap.name, unknownBecause: gap.problem, remedy: gap.remedy)
            return
        }
        self.init(
            gap.name, compared: 1, of: 1, "places", flaws: [Admin.Flaw(gap.name, gap.problem, remedy: gap.remedy)])
        evidence = "data remains"
    }
}

extension ErasureGap {
    /// How the names of the gaps begin that a link's cluster has reported.
    static func prefix(ofLink link: String, in cluster: String) -> String {
        CopyKind(storedCluster: cluster) == .table ? "table:\(link)/" : "link:\(cluster)/\(link)/"
    }

    /// The reverse of what a verdict makes of a gap; nil for a check that has passed.
    init?(_ check: Admin.Check) {
        guard check.result != .passed else { return nil }
        self.init(
            check.result == .failed ? .remains : .notLookedAt, check.name, check.flaws.first?.problem ?? check.evidence,
            remedy: check.flaws.first?.remedy ?? check.remedy)
    }
}
