// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import StorageEngine

/// Finds the replicas whose files were deleted while the broker runs, and has them copied again.
///
/// A missing closed segment is damage, which the `Repairer` mends. Without its active segment, a replica withdraws and
/// opens what is left of its log.
package final class MissingFiles {
    /// How many closed segments of each log one periodic check looks for.
    private static let segmentCountMax = 16

    private unowned let shard: BrokerShard
    private var suspects: Set<PartitionID> = []

    init(shard: BrokerShard) { self.shard = shard }

    /// The periodic check. It takes the closed segments of a long log in turns.
    package func checkAll() { shard.walk(shard.partitions.values) { [unowned self] in check($0) } }

    /// Checks the log that a fault is about, if the fault says that a file is absent.
    func note(_ fault: DiskFault) {
        guard fault.isAbsent, let folder = fault.target.split(separator: "/").first,
            let (topic, index) = LogDirectory.partition(ofFolder: String(folder)),
            let id = shard.resolve(topic, index.rawValue).id, let partition = shard.partitions[id]
        else { return }
        let name = fault.target.dropFirst(folder.count + 1)
        if let base = Int64(name.prefix { $0 != "." }) { partition.damage.nextSegmentToFind = Offset(base) }
        checkSoon(partition)
    }

    /// Waits for the end of the present work, which may still use the log.
    func checkSoon(_ partition: Partition) {
        guard suspects.insert(partition.id).inserted else { return }
        shard.schedule(afterMilliseconds: 0) { [unowned self, id = partition.id] in
            suspects.remove(id)
            if let partition = shard.partitions[id] { check(partition) }
        }
    }

    private func check(_ partition: Partition) {
        guard shard.roles.currentImage(of: partition)?.replicas.contains(shard.node.id) == true else { return }
        guard !partition.inspectLog({ $0.lacksActiveFile(on: shard.disk) }) else { return replace(partition) }
        let start = partition.damage.nextSegmentToFind
        partition.damage.nextSegmentToFind = partition.withLog {
            $0.noteMissingSegments(from: start, countMax: Self.segmentCountMax, at: shard.wallClock, on: shard.disk)
        }
    }

    private func replace(_ partition: Partition) {
        let end = partition.log.logEndOffset
        guard end > .zero else {
            shard.logger.warning("\(partition.folder): the files of this empty log are gone, and are created again")
            return shard.replicas.reopen(partition)
        }
        shard.logger.error(
            "\(partition.folder): files of this log, which ended at offset \(end), are gone. The replica leaves the "
                + "in-sync set and copies the records from another one. If there is none, the partition has no leader "
                + "until you run 'myelin partition elect-leader --unclean'")
        shard.withdrawals.begin(partition)
        shard.replicas.reopen(partition)
    }
}
