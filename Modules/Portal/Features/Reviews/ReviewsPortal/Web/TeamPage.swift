// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalWeb
internal import Primitives
internal import ReviewsModel
internal import Tenancy
internal import Text

/// One owner's items, with the form that keeps or revokes the selected ones.
struct TeamPage {
    private let sheet: ReviewService.Sheet
    private let visit: Visit
    private let now: Timestamp

    init(_ sheet: ReviewService.Sheet, _ visit: Visit, now: Timestamp) {
        self.sheet = sheet
        self.visit = visit
        self.now = now
    }

    var path: PagePath { ReviewPath.team(sheet.review.id, sheet.team.owner) }
    var view: PageView { view(after: nil) }

    /// The items whose boxes the form has sent.
    var chosenEntries: [ReviewEntry] { sheet.entries.filter { visit.values.filled(ItemCheckbox.field($0.id)) != nil } }

    /// - Parameter outcome: A decision of which some items were refused.
    func view(after outcome: ReviewOutcome?) -> PageView {
        let review = sheet.review
        let end =
            review.takesDecisions ? "Due on \(Words.date(review.dueAt))" : "The review is \(review.state.rawValue)"
        let age = review.refreshedAt.map { ". Use as of \(TimeText($0).exact)" }
        let head = PageHead(heading: sheet.team.name, note: end + (age ?? ""))
        var page = PageView(head, at: .reviews, refusals(in: outcome) + [Tiles(sheet.team.counts), items])
        page.ancestors = [
            PageLink("Access reviews", ReviewPath.latest), PageLink(review.id, ReviewPath.page(review.id)),
        ]
        return page
    }

    func confirmation(ofRevoking entries: [ReviewEntry]) -> PageView {
        let inUse = entries.count { $0.use == .used || $0.use == .waiting }
        let comment = FormField.text(
            "comment", "Comment", visit.values, help: "For the report, and for a grant’s holder.")
        let form = FormView(
            heading: "", action: ReviewPath.decide(sheet.review.id, sheet.team.owner, .revoke),
            csrf: visit.session.csrfToken,
            groups: [.init(fields: entries.map { .hidden(ItemCheckbox.field($0.id), "on") } + [comment])],
            submit: "Revoke", cancelHref: path, isPart: true)
        let table = TableView(columns: Self.columns.dropLast(), rows: entries.map { cells(of: $0, isChoice: false) })
        let head = PageHead(
            heading: "Revoke \(Wording.count(entries.count, "item"))",
            intro: "A grant for a product ends after its notice period. All other access ends at once.")
        let warning = inUse == 0 ? nil : Callout("\(inUse) of them \(inUse == 1 ? "is" : "are") in use.", .warning)
        return PageView(head, at: .reviews, [warning, Panel(title: "Selected access", table: table), form])
    }

    private func refusals(in outcome: ReviewOutcome?) -> [(any PageContent)?] {
        guard let outcome else { return [] }
        let done =
            outcome.decided.isEmpty
            ? nil : Callout("\(Wording.count(outcome.decided.count, "item")) decided.", .good)
        return [done]
            + outcome.refused.map { refusal in
                let holder = sheet.entries.first { $0.id == refusal.item }?.holder ?? refusal.item
                return Callout("Not decided: \(holder). \(Words.sentence(refusal.reason))", .bad)
            }
    }

    private static let columns: [TableView.Column] = [
        .text("Holder"), .text("Access"), .text("Last use"), .text("Approved by"), .text("Status"),
    ]

    private var items: any PageContent {
        let query = ListQuery(path, visit.query, count: ReviewDecision.itemCountMax)
        let list = ListView(
            query, columns: Self.columns,
            rows: query.page(of: sheet.entries).map { cells(of: $0, isChoice: sheet.mayDecide) },
            total: sheet.entries.count, empty: "No items.")
        guard sheet.mayDecide else { return list }
        return DecisionForm(
            csrf: visit.session.csrfToken, keepHref: ReviewPath.decide(sheet.review.id, sheet.team.owner, .keep),
            revokeHref: ReviewPath.decide(sheet.review.id, sheet.team.owner, .revoke), list: list.html)
    }

