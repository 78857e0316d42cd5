// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import RecordSearch
package import ReviewsModel
internal import Tenancy

/// The parts of a review's report, and the two files that are made of them.
struct StoredReport: Sendable {
    private let head: ReportPart
    private let parts: [ReportPart]

    init(of review: String, in store: TenancyStore) async throws {
        (head, parts) = try await store.read { rows in
            let ids = try rows.all(ReviewTeam.self, where: "review", is: review).flatMap(ReportPart.ids)
            return (try rows.reviews.part(ReportPart.headID(review)), try ids.map(rows.reviews.part))
        }
    }

    func text(as format: ReportFormat) async throws -> String {
        guard format == .csv else { return ReportPart.document(head: head.text, parts: parts.map(\.text)) }
        var csv = ReportCSV(try head.head())
        for part in parts {
            for entry in try part.entries() { csv.add(entry) }
            await Task.yield()
        }
        return csv.text
    }
}

/// A report as CSV. The audit log has the hash of this text, so it must never change for a review of version 1.
package struct ReportCSV {
    private static let columns = [
        "review", "tenant", "kind", "environment", "holder", "right", "target", "purpose", "approved_by", "since",
        "ends_at", "use", "last_used_at", "use_note", "added_at", "status", "decision", "decided_by", "decided_at",
        "comment", "id",
    ]

    private let review: String
    /// Begins with a byte order mark, without which Excel does not read UTF-8.
    package private(set) var text = "\u{feff}"

    /// What no review can limit, and what this one could not see, comes first, so that no reader misses it.
    package init(_ head: ReviewView) {
        review = head.id
        add(Self.columns)
        for cluster in head.clusters ?? [] {
            for gap in cluster.gaps { add("gap", in: cluster, "comment", gap) }
            for warning in cluster.warnings { add("warning", in: cluster, "comment", warning) }
            for user in cluster.superUsers { add("super-user", in: cluster, "holder", user) }
        }
    }

    package mutating func add(_ entry: ReviewEntry) {
        func cell(_ text: String?) -> String { RecordCSV.cell(text) }
        func time(_ moment: Moment?) -> String { moment?.text ?? "" }
        let access = [
            review, cell(entry.tenant), entry.kind.rawValue, cell(entry.environment), cell(entry.holder),
            cell(entry.right), cell(entry.target), cell(entry.purpose), cell(entry.approvedBy), time(entry.since),
            time(entry.endsAt),
        ]
        let use = [entry.use.rawValue, time(entry.lastUsedAt), cell(entry.useNote), time(entry.addedAt)]
        let decision = [
            entry.status.rawValue, entry.decision?.rawValue ?? "", cell(entry.decidedBy), time(entry.decidedAt),
            cell(entry.comment), cell(entry.id),
        ]
        add(access + use + decision)
    }

    private mutating func add(_ kind: String, in cluster: ReviewedCluster, _ column: String, _ value: String) {
        let cells = [
            "review": review, "kind": kind, "environment": RecordCSV.cell(cluster.environment),
            column: RecordCSV.cell(value),
        ]
        add(Self.columns.map { cells[$0] ?? "" })
    }

    private mutating func add(_ cells: [String]) { text += cells.joined(separator: ",") + "\r\n" }
}
