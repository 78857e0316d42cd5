// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// How far a row has been applied to the cluster. Any portal may apply it, and may do so more than once.
public enum ProvisioningState: String, Codable, CaseIterable, Sendable {
    /// Decided, but not yet known to exist in the cluster.
    case requested
    case ready
    /// To be removed from the cluster, after which the row is deleted.
    case removing
}

/// Why a row could not yet be applied to the cluster, and when to retry.
public struct ProvisioningTrouble: Codable, Hashable, Sendable {
    private static let backoff = Backoff(firstMilliseconds: 1_000, atMost: 300_000)

    /// Why the last attempt failed, as a sentence.
    public var reason: String
    public var attemptCount: Int
    public var nextAttemptAt: Timestamp

    /// The retry delay doubles from one second up to five minutes.
    public init(_ reason: String, after earlier: Self?, at now: Timestamp) {
        self.reason = reason
        attemptCount = (earlier?.attemptCount ?? 0) + 1
        nextAttemptAt = now.advanced(byMilliseconds: Self.backoff.milliseconds(afterPauses: attemptCount - 1))
    }
}

/// A row that describes something to be provisioned in a cluster.
public protocol ProvisionedRow: Row, Hashable {
    var environment: String { get }
    var state: ProvisioningState { get set }
    /// nil while no attempt has failed.
    var trouble: ProvisioningTrouble? { get set }

    /// Copies what portals have noted in the stored row while they applied this one. Notes ask nothing of the cluster.
    mutating func takeNotes(from current: Self)
}

extension ProvisionedRow {
    public mutating func takeNotes(from current: Self) { trouble = current.trouble }

    /// Sets the state to provision next, and clears any retry delay from earlier failures.
    mutating func ask(for state: ProvisioningState) { (self.state, trouble) = (state, nil) }
}

extension Draft {
    /// Records that `done` was applied to the cluster.
    ///
    /// - Returns: The row to apply next if it changed meanwhile; nil if the cluster is up to date.
    public mutating func confirm<R: ProvisionedRow>(_ done: R) throws -> R? {
        guard var current = try find(R.self, done.id) else {
            var rest = done
            rest.state = .removing
            return done.state == .removing ? nil : rest
        }
        var expected = done
        expected.takeNotes(from: current)
        if current == expected {
            guard done.state != .removing else {
                delete(current)
                return nil
            }
            (current.state, current.trouble) = (.ready, nil)
            put(current)
            return nil
        }
        expected.state = .ready
        // Another portal has already applied and confirmed the same row.
        if current == expected, done.state == .requested { return nil }
        if current.state == .ready {
            current.state = .requested
            put(current)
        }
        return current
    }

    /// Records why `row` could not be applied to the cluster, and schedules a retry.
    public mutating func postpone<R: ProvisionedRow>(_ row: R, because reason: String) throws {
        guard var current = try find(R.self, row.id), current.state == row.state else { return }
        current.trouble = ProvisioningTrouble(reason, after: current.trouble, at: now)
        put(current)
    }
}
