// SPDX-License-Identifier: Apache-2.0

package import PortalAPI

/// One access with its evidence and its decision, as the API, an item's row and the report have it.
package struct ReviewEntry: APIBody, Hashable {
    package enum Kind: String, Codable, Choice {
        case grant, member, key, identity, delegation
        case teamToken = "team-token"
        case platformRole = "platform-role"
        case acl
        case clusterRole = "cluster-role"
    }

    package enum Decision: String, Codable, Choice { case keep, revoke }

    /// In the order in which an owner sees the items.
    package enum Status: String, Codable, Choice {
        case notReviewed = "not-reviewed"
        /// It still works, until a notice period has run out or its cluster has removed it.
        case revocationPending = "revocation-pending"
        case revoked, kept
        /// It has ended or changed outside the review.
        case endedElsewhere = "ended-elsewhere"
    }

    /// The same access has the same id in every review.
    package var id: String
    package var kind: Kind
    /// `_platform` for a platform role, and for what was made outside the portal.
    package var tenant: String
    package var environment: String?
    package var holder, right, target: String
    package var purpose, approvedBy: String?
    package var since, endsAt: Moment?
    package var use: LastUse.Verdict
    package var lastUsedAt: Moment?
    package var useNote: String?
    /// Only for access that has appeared after the review began.
    package var addedAt: Moment?
    package var status = Status.notReviewed
    package var decision: Decision?
    package var decidedBy: String?
    package var decidedAt: Moment?
    package var comment: String?

    /// The `purpose` of a disabled account's access.
    static let disabledAccount = "The account is disabled"

    package var isOfDisabledAccount: Bool { kind != .grant && purpose == Self.disabledAccount }

    /// An id as a person has typed or pasted it, in the form in which it is stored.
    package static func id(typed text: String) -> String { text.filter { !$0.isWhitespace }.lowercased() }

    /// Undecided items come first, and among them the unused ones.
    package func precedes(_ other: ReviewEntry) -> Bool {
        (rank, holder, target, id) < (other.rank, other.holder, other.target, other.id)
    }

    private var rank: Int {
        (Status.allCases.firstIndex(of: status) ?? 0) * 100 + (LastUse.Verdict.allCases.firstIndex(of: use) ?? 0) * 10
            + (Kind.allCases.firstIndex(of: kind) ?? 0)
    }

    package static let example = ReviewEntry(
        id: "5d41402abc4b2a76", kind: .grant, tenant: "payments", environment: "production", holder: "shop.reports",
        right: "read", target: "payments.orders", purpose: "Reports of the day's sales", approvedBy: "ann@example.com",
        since: .example, endsAt: .example, use: .waiting, lastUsedAt: .example,
        useNote: "Its consumer group shop.reports has members.", addedAt: .example, status: .kept, decision: .keep,
        decidedBy: "bob@example.com", decidedAt: .example, comment: "Still needed")
    package static let schemaName = "AccessReviewItem"
}

extension LastUse.Verdict: Choice {}

/// How many items have each status.
package struct ReviewCounts: APIBody, Hashable {
    package var notReviewed = 0, kept = 0, revoked = 0, revocationPending = 0, endedElsewhere = 0
    /// Those of `notReviewed` that are unused.
    package var unused = 0

    package var total: Int { notReviewed + kept + revoked + revocationPending + endedElsewhere }

    /// - Parameter status: Nil for all items.
    package subscript(status: ReviewEntry.Status?) -> Int { status.map { self[keyPath: Self.path(of: $0)] } ?? total }

    mutating func add(_ entry: ReviewEntry, times: Int) {
        self[keyPath: Self.path(of: entry.status)] += times
        if entry.status == .notReviewed, entry.use == .unused { unused += times }
    }

    private static func path(of status: ReviewEntry.Status) -> WritableKeyPath<Self, Int> {
        switch status {
        case .notReviewed: \.notReviewed
        case .kept: \.kept
        case .revoked: \.revoked
        case .revocationPending: \.revocationPending
        case .endedElsewhere: \.endedElsewhere
        }
    }

    package static let example = ReviewCounts(
        notReviewed: 12, kept: 30, revoked: 4, revocationPending: 1, endedElsewhere: 2, unused: 5)
}

extension ReviewCounts {
    package init(of teams: [ReviewTeam]) {
        self.init()
        for team in teams {
            for status in ReviewEntry.Status.allCases { self[keyPath: Self.path(of: status)] += team.counts[status] }
            unused += team.counts.unused
        }
    }
}
