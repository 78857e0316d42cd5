// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import Tenancy

extension NoticeType {
    package static let reviewOpen = Self(rawValue: "access.review-open")
    package static let reviewDue = Self(rawValue: "access.review-due")
    package static let reviewOverdue = Self(rawValue: "access.review-overdue")
    package static let reviewClosed = Self(rawValue: "access.review-closed")
}

/// A review takes part in no decision of the core. It only names its notices.
public struct ReviewRules: FeatureRules {
    public let noticeHeadlines: [NoticeType: String] = [
        .reviewOpen: "Access to review", .reviewDue: "Access review due soon", .reviewOverdue: "Access review overdue",
        .reviewClosed: "Access review closed",
    ]

    public init() {}
}

extension AccessReviews<Draft> {
    /// Keeps a notice up while an owner has items to decide. Each new type of it is delivered again.
    package mutating func remind(_ owner: String, of review: AccessReview) throws {
        let key = "review/\(review.id)/\(owner)"
        let count = try find(ReviewTeam.self, ReviewTeam.id(review.id, owner))?.counts.notReviewed ?? 0
        guard review.state == .open, count > 0 else { return try draft.notices.end(key) }
        let remindsAt = max(
            review.dueAt.adding(days: -7), Timestamp((review.startedAt.rawValue + review.dueAt.rawValue) / 2))
        let isPlatform = owner == AccessReview.platform
        try draft.notices.raise(
            Notice(
                now >= review.dueAt ? .reviewOverdue : now >= remindsAt ? .reviewDue : .reviewOpen, key: key,
                to: isPlatform ? .platform : .admins(of: owner), about: isPlatform ? "platform" : owner,
                text: "Keep or revoke \(count) \(count == 1 ? "item" : "items") by \(review.dueAt.dayText).",
                path: "/access-reviews/\(review.id)/teams/\(owner)"))
    }

    /// Tells the platform's administrators while a review is open after its due date.
    package mutating func remindToClose(_ review: AccessReview) throws {
        let key = "review/\(review.id)"
        guard review.state == .open, now >= review.dueAt else { return try draft.notices.end(key) }
        try draft.notices.raise(
            Notice(
                .reviewOverdue, key: key, to: .platform, about: review.id,
                text: "The review was due on \(review.dueAt.dayText). Close it to get its report.",
                path: "/access-reviews/\(review.id)"))
    }

    mutating func tellAuditors(of review: AccessReview, _ counts: ReviewCounts) throws {
        let gap = review.clusters.allSatisfy(\.gaps.isEmpty) ? "" : " It is incomplete: a cluster could not be asked."
        try draft.notices.announce(
            Notice(
                .reviewClosed, key: "review-report/\(review.id)", to: .privacy, about: review.id,
                text: "The report is ready. \(counts.notReviewed) of \(counts.total) items were not reviewed.\(gap)",
                path: "/access-reviews/\(review.id)"))
    }
}
