// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// The coordinators of one kind that a shard runs: one for each partition of their internal topic that it leads.
package final class Coordinators<Coordinator: DrivenCoordinator> {
    unowned let shard: BrokerShard
    package internal(set) var drivers: [PartitionIndex: CoordinatorDriver<Coordinator>] = [:]

    init(shard: BrokerShard) { self.shard = shard }

    package subscript(index: PartitionIndex) -> CoordinatorDriver<Coordinator>? { drivers[index] }

    /// Ascending by partition.
    package var inOrder: [CoordinatorDriver<Coordinator>] {
        // The simulator asks after every round. A key path into a generic type would be built for each call.
        drivers.isEmpty ? [] : drivers.sorted { $0.key < $1.key }.map { $0.value }
    }

    func add(_ coordinator: Coordinator, of partition: Partition) -> CoordinatorDriver<Coordinator> {
        let driver = CoordinatorDriver(coordinator, of: partition, on: shard)
        drivers[partition.id.index] = driver
        return driver
    }

    func stop(_ index: PartitionIndex) { drivers.removeValue(forKey: index)?.stop() }
}
