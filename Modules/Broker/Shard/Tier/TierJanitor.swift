// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
internal import NodeRuntime
internal import ObjectStorage
internal import Primitives
internal import Settings
internal import Tiering

/// Removes the objects of deleted topics, and of tiers that were switched off. The broker that keeps the store's
/// lease does it. If two brokers believe that they are that one, they only repeat each other's requests.
///
/// A folder is discarded in the metadata, then emptied, and forgotten once no late upload can land in it.
final class TierJanitor {
    private enum Emptying {
        case done, failed
        /// The folder has a commit that this cluster's metadata lacks.
        case takenOver
    }

    /// Leaves most of the broker's requests in flight to uploads.
    private static let deletionCountMax = 8

    private unowned let shard: BrokerShard
    /// Whether a round is scheduled or under way.
    private var isAwake = false
    /// Folders that were emptied, and wait for late uploads.
    private var emptied: Set<TopicID> = []

    init(shard: BrokerShard) { self.shard = shard }

    /// Schedules a round if there is a retired folder.
    func wake() {
        guard !isAwake, shard.image.hasRetiredTiers else { return }
        isAwake = true
        shard.schedule(afterMilliseconds: Int64(shard.configs.settings[.tierTaskIntervalMilliseconds])) { [self] in
            round()
        }
    }

    private func rest() {
        isAwake = false
        wake()
    }

    private func round() {
        guard shard.image.storeKeeper == shard.node.id, shard.knowsTime, let store = shard.store, store.mayDelete else {
            return rest()
        }
        let (settings, now) = (shard.configs.settings, shard.wallClock)
        let retired = shard.image.retiredTiers()
        emptied.formIntersection(retired.map(\.folder.id))
        let expiryTime = shard.expiryTime
        let expired = retired.filter { $0.retirement.expiry(under: settings).map { $0 <= expiryTime } ?? false }
        guard expired.isEmpty else { return submit(.discard, expired.map(\.folder.id)) }
        // An upload that began just before the retirement may wait its turn, time out, and still land.
        let settledBefore = now.advanced(byMilliseconds: -3 * Int64(settings[.storeRequestTimeoutMilliseconds]))
        for (folder, retirement) in retired where retirement.remains == nil {
            let isSettled = retirement.time <= settledBefore
            guard isSettled || !emptied.contains(folder.id) else { continue }
            return empty(folder, in: store) { [self] emptying in
                finish(folder, emptying, isSettled: isSettled)
            }
        }
        rest()
    }

    private func finish(_ folder: TierFolder, _ emptying: Emptying, isSettled: Bool) {
        switch emptying {
        case .failed: rest()
        case .takenOver:
            shard.logger.warning(
                "the objects in \(folder.prefix) stay, because they are newer than the metadata: another cluster has "
                    + "restored or written them; 'myelin tier list' shows them")
            submit(.forget, [folder.id])
        case .done where isSettled:
            shard.logger.info("removed the objects in \(folder.prefix), which no topic uses any more")
            submit(.forget, [folder.id])
        case .done:
            emptied.insert(folder.id)
            round()
        }
    }

    private func submit(_ step: RemoveTiers.Step, _ folders: [TopicID]) {
        shard.command(RemoveTiers(step, folders)) { [self] result in
            if case .success([]) = result { round() } else { rest() }
        }
    }

    /// Lists the whole folder before it deletes anything, because another cluster may have written anywhere in it.
    private func empty(
        _ folder: TierFolder, in store: ShardStore, deletes: Bool = false,
        after last: String? = nil, then done: @escaping (Emptying) -> Void
    ) {
        store.list(folder.prefix, after: last) { [self] result in
            guard case .success(let objects) = result else { return done(.failed) }
            let names = objects.map(\.name)
            guard let last = names.last else {
                return deletes ? done(.done) : empty(folder, in: store, deletes: true, then: done)
            }
            guard let tier = shard.image.tier(inFolder: folder.id) else { return done(.failed) }
            guard !hasNewer(names, than: tier) else { return done(.takenOver) }
            delete(deletes ? names[...] : [], in: store) { [self] isDeleted in
                guard isDeleted else { return done(.failed) }
                empty(folder, in: store, deletes: deletes, after: last, then: done)
            }
        }
    }

    private func hasNewer(_ paths: [String], than tier: TierImage) -> Bool {
        // A purge of a lost cluster's topic gives it the highest epoch, and means all that the folder has.
        guard let epoch = tier.retirement?.leaderEpoch, epoch < LeaderEpoch(Int32.max) else { return false }
        // Earlier releases dropped the pointers of a discarded folder, so the lack of all proves nothing. They wrote no
        // receipts.
        let knowsCommits = shard.image.storeClaim != 0 || !tier.pointers().isEmpty
        return paths.compactMap(PartitionFolder.parse).contains { folder, name in
            guard knowsCommits || name.kind == .receipt else { return name.epoch > epoch }
            return shard.image.horizon(of: folder.index, in: tier).isExceeded(by: name)
        }
    }

    private func delete(_ names: ArraySlice<String>, in store: ShardStore, then done: @escaping (Bool) -> Void) {
        guard !names.isEmpty else { return done(true) }
        let batch = names.prefix(Self.deletionCountMax)
        let gathered = Gathering<Result<Void, ObjectStoreFault>>(count: batch.count) { [self] results in
            for case .failure in results { return done(false) }
            delete(names.dropFirst(batch.count), in: store, then: done)
        }
        for (place, name) in batch.enumerated() { store.delete(name) { gathered.set($0, at: place) } }
    }
}
