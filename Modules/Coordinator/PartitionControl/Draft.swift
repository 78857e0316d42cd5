// SPDX-License-Identifier: Apache-2.0

package import Metadata
package import Primitives
package import Settings

/// Why a broker's replicas leave the in-sync sets.
package enum Departure {
    /// The broker was fenced or shut down cleanly, so its log has everything that it acknowledged.
    case clean
    /// The broker crashed. If it acknowledged writes before they were durable, the end of its log may be gone.
    case unclean
    /// The broker came back with a different data folder, or with an older copy of its own.
    case lostData
}

/// Records decided so far and the image they lead to, for decisions that build upon themselves.
package struct Draft {
    package private(set) var image: MetadataImage
    package private(set) var records: [MetadataRecord] = []
    private let cachesWrites: Bool
    /// Caches `min.insync.replicas` of the last topic, because decisions proceed topic by topic.
    private var lastInSyncMin: (topic: TopicID, value: Int?)?

    package init(on image: MetadataImage, settings: BrokerSettings) {
        self.image = image
        cachesWrites = settings[.writeCachingDefault]
    }

    package mutating func add(_ record: MetadataRecord) {
        do throws(ReplayError) {
            try image.replay(record)
        } catch {
            preconditionFailure("decided \(record), which does not follow: \(error)")
        }
        records.append(record)
        if case .partitionChanged = record { return }
        lastInSyncMin = nil
    }

    /// Works out what a change of one partition entails, and adds its record.
    ///
    /// - Returns: Whether there was anything to change.
    @discardableResult
    package mutating func change(_ id: PartitionID, _ body: (inout PartitionChange) -> Void = { _ in }) -> Bool {
        guard let before = image.partition(id) else { preconditionFailure("no partition \(id)") }
        var change = PartitionChange(id: id, before: before)
        body(&change)
        let inSyncMin = inSyncMin(of: id.topic)
        guard let record = change.record(inSyncMin: inSyncMin, on: image) else { return false }
        add(.partitionChanged(record))
        if before.isReassigning { endGrowth(of: id, from: before) }
        return true
    }

    /// Removes brokers from all in-sync sets, and so from leadership.
    ///
    /// - Parameter departure: `.unclean` counts as `.clean` for topics whose acknowledgements wait for the disk.
    package mutating func relieve(_ brokers: [NodeID], because departure: Departure) {
        let cachesByDefault = departure == .unclean && image.mayCacheWrites(byDefault: cachesWrites)
        let leaving = Set(brokers)
        for id in image.partitions(on: brokers) {
            let isDurable = departure == .unclean && !(image.cachesWrites(id.topic) ?? cachesByDefault)
            let departure = isDurable ? .clean : departure
            change(id) { change in
                // A rack has many brokers, and a partition has few replicas.
                for broker in change.before.replicas where leaving.contains(broker) {
                    change.remove(broker, because: departure)
                }
            }
        }
    }

    /// Records a broker's fitness, and hands over the partitions that this concerns.
    ///
    /// - Parameter companions: Other brokers whose fitness changes in the same step.
    package mutating func setUnfitness(
        _ unfitness: Unfitness?, of broker: BrokerRecord, with companions: [(BrokerRecord, Unfitness)] = []
    ) {
        guard unfitness != broker.unfitness else { return }
        add(.brokerFitnessChanged(broker.id, epoch: broker.epoch, unfitness))
        for (other, unfitness) in companions { add(.brokerFitnessChanged(other.id, epoch: other.epoch, unfitness)) }
        for id in image.partitions(on: [broker.id] + companions.map(\.0.id)) { handOver(id) }
    }

    /// Takes a partition's leadership from a faulty broker, and its in-sync membership from demoted brokers, if the
    /// others can do without them. A change of leader costs no redundancy, so a tolerated broker gives way too.
    package mutating func handOver(_ id: PartitionID) {
        guard let partition = image.partition(id), partition.inSyncReplicas.contains(where: image.isFaulty) else {
            return
        }
        let inSyncMin = partition.inSyncMin(configured: inSyncMin(of: id.topic))
        var inSync = partition.inSyncReplicas.filter {
            !image.excludes($0, from: partition.inSyncReplicas, inSyncMin: inSyncMin)
        }
        var election = Election.ifNeeded
        // A broker that gets no metadata would not learn of its successor. Only a fence replaces it.
        if let reason = image.fault(of: partition.leader), reason != .cutOffFromController {
            if hasSuccessor(among: inSync) {
                election = .fittest
            } else if reason == .cutOffFromBrokers, hasSuccessor(among: partition.eligibleLeaderReplicas) {
                // The leader has already dropped the followers that it cannot reach, and they will never catch up.
                // Nothing has been committed since, so an eligible replica has every acknowledged record.
                inSync.removeAll(where: image.isFaulty)
            }
        }
        change(id) { change in
            change.inSync = inSync
            change.election = election
        }
    }

    private func hasSuccessor(among replicas: [NodeID]) -> Bool {
        replicas.contains { image.isActive($0) && !image.isFaulty($0) }
    }

    /// Lets a broker that is active again lead the partitions that have no leader, or a faulty one.
    package mutating func revive(_ broker: NodeID) {
        for id in image.partitions(on: broker) {
            if image.partition(id)?.leader == NodeID.none { change(id) } else { handOver(id) }
        }
    }

    /// Recomputes the eligible leaders after `min.insync.replicas` has changed. With a lower minimum, records can be
    /// acknowledged that the eligible replicas lack.
    package mutating func reviewEligibleLeaders() {
        let isConcerned = records.contains { record in
            switch record {
            case .configSet(_, let name, _), .configRemoved(_, let name): name == "min.insync.replicas"
            default: false
            }
        }
        guard isConcerned else { return }
        for id in image.partitions(where: { !$0.eligibleLeaderReplicas.isEmpty }) { change(id) }
    }

    /// `min.insync.replicas` of a topic; nil if it is not set.
    private mutating func inSyncMin(of topic: TopicID) -> Int? {
        if let lastInSyncMin, lastInSyncMin.topic == topic { return lastInSyncMin.value }
        let value = image.topic(topic).flatMap { image.inSyncReplicasMin(of: $0.name) }
        lastInSyncMin = (topic, value)
        return value
    }
}

extension MetadataImage {
    /// Partitions with a replica on any of the brokers, in order of their ids.
    package func partitions(on brokers: [NodeID]) -> [PartitionID] {
        guard brokers.count > 1 else { return brokers.first.map { partitions(on: $0) } ?? [] }
        return Set(brokers.flatMap { partitions(on: $0) }).sorted()
    }

    /// The topic's own value of `write.caching`; nil if it is not set.
    fileprivate func cachesWrites(_ topic: TopicID) -> Bool? {
        self.topic(topic).flatMap { Bool.read(configValue("write.caching", of: .topic($0.name))) }
    }

    /// Whether `write.caching` is on, on any broker, for topics that do not set it themselves.
    fileprivate func mayCacheWrites(byDefault isStatic: Bool) -> Bool {
        func value(_ resource: ConfigResource) -> Bool? { Bool.read(configValue("write.caching", of: resource)) }
        return value(.brokerDefaults) ?? isStatic || brokers().contains { value(.broker($0.id.rawValue)) == true }
    }
}
