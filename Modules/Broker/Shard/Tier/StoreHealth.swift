// SPDX-License-Identifier: Apache-2.0

package import ObjectStorage
package import Primitives

/// Requests to the object store keep failing.
package struct StoreOutage: Equatable, Sendable {
    /// The latest one. Its kind is `away`, `slow`, `full` or `refused`.
    package let fault: ObjectStoreFault
    package let since: Timestamp
}

/// Decides from the outcomes of a broker's requests when an outage of the store begins and ends.
package struct StoreHealth: Sendable {
    package enum Change: Equatable, Sendable {
        case began(ObjectStoreFault)
        case ended(StoreOutage)
    }

    /// The failures of one operation since its last success.
    private struct Streak {
        let since: Timestamp
        var latest: (fault: ObjectStoreFault, time: Timestamp)
        var isOutage: Bool
    }

    /// Callers try again more often than this. So after this long without a failure, no caller needs what has failed.
    private static let memoryMilliseconds: Int64 = 300_000

    /// By operation, because a store that is full, for one, still serves reads.
    private var streaks: [TierCounters.Operation: Streak] = [:]

    /// Grows whenever an outage begins or ends. Replies can overtake each other, so the outcome of a request that was
    /// sent in an earlier epoch says nothing about the store's present state.
    package private(set) var epoch = 0

    package init() {}

    package func outage(at now: Timestamp) -> StoreOutage? {
        let failing = TierCounters.Operation.allCases.compactMap { streak(of: $0, at: now) }.filter(\.isOutage)
        guard let last = failing.max(by: { $0.latest.time < $1.latest.time }) else { return nil }
        return StoreOutage(fault: last.latest.fault, since: failing.map(\.since).reduce(last.since, min))
    }

    /// - Parameters:
    ///   - fault: Nil for a success.
    ///   - requestEpoch: The value of `epoch` when the request was sent.
    /// - Returns: What an operator should be told.
    package mutating func note(
        _ fault: ObjectStoreFault?, of operation: TierCounters.Operation, sentIn requestEpoch: Int, at now: Timestamp
    ) -> Change? {
        guard requestEpoch == epoch else { return nil }
        let before = outage(at: now)
        if let fault, fault.kind != .missing {
            failed(operation, with: fault, at: now)
        } else {
            succeeded(operation)
        }
        let change: Change? =
            switch (before, outage(at: now)) {
            case (nil, let outage?): .began(outage.fault)
            case (let outage?, nil): .ended(outage)
            default: nil
            }
        if change != nil { epoch += 1 }
        return change
    }

    private func streak(of operation: TierCounters.Operation, at now: Timestamp) -> Streak? {
        streaks[operation].flatMap {
            now <= $0.latest.time.advanced(byMilliseconds: Self.memoryMilliseconds) ? $0 : nil
        }
    }

    private mutating func failed(_ operation: TierCounters.Operation, with fault: ObjectStoreFault, at now: Timestamp) {
        let known = streak(of: operation, at: now)
        // S3 fails single requests in normal operation, so such a fault makes an outage only if it comes twice.
        let isOutage = known != nil || fault.kind == .full || fault.kind == .refused
        streaks[operation] = Streak(since: known?.since ?? now, latest: (fault, now), isOutage: isOutage)
    }

    private mutating func succeeded(_ operation: TierCounters.Operation) {
        // The cause that this operation has got over no longer hinders the others, whose callers may have given up.
        guard let ended = streaks.removeValue(forKey: operation), ended.isOutage else { return }
        streaks = streaks.filter { $0.value.latest.fault.kind != ended.latest.fault.kind }
    }
}

extension ObjectStoreFault {
    /// For operators: "it is full: PUT … was answered with 507".
    package var sentence: String {
        switch kind {
        case .missing: "it lacks an object: \(reason)"
        case .away, .cancelled: "it is unavailable: \(reason)"
        case .slow: "it is too slow: \(reason)"
        case .full: "it is full: \(reason)"
        case .refused: "it refuses: \(reason)"
        }
    }
}
