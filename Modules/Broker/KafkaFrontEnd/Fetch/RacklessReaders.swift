// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
package import Primitives

/// The latest clients of an unknown rack that have read from one shard, as examples for the doctor.
package struct RacklessReaders {
    private static let countMax = 3
    private static let keptMilliseconds: Int64 = 3_600_000
    /// One sample in this time is enough, and keeps the work out of most fetches.
    private static let sampleMilliseconds: Int64 = 1_000

    /// The oldest first.
    private var samples: [(name: String, time: Instant)] = []

    mutating func note(_ client: ClientIdentity, at now: Instant) {
        if let last = samples.last?.time, now < last.advanced(byMilliseconds: Self.sampleMilliseconds) { return }
        let name = "\(client.principal.name) at \(client.host)"
        samples.removeAll { $0.name == name }
        if samples.count == Self.countMax { samples.removeFirst() }
        samples.append((name, now))
    }

    package func names(at now: Instant) -> [String] {
        samples.filter { now < $0.time.advanced(byMilliseconds: Self.keptMilliseconds) }.map(\.name)
    }
}
