// SPDX-License-Identifier: Apache-2.0

internal import Metering
internal import Primitives

extension TopicEvidence {
    /// Whether a user has committed for several groups.
    public var hasSharedUsers: Bool {
        let users = usersByGroup.values.flatMap(\.self)
        return Set(users).count < users.count
    }

    /// Sets `sharedBelow` in the positions of groups whose reads may have been those of another group.
    ///
    /// A fetch names no group, so brokers report only what they have sent to each user. That proves the reads of a
    /// user's several groups only if the user was sent each offset once for each group that has passed it.
    ///
    /// - Parameter flows: Those of the topic since `firstReportedAt`.
    public mutating func noteSharedReads(in flows: [Flow]) {
        let users = usersByGroup
        var places: [String: [Int]] = [:]
        for (place, group) in groups.enumerated() {
            for user in users[group.name] ?? [] { places[user, default: []].append(place) }
        }
        for (user, siblings) in places where siblings.count > 1 {
            let sentCount = flows.filter { $0.principal == user }.clampedSum(\.use.read.recordCount)
            let passedCount = siblings.flatMap { groups[$0].positions }.clampedSum { index, position in
                partitions[index]?.count.delivered[user]?.below(position.committed).count ?? 0
            }
            guard sentCount != passedCount else { continue }
            for index in partitions.keys {
                let commits = siblings.compactMap { place in
                    groups[place].positions[index].map { ($0.committed, place) }
                }
                // Only the sibling that is furthest ahead matters, and that is one of the two foremost groups.
                let foremost = commits.sorted(by: >).prefix(2)
                for (_, place) in commits {
                    guard let (end, _) = foremost.first(where: { $0.1 != place }),
                        let known = groups[place].positions[index]?.sharedBelow
                    else { continue }
                    groups[place].positions[index]?.sharedBelow = max(known, end)
                }
            }
        }
    }
}
