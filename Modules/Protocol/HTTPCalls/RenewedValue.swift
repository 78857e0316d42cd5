// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Caches what a remote service hands out, such as credentials or keys, and renews it in the background while the old
/// value holds. All callers share one renewal, which the first use after `renewAt` starts.
///
/// - SeeAlso: docs/contributing/internals/remote-calls.md
public actor RenewedValue<Value: Sendable> {
    public struct Lease: Sendable {
        let value: Value
        let renewAt: Timestamp
        let expiresAt: Timestamp?

        /// - Parameter expiresAt: Nil for a value that serves for as long as no newer one can be fetched.
        public init(_ value: Value, renewAt: Timestamp, expiresAt: Timestamp? = nil) {
            (self.value, self.renewAt, self.expiresAt) = (value, renewAt, expiresAt)
        }
    }

    /// Gets the old value. It must have a deadline, because nothing cancels it.
    public typealias Fetch = @Sendable (Value?) async throws -> Lease

    private let pauseMilliseconds: Int64
    private let report: @Sendable (any Error) -> Void
    private var held: Lease?
    private var periodMilliseconds: Int64
    /// The latest renewal, which may have ended.
    private var renewal: Task<Value, any Error>?
    private var isRenewing = false
    private var startedAt = Timestamp(.min), dueAt = Timestamp(.min)
    /// Until then, callers get `held` without waiting for the renewal.
    private var trustedUntil = Timestamp(.min)

    /// - Parameters:
    ///   - pauseMilliseconds: The least time from the start of one renewal to the start of the next.
    ///   - former: A value of an earlier process, and its time between renewals. It serves only if renewals fail.
    ///   - report: Gets the error of each failed renewal, which no caller sees while the old value holds.
    public init(
        pauseMilliseconds: Int64, former: (value: Value, periodMilliseconds: Int64)? = nil,
        report: @escaping @Sendable (any Error) -> Void
    ) {
        (self.pauseMilliseconds, self.report) = (pauseMilliseconds, report)
        held = former.map { Lease($0.value, renewAt: Timestamp(.min)) }
        periodMilliseconds = former?.periodMilliseconds ?? 0
    }

    /// Waits for the service only if there is no value, or it has expired, or it was unused for a whole period after
    /// its renewal was due. The last rule keeps an idle process from trusting a key that was withdrawn long ago.
    public func value(at now: Timestamp, fetch: @escaping Fetch) async throws -> Value {
        if dueAt <= now, !isRenewing {
            (startedAt, isRenewing) = (now, true)
            renewal = Task { try await renew(at: now, fetch) }
        }
        if let value = trustedValue(at: now) { return value }
        return try await awaitRenewal(at: now)
    }

    /// What `value` returns at once; nil if it would wait for the service.
    public func trustedValue(at now: Timestamp) -> Value? { now < trustedUntil ? held?.value : nil }

    /// For a caller that the cached value does not serve: renews it if the pause allows, and waits for the result.
    public func newestValue(at now: Timestamp, fetch: @escaping Fetch) async throws -> Value {
        doubt()
        _ = try await value(at: now, fetch: fetch)
        return try await awaitRenewal(at: now)
    }

    /// Makes the renewal due as soon as the pause allows.
    public func doubt() { dueAt = min(dueAt, startedAt.advanced(byMilliseconds: pauseMilliseconds)) }

    /// Returns when no renewal is under way.
    package func settle() async { _ = await renewal?.result }

    private func awaitRenewal(at now: Timestamp) async throws -> Value {
        guard let outcome = await renewal?.result else { preconditionFailure("no renewal has begun") }
        if let held, now < held.expiresAt ?? Timestamp(.max) { return held.value }
        return try outcome.get()
    }

    private func renew(at now: Timestamp, _ fetch: Fetch) async throws -> Value {
        defer {
            isRenewing = false
            dueAt = max(held?.renewAt ?? now, now.advanced(byMilliseconds: pauseMilliseconds))
            trustedUntil = held?.expiresAt ?? dueAt.advanced(byMilliseconds: periodMilliseconds)
        }
        do {
            let lease = try await fetch(held?.value)
            (held, periodMilliseconds) = (lease, lease.renewAt.rawValue - now.rawValue)
            return lease.value
        } catch {
            report(error)
            throw error
        }
    }
}
