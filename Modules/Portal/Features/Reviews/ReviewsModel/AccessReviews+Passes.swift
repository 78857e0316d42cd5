// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
package import Primitives
internal import Tenancy
internal import Usage

/// A change of an item that a pass has found necessary.
package struct ItemChange: Sendable {
    fileprivate let old: ReviewItem?
    fileprivate let new: ReviewItem
}

// A *pass* compares a review's items with the access that exists. It reads a snapshot, and then writes each change
// unless the item has changed meanwhile. So any number of portals can run passes beside the owners' decisions.
extension AccessReviews {
    /// - Parameters:
    ///   - listed: All access of the tenant, from the same snapshot.
    ///   - clusters: What `listed` knows of the clusters.
    package func changes(
        of tenant: String, in review: AccessReview, toMatch listed: [HeldAccess], clusters: [String: ClusterEvidence],
        at now: Timestamp
    ) throws -> [ItemChange] {
        let stored = try all(ReviewItem.self, matching: ["review": review.id, "tenant": tenant], atMost: .max)
        var unseen = Dictionary(listed.map { ($0.entry.id, $0) }) { $1 }
        let reviewers = try reviewers(of: tenant, in: review)
        func owner(of access: HeldAccess) throws -> String {
            try reviewers.allSatisfy { try isOwn(access.source, access.entry, of: $0) } ? AccessReview.platform : tenant
        }
        var changes: [ItemChange] = []
        for old in stored {
            var access = unseen.removeValue(forKey: old.entry.id)
            if let environment = old.source.cluster {
                // The cluster's silence ends nothing, and its answer may be older than a revocation.
                guard let cluster = clusters[environment], cluster.outside != nil,
                    old.entry.decidedAt?.timestamp.advanced(byMilliseconds: 1_000) ?? .none < cluster.time
                else { continue }
            } else if access == nil, ![.revoked, .endedElsewhere].contains(old.entry.status) {
                access = try AccessInventory(rows, clusters: clusters, at: now).current(old)
            }
            var new = old
            new.entry = old.entry.following(access)
            if let access, new.entry.status == .notReviewed { new.owner = try owner(of: access) }
            if new != old { changes.append(ItemChange(old: old, new: new)) }
        }
        for access in unseen.values.sorted(by: { $0.entry.id < $1.entry.id }) {
            var item = ReviewItem(
                review: review.id, tenant: tenant, owner: try owner(of: access), source: access.source,
                entry: access.entry)
            if review.refreshedAt != nil { item.entry.addedAt = Moment(toTheSecond: now) }
            changes.append(ItemChange(old: nil, new: item))
        }
        return changes
    }

    /// The tenant's administrators who can sign in. A later tenant of the same name has none, because its
    /// administrators must not see the items of the earlier one.
    private func reviewers(of tenant: String, in review: AccessReview) throws -> [Account] {
        let createdAt = try find(Tenant.self, tenant)?.createdAt
        if let team = try find(ReviewTeam.self, ReviewTeam.id(review.id, tenant)), team.tenantCreatedAt != createdAt {
            return []
        }
        return try all(Member.self, where: "tenant", is: tenant).filter { $0.role == .admin }
            .compactMap { try find(Account.self, $0.account) }.filter { !$0.isDisabled }
    }
}

extension ReviewEntry {
    /// The entry after a look at its access, which is nil if it has ended. A decided entry keeps the evidence that
    /// its reviewer saw.
    fileprivate func following(_ access: HeldAccess?) -> ReviewEntry {
        var entry = self
        switch (status, access) {
        case (.revocationPending, nil): entry.status = .revoked
        case (.notReviewed, nil), (.kept, nil): entry.status = .endedElsewhere
        case (.revoked, nil), (.endedElsewhere, nil), (.kept, _?): break
        case (.revocationPending, let access?) where access.isEnding: break
        case (.notReviewed, let access?):
            entry = access.entry
            (entry.addedAt, entry.comment) = (addedAt, comment)
            // A busy access thus costs one write a day.
            if lastUsedAt.map({ Day($0.timestamp) }) == entry.lastUsedAt.map({ Day($0.timestamp) }) {
                entry.lastUsedAt = lastUsedAt
            }
        case (.revocationPending, let access?), (.revoked, let access?), (.endedElsewhere, let access?):
            entry = access.entry
            entry.addedAt = addedAt
            entry.comment =
                decision == .revoke
                ? "\(decidedBy ?? "") revoked it, but it is in force again." : "It had ended, and is in force again."
        }
        return entry
    }
}

extension AccessReviews<Draft> {
    /// Another portal takes the work over after this long.
    private static var leaseMilliseconds: Int64 { 120_000 }

    /// Takes the work on a review whose time has come, so that the other portals leave it alone.
    package mutating func claim(_ id: String) throws -> AccessReview? {
        var review = try review(id)
        guard let time = review.nextAttemptAt, time <= now else { return nil }
        review.nextAttemptAt = now.advanced(byMilliseconds: Self.leaseMilliseconds)
        put(review)
        return review
    }

    /// - Returns: False if the review has moved on since the claim, so that the pass has to end.
    package mutating func apply(_ changes: some Sequence<ItemChange>, to claimed: AccessReview) throws -> Bool {
        guard try unmoved(claimed) != nil else { return false }
        for change in changes where try find(ReviewItem.self, change.new.id) == change.old { try store(change.new) }
        return true
    }

    /// Opens a review after its first pass, and seals it after its last.
    ///
    /// - Returns: Nil if the review has moved on since the claim.
    package mutating func finishPass(
        of claimed: AccessReview, begunAt start: Timestamp, clusters: [ReviewedCluster], itemCount: Int
    ) throws -> AccessReview? {
        guard var review = try unmoved(claimed) else { return nil }
        (review.refreshedAt, review.clusters) = (start, clusters)
        if review.state == .closing {
            review.isSealed = true
        } else {
            // The rest grows with the work, so that passes take a small share of a processor in any company.
            review.state = .open
            review.nextAttemptAt = now.advanced(byMilliseconds: max(60_000, 100 * Int64(itemCount)))
        }
        put(review)
        return review
    }

    private func unmoved(_ claimed: AccessReview) throws -> AccessReview? {
        let review = try review(claimed.id)
        return review.state == claimed.state && !review.isSealed ? review : nil
    }
}
