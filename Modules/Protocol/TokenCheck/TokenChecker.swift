// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import HTTPCalls
public import Primitives

/// Checks signed tokens against the keys that an identity provider publishes.
public struct TokenChecker: Sendable {
    /// Fetches the current JSON Web Key Set (RFC 7517).
    public typealias KeySource = @Sendable () async throws -> [UInt8]

    private struct Reading {
        let keys: [TokenKey]
        /// When the request began. The kept keys of an earlier process have the earliest time.
        let startedAt: Timestamp

        func hasKey(of token: SignedToken) -> Bool { keys.contains { $0.isKey(of: token) } }
    }

    private let rules: TokenRules
    private let source: KeySource
    private let kept: KeptKeys?
    /// Old keys serve for a second period while they are renewed, and a withdrawn one must not outlast both.
    private let periodMilliseconds: Int64
    /// The least time between two reads. A token's unknown key may be new, but any client can name one.
    private let pauseMilliseconds: Int64
    private let readings: RenewedValue<Reading>

    /// - Parameters:
    ///   - refreshMilliseconds: Keys older than this are reloaded in the background.
    ///   - kept: The file for the last keys, which this call reads, and the time.
    ///   - report: Receives any error from reading the keys. The previous keys stay in use.
    public init(
        _ rules: TokenRules, refreshMilliseconds: Int64, keys source: @escaping KeySource,
        kept: (file: KeptKeys, now: Timestamp)? = nil, report: @escaping @Sendable (_ fault: any Error) -> Void
    ) {
        self.rules = rules
        self.source = source
        self.kept = kept?.file
        (periodMilliseconds, pauseMilliseconds) = (refreshMilliseconds / 2, min(1_000, refreshMilliseconds))
        let former = kept.flatMap { $0.file.keys(at: $0.now) }.map { Reading(keys: $0, startedAt: Timestamp(.min)) }
        readings = RenewedValue(
            pauseMilliseconds: pauseMilliseconds, former: former.map { ($0, refreshMilliseconds / 2) }, report: report)
    }

    /// Reads the keys now and whenever they are due, so that they are at hand before an outage, even without logins.
    ///
    /// - Returns: The task that does so until it is cancelled.
    public func keepCurrent(by clock: @escaping @Sendable () -> Timestamp) -> Task<Void, Never> {
        Task {
            repeat {
                let now = clock()
                _ = try? await readings.value(at: now, fetch: read(at: now))
            } while (try? await Task.sleep(for: .seconds(60))) != nil
        }
    }

    /// - Returns: The user that the token authenticates.
    public func check(_ text: String, at now: Timestamp) async throws(SaslRefusal) -> TokenUser {
        try await check(SignedToken(text), at: now)
    }

    /// The `iss` claim of a token that has not been verified.
    public static func issuer(of text: String) throws(SaslRefusal) -> String? { try SignedToken(text).claimedIssuer }

    /// Whether `check` needs no answer from the provider for this token.
    public func hasKey(for token: SignedToken, at now: Timestamp) async -> Bool {
        await readings.trustedValue(at: now)?.hasKey(of: token) == true
    }

    /// - Throws: `.keysUnavailable` if the token may be valid, but the provider cannot be asked for its key.
    public func check(_ token: SignedToken, at now: Timestamp) async throws(SaslRefusal) -> TokenUser {
        guard let reading = await reading(for: token, at: now) else { throw .keysUnavailable }
        let candidates = reading.keys.filter { $0.isNamed(by: token) }
        guard !candidates.isEmpty else { throw .unknownKey }
        guard candidates.contains(where: { $0.signed(token) }) else { throw .wrongSignature }
        return try rules.user(in: token.claims, at: now)
    }

    /// Keys that have the token's key, or that were read after it arrived. Older ones could lack a key that is new.
    private func reading(for token: SignedToken, at now: Timestamp) async -> Reading? {
        func decides(_ reading: Reading) -> Bool { now <= reading.startedAt || reading.hasKey(of: token) }
        // `report` has got the error of a failed read.
        if let held = try? await readings.value(at: now, fetch: read(at: now)), decides(held) { return held }
        guard let newest = try? await readings.newestValue(at: now, fetch: read(at: now)) else { return nil }
        if decides(newest) { return newest }
        // Either the read has failed, or the pause has prevented it.
        let resumeAt = newest.startedAt.advanced(byMilliseconds: pauseMilliseconds)
        guard now < resumeAt else { return nil }
        try? await Task.sleep(for: .milliseconds(resumeAt.rawValue - now.rawValue))
        guard let next = try? await readings.newestValue(at: resumeAt, fetch: read(at: resumeAt)) else { return nil }
        return decides(next) ? next : nil
    }

    private func read(at now: Timestamp) -> RenewedValue<Reading>.Fetch {
        { _ in
            let keys = try await TokenKey.all(in: source())
            kept?.save(keys, readAt: now)
            return .init(Reading(keys: keys, startedAt: now), renewAt: now.advanced(byMilliseconds: periodMilliseconds))
        }
    }
}
