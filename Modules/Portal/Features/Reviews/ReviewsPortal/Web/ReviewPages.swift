// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Primitives
internal import ReviewsModel
internal import Tenancy
internal import Usage

struct ReviewPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(ReviewPath.latest, showLatest),
            .get(ReviewPath.new) { visit in
                try visit.account.checkIsPlatformAdmin()
                return .page(PageView(startForm(visit), at: .reviews))
            },
            .post(ReviewPath.new, start),
            .get(ReviewPath.page(":review")) { visit in
                let review = try await service.reviews.review(visit.part("review"), for: visit.account)
                return .page(try await overview(of: review, visit).view(heading: "Review \(review.id)", below: nil))
            },
            .post(ReviewPath.close(":review")) { visit in
                .seeOther(ReviewPath.page(try await service.reviews.close(visit.part("review"), by: visit.account).id))
            },
            .get(ReviewPath.team(":review", ":team")) {
                .page(TeamPage(try await sheet($0), $0, now: service.clock.now).view)
            },
            .post(ReviewPath.decide(":review", ":team", .keep)) { try await decide(.keep, $0) },
            .post(ReviewPath.decide(":review", ":team", .revoke)) { try await decide(.revoke, $0) },
        ]
    }

    @Sendable private func showLatest(_ visit: Visit) async throws -> PageAnswer {
        let reviews = try await service.reviews.list(from: 0, atMost: TableView.rowCountMax, for: visit.account).items
        guard let latest = reviews.first else {
            let start = visit.account.isPlatformAdmin ? PageLink("Start review", ReviewPath.new, icon: .plus) : nil
            let introduction = EmptyState(
                .governance, "No access review yet",
                text: "In a review, each team keeps or revokes its grants, members and keys, and sees when each was "
                    + "last used. Auditors get the report. A platform administrator starts it.", action: start)
            return .page(Place.reviews.page([introduction]))
        }
        let rows = reviews.dropFirst().map { review -> [TableView.Cell] in
            [
                .init(review.id, href: ReviewPath.page(review.id), tags: review.tags),
                .init(review.closedAt.map { Words.date($0.timestamp) } ?? ""),
            ]
        }
        let earlier = TableView(columns: [.text("Review"), .text("Closed")], rows: rows)
        let page = try await overview(of: latest, visit)
        return .page(
            page.view(heading: "Access reviews", below: earlier.map { Panel(title: "Earlier reviews", table: $0) }))
    }

    private func overview(of review: ReviewView, _ visit: Visit) async throws -> OverviewPage {
        OverviewPage(
            review: review, teams: try await service.reviews.teams(of: review.id, for: visit.account), visit: visit)
    }

    // MARK: Starting

    private func startForm(_ visit: Visit) -> FormView {
        let standard = service.clock.today.advanced(by: AccessReview.standardDueDays)
        let due = FormField(
            name: "due", label: "Due date", value: visit.values.filled("due") ?? standard.description,
            help: "Teams are reminded before it. Nothing is revoked automatically.", input: "date")
        return FormView(
            heading: "Start access review",
            intro: "The administrators of every team are asked to keep or revoke each grant, member, key and token.",
            action: ReviewPath.new, csrf: visit.session.csrfToken, groups: [.init(fields: [due])],
            submit: "Start review", cancelHref: ReviewPath.latest)
    }

    @Sendable private func start(_ visit: Visit) async throws -> PageAnswer {
        try await submit(startForm(visit), at: .reviews) {
            guard let due = Moment(visit.values["due"]) else {
                throw TenancyRefusal.invalid(field: "due", "is not a date", validValue: "")
            }
            return .seeOther(
                ReviewPath.page(try await service.reviews.start(dueAt: due.timestamp, by: visit.account).id))
        }
    }

    // MARK: Deciding

    private func sheet(_ visit: Visit) async throws -> ReviewService.Sheet {
        try await service.reviews.sheet(of: visit.part("team"), in: visit.part("review"), for: visit.account)
    }

    /// A revocation first comes as a preview, which lists the items and asks for confirmation.
    private func decide(_ decision: ReviewEntry.Decision, _ visit: Visit) async throws -> PageAnswer {
        let page = TeamPage(try await sheet(visit), visit, now: service.clock.now)
        let chosen = page.chosenEntries
        guard !chosen.isEmpty else { throw TenancyRefusal.conflict(.wrongState, "select at least one item") }
        if visit.isPreview { return .page(page.confirmation(ofRevoking: chosen)) }
        let body = ReviewDecision(decision, items: chosen.map(\.id), comment: visit.values.filled("comment"))
        let outcome = try await service.reviewDecisions.decide(body, in: visit.part("review"), by: visit.account)
        guard !outcome.refused.isEmpty else {
            return .seeOther(page.path, decision == .keep ? .itemsKept : .itemsRevoked)
        }
        let now = TeamPage(try await sheet(visit), visit, now: service.clock.now)
        return .page(now.view(after: outcome))
    }
}
