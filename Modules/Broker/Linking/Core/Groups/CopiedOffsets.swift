// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import Groups
internal import Primitives
internal import WireProtocol

/// What a keeper remembers of the groups that it has copied, and which it has to send next.
package struct CopiedOffsets: Sendable {
    /// How often all groups are compared, which repairs what was deleted here.
    private static let repairMilliseconds: Int64 = 30_000

    /// The groups as the coordinators here have last been told them, with their answers.
    private var answers: [GroupID: (group: Admin.MirroredGroup, outcome: Admin.MirroredGroupOutcome)] = [:]

    var repairedAt: Instant?

    package init() {}

    func isRepairDue(at now: Instant) -> Bool {
        repairedAt.map { now.milliseconds(since: $0) > Self.repairMilliseconds } ?? true
    }

    /// Whether the source has deleted offsets that were copied, or all states of a share group.
    func missesPositions(in source: SourceGroups) -> Bool {
        answers.contains { id, answer in
            answer.group.offsets.count > source.offsets[id]?.count ?? 0
                || !answer.group.shares.isEmpty && source.shares[id] == nil
        }
    }

    /// The groups that have changed at the source, or that did not follow and may now.
    package func news(among groups: [Admin.MirroredGroup]) -> [Admin.MirroredGroup] {
        groups.filter { group in
            guard let (known, outcome) = answers[group.id], known == group else { return true }
            return outcome.error != nil || outcome.conflictCount > 0 || !outcome.otherType.isEmpty
        }
    }

    /// Takes note of the coordinators' answers, and forgets the groups that are not among `all`.
    ///
    /// - Returns: The groups that are new here.
    package mutating func settle(
        _ new: [(Admin.MirroredGroup, Admin.MirroredGroupOutcome)], of all: [Admin.MirroredGroup],
        in round: inout LinkRound
    ) -> [LinkChange] {
        var created: [LinkChange] = []
        for (group, outcome) in new {
            answers[group.id] = (group, outcome)
            guard outcome.error == nil, outcome.behindCount + outcome.otherCount > 0 else { continue }
            // Like the commits of consumers, the later ones are too many to audit.
            if outcome.isNew { created.append(LinkChange("group:\(group.groupID)")) } else { round.changedCount += 1 }
        }
        let ids = Set(all.map(\.id))
        answers = answers.filter { ids.contains($0.key) }
        return created
    }

    package func report(in round: inout LinkRound) {
        for (_, answer) in answers.sorted(by: { $0.key < $1.key }) {
            GroupInventory.check(answer.group, answer.outcome, in: &round)
        }
    }
}
