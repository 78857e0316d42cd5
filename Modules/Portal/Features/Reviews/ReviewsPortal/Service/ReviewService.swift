// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
package import PortalService
package import Primitives
package import ReviewsModel
internal import RowStore
package import Tenancy

/// Starts, shows and closes access reviews.
package struct ReviewService: SubjectService {
    package let context: ServiceContext

    package func start(dueAt: Timestamp?, by account: Account) async throws -> ReviewView {
        ReviewView(
            try await store.change { try $0.reviews.start(dueAt: dueAt, by: account) }, counts: ReviewCounts(of: []))
    }

    package func close(_ id: String, by account: Account) async throws -> ReviewView {
        let closing = try await store.change { try $0.reviews.close(id, by: account) }
        return try await review(closing.id, for: account)
    }

    /// Newest first.
    func list(from start: Int, atMost count: Int, for account: Account) async throws -> Page<ReviewView> {
        try await store.read { rows in
            let all = try rows.page(AccessReview.self, atMost: .max).sorted { $0.startedAt > $1.startedAt }
            return Page(
                items: try all.dropFirst(start).prefix(count).map { try rows.view(of: $0, for: account) },
                next: all.count - start > count ? start + count : nil)
        }
    }

    package func review(_ id: String, for account: Account) async throws -> ReviewView {
        try await store.read { try $0.view(of: $0.reviews.review(id), for: account) }
    }

    func teams(of id: String, for account: Account) async throws -> [ReviewTeam] {
        try await store.read { try $0.reviews.teams(of: $0.reviews.review(id), for: account) }
    }

    /// - Parameter owner: Nil for all that the account may see.
    /// - Complexity: Reads the items of only those owners that the page shows.
    package func items(
        of id: String, owner: String? = nil, status: ReviewEntry.Status? = nil, from start: Int = 0,
        atMost count: Int = 50, for account: Account
    ) async throws -> Page<ReviewEntry> {
        try await store.read { rows in
            let review = try rows.reviews.review(id)
            let teams =
                try owner.map { [try rows.reviews.team($0, of: review, for: account)] }
                ?? rows.reviews.teams(of: review, for: account)
            var (entries, skipped) = ([ReviewEntry](), start)
            for team in teams where entries.count < count {
                if skipped < team.counts[status] {
                    let matching = try rows.reviews.entries(of: team).filter { status == nil || $0.status == status }
                    entries += matching.dropFirst(skipped).prefix(count - entries.count)
                }
                skipped = max(0, skipped - team.counts[status])
            }
            return Page(items: entries, next: ReviewCounts(of: teams)[status] - start > count ? start + count : nil)
        }
    }

    /// One owner's items as an account sees them.
    struct Sheet: Sendable {
        let review: AccessReview
        let team: ReviewTeam
        let entries: [ReviewEntry]
        let mayDecide: Bool
        /// The items that are the account's own access.
        let own: Set<String>
    }

    func sheet(of owner: String, in id: String, for account: Account) async throws -> Sheet {
        try await store.read { rows in
            let review = try rows.reviews.review(id)
            let team = try rows.reviews.team(owner, of: review, for: account)
            guard review.takesDecisions, try rows.reviews.decides(team, account) else {
                return Sheet(
                    review: review, team: team, entries: try rows.reviews.entries(of: team), mayDecide: false, own: [])
            }
            let items = try rows.reviews.items(of: team)
            let own = try items.filter { try rows.reviews.isOwn($0.source, $0.entry, of: account) }
            return Sheet(
                review: review, team: team, entries: items.map(\.entry), mayDecide: true, own: Set(own.map(\.entry.id)))
        }
    }

    /// The report of a closed review, once its hash is found to be the recorded one.
    package func report(of id: String, as format: ReportFormat, for account: Account) async throws -> (
        review: String, text: String
    ) {
        try account.checkHandlesPrivacy()
        let review = try await store.read { try $0.reviews.review(id) }
        guard let report = review.report else {
            throw TenancyRefusal.conflict(
                review.state == .closing ? .busy : .wrongState,
                "review '\(review.id)' is \(review.state.rawValue), and has a report only once it is closed")
        }
        let text = try await StoredReport(of: review.id, in: store).text(as: format)
        guard Secret.hash(text) == (format == .json ? report.jsonHash : report.csvHash) else {
            throw TenancyRefusal.conflict(
                .wrongState,
                "the stored report of review '\(review.id)' was changed: it does not have its recorded hash")
        }
        return (review.id, text)
    }
}

extension StoredRows {
    fileprivate func view(of review: AccessReview, for account: Account) throws -> ReviewView {
        guard account.handlesPrivacy else { return ReviewView(review, counts: nil) }
        let counts = try review.report?.counts ?? ReviewCounts(of: reviews.teams(of: review, for: account))
        return ReviewView(review, counts: counts)
    }
}
