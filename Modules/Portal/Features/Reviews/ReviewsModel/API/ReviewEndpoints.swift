// SPDX-License-Identifier: Apache-2.0

package import PortalAPI

/// `{review}` is a review's id, or `latest`.
package enum ReviewEndpoints {
    package static let start = Endpoint<NewReview, ReviewView>(
        .post(retry: .resumed), "access-reviews", "Start an access review", .platformAdmin)
    package static let reviews = Endpoint<NoContent, List<ReviewView>>(
        .get, "access-reviews", "The access reviews, newest first", .account, query: .paging)
    package static let review = Endpoint<NoContent, ReviewView>(
        .get, "access-reviews/{review}", "An access review by its id, or the `latest`", .account)
    package static let teams = Endpoint<NoContent, List<ReviewTeamView>>(
        .get, "access-reviews/{review}/teams", "The progress of the tenants that you administer or audit", .account,
        query: .paging)
    package static let items = Endpoint<NoContent, List<ReviewEntry>>(
        .get, "access-reviews/{review}/items", "The items of those tenants; in each, undecided and unused ones first",
        .account, query: [.tenant, .reviewStatus] + .paging)
    package static let decide = Endpoint<ReviewDecision, ReviewOutcome>(
        .post(retry: .atMostOnce), "access-reviews/{review}/decisions",
        "Keep or revoke items of tenants that you administer", .account)
    package static let close = Endpoint<NoContent, ReviewView>(
        .post(retry: .resumed), "access-reviews/{review}/close", "End the decisions, and have the report written",
        .platformAdmin)
    package static let report = Endpoint<NoContent, RawContent>(
        .get, "access-reviews/{review}/report", "The report of a closed review, whose SHA-256 is in the audit log",
        .privacy, query: [.reportFormat])
}

extension Parameter {
    package static let reviewStatus = Parameter("status", ReviewEntry.Status.self, meaning: "Only items of this status")
    package static let reportFormat = Parameter("format", ReportFormat.self, meaning: "Absent: json")
}
