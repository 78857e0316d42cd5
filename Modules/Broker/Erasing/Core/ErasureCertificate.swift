// SPDX-License-Identifier: Apache-2.0

internal import Settings
internal import AdminProtocol
internal import ClusterControl
internal import Cryptography
internal import Metadata
internal import Primitives
internal import Text
internal import WireProtocol

/// The text of a certificate. It is made once and then kept, so a later release may word it differently.
enum ErasureCertificate {
    /// The ends of a topic with more partitions are left to `__erasures`.
    private static let endCountMax = 32
    /// Of the subjects of one topic. The order's JSON has all, and so has the line on all topics.
    private static let runCountMax = 100

    /// The SHA-256 in hexadecimal, as `sha256sum` prints it for the text.
    static func hash(of text: String) -> String { HashFunction.sha256.hash(text.utf8).hexadecimal }

    /// - Precondition: The order has reached the stage `recording`.
    static func text(of erasure: Erasure, in cluster: String, isAudited: Bool) -> String {
        let (order, progress) = (erasure.order, erasure.progress)
        guard let finishedAt = progress.finishedAt else { preconditionFailure("erasure \(order.id) has not finished") }
        let summary = Admin.ErasureDescription.with {
            ($0.subjectCount, $0.findings, $0.tracksSubjects) = (
                Int32(clamping: order.subjectCount), erasure.findings, erasure.decodes
            )
        }
        let (qualification, verdict) = verdict(of: progress)
        let facts = [
            "Verdict:   \(verdict)",
            "Cluster:   \(cluster)", "Topic:     \(order.topic)",
            "Subjects:  \(order.subjectCount), named by \(order.subjectField.onOneLine)",
            summary.foundText().map { "Found:     \($0)" },
            order.reference.isEmpty ? nil : "Reference: \(order.reference)",
            "Ordered:   \(TimeText.format(order.orderedAt)) by \(order.orderedBy.onOneLine)",
            "Finished:  \(TimeText.format(finishedAt)), when scan \(progress.round) had found no record of the subjects",
            isAudited ? nil : "Audit:     off, so no audit log has the hash of this text",
        ]
        let mirrors = progress.confirmations.filter { !$0.isTable }.map {
            "link \($0.link) of cluster \($0.cluster): certificate \($0.id), sha256 \($0.certificateHash)"
        }
        let unnamed = erasure.untouchedLetterTopics
        let scannedCount = erasure.scannedCount(in: unnamed)
        let letters =
            "dead-letter topics without such a record: \(unnamed.count), in which \(scannedCount) were scanned"
        let versions = progress.deletedVersionCount.map { ["old versions of objects: \($0) deleted"] } ?? []
        let hasTable = progress.confirmations.contains { $0.isTable && !$0.isLakeSearch }
        let lake = progress.confirmations.filter(\.isLakeSearch).map { _ in "the lake: searched for unknown tables" }
        let places = erasure.places(besides: unnamed).map(line) + (unnamed.isEmpty ? [] : [letters])
        let leftovers =
            "A file that a lake worker uploads after it was suspended for over an hour. No table serves it."
        let named = Set(progress.gaps.map(\.sentence))
        let sections: [(String, [String])] = [
            ("Not erased", progress.gaps.filter { $0.kind == .remains }.map(\.sentence)),
            ("Not looked at", progress.gaps.filter { $0.kind == .notLookedAt }.map(\.sentence)),
            ("Subjects, by their numbers in the list", subjectLines(of: erasure, besides: unnamed)),
            ("Records", order.scopes.filter { !unnamed.contains($0.name) }.map { line(of: $0, in: order) }),
            ("Places", places + versions + lake),
            ("Mirrors", mirrors),
            (
                "This certificate cannot vouch for",
                progress.limits.filter { !named.contains($0) } + (hasTable ? [leftovers] : [])
            ),
        ]
        let lines = sections.filter { !$0.1.isEmpty }.flatMap { title, lines in ["", title] + lines.map { "  \($0)" } }
        return (["Certificate of erasure \(order.id)\(qualification)", ""] + facts.compactMap(\.self) + lines).map {
            $0 + "\n"
        }
        .joined()
    }

