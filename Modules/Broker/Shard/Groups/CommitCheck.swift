// SPDX-License-Identifier: Apache-2.0

internal import Groups
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Replication
internal import StorageEngine
package import WireProtocol

/// Moves back the committed offsets that follow records which their partition no longer has.
///
/// That happens when data folders are restored from copies of different times. Producers then write new records at
/// those offsets, and the group would skip them. A coordinator checks what it has loaded, once.
package final class CommitCheck {
    private static let commitCountMax = 10_000
    private static let answerMilliseconds: Int64 = 3_000
    private static let pauseMillisecondsMax: Int64 = 30_000

    private struct Doubt {
        let group: GroupID
        let place: TopicPartition
        let id: PartitionID
        let committed: CommittedOffset
    }

    private weak var driver: GroupCoordinatorDriver?
    private var pauseMilliseconds: Int64 = 100

    private init(_ driver: GroupCoordinatorDriver) { self.driver = driver }

    /// A commit without a leader epoch proves nothing: Kafka lets a tool commit any offset. The doctor names those.
    static func begin(on driver: GroupCoordinatorDriver) {
        let doubts = driver.coordinator.groupIDs.flatMap { group in
            (driver.coordinator.committedOffsets(of: group) ?? []).compactMap { place, committed -> Doubt? in
                guard committed.leaderEpoch >= .zero,
                    let id = driver.shard.resolve(place.topic, place.partition.rawValue).id
                else { return nil }
                return Doubt(group: group, place: place, id: id, committed: committed)
            }
        }
        CommitCheck(driver).ask(doubts[...], unsettled: [])
    }

    /// Asks the leaders a batch at a time, and then again about what they could not settle.
    private func ask(_ doubts: ArraySlice<Doubt>, unsettled: [Doubt]) {
        guard let driver, !driver.isStopped else { return }
        let shard = driver.shard
        guard !doubts.isEmpty else {
            guard !unsettled.isEmpty else { return }
            shard.schedule(afterMilliseconds: pauseMilliseconds) { [self] in ask(unsettled[...], unsettled: []) }
            return pauseMilliseconds = min(2 * pauseMilliseconds, Self.pauseMillisecondsMax)
        }
        let open = doubts.prefix(Self.commitCountMax).filter { isOpen($0, in: driver) }
        let led = Dictionary(grouping: open) { shard.image.partition($0.id)?.leader ?? .none }.sorted {
            $0.key < $1.key
        }
        let rest = doubts.dropFirst(Self.commitCountMax)
        guard !led.isEmpty else { return ask(rest, unsettled: unsettled) }
        let gathering = Gathering<[Doubt]>(count: led.count) { [self] in ask(rest, unsettled: unsettled + $0.joined()) }
        for (place, (leader, doubts)) in led.enumerated() {
            send(doubts, to: leader, from: shard) { [self] in gathering.set(settle(doubts, $0), at: place) }
        }
    }

    /// An unclean election names its groups, and Kafka's clients expect to find its cut. A link sees to a failback's.
    private func isOpen(_ doubt: Doubt, in driver: GroupCoordinatorDriver) -> Bool {
        let image = driver.shard.image
        return driver.coordinator.committedOffset(of: doubt.group, in: doubt.place) == doubt.committed
            && image.partition(doubt.id) != nil && image.mirrorPartition(doubt.id).cut == nil
            && !image.losses(of: doubt.id).contains { $0.leaderEpoch > doubt.committed.leaderEpoch }
    }

    private func send(_ doubts: [Doubt], to leader: NodeID, from shard: BrokerShard, reply: @escaping ([Int64]) -> Void)
    {
        var request = Replicas.CheckCommitsRequest()
        request.commits = doubts.map { doubt in
            .with {
                ($0.topicID, $0.partitionIndex, $0.offset) = (doubt.id.topic, doubt.id.index, doubt.committed.offset)
                ($0.leaderEpoch, $0.committedAt) = (doubt.committed.leaderEpoch, doubt.committed.committedAt)
            }
        }
        if leader == shard.node.id { return Self.serve(request, on: shard) { reply($0.offsets) } }
        guard let peerCalls = shard.peerCalls, let endpoint = shard.image.broker(leader)?.rpc else { return reply([]) }
        peerCalls.call(
            leader, at: endpoint, Replicas.checkCommits, request, withinMilliseconds: Self.answerMilliseconds
        ) {
            reply((try? $0.get().offsets) ?? [])
        }
    }

    /// - Returns: The doubts that remain. A commit that is moved remains until the log has the new one.
    private func settle(_ doubts: [Doubt], _ offsets: [Int64]) -> [Doubt] {
        guard let driver, !driver.isStopped, offsets.count == doubts.count else { return doubts }
        return zip(doubts, offsets.map { Offset($0) }).compactMap { doubt, offset in
            guard offset >= .zero else { return doubt }
            guard offset < doubt.committed.offset else { return nil }
            driver.moveBack(doubt.committed, of: doubt.group, in: doubt.place, to: offset)
            return doubt
        }
    }

    /// The leader's end of `Replicas.checkCommits`.
    package static func serve(
        _ request: Replicas.CheckCommitsRequest, on shard: BrokerShard,
        reply: @escaping (Replicas.CheckCommitsResponse) -> Void
    ) {
        shard.askPartitions(
            request.commits.map { (id: PartitionID(topic: $0.topicID, index: $0.partitionIndex), item: $0) },
            { shard, partition, commit, reply in
                // Until this process has registered, it may lead only in its predecessor's epoch.
                guard shard.isRegistered, let partition, let leadership = partition.leadership else { return reply(-1) }
                let ledSince = shard.wallClock.advanced(
                    byMilliseconds: -shard.now.milliseconds(since: leadership.since))
                // Either test alone could err: an epoch may be another cluster's, and clocks differ.
                let isEarlier = commit.leaderEpoch < partition.leaderEpoch && commit.committedAt < ledSince
                guard isEarlier, commit.offset > leadership.replica.epochStart else {
                    return reply(commit.offset.rawValue)
                }
                let start = leadership.replica.epochStart
                shard.lookup.endOffset(of: commit.leaderEpoch, in: partition) { found in
                    guard case .success(let end) = found else { return reply(-1) }
                    reply(min(end?.endOffset ?? start, start).rawValue)
                }
            }, then: { (offsets: [Int64]) in reply(.with { $0.offsets = offsets }) })
    }
}