    private func cells(of entry: ReviewEntry, isChoice: Bool) -> [TableView.Cell] {
        let isOpen = entry.status == .notReviewed
        let box = ItemCheckbox(
            field: ItemCheckbox.field(entry.id), item: "\(entry.holder): \(entry.accessWords)",
            group: isOpen && !sheet.own.contains(entry.id) ? entry.use.rawValue : "",
            isDisabled: !isOpen && entry.status != .kept)
        let tags = [
            sheet.own.contains(entry.id) ? Tag("yours") : nil, entry.addedAt == nil ? nil : Tag("new"),
            entry.isOfDisabledAccount ? Tag("disabled", .warning) : nil,
        ]
        let place = [
            entry.kind.words, entry.environment, entry.tenant == sheet.team.owner ? nil : "team \(entry.tenant)",
        ]
        let lastUse = entry.lastUsedAt.map {
            TimeText($0.timestamp, now: entry.decidedAt == nil && sheet.review.takesDecisions ? now : Timestamp(.max))
                .ago
        }
        let period = [
            entry.since.map { Words.date($0.timestamp) }, entry.endsAt.map { "ends on \(Words.date($0.timestamp))" },
        ]
        return [
            .init(
                entry.holder, note: place.compactMap(\.self).joined(separator: " · "), tags: tags.compactMap(\.self),
                drawing: isChoice ? box.html : nil),
            .init(entry.accessWords, note: entry.purpose),
            .init(lastUse ?? "", note: entry.useNote, tags: [entry.use.tag]),
            .init(entry.approvedBy ?? "–", note: period.compactMap(\.self).joined(separator: ", ")),
            .init(
                "", note: [entry.decidedBy, entry.comment].compactMap(\.self).joined(separator: ": "),
                tags: [entry.status.tag]),
        ]
    }
}

/// The form around a list of items, with the buttons that decide on the selected ones.
struct DecisionForm: PageContent {
    static let template = Template("decision-form", PackageResources.decision_form_mustache)
    static let examples = [
        DecisionForm(
            csrf: "token", keepHref: ReviewPath.decide("2027-12-01", "payments", .keep),
            revokeHref: ReviewPath.decide("2027-12-01", "payments", .revoke), list: "<table></table>")
    ]

    let csrf: String
    let keepHref, revokeHref: PagePath
    /// HTML.
    let list: String
}

struct ItemCheckbox: PageContent {
    static let template = Template("item-checkbox", PackageResources.item_checkbox_mustache)
    static let examples = [ItemCheckbox(field: field("5d41"), item: "shop.reports", group: "unused", isDisabled: true)]

    let field, item: String
    /// The verdict by which the page's script selects it; empty if the script leaves it alone.
    let group: String
    let isDisabled: Bool

    static func field(_ id: String) -> String { "item-\(id)" }
}

extension ReviewEntry {
    fileprivate var accessWords: String {
        switch kind {
        case .grant, .acl, .delegation: "\(right) \(target)"
        case .member, .teamToken, .clusterRole: "\(right) of \(target)"
        case .key, .identity, .platformRole: right
        }
    }
}

extension ReviewEntry.Kind {
    fileprivate var words: String { self == .acl ? "ACL" : rawValue.replacing("-", with: " ") }
}

extension LastUse.Verdict {
    fileprivate var tag: Tag { Tag(rawValue, self == .unused ? .warning : self == .unknown ? .neutral : .good) }
}

extension ReviewEntry.Status {
    fileprivate var tag: Tag {
        let tone: Tone =
            switch self {
            case .kept: .good
            case .revoked: .bad
            case .revocationPending: .warning
            case .notReviewed, .endedElsewhere: .neutral
            }
        return Tag(rawValue.replacing("-", with: " "), tone)
    }
}
