// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import BrokerPorts
internal import Groups
internal import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

/// Writes the offsets and share states of a link's source, each group at its coordinator.
package struct LinkOffsetsService: Sendable {
    /// The groups in one request to a coordinator. It commits them all at once.
    private static let mirroredGroupCountMax = 500
    /// A request takes no further group once it has about this many bytes.
    private static let byteCountMax = 1 << 20
    /// How long a group is offered again to a coordinator that is not ready.
    private static let coordinatorMilliseconds: Int64 = 3_000

    private let host: LinkHost

    package init(_ host: LinkHost) { self.host = host }

    /// Gives the source's offsets to the groups' coordinators, and returns an outcome for each group in order.
    ///
    /// - Parameters:
    ///   - topics: The mirrors of the topics that the source was asked about.
    ///   - findsRemovals: If false, offsets that the source has deleted may stay, which keeps the requests small.
    func copy(
        _ groups: [Admin.MirroredGroup], in topics: [String], of link: Link, comparesOnly: Bool,
        findsRemovals: Bool = true
    ) async throws -> [Admin.MirroredGroupOutcome] {
        if !comparesOnly, !groups.isEmpty { try await host.groups.ensureOffsetsTopic() }
        let deadline = host.runtime.now.advanced(byMilliseconds: Self.coordinatorMilliseconds)
        let topics = findsRemovals || groups.contains(where: \.offsets.isEmpty) ? topics : []
        var outcomes = try await offer(groups, in: topics, of: link, comparesOnly: comparesOnly)
        // Coordinators are loading after the first group has created their topic, and whenever one has moved.
        while case let open = outcomes.indices.filter({ outcomes[$0].error?.isRetryable == true }), !open.isEmpty,
            host.runtime.now < deadline
        {
            try await host.runtime.sleep(milliseconds: 100)
            let again = try await offer(open.map { groups[$0] }, in: topics, of: link, comparesOnly: comparesOnly)
            for (place, outcome) in zip(open, again) { outcomes[place] = outcome }
        }
        return outcomes
    }

    /// Moves the groups that stand beyond a failback's cut back to it, without asking the source, and names those that
    /// stay there.
    ///
    /// - Throws: If a coordinator does not answer in time.
    func rewind(in round: inout LinkRound, withinMilliseconds milliseconds: Int64 = 60_000) async throws {
        let image = round.image
        let topics = round.mirrors.map(\.topic).filter { topic in
            topic.partitionIDs.contains { image.mirrorPartition($0).cut != nil }
        }.map(\.name)
        guard !topics.isEmpty else { return }
        let (link, comparesOnly) = (round.link, !round.applies)
        let answer = await Patience(milliseconds: milliseconds, host.runtime).value {
            () -> Result<[(Admin.MirroredGroup, Admin.MirroredGroupOutcome)], any Error> in
            do {
                let groups = try await host.groups.positions(in: topics).map { group in
                    Admin.MirroredGroup.with { $0.groupID = group.groupID }
                }
                let outcomes = try await copy(groups, in: topics, of: link, comparesOnly: comparesOnly)
                return .success(Array(zip(groups, outcomes)))
            } catch {
                return .failure(error)
            }
        }
        guard let answer else {
            throw RPCError(
                .deadlineExceeded, "a coordinator has not answered, so a group may stand beyond a failback's cut",
                remedy: "Check the groups that have not run since the failback with 'myelin group describe'.")
        }
        for (group, outcome) in try answer.get() {
            guard let error = outcome.error else { continue }
            round.lacks(group.resource, "\(group.title) may skip records: \(error.message)", remedy: error.remedy)
        }
    }

    private func offer(
        _ groups: [Admin.MirroredGroup], in topics: [String], of link: Link, comparesOnly: Bool
    ) async throws -> [Admin.MirroredGroupOutcome] {
        let metadataOffset = await host.cluster.metadata().offset
        var outcomes: [Admin.MirroredGroupOutcome] = []
        for batch in Self.batches(of: groups) {
            let byID = Dictionary(uniqueKeysWithValues: batch.map { (GroupID($0.groupID), $0) })
            let request: @Sendable ([String]) -> Admin.LinkOffsetsRequest = { ids in
                .with {
                    ($0.name, $0.groups) = (link.name, ids.compactMap { byID[GroupID($0)] })
                    ($0.comparesOnly, $0.metadataOffset, $0.topics) = (comparesOnly, metadataOffset, topics)
                }
            }
            outcomes += try await host.peers.askCoordinators(of: batch.map(\.groupID), request, here: commit)
        }
        return outcomes
    }

    private static func batches(of groups: [Admin.MirroredGroup]) -> [[Admin.MirroredGroup]] {
        var (batches, byteCount) = ([[Admin.MirroredGroup]](), 0)
        for group in groups {
            if batches.last?.count ?? .max >= mirroredGroupCountMax || byteCount >= byteCountMax {
                batches.append([])
                byteCount = 0
            }
            batches[batches.count - 1].append(group)
            byteCount += group.shares.reduce(0) { $0 + $1.topic.utf8.count + $1.state.count + 16 }
            byteCount += group.offsets.reduce(0) { $0 + $1.topic.utf8.count + $1.metadata.utf8.count + 24 }
        }
        return batches
    }

    /// Writes what differs, for groups that this broker coordinates.
    package func commit(_ request: Admin.LinkOffsetsRequest) async -> Admin.LinkOffsetsResponse {
        _ = await host.image(from: request.metadataOffset)
        // Without the keeper's mirrors, a group would seem to have nothing to copy.
        guard await host.cluster.metadata().offset >= request.metadataOffset else {
            let error = RPCError(.unavailable, "its coordinator lacks the newest metadata", remedy: "Try again.")
            return .with { $0.groups = request.groups.map { _ in .with { $0.error = error } } }
        }
        let halfLife = Int64(host.broker.settings[.offsetsRetentionMinutes]) * 60_000 / 2
        let renewal = host.runtime.wallClock.advanced(byMilliseconds: -halfLife)
        let outcomes = await host.groups.revise(request.groups.map(\.id)) { place, standing, image in
            GroupRevision(request.groups[place], standing, by: request, in: image, renewal: renewal)
        }
        return .with { $0.groups = outcomes }
    }
}
