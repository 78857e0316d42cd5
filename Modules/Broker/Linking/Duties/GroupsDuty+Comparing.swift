// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import Groups
internal import Metadata
internal import Primitives
internal import WireProtocol

extension GroupsDuty {
    private static let pollMilliseconds: Int64 = 250

    /// Checks that the groups here reach the positions and settings that they have at the source now.
    ///
    /// Consumers go on committing, so the two are seldom equal. The keeper gets some seconds to catch up.
    func compare(_ round: inout LinkRound, on host: LinkHost) async throws {
        guard !round.mirrors.isEmpty else { return }
        let (source, topics) = try await Self.read(in: round, on: host)
        let isKept = round.image.link(named: round.link.name)?.state == .active
        let deadline = host.runtime.now.advanced(byMilliseconds: isKept ? Self.patienceMilliseconds : 0)
        let groups = source.messages + (try await Self.strays(from: source, in: topics, round, host))
        var (outcomes, open) = ([GroupID: Admin.MirroredGroupOutcome](), groups)
        while !open.isEmpty {
            let found = try await LinkOffsetsService(host).copy(
                open, in: topics.map(\.mirror.name), of: round.link, comparesOnly: true)
            outcomes.merge(zip(open.map(\.id), found)) { _, new in new }
            if found.contains(where: { $0.otherCount > 0 }) {
                // A position above the one that was read is right if the group has moved on at the source too.
                let later = try await Self.read(in: round, on: host).groups
                for id in open.map(\.id)
                where later.offsets[id] != source.offsets[id] || later.shares[id] != source.shares[id] {
                    outcomes[id]?.otherCount = 0
                }
            }
            open.removeAll { outcomes[$0.id]?.isSettled == true }
            guard !open.isEmpty, host.runtime.now < deadline else { break }
            try await host.runtime.sleep(milliseconds: Self.pollMilliseconds)
        }
        var survey: GroupSurvey
        while true {
            var now = LinkRound(
                of: Self.name, round.link, .compare, isOnDemand: true, image: await host.cluster.image())
            survey = try await GroupSurvey(of: source, in: &now, on: host)
            guard !survey.outdated.isEmpty, host.runtime.now < deadline else { break }
            try await host.runtime.sleep(milliseconds: Self.intervalMilliseconds)
        }
        GroupInventory.check(source, in: &round)
        for group in groups {
            guard let outcome = outcomes[group.id] else { continue }
            GroupInventory.check(group, outcome, in: &round)
            guard outcome.error == nil, case let count = outcome.behindCount + outcome.otherCount, count > 0 else {
                continue
            }
            round.lags(
                group.resource,
                "\(group.title) lacks the source's offset in \(count) partition\(count == 1 ? "" : "s")",
                remedy: "'myelin link status \(round.link.name)' tells what holds the offsets back.")
        }
        survey.report(of: source, in: &round)
    }
}
