// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
package import Primitives
internal import RecordBatch
package import ShareGroups
internal import StorageEngine

/// The part of a ShareFetch that runs on one shard. It acquires records of that shard's partitions. If there are none,
/// it waits in the queue of each, so that a new record wakes one member and not all of them.
package final class ShareWatch {
    package struct Terms: Sendable {
        package let group: ShareGroupID
        package let session: ShareSessionID
        package let client: ClientIdentity
        package var partitions: [PartitionID] = []
        /// What the response still has room for.
        package var appetite: Appetite
        package var byteCountMax: Int
        /// Whether the response has no records yet. Only then may it wait, or take a batch beyond `byteCountMax`.
        package var isEmpty = true
        /// The client's quota of processing time, if the caller does not charge the work itself.
        package var rate: SharedRate?

        package init(
            group: ShareGroupID, session: ShareSessionID, client: ClientIdentity, appetite: Appetite, byteCountMax: Int
        ) {
            (self.group, self.session, self.client) = (group, session, client)
            (self.appetite, self.byteCountMax) = (appetite, byteCountMax)
        }

        package var hasRoom: Bool { appetite.recordCount > 0 && (isEmpty || byteCountMax > 0) }

        package mutating func makeRoom(for delivery: Delivery) {
            appetite.recordCount -= delivery.recordCount
            byteCountMax -= delivery.bytes.count
            isEmpty = false
        }
    }

    /// Acquired records, and the whole batches that hold them.
    package struct Delivery: Sendable {
        package let records: [AcquiredRecords]
        package let bytes: SharedBytes

        package var recordCount: Int64 { records.reduce(0) { $0 + $1.count } }
    }

    package enum Report: Sendable {
        /// Followed by `saved`. The fetch must send the records after that, or withdraw them.
        case acquired(PartitionID, Delivery)
        /// With a refusal, the session has lost the records.
        case saved(PartitionID, ShareRefusal?)
        case refused(PartitionID, ShareRefusal)
        case unreadable(PartitionID, ReadFailure)
        /// The watch has looked at all partitions: for the first time, or for the last.
        case looked(isLast: Bool)
    }

    private unowned let shard: BrokerShard
    private var terms: Terms
    private let report: (Report) -> Void
    /// The share partitions that this watch waits in, or will after the current look.
    private var drivers: [SharePartitionDriver] = []
    private var hasLooked = false
    /// Whether the client must learn of something without waiting for records.
    private var isUrgent = false
    private var isOver = false

    /// Begins a watch, which replaces the session's earlier one.
    package static func begin(on shard: BrokerShard, _ terms: Terms, report: @escaping (Report) -> Void) {
        let watch = ShareWatch(on: shard, terms, report: report)
        shard.queues.endWatch(of: terms.session)
        shard.queues.watches[terms.session] = watch
        watch.look()
    }

    private init(on shard: BrokerShard, _ terms: Terms, report: @escaping (Report) -> Void) {
        (self.shard, self.terms, self.report) = (shard, terms, report)
    }

    func look() {
        let resigned = drivers.first(where: \.isStopped)
        leaveQueues()
        guard let resigned else { return shard.charging(terms.rate) { look(from: 0) } }
        isUrgent = true
        report(.refused(resigned.key.partition, .notLeader))
        conclude()
    }

    func end() {
        guard !isOver else { return }
        isOver = true
        leaveQueues()
        shard.queues.watches[terms.session] = nil
    }

    private func leaveQueues() {
        for driver in drivers { driver.dequeue(self) }
        drivers = []
    }

    private func look(from start: Int) {
        for place in start..<terms.partitions.count where terms.hasRoom && !isOver {
            guard let driver = attach(to: terms.partitions[place]) else { continue }
            var (isHere, isDone) = (true, false)
            driver.read(for: terms.appetite, byteCountMax: terms.byteCountMax) { [self] result in
                isDone = true
                take(result, of: driver)
                // The read had to wait for the device, so the loop goes on from here.
                if !isHere { look(from: place + 1) }
            }
            isHere = false
            guard isDone else { return }
        }
        conclude()
    }

    private func attach(to id: PartitionID) -> SharePartitionDriver? {
        do throws(ShareRefusal) {
            let driver = try shard.queues.attach(terms.session, of: terms.client, to: ShareKey(terms.group, id))
            if let problem = driver.core.problem, problem != .unavailable { report(.refused(id, problem)) }
            drivers.append(driver)
            return driver
        } catch {
            isUrgent = isUrgent || error == .notLeader
            report(.refused(id, error))
            return nil
        }
    }

    private func take(_ result: Result<ReadBatches, ReadFailure>, of driver: SharePartitionDriver) {
        guard !isOver else { return }
        let (id, report) = (driver.key.partition, report)
        switch result {
        // Retention has passed the offset while the device was read. The next look begins after it.
        case .failure(.log(.offsetOutOfRange)): break
        case .failure(let failure): report(.unreadable(id, failure))
        case .success(let read):
            guard terms.isEmpty || read.batches.first?.bytes.count ?? 0 <= terms.byteCountMax else { return }
            let records = driver.acquire(from: read, terms.appetite, for: terms.session, of: terms.client) {
                report(.saved(id, $0))
            }
            guard !records.isEmpty else { return }
            let delivery = Delivery(records: records, bytes: read.bytes(holding: records.map(\.offsets)))
            terms.makeRoom(for: delivery)
            report(.acquired(id, delivery))
        }
    }

    private func conclude() {
        guard !isOver else { return }
        if drivers.contains(where: \.isStopped) { return look() }
        let isLast = !terms.isEmpty || isUrgent || shard.isDraining
        if isLast { end() } else { for driver in drivers { driver.enqueue(self) } }
        guard isLast || !hasLooked else { return }
        hasLooked = true
        report(.looked(isLast: isLast))
    }
}
