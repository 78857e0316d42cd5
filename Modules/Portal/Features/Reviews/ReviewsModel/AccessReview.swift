// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import Tenancy

/// One campaign in which owners confirm or revoke access. At most one is not closed.
///
/// - SeeAlso: docs/contributing/formats/tables.md
package struct AccessReview: Row {
    package static let kind = "access-review"
    /// A portal refuses to change a review of another version.
    static let currentVersion = 1
    /// Stands for the newest review in an address or a command.
    package static let latest = "latest"
    /// Stands for the platform's administrators where an item names a tenant. No tenant's name has an underscore.
    package static let platform = "_platform"
    package static let standardDueDays = 30

    package enum State: String, Codable, CaseIterable, Sendable {
        /// A job is listing the items for the first time.
        case collecting
        case open
        /// No decision is taken any more. A job lists the items for the last time, and writes the report.
        case closing
        case closed
    }

    /// What is known of the report, whose text is in `ReportPart` rows.
    package struct Report: Codable, Hashable, Sendable {
        package var jsonHash, csvHash: String
        package var counts: ReviewCounts
        /// Whether the hashes were sent to the audit log.
        package var isAudited = false
    }

    var version = AccessReview.currentVersion
    /// The day of its start, with a number after it from the second review of that day.
    package var id: String
    package var state = State.collecting
    /// Nil if the schedule has started or closed it.
    package var startedBy, closedBy: String?
    package var startedAt, dueAt: Timestamp
    package var closedAt: Timestamp?
    /// When the last complete pass over all access began, and what it found out about the clusters.
    package var refreshedAt: Timestamp?
    package var clusters: [ReviewedCluster] = []
    /// Whether the last pass of a closing review has ended. No item changes after that.
    package var isSealed = false
    package var report: Report?
    /// When a job works on it next; nil once nothing is left to do.
    var nextAttemptAt: Timestamp?

    package var takesDecisions: Bool { state == .collecting || state == .open }
}

/// One owner's share of a review. The owner is a tenant, or `AccessReview.platform`.
package struct ReviewTeam: Row {
    package static let kind = "review-team"

    package var review, owner: String
    /// Tells the tenant from a later one of its name; nil for the platform.
    var tenantCreatedAt: Timestamp?
    /// It changes in the same write as the items, so that progress is known without reading them.
    package var counts = ReviewCounts()

    package var id: String { Self.id(review, owner) }

    package static func id(_ review: String, _ owner: String) -> String { "\(review)/\(owner)" }
}

/// One access in a review that is not closed. The report replaces these rows.
package struct ReviewItem: Row, Hashable {
    package static let kind = "review-item"

    package var review: String
    /// The tenant whose access it is, or the platform.
    package var tenant: String
    /// Who decides: the tenant, or the platform if no administrator of the tenant may.
    package var owner: String
    package var source: AccessSource
    package var entry: ReviewEntry

    package var id: String { Self.id(review, entry.id) }

    static func id(_ review: String, _ entry: String) -> String { "\(review)/\(entry)" }
}

/// A piece of a report's text. It is written once.
package struct ReportPart: Row {
    package static let kind = "review-report"

    package var id: String
    package var text: String
}

extension Timestamp {
    func adding(days: Int) -> Timestamp { advanced(byMilliseconds: Int64(days) * 86_400_000) }
}
