// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Shard

/// One partition of a fetch session.
final class SessionPartition {
    var wanted: FetchOrder.Wanted
    /// Whether the client may only read it masked.
    var isMasked = false
    /// The latest that a watch has reported. It has records only during a fetch.
    var outcome = FetchReport.Outcome.failure(.unknownPartition)
    /// The high watermark, last stable offset and log start that the client knows.
    var sent: (Offset, Offset, Offset)?
    /// Nil until the partition is resolved.
    fileprivate var place: (owner: Int, slot: Int)?
    fileprivate var isForgotten = false
    /// The session's `pass` that has last met this partition.
    fileprivate var pass = 0

    fileprivate init(_ target: FetchTarget) { wanted = FetchOrder.Wanted(target, at: .unknownPartition) }
}

/// The partitions that a client fetches, kept resolved and authorized from one fetch to the next.
///
/// A client without KIP-227 names all its partitions in each fetch. Its connection keeps a session without an id.
/// - SeeAlso: docs/contributing/internals/fetch.md
package final class FetchSession {
    package struct Key: Hashable {
        let topic: FetchTopic
        let index: PartitionIndex

        package init(_ topic: FetchTopic, _ index: PartitionIndex) { (self.topic, self.index) = (topic, index) }
    }

    /// 0 unless the client can name the session.
    package let id: Int32
    /// Whether a fetch is in progress.
    private(set) var isBusy = false
    /// One for each shard that owns some of the partitions, by shard.
    private(set) var parts: [FetchPart?] = []
    /// The partitions that the fetch in progress has had reports of.
    private var reported: [SessionPartition] = []

    private var partitions: [Key: SessionPartition] = [:]
    /// All partitions in the order of the request, if that was a full one.
    private var listed: [SessionPartition]?
    /// The new partitions, and those that have failed.
    private var unresolved: [SessionPartition] = []
    /// What the others were authorized by.
    private var route: FetchRoute?
    private var lastRank = 0
    private var pass = 0
    private var mustDetach = false

    package init(id: Int32 = 0) { self.id = id }

    package var count: Int { partitions.count }
    var isIncremental: Bool { listed == nil }

    /// In the order in which they get their share of a response.
    package var targets: [FetchTarget] { ranked(partitions.values).map(\.wanted.target) }

    private func ranked(_ partitions: some Sequence<SessionPartition>) -> [SessionPartition] {
        var ranked = Array(partitions)
        ranked.sort { $0.wanted.rank < $1.wanted.rank }
        return ranked
    }

    // MARK: Requests

    /// Applies a full request. As in Kafka, a partition that is named twice is answered once.
    func replace(with targets: [FetchTarget]) {
        pass += 1
        var (listed, count) = (self.listed.take() ?? [], 0)
        for target in targets {
            // Most clients name their partitions in the same order each time, which spares the look-up.
            let isSame =
                count < listed.count && listed[count].wanted.target.index == target.index
                && listed[count].wanted.target.topic == target.topic
            let partition = isSame ? listed[count] : partition(of: target)
            set(target, of: partition)
            guard partition.pass != pass else { continue }
            partition.pass = pass
            moveToEnd(partition)
            if count < listed.count { listed[count] = partition } else { listed.append(partition) }
            count += 1
        }
        if count < listed.count { listed.removeSubrange(count...) }
        if partitions.count > listed.count {
            for left in ranked(partitions.values.filter { $0.pass != pass }) {
                forget(Key(left.wanted.target.topic, left.wanted.target.index))
            }
        }
        self.listed = listed
    }

    /// Applies an incremental request.
    func update(_ targets: [FetchTarget], forgetting forgotten: [Key]) {
        for target in targets { set(target, of: partition(of: target)) }
        for key in forgotten { forget(key) }
        listed = nil
    }

    /// Adds the partition if it is new.
    private func partition(of target: FetchTarget) -> SessionPartition {
        let key = Key(target.topic, target.index)
        if let known = partitions[key] { return known }
        let added = SessionPartition(target)
        partitions[key] = added
        unresolved.append(added)
        moveToEnd(added)
        return added
    }

    private func set(_ target: FetchTarget, of partition: SessionPartition) {
        guard partition.wanted.target != target else { return }
        partition.wanted.target = target
        if let (owner, slot) = partition.place { parts[owner]?.targetChanged(in: slot) }
    }

    private func forget(_ key: Key) {
        guard let partition = partitions.removeValue(forKey: key) else { return }
        partition.isForgotten = true
        withdraw(partition)
    }

    private func withdraw(_ partition: SessionPartition) {
        guard let (owner, slot) = partition.place.take() else { return }
        parts[owner]?.remove(slot)
    }

    /// A partition that has got records lets the others go first, so that a full response starves none.
    func moveToEnd(_ partition: SessionPartition) {
        lastRank += 1
        partition.wanted.rank = lastRank
        if let (owner, slot) = partition.place { parts[owner]?.markUnsent(slot) }
    }

    // MARK: A fetch

    /// Resolves and authorizes the partitions that need it: all of them, if the client or the rules have changed.
    ///
    /// - Returns: Whether any of them is to be read in another way than before.
    @discardableResult
    func resolve(by route: FetchRoute, _ context: RequestContext, on shard: BrokerShard) -> Bool {
        isBusy = true
        if parts.isEmpty { parts = Array(repeating: nil, count: shard.node.shardCount) }
        if route !== self.route {
            if route.authority != self.route?.authority { unresolved = listed ?? ranked(partitions.values) }
            self.route = route
        }
        var hasChanged = false
        if !unresolved.isEmpty {
            let open = exchange(&unresolved, with: []).filter { !$0.isForgotten }
            let resolved = FetchAccess(context: context, route: route).resolve(open.map(\.wanted.target))
            for (partition, (address, isMasked)) in zip(open, resolved) {
                guard partition.place == nil || (partition.wanted.address, partition.isMasked) != (address, isMasked)
                else { continue }
                (partition.wanted.address, partition.isMasked, hasChanged) = (address, isMasked, true)
                place(partition, on: shard)
            }
        }
        for owner in parts.indices where parts[owner]?.isEmpty == true { parts[owner].take()?.end() }
        return hasChanged
    }

    private func place(_ partition: SessionPartition, on shard: BrokerShard) {
        withdraw(partition)
        let owner = partition.wanted.address.id.map { shard.shard(of: $0) } ?? shard.index
        let part = parts[owner] ?? FetchPart(owner: owner, on: shard)
        (parts[owner], partition.place) = (part, (owner, part.add(partition)))
    }

    /// After `pause`, the partitions that the response may have to name, in its order.
    var news: [SessionPartition] { listed ?? reported }

    /// Pauses the watches. A fetch that reads again calls this again.
    func pause() {
        for part in parts { part?.pause(adding: &reported) }
        guard listed == nil, !reported.isEmpty else { return }
        pass += 1
        reported.removeAll { $0.isForgotten || exchange(&$0.pass, with: pass) == pass }
        if reported.count > 1 { reported.sort { $0.wanted.rank < $1.wanted.rank } }
    }

    /// Ends a fetch, and lets go of its records.
    func endFetch() {
        for partition in news {
            switch partition.outcome {
            case .success(let read): if read.records.byteCount > 0 { partition.outcome = .success(read.delivered) }
            case .failure: unresolved.append(partition)
            }
        }
        while reported.popLast() != nil {}
        for part in parts { part?.charge = nil }
        isBusy = false
        if mustDetach { detach() }
    }

    /// Ends the watches, once no fetch is in progress. A later fetch begins new ones.
    func detach() {
        mustDetach = isBusy
        guard !isBusy else { return }
        for part in parts { part?.end() }
        for partition in partitions.values { partition.place = nil }
        (parts, route) = ([], nil)
    }
}
