// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import PortalAPI
package import Primitives
package import Tenancy

/// The reviews, who sees them, and the decisions of their owners.
///
/// - SeeAlso: docs/guides/access-reviews.md
package struct AccessReviews<Base: Rows>: TenancySubject {
    package var rows: Base

    package init(rows: Base) { self.rows = rows }
}

extension Rows {
    package var reviews: AccessReviews<Self> {
        get { AccessReviews(rows: self) }
        _modify { yield &self[movedInto: AccessReviews.self] }
    }
}

/// Names the newest review, so that two portals cannot start one each.
struct LatestReview: Row {
    static let kind = "latest-review"

    var id = AccessReview.latest
    var review: String
}

extension AccessReviews {
    package func latest() throws -> AccessReview? {
        try find(LatestReview.self, AccessReview.latest).flatMap { try find(AccessReview.self, $0.review) }
    }

    /// - Parameter id: May be `AccessReview.latest`.
    package func review(_ id: String) throws -> AccessReview {
        guard let review = try id.lowercased() == AccessReview.latest ? latest() : find(AccessReview.self, id) else {
            throw TenancyRefusal.notFound("access review", name: id)
        }
        guard review.version == AccessReview.currentVersion else {
            throw TenancyRefusal.conflict(.wrongState, "review '\(review.id)' needs a portal of a newer release")
        }
        return review
    }

    /// The shares that have items and that the account may see, the platform's first. An auditor sees all of them.
    package func teams(of review: AccessReview, for account: Account) throws -> [ReviewTeam] {
        let teams =
            try account.handlesPrivacy
            ? all(ReviewTeam.self, where: "review", is: review.id)
            : rows.memberships(of: account).compactMap {
                try find(ReviewTeam.self, ReviewTeam.id(review.id, $0.tenant))
            }
            .filter { try decides($0, account) }
        return teams.filter { $0.counts.total > 0 }
    }

    package func team(_ owner: String, of review: AccessReview, for account: Account) throws -> ReviewTeam {
        guard let team = try find(ReviewTeam.self, ReviewTeam.id(review.id, owner)),
            try account.handlesPrivacy || decides(team, account)
        else { throw TenancyRefusal.notFound("team in this review", name: owner) }
        return team
    }

    package func decides(_ team: ReviewTeam, _ account: Account) throws -> Bool {
        if account.isPlatformAdmin { return true }
        guard !account.isTeamToken, let tenant = try find(Tenant.self, team.owner) else { return false }
        return try tenant.createdAt == team.tenantCreatedAt && rows.role(of: account, in: team.owner) == .admin
    }

    /// In the order of `ReviewEntry.precedes`. The caller checks who may see them.
    package func items(of team: ReviewTeam) throws -> [ReviewItem] {
        try all(ReviewItem.self, matching: ["review": team.review, "owner": team.owner], atMost: .max)
            .sorted { $0.entry.precedes($1.entry) }
    }

    /// Whether the account would confirm its own access. As elsewhere, a team's token counts as its creator.
    package func isOwn(_ source: AccessSource, _ entry: ReviewEntry, of account: Account) throws -> Bool {
        switch source {
        case .grant, .platformRole: account.has(entry.holder)
        case .member(_, let name):
            account.has(name) || account.groups?.contains { "group:\($0)" == name } == true
        case .teamToken: entry.approvedBy.map(account.has) == true
        case .key, .identity, .delegation: false
        case .acl(_, let rule):
            rule.principal.kind == .user
                ? account.has(Account.id(of: rule.principal.name))
                : rule.principal.kind == .group && account.groups?.contains(Account.id(of: rule.principal.name)) == true
        case .clusterRole(_, let user, _), .clusterIdentity(_, let user, _): account.has(Account.id(of: user))
        case .password(_, let password): account.has(Account.id(of: password.user))
        case .groupRole(_, let group, _): account.groups?.contains(Account.id(of: group)) == true
        }
    }

    /// An item that the account may give this decision now.
    package func item(
        _ id: String, of review: AccessReview, toDecide decision: ReviewEntry.Decision, by account: Account,
        at now: Timestamp
    ) throws -> ReviewItem {
        guard let item = try find(ReviewItem.self, ReviewItem.id(review.id, ReviewEntry.id(typed: id))),
            let team = try find(ReviewTeam.self, ReviewTeam.id(review.id, item.owner))
        else { throw TenancyRefusal.notFound("item", name: id) }
        guard try decides(team, account) else {
            guard item.owner == AccessReview.platform, try isOwn(item.source, item.entry, of: account) else {
                throw TenancyRefusal.notFound("item", name: id)
            }
            throw TenancyRefusal.forbidden(
                needs: "a platform administrator, because nobody decides on their own access")
        }
        guard let access = try AccessInventory(rows, at: now).current(item),
            item.source.cluster == nil || ![.revoked, .endedElsewhere].contains(item.entry.status)
        else { throw TenancyRefusal.conflict(.outdated, "this access has ended or changed") }
        guard decision == .keep else { return item }
        guard !access.isEnding || item.entry.status != .revocationPending else {
            throw TenancyRefusal.conflict(.wrongState, "its revocation is pending: withdraw that first")
        }
        guard try !isOwn(item.source, item.entry, of: account) || isSoleReviewer(account, of: item) else {
            throw TenancyRefusal.forbidden(needs: "another administrator, because nobody confirms their own access")
        }
        return item
    }

    /// Whether the item is the platform's to decide, and the platform has no other administrator who can sign in.
    private func isSoleReviewer(_ account: Account, of item: ReviewItem) throws -> Bool {
        // While the review collects, other administrators may not be listed yet.
        guard item.owner == AccessReview.platform, try review(item.review).state == .open else { return false }
        let items = try all(
            ReviewItem.self, matching: ["review": item.review, "tenant": AccessReview.platform], atMost: .max)
        return try !items.contains {
            guard case .platformRole(let email, _) = $0.source, email != account.email,
                let other = try find(Account.self, email)
            else { return false }
            return other.isPlatformAdmin && !other.isDisabled
        }
    }
}

