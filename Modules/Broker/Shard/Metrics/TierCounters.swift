// SPDX-License-Identifier: Apache-2.0

/// What one shard counts of its use of the object store.
package struct TierCounters: Sendable {
    /// `watch` and `renew` read and write the owner record.
    package enum Operation: Int, CaseIterable, Sendable { case put, get, list, delete, watch, renew }

    package struct Request: Hashable, Sendable {
        package let operation: Operation
        /// `done`, or the kind of the fault.
        package let outcome: String
    }

    package private(set) var requestCounts: [Request: Int64] = [:]
    /// Both by `Operation.rawValue`.
    package private(set) var latencies = Histograms(count: Operation.allCases.count)
    package private(set) var byteCounts = [Int64](repeating: 0, count: Operation.allCases.count)
    package internal(set) var readAheadByteCount = 0
    /// Whether another cluster owns the store.
    package internal(set) var isReadOnly = false
    /// Reads of an object that a committed manifest names, and that was missing or failed its checksum.
    package internal(set) var damagedReadCount = 0

    /// - Parameter fault: The kind of the fault; nil if the store has done what it was asked.
    mutating func completed(_ operation: Operation, fault: String?, byteCount: Int, afterNanoseconds time: Int64) {
        requestCounts[Request(operation: operation, outcome: fault ?? "done"), default: 0] += 1
        latencies.observe(time, in: operation.rawValue)
        if fault == nil { byteCounts[operation.rawValue] += Int64(byteCount) }
    }
}
