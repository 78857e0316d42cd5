// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalWeb
internal import ReviewsModel
internal import Tenancy
internal import Text

/// A review's progress by team. Once the review is closed, this is the report's page.
struct OverviewPage {
    let review: ReviewView
    let teams: [ReviewTeam]
    let visit: Visit

    private var isAuditor: Bool { review.counts != nil }

    func view(heading: String, below: (any PageContent)?) -> PageView {
        // The script refreshes only the parts, so the head shows nothing that the job is about to change.
        let isWorking = review.state == .collecting || review.state == .closing
        var head = PageHead(heading: heading, tags: isWorking ? [] : review.tags, note: note)
        if review.state == .closed, visit.account.isPlatformAdmin {
            head.mainAction = PageLink("Start review", ReviewPath.new, icon: .plus)
        }
        let parts = Stack(callouts + [tiles, report, teamList, clusters, closing, below])
        return PageView(
            head, at: .reviews, [Refreshing(id: "review", from: isWorking ? visit.path : nil, everySeconds: 2, parts)])
    }

    private var note: String {
        let end = review.closedAt.map { "closed on \(Words.date($0.timestamp))" }
        return
            "Started on \(Words.date(review.startedAt.timestamp)), \(end ?? "due on \(Words.date(review.dueAt.timestamp))")"
    }

    private var callouts: [(any PageContent)?] {
        let work: Callout? =
            switch review.state {
            case .collecting: Callout("The portal is listing all access and its use.", .neutral)
            case .closing: Callout("The portal is listing all access once more, and writing the report.", .neutral)
            case .open, .closed: nil
            }
        let flaws = (review.clusters ?? []).flatMap { cluster in
            cluster.gaps.map { Callout("The review of \(cluster.environment) is incomplete. \($0)", .bad) }
                + cluster.warnings.map { Callout("Cluster \(cluster.environment): \($0)", .warning) }
        }
        return [work] + flaws
    }

    private var tiles: Tiles? { teams.isEmpty ? nil : Tiles(ReviewCounts(of: teams)) }

    private var teamList: ListView {
        let query = ListQuery(visit, sortedBy: "-open")
        let filter = visit.values["team"].lowercased()
        var shown = teams.filter { filter.isEmpty || $0.owner.contains(filter) }
        if query.sortKey != "team" {
            let figure: KeyPath<ReviewCounts, Int> = query.sortKey == "unused" ? \.unused : \.notReviewed
            shown.sort { ($0.counts[keyPath: figure], $1.owner) < ($1.counts[keyPath: figure], $0.owner) }
        }
        if query.isDescending { shown.reverse() }
        let columns: [TableView.Column] = [
            .text("Team", sortKey: "team"), .text("Progress"), .figure("Not reviewed", sortKey: "open"),
            .figure("Unused among them", sortKey: "unused"), .figure("Kept"), .figure("Revoked"),
        ]
        let filters: [FormField] = teams.count > 10 ? [.name("team", "Team", visit.values, help: "")] : []
        return ListView(
            query, columns: columns, rows: query.page(of: shown).map(cells), total: shown.count, filters: filters,
            empty: isAuditor ? "No team has items." : "Nothing to review. The administrators of each team decide.")
    }

    private func cells(of team: ReviewTeam) -> [TableView.Cell] {
        let counts = team.counts
        let done = counts.total - counts.notReviewed
        return [
            .init(team.name, href: ReviewPath.team(review.id, team.owner)),
            .init("\(done) of \(counts.total)", drawing: MeterBar(Double(done) / Double(counts.total)).html),
            .init(counts.notReviewed.grouped), .init(counts.unused.grouped, isWarning: counts.unused > 0),
            .init(counts.kept.grouped),
            .init(
                counts.revoked.grouped, note: counts.revocationPending > 0 ? "\(counts.revocationPending) pending" : nil
            ),
        ]
    }

    private var clusters: Panel? {
        let rows = (review.clusters ?? []).map { cluster -> [TableView.Cell] in
            let nobody = cluster.gaps.isEmpty ? "none" : "unknown"
            return [
                .init(cluster.environment),
                .init(cluster.superUsers.isEmpty ? nobody : cluster.superUsers.joined(separator: ", ")),
                .init(cluster.meteredSince.map { Words.date($0.timestamp) } ?? "unknown"),
            ]
        }
        let columns: [TableView.Column] = [.text("Environment"), .text("Super users"), .text("Fully metered since")]
        return TableView(columns: columns, rows: rows).map {
            Panel(title: "Clusters", text: "No ACL limits a super user, so no review can.", table: $0)
        }
    }

    private var report: Panel? {
        guard let json = review.jsonSHA256, let csv = review.csvSHA256 else { return nil }
        let properties = Properties([
            ("Started by", .init(review.startedBy ?? "the schedule")),
            ("Closed by", .init(review.closedBy ?? "the schedule")),
            ("JSON", .init("Download JSON", href: ReviewPath.report(review.id, as: .json))),
            ("SHA-256 of JSON", .init(json, isCode: true, isCopyable: true)),
            ("CSV", .init("Download CSV", href: ReviewPath.report(review.id, as: .csv))),
            ("SHA-256 of CSV", .init(csv, isCode: true, isCopyable: true)),
        ])
        return Panel("Report", text: "The audit log has both hashes.", [properties])
    }

    private var closing: Panel? {
        guard review.state == .open, visit.account.isPlatformAdmin else { return nil }
        let count = review.counts?.notReviewed ?? 0
        let left =
            count == 0 ? "" : " It shows \(Wording.count(count, "item")) as not reviewed, and that access stays."
        let action = ActionView(
            csrf: visit.session.csrfToken, does: "Close the review",
            consequence: "No decision is taken afterwards, and the report cannot change.\(left)",
            button: "Close review",
            href: ReviewPath.close(review.id))
        return Panel("Report", text: "Auditors get the report once the review is closed.", [action])
    }
}

extension ReviewView {
    var tags: [Tag] {
        let gap = clusters?.contains { !$0.gaps.isEmpty } == true ? [Tag("incomplete", .bad)] : []
        return [Tag(state.rawValue, state == .open ? .good : .neutral)] + gap
    }
}

extension ReviewTeam {
    var name: String { owner == AccessReview.platform ? "Platform" : owner }
}

extension Tiles {
    init(_ counts: ReviewCounts) {
        let done = counts.total - counts.notReviewed
        self.init([
            Fact(
                fact: "Not reviewed", figure: counts.notReviewed.grouped, unit: "of \(counts.total.grouped)",
                drawing: MeterBar(Double(done) / Double(max(1, counts.total)), isWide: true).html),
            Fact(
                fact: "Unused", figure: counts.unused.grouped, meaning: "and not reviewed", isWarning: counts.unused > 0
            ),
            Fact(fact: "Kept", figure: counts.kept.grouped),
            Fact(
                fact: "Revoked", figure: counts.revoked.grouped,
                meaning: counts.revocationPending > 0 ? "and \(counts.revocationPending.grouped) pending" : ""),
            Fact(fact: "Ended elsewhere", figure: counts.endedElsewhere.grouped),
        ])
    }
}

extension Int {
    fileprivate var grouped: String { Wording.grouped(self) }
}
