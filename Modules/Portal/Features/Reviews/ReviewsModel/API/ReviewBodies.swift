// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
package import Text

extension AccessReview.State: Choice {}

package struct NewReview: APIBody {
    /// In 30 days if absent.
    package var due: Moment?

    package init(due: Moment?) { self.due = due }

    package static let example = NewReview(due: .example)
}

/// What a review knows of one environment.
package struct ReviewedCluster: APIBody, Hashable {
    package var environment: String
    /// No ACL limits them, so no review can.
    package var superUsers: [String] = []
    /// Sentences about settings under which clients need no ACL.
    package var warnings: [String] = []
    /// Sentences that say what could not be asked. Each makes the review incomplete.
    package var gaps: [String] = []
    /// Since then, metering has no hole.
    package var meteredSince: Moment?

    package init(environment: String) { self.environment = environment }

    package static var example: Self {
        var cluster = ReviewedCluster(environment: "production")
        (cluster.superUsers, cluster.meteredSince) = (["User:admin"], .example)
        cluster.warnings = ["Everybody may use a resource that has no ACL."]
        cluster.gaps = ["Its usage could not be read."]
        return cluster
    }
}

/// A review. Only privacy officers and platform administrators get the members from `counts` on.
package struct ReviewView: APIBody {
    package var id: String
    package var state: AccessReview.State
    /// Absent if the schedule has done it.
    package var startedBy, closedBy: String?
    package var startedAt, dueAt: Moment
    package var closedAt: Moment?
    /// When the items were last compared with the access that exists.
    package var refreshedAt: Moment?
    package var counts: ReviewCounts?
    /// False if a cluster could not be asked, or has not been asked yet.
    package var isComplete: Bool?
    package var clusters: [ReviewedCluster]?
    /// Of the report's two forms, as the audit log has them.
    package var jsonSHA256, csvSHA256: String?

    package static let example = ReviewView(
        id: "2027-12-01", state: .closed, startedBy: "ann@example.com", closedBy: "ann@example.com",
        startedAt: .example, dueAt: .example, closedAt: .example, refreshedAt: .example, counts: .example,
        isComplete: false, clusters: [.example], jsonSHA256: String(repeating: "3f", count: 32),
        csvSHA256: String(repeating: "9c", count: 32))
    package static let schemaName = "AccessReview"
}

extension ReviewView {
    /// - Parameter counts: Nil for an account that is no auditor.
    package init(_ review: AccessReview, counts: ReviewCounts?) {
        self.init(
            id: review.id, state: review.state, startedBy: review.startedBy, closedBy: review.closedBy,
            startedAt: Moment(review.startedAt), dueAt: Moment(review.dueAt),
            closedAt: review.closedAt.map { Moment($0) },
            refreshedAt: review.refreshedAt.map { Moment($0) }, counts: counts)
        guard counts != nil else { return }
        isComplete = review.refreshedAt != nil && review.clusters.allSatisfy(\.gaps.isEmpty)
        (clusters, jsonSHA256, csvSHA256) = (review.clusters, review.report?.jsonHash, review.report?.csvHash)
    }
}

/// The progress of one owner.
package struct ReviewTeamView: APIBody {
    /// `_platform` for the platform's administrators.
    package var tenant: String
    package var counts: ReviewCounts

    package init(tenant: String, counts: ReviewCounts) {
        self.tenant = tenant
        self.counts = counts
    }

    package static let example = ReviewTeamView(tenant: "payments", counts: .example)
    package static let schemaName = "AccessReviewTeam"
}

/// One decision for several items.
package struct ReviewDecision: APIBody {
    package static let itemCountMax = 50

    package var items: [String]
    package var decision: ReviewEntry.Decision
    package var comment: String?

    package init(_ decision: ReviewEntry.Decision, items: [String], comment: String?) {
        self.decision = decision
        self.items = items
        self.comment = comment
    }

    package static let example = ReviewDecision(.keep, items: [ReviewEntry.example.id], comment: "Still needed")
    package static let rules: [String: JSONValue] = [
        "items": ["minItems": 1, "maxItems": .number("\(itemCountMax)")], "comment": .text(200),
    ]
}

/// Each item is decided or refused by itself.
package struct ReviewOutcome: APIBody {
    package struct Refusal: Codable, Hashable, Sendable {
        package var item, reason: String

        package init(item: String, reason: String) {
            self.item = item
            self.reason = reason
        }
    }

    package var decided: [ReviewEntry] = []
    package var refused: [Refusal] = []

    package init() {}

    package static var example: Self {
        var outcome = ReviewOutcome()
        outcome.decided = [.example]
        outcome.refused = [Refusal(item: "9e107d9d372bb682", reason: "this access has ended or changed")]
        return outcome
    }
}

package enum ReportFormat: String, Choice { case json, csv }
