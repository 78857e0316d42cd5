// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import Metadata
internal import Primitives
internal import Settings
import Synchronization
internal import WireProtocol

/// The mirrors in other clusters that a snapshot is known to have. A restored cluster cannot name any other in its
/// certificates of erasure.
final class SavedCopies: Sendable {
    struct Key: Hashable {
        let topic: TopicID
        let names: [String]

        init(_ copy: TopicCopy) { (topic, names) = (copy.topic, [copy.cluster, copy.link, copy.name]) }

        init(_ copy: Admin.AnnouncedCopy, of request: Admin.CopyAnnounceRequest) {
            (topic, names) = (copy.topicID, [request.clusterID, request.link, copy.name])
        }
    }

    /// Well below the deadline of the link's call. The snapshot goes on, and the link asks again.
    private static let waitMilliseconds: Int64 = 2_000
    private static let pollMilliseconds: Int64 = 20

    private let state = Mutex<(saved: Set<Key>, saving: Task<Void, Never>?)>(([], nil))

    /// For copies that the metadata has just got, perhaps for the second time.
    func forget(_ keys: Set<Key>) { state.withLock { $0.saved.subtract(keys) } }

    /// Starts at most one snapshot, and waits briefly for it.
    ///
    /// - Returns: Those that no snapshot has yet.
    func save(_ keys: Set<Key>, on host: RestoreHost) async throws -> Set<Key> {
        let deadline = host.runtime.now.advanced(byMilliseconds: Self.waitMilliseconds)
        var hasStarted = false
        while true {
            let (unsaved, isSaving) = state.withLock { state in
                let unsaved = keys.subtracting(state.saved)
                if !unsaved.isEmpty, state.saving == nil, !hasStarted {
                    (state.saving, hasStarted) = (host.runtime.spawn { await self.takeSnapshot(on: host) }, true)
                }
                return (unsaved, state.saving != nil)
            }
            guard !unsaved.isEmpty, isSaving, host.runtime.now < deadline else { return unsaved }
            try await host.runtime.sleep(milliseconds: Self.pollMilliseconds)
        }
    }

    func stop() async {
        let task = state.withLock { $0.saving }
        task?.cancel()
        await task?.value
    }

    private func takeSnapshot(on host: RestoreHost) async {
        let present = Set(await host.cluster.image().copies().map(Key.init))
        let isSaved = await host.saveErasures() == nil
        state.withLock { $0 = (isSaved ? present : $0.saved, nil) }
    }
}

extension RestoreHost {
    /// Has a link's announcement recorded, and takes a snapshot before the link may start a mirror.
    ///
    /// While there is none, only the mirrors of topics that an erasure can reach are refused. The others start, because
    /// an outage of the store is a bad time to go without a standby.
    package func savingCopies(
        of request: Admin.CopyAnnounceRequest, after announce: () async throws -> Admin.CopyAnnounceResponse
    ) async throws -> Admin.CopyAnnounceResponse {
        let before = await cluster.image()
        var response = try await announce()
        let refused = Set(response.refused.map(\.topicID))
        // A mirror that exists names its source's topic.
        let planned = request.copies.filter { $0.sourceTopic.isEmpty && !refused.contains($0.topicID) }
        guard !request.validateOnly, !planned.isEmpty,
            before.hasTiers || before.storeOwnership != nil, [.owner, .waiting].contains(await store.storeRole())
        else { return response }
        let keys = Set(planned.map { SavedCopies.Key($0, of: request) })
        keeper.copies.forget(keys.subtracting(before.copies().map(SavedCopies.Key.init)))
        let unsaved = Set(try await keeper.copies.save(keys, on: self).map(\.topic))
        let waiting = unsaved.isEmpty ? [] : unsaved.intersection(StartHold.topics(in: await cluster.image()))
        response.refused += planned.filter { waiting.contains($0.topicID) }.map { copy in
            .with {
                ($0.topicID, $0.awaitsSnapshot) = (copy.topicID, true)
                $0.residencyProblem = "the topic has personal data, and no snapshot of the source has the mirror yet"
            }
        }
        return response
    }

    /// Records the mirrors that a snapshot has and this cluster's metadata lacks, because it comes from a backup. They
    /// are former ones until their links call, so certificates name them and do not wait.
    func recallCopies(from saved: MetadataImage) async throws {
        let image = await cluster.image()
        var commands: [AnnounceCopies] = []
        for copy in saved.copies() + saved.formerCopies() {
            guard let name = copy.topicName ?? saved.topic(copy.topic)?.name, let id = image.topic(named: name)?.id,
                !(image.copies(of: id) + image.formerCopies(of: id)).contains(where: copy.isSameTopic)
            else { continue }
            var former = AnnounceCopies.Copy(of: id, named: copy.name)
            former.isFormer = true
            if let place = commands.firstIndex(where: { ($0.cluster, $0.link) == (copy.cluster, copy.link) }) {
                commands[place].copies.append(former)
            } else {
                commands.append(AnnounceCopies(cluster: copy.cluster, link: copy.link, region: copy.region, [former]))
            }
        }
        for var command in commands {
            // The link may announce its mirrors at this very moment.
            command.kept = image.copies().map(\.topic) + command.copies.map(\.topic)
            _ = try await cluster.command(command)
        }
    }
}
