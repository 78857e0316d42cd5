// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives
internal import Settings

// The ends that the cluster enforces by itself, so that access also ends on time while no portal runs.
extension AccessControl {
    /// The grants as the cluster has to enforce them from `now` on. Each has the earliest end that the rows announce,
    /// and a grant that is going to be masked becomes two.
    ///
    /// - Parameter now: Nil for a cluster that cannot expire rules. The grants then have no end, and last until a job
    ///   of the portal removes them.
    func scheduled(_ grants: [TopicAccess], at now: Timestamp?) throws -> [TopicAccess] {
        guard let now else { return grants.map { $0.ending(at: []) } }
        var scheduled: [TopicAccess] = []
        for (product, grants) in Dictionary(grouping: grants, by: \.product) {
            let productEnd = try product.flatMap { try find(Product.self, $0)?.endsAt }
            let changes = try product.map { try rows.terms.pending(for: $0) } ?? []
            func dueTime(of action: TermsAction) -> Timestamp? {
                changes.filter { $0.action == action }.compactMap(\.dueAt).min()
            }
            let retirement = product.flatMap { dueTime(of: .retire(product: $0)) }
            for grant in grants {
                let revocation = dueTime(of: .restrict(request: grant.request, masks: false))
                let ends = [grant.expiresAt, productEnd, retirement, revocation]
                let masking = grant.right == .read ? dueTime(of: .restrict(request: grant.request, masks: true)) : nil
                scheduled.append(grant.ending(at: ends + [masking]))
                guard masking != nil else { continue }
                var masked = grant.ending(at: ends)
                masked.right = .readMasked
                scheduled.append(masked)
            }
        }
        return scheduled.filter { $0.expiresAt.map { now < $0 } ?? true }
    }
}

extension TopicAccess {
    func outlasts(_ other: TopicAccess) -> Bool { expiresAt?.rawValue ?? .max > other.expiresAt?.rawValue ?? .max }

    /// The masks in spite of which the cluster lets it read in full; nil unless it is a full grant.
    ///
    /// It has outlasted every mask that the topic's row knows of, also one that the cluster has yet to remove.
    func confirmedMasks(of topic: OwnedTopic, leavesDeny: Bool = false) -> ConfirmedMasks? {
        guard right == .read else { return nil }
        let known = topic.maskedFields + Protection(settings: topic.inCluster ?? [:]).maskedFields
        return ConfirmedMasks(known + (unmaskedFields ?? []), leavesDeny: leavesDeny)
    }

    /// - Parameter ends: The earliest of them counts.
    fileprivate func ending(at ends: [Timestamp?]) -> TopicAccess {
        var grant = self
        grant.expiresAt = ends.compactMap(\.self).min()
        return grant
    }
}

extension Sequence<AccessRule> {
    /// A cluster has each entry once, so an entry that several grants give lasts as long as the last of them.
    var longestLasting: [AccessRule] {
        Array(Dictionary(map { ($0.entry, $0) }) { $0.merged(with: $1) }.values)
    }
}

extension AccessRule {
    fileprivate func merged(with other: AccessRule) -> AccessRule {
        var merged = expiry?.time.rawValue ?? .max > other.expiry?.time.rawValue ?? .max ? self : other
        if let own = confirmedMasks, let others = other.confirmedMasks {
            merged.confirmedMasks = ConfirmedMasks(own.fields + others.fields, leavesDeny: own.leavesDeny)
        }
        return merged
    }
}