extension AccessReviews<Draft> {
    /// - Parameter account: Nil for the schedule.
    package mutating func start(dueAt: Timestamp?, by account: Account?) throws -> AccessReview {
        try account?.checkIsPlatformAdmin()
        if let running = try latest(), running.state != .closed {
            throw TenancyRefusal.conflict(.busy, "review '\(running.id)' is not closed yet")
        }
        let standard = now.adding(days: AccessReview.standardDueDays)
        let due = dueAt ?? standard
        guard now < due, due <= now.adding(days: 366) else {
            throw TenancyRefusal.invalid(field: "due", "has to be within the next year", validValue: standard.dayText)
        }
        var (id, number) = (now.dayText, 1)
        while try find(AccessReview.self, id) != nil {
            number += 1
            id = "\(now.dayText)-\(number)"
        }
        let review = AccessReview(id: id, startedBy: account?.email, startedAt: now, dueAt: due, nextAttemptAt: now)
        put(review)
        put(LatestReview(review: id))
        return review
    }

    /// Ends the decisions. A job then writes the report.
    ///
    /// - Parameter account: Nil for the schedule.
    package mutating func close(_ id: String, by account: Account?) throws -> AccessReview {
        try account?.checkIsPlatformAdmin()
        var review = try undecided(id)
        review.state = .closing
        (review.closedBy, review.closedAt, review.nextAttemptAt) = (account?.email, now, now)
        put(review)
        return review
    }

    /// Starts a review if the last one began `days` ago. One that is overdue by then is closed first.
    package mutating func followSchedule(everyDays days: Int) throws -> AccessReview? {
        let last = try latest()
        guard days > 0, last.map({ $0.startedAt.adding(days: days) <= now }) ?? true else { return nil }
        guard let last, last.state != .closed else {
            return try start(dueAt: now.adding(days: min(days, AccessReview.standardDueDays)), by: nil)
        }
        return last.takesDecisions && last.dueAt <= now ? try close(last.id, by: nil) : nil
    }

    /// The review, unless it is closing or closed.
    package func undecided(_ id: String) throws -> AccessReview {
        let review = try review(id)
        guard review.takesDecisions else {
            throw TenancyRefusal.conflict(.wrongState, "review '\(review.id)' is \(review.state.rawValue)")
        }
        return review
    }

    /// The comment without the spaces around it; nil if it is empty.
    package func comment(_ text: String?) throws -> String? {
        let comment = try draft.text(text ?? "", "comment", countMax: 200, example: "Still needed", isOptional: true)
        return comment.isEmpty ? nil : comment
    }

    package mutating func keep(_ id: String, of review: AccessReview, comment: String?, by account: Account) throws
        -> ReviewEntry
    {
        let item = try item(id, of: review, toDecide: .keep, by: account, at: now)
        var comment = comment
        if try isOwn(item.source, item.entry, of: account) {
            comment = ["Self-confirmed by the only platform administrator.", comment].compactMap(\.self)
                .joined(separator: " ")
        }
        return try record(.keep, as: .kept, of: item, comment: comment, by: account)
    }

    /// Records a revocation after its operation has run, by what has become of the access.
    ///
    /// - Returns: Nil if the access is unchanged, so that the operation has failed.
    package mutating func noteRevocation(of revoked: ReviewItem, comment: String?, by account: Account) throws
        -> ReviewEntry?
    {
        var access = try AccessInventory(rows, at: now).current(revoked)
        if revoked.source.cluster != nil { access = nil }
        guard access?.isEnding ?? true else { return nil }
        guard try !review(revoked.review).isSealed, var item = try find(ReviewItem.self, revoked.id) else {
            throw TenancyRefusal.conflict(.outdated, "it is revoked, but the review was closed before that")
        }
        if let access { item.entry.endsAt = access.entry.endsAt }
        return try record(
            .revoke, as: access == nil ? .revoked : .revocationPending, of: item, comment: comment, by: account)
    }

    private mutating func record(
        _ decision: ReviewEntry.Decision, as status: ReviewEntry.Status, of undecided: ReviewItem, comment: String?,
        by account: Account
    ) throws -> ReviewEntry {
        var item = undecided
        (item.entry.status, item.entry.decision, item.entry.comment) = (status, decision, comment)
        (item.entry.decidedBy, item.entry.decidedAt) = (account.email, .init(toTheSecond: now))
        try store(item)
        try remind(item.owner, of: review(item.review))
        return item.entry
    }

    /// The only way in which an item is written, so that the counts of its owner agree with the items.
    mutating func store(_ item: ReviewItem) throws {
        if let old = try find(ReviewItem.self, item.id) {
            var team = try share(of: old.owner, in: old.review)
            team.counts.add(old.entry, times: -1)
            put(team)
        }
        var team = try share(of: item.owner, in: item.review)
        team.counts.add(item.entry, times: 1)
        put(team)
        put(item)
        // Later passes find a deleted tenant's items by this row, even if the platform decides on all of them.
        if try find(ReviewTeam.self, ReviewTeam.id(item.review, item.tenant)) == nil {
            put(try share(of: item.tenant, in: item.review))
        }
    }

    private func share(of owner: String, in review: String) throws -> ReviewTeam {
        try find(ReviewTeam.self, ReviewTeam.id(review, owner))
            ?? ReviewTeam(review: review, owner: owner, tenantCreatedAt: try find(Tenant.self, owner)?.createdAt)
    }
}
