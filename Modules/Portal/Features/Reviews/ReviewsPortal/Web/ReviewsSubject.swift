// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import PortalWeb
internal import ReviewsModel

enum ReviewsSubject {
    static let definition = Subject(
        api: ReviewAPI.self, pages: ReviewPages.self, contents: [DecisionForm.self, ItemCheckbox.self],
        styles: [PackageResources.reviews_css], scripts: [PackageResources.reviews_js],
        jobs: [ReviewJobs.work, ReviewJobs.schedule],
        indexedMembers: [
            "account", "decider,state", "nextAttemptAt", "review", "review,owner", "review,tenant", "tenant",
        ],
        menu: [MenuEntry(.reviews, after: .requests)],
        errands: [("Review access", "Keep or revoke what your team has granted, by its last use.", ReviewPath.latest)],
        confirmations: [.itemsKept, .itemsRevoked])
}

extension PageView.Place {
    static let reviews = Self(
        "Access reviews", ReviewPath.latest,
        once: [.row(AccessReview.self)], foundAs: "Access reviews (recertification)",
        "Have each team keep or revoke its grants, members and keys, for an audit.")
}

extension PageNotice {
    static let itemsKept = PageNotice("items-kept", "Kept.")
    static let itemsRevoked = PageNotice("items-revoked", "Revoked. A product’s readers keep their notice period.")
}

enum ReviewPath {
    static let latest = PagePath("access-reviews")
    static let new = PagePath("access-reviews", "new")

    static func page(_ review: String) -> PagePath { PagePath("access-reviews", review) }
    static func close(_ review: String) -> PagePath { PagePath("access-reviews", review, "close") }
    static func team(_ review: String, _ team: String) -> PagePath { PagePath("access-reviews", review, "teams", team) }

    static func decide(_ review: String, _ team: String, _ decision: ReviewEntry.Decision) -> PagePath {
        PagePath("access-reviews", review, "teams", team, decision.rawValue)
    }

    static func report(_ review: String, as format: ReportFormat) -> PagePath {
        PagePath("api", "v1", "access-reviews", review, "report").with("format", format.rawValue)
    }
}
