// SPDX-License-Identifier: Apache-2.0

package import ClusterControl
package import Primitives
internal import StorageEngine

/// How fast a partition grows and is read, smoothed so that one burst does not move it to another broker.
package struct PartitionRates: Sendable {
    private var sampledAt: Instant?
    private var appended: UInt64 = 0
    private var fetched: UInt64 = 0
    /// Whether two samples have been taken. The rates are meaningless until then.
    package private(set) var isKnown = false
    package private(set) var bytesInPerSecond: Int64 = 0
    package private(set) var bytesOutPerSecond: Int64 = 0

    package init() {}

    /// Samples the partition's counters. The newest rate has the same weight as all earlier ones together.
    package mutating func sample(appended: UInt64, fetched: UInt64, at now: Instant) {
        defer { (sampledAt, self.appended, self.fetched) = (now, appended, fetched) }
        guard let sampledAt, now > sampledAt else { return }
        let nanoseconds = Double(now.nanoseconds - sampledAt.nanoseconds)
        func smoothed(_ before: Int64, _ byteCount: UInt64) -> Int64 {
            let rate = Int64(Double(byteCount) * 1e9 / nanoseconds)
            return isKnown ? (before + rate) / 2 : rate
        }
        bytesInPerSecond = smoothed(bytesInPerSecond, appended - self.appended)
        bytesOutPerSecond = smoothed(bytesOutPerSecond, fetched - self.fetched)
        isKnown = true
    }
}

/// Decides which partition loads to report to the controller. Only significant changes are reported, so a steady
/// cluster sends nothing.
package struct LoadReporter {
    /// A change is reported if it exceeds both an eighth of the last reported value and these floors.
    static let byteCountFloor: Int64 = 1 << 20
    static let rateFloor: Int64 = 1 << 10

    private var told: [PartitionID: PartitionLoad] = [:]
    /// An idle broker measures the same again, and then looks nothing up.
    private var latest: [PartitionLoad] = []
    private var pending: [PartitionLoad] = []
    private var beginsAnew = true

    package init() {}

    /// Records the current loads of all partitions that this broker leads.
    package mutating func measured(_ loads: [PartitionLoad]) {
        guard exchange(&latest, with: loads) != loads || !pending.isEmpty || told.count != loads.count else { return }
        let led = Set(loads.map(\.partition))
        told = told.filter { led.contains($0.key) }
        pending = loads.filter { isNews($0) }.sorted { $0.partition < $1.partition }
    }

    /// Starts reporting from scratch, because the controller has no loads for this broker.
    package mutating func forgotten() {
        guard !beginsAnew else { return }
        beginsAnew = true
        pending = told.values.sorted { $0.partition < $1.partition }
        told = [:]
    }

    /// The report for the next heartbeat, or nil if nothing has changed.
    package var next: LoadReport? {
        guard beginsAnew || !pending.isEmpty else { return nil }
        return LoadReport(beginsAnew: beginsAnew, loads: Array(pending.prefix(LoadReport.loadCountMax)))
    }

    /// Notes that the controller has received a report.
    package mutating func acknowledged(_ report: LoadReport) {
        beginsAnew = false
        for load in report.loads { told[load.partition] = load }
        let known = Set(report.loads)
        pending.removeAll { known.contains($0) }
    }

    private func isNews(_ load: PartitionLoad) -> Bool {
        guard let before = told[load.partition] else { return true }
        return Self.differ(before.bytes, load.bytes, Self.byteCountFloor)
            || Self.differ(before.bytesInPerSecond, load.bytesInPerSecond, Self.rateFloor)
            || Self.differ(before.bytesOutPerSecond, load.bytesOutPerSecond, Self.rateFloor)
    }

    private static func differ(_ one: Int64, _ other: Int64, _ floor: Int64) -> Bool {
        abs(one - other) > max(floor, one / 8)
    }

    /// Samples the rates of the partitions that a shard leads and replies with their loads. Newly led partitions are
    /// left out, because the controller still has the previous leader's figures.
    static func measure(on shard: BrokerShard, reply: @escaping ([PartitionLoad]) -> Void) {
        shard.collect(
            { partition in
                guard partition.isLeader else { return nil }
                partition.traffic.sampleRates(at: shard.now)
                guard case let rates = partition.traffic.rates, rates.isKnown else { return nil }
                return PartitionLoad(
                    partition: partition.id, bytes: partition.byteCount, bytesInPerSecond: rates.bytesInPerSecond,
                    bytesOutPerSecond: rates.bytesOutPerSecond)
            }, reply: reply)
    }
}