    /// What follows the title, and the line that explains it.
    private static func verdict(of progress: ErasureProgress) -> (qualification: String, line: String) {
        func places(_ kind: ErasureGap.Kind) -> String {
            let count = progress.gaps.count { $0.kind == kind }
            return "\(count) place\(count == 1 ? "" : "s")"
        }
        guard progress.isJudged else { return (": incomplete", "unknown, because metadata levels below 12 keep none") }
        if progress.gaps.contains(where: { $0.kind == .remains }) {
            return (": FAILED", "failed: data remains in \(places(.remains))")
        }
        return progress.gaps.isEmpty
            ? ("", "passed: all known copies were read, and none has a record of the subjects")
            : (": incomplete", "unknown: \(places(.notLookedAt)) not looked at")
    }

    private static func subjectLines(of erasure: Erasure, besides unnamed: Set<String>) -> [String] {
        guard erasure.decodes else { return [] }
        let progress = erasure.progress
        let own = erasure.order.scopes.map(\.name).filter { !unnamed.contains($0) }.map { ["", $0] }
        let mirrored = progress.places.filter { !$0.cluster.isEmpty && !$0.topic.isEmpty }.map {
            [$0.cluster, $0.topic]
        }
        var seen: Set<[String]> = []
        return (own + mirrored).filter { seen.insert($0).inserted }.map { names in
            let found = progress.found(in: names[1], of: names[0])
            let others = found.count == erasure.order.subjectCount ? "" : "; the others not found"
            let unread = progress.unreadCount(in: names[1], of: names[0]) == 0 ? "" : "; some records not looked at"
            let place = CopyKind(storedCluster: names[0]) == .table ? "table " : "cluster \(names[0]), "
            return (names[0].isEmpty ? "" : place) + "\(names[1]): "
                + (found.isEmpty
                    ? "none found" : "found and erased for \(found.positionsText(runCountMax: runCountMax))\(others)")
                + unread
        }
    }

    private static func line(of scope: ErasureScope, in order: ErasureOrder) -> String {
        let letters = scope.lettersOf.isEmpty ? "" : ", dead letters of \(scope.lettersOf.joined(separator: ", "))"
        let dated = "only those with timestamps up to \(TimeText.format(order.cutoff))"
        guard scope.ends.count <= endCountMax else {
            return "\(scope.name)\(letters): up to the order, in \(scope.ends.count) partitions"
                + (scope.needsTimestamps ? "; where offsets cannot tell, \(dated)" : "")
        }
        func text(of offsets: [Offset]) -> String {
            "offset\(offsets.count == 1 ? "" : "s") " + offsets.map { "\($0)" }.joined(separator: ", ")
        }
        let known = scope.ends.indices.map { scope.knownEnd(of: PartitionIndex(Int32($0))) }
        return "\(scope.name)\(letters): below \(text(of: scope.ends))"
            + (scope.needsTimestamps ? "; from \(text(of: known)) on \(dated)" : "")
    }

    private static func line(of place: ErasedPlace) -> String {
        let cluster = place.cluster.isEmpty ? "" : "cluster \(place.cluster), "
        let counts =
            "\(place.erasedCount) erased, \(place.scannedCount) others scanned"
            + (place.unreadCount.map { ", of which \($0) could not be decoded" } ?? "")
        guard !place.isTable else { return "table \(place.topic): \(counts)" }
        switch place.kind {
        case .journal: return "\(cluster)journals of broker \(place.broker): replaced"
        case .tier: return "\(cluster)tier of \(place.topic): \(counts)"
        case .replicas, .strays: return "\(cluster)\(place.kind) of \(place.topic) on broker \(place.broker): \(counts)"
        }
    }
}
