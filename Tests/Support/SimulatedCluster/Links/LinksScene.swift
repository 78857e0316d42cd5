// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Metadata
import Primitives
import RecordBatch
import Shard
import Transactions

/// Two clusters of whole brokers and controllers, between which the right to write one topic passes back and forth.
///
/// Faults strike the machines of both, and the paths between them. The story goes on when the faults have ended.
package final class LinksScene: Scene {
    static let topic = "orders"
    /// Within a day of every clock, because brokers forget producers that have been silent for longer.
    static let recordTime = Timestamp(1_750_000_000_000)

    package let world: World
    package let network: Network
    private(set) var clusters: [LinkedCluster] = []
    package var machines: [Machine] { clusters.flatMap(\.machines) }
    let partitionCount: Int32
    let ledger: LinkLedger
    let story: Script
    let compressor = Compressor()
    /// The generations that began with a planned promotion.
    var promotions: Set<Int32> = []
    /// Whether the only trim came before the link, so that no mirror has ever had a reason to hold its records.
    var isTrimmedBeforeLink = false
    /// By generation.
    private(set) var producers: [Int32: [LinkProducer]] = [:]
    private var replacedSource: ReplacedSource?
    private var clientCount: Int64 = 0
    private lazy var reader = newClient()
    private var audit: LinkAudit?
    private var auditFailure: String?

    package init(world: World, network: Network) {
        (self.world, self.network) = (world, network)
        (ledger, story) = (LinkLedger(world: world), Script(world: world))
        partitionCount = Int32(world.streams.workload.number(in: 1...2))
        clusters = [LinkedCluster("west", firstID: 1, in: self), LinkedCluster("east", firstID: 11, in: self)]
        (clusters[0].source, clusters[1].source) = (clusters[1], clusters[0])
    }

    var compacts: Bool { world.options.workloads.contains(.compaction) }

    package func begin() {
        for machine in machines { machine.boot() }
        writeStory()
        if world.streams.workload.chance(1, in: 3) { replacedSource = ReplacedSource(in: self) }
        // Each cluster has a supervisor's worth of restarts.
        for _ in clusters { supervise() }
        operate()
        story.play()
        replacedSource?.script.play()
        readSomewhere()
    }

    private func operate() {
        world.after(world.streams.process.span(.milliseconds(200), .seconds(2))) { [self] in
            for cluster in clusters {
                cluster.restartBrokers()
                acceptGaps(at: cluster)
            }
            operate()
        }
    }

    /// A mirror with the longer retention cannot tell a trim from an expiry, and so waits for its operator.
    private func acceptGaps(at cluster: LinkedCluster) {
        guard let topic = cluster.topic,
            topic.partitionIDs.contains(where: { cluster.progress(of: $0)?.fault?.cause == .expired })
        else { return }
        _ = cluster.submit(AcceptMirrorGaps(missedDeletes: [], skips: [topic.id]))
    }

    package func disturb(with fault: Fault) -> Bool {
        let cluster = world.streams.workload.pick(clusters)
        switch fault {
        case .leadershipTransfer where world.streams.workload.chance(1, in: 3):
            return cluster.quorum.disturb(with: fault)
        case .leadershipTransfer: return cluster.submit(ElectLeaders(.preferred, partitions: nil))
        case .reassignment:
            // A new order of the same replicas, so that the next election has another leader to prefer.
            let partition = PartitionReference(topic: Self.topic, index: anyPartition().partition)
            let order = cluster.ids.shuffled(using: &world.streams.workload)
            return cluster.submit(AlterPartitionReassignments([Reassignment(partition, to: order)]))
        case .storeOutage:
            cluster.store?.beginOutage()
            return true
        default: return false
        }
    }

    // MARK: Clients

    func newClient() -> SimulatedProcess {
        clientCount += 1
        return newClient(clientCount)
    }

    func anyPartition() -> TopicPartition {
        TopicPartition(
            topic: Self.topic,
            partition: PartitionIndex(Int32(world.streams.workload.index(below: Int(partitionCount)))))
    }

    /// Both clusters count producer ids from 0, so these producers often get the ids of their predecessors.
    func startProducers(at cluster: LinkedCluster, generation: Int32) {
        producers[generation] = [nil, nil, TransactionalID("first"), TransactionalID("second")].map {
            LinkProducer(newClient(), of: cluster, generation: generation, transactionalID: $0, in: self)
        }
    }

    /// - Returns: Whether the producers of the earlier generations have all ended.
    func retireProducers(before generation: Int32) -> Bool {
        let retiring = producers.filter { $0.key < generation }.values.joined()
        for producer in retiring { producer.isRetiring = true }
        return retiring.allSatisfy(\.isDone)
    }

    /// Reads the latest records of any replica of either cluster, so that the ledger also sees what is cut off later.
    private func readSomewhere() {
        let (cluster, partition) = (world.streams.workload.pick(clusters), anyPartition())
        let node = cluster.anyBroker()
        let reading = cluster.id(of: partition).flatMap { cluster.replica($0, at: node) }.map { replica in
            let end = replica.lastStableOffset
            let start = max(replica.startOffset, end - Int64(world.streams.workload.number(in: 1...80)))
            return ReplicaReading(min(start, end)..<end, of: partition, at: node, in: cluster, by: reader)
        }
        world.after(.milliseconds(500)) { [self] in
            if let reading {
                reading.stop()
                for record in reading.records {
                    _ = ledger.shown(record, at: record.offset, of: partition.partition, by: reading.name)
                }
            }
            if story.current != nil { readSomewhere() }
        }
    }

    // MARK: The end

    package func faultsEnded() {}

    package var hasRecovered: Bool {
        let ends = clusters.map { cluster in cluster.topic?.partitionIDs.map(cluster.settledEnd) }
        let isQuiet = story.current == nil && replacedSource?.script.current == nil && ends[0] == ends[1]
        if !isQuiet || audit?.failure != nil {
            auditFailure = audit?.failure ?? auditFailure
            audit.take()?.stop()
            return false
        }
        audit = audit ?? LinkAudit(in: self, by: reader)
        return audit?.isDone == true
    }

    package var whatIsMissing: String {
        let working = producers.sorted { $0.key < $1.key }.flatMap(\.value).filter { !$0.isDone }
        return "the operator \(story.current ?? replacedSource?.script.current ?? "is done"); "
            + "\(clusters.map(\.description).joined(separator: "; ")); \(working.map(\.description)); "
            + "audit: \(audit?.missing ?? "not begun"), last failure: \(auditFailure ?? "none")"
    }

    package func checkHistory() { audit?.check() }

    package func end() {
        for cluster in clusters { cluster.end() }
        story.end()
        replacedSource?.script.end()
        (producers, replacedSource, audit) = ([:], nil, nil)
    }
}
