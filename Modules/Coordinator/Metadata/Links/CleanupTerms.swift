// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The settings by which a topic, here or at the source of a link, removes records without being asked.
public struct CleanupTerms: Hashable, Sendable {
    public static let settingNames = ["cleanup.policy", "delete.retention.ms", "retention.bytes", "retention.ms"]
    /// How far the clocks of two clusters are taken to differ at most.
    private static let clockSkewMilliseconds: Int64 = 300_000

    public let compacts: Bool
    /// Whether the policy lets retention and DeleteRecords move the log start.
    public let deletes: Bool
    /// Nil sets no limit.
    public let retentionMilliseconds: Int64?
    public let retentionByteCount: Int64?
    /// How long compaction keeps a tombstone or a marker. Nil if the source does not say.
    public let deleteRetentionMilliseconds: Int64?

    /// Returns nil unless the policy and both limits are known.
    ///
    /// - Parameter value: The effective value of one of `settingNames`.
    public init?(_ value: (String) -> String?) {
        func number(_ name: String) -> Int64? { value(name).flatMap { Int64($0) } }
        guard let policy = value("cleanup.policy")?.lowercased().split(whereSeparator: { !$0.isLetter }),
            let milliseconds = number("retention.ms"), let byteCount = number("retention.bytes")
        else { return nil }
        (compacts, deletes) = (policy.contains("compact"), policy.contains("delete"))
        retentionMilliseconds = deletes && milliseconds >= 0 ? milliseconds : nil
        retentionByteCount = deletes && byteCount >= 0 ? byteCount : nil
        deleteRetentionMilliseconds = number("delete.retention.ms").map { max(0, $0) }
    }

    /// Whether retention can have removed a record with this timestamp. It says nothing about earlier settings.
    public func mayHaveExpired(_ timestamp: Timestamp, at now: Timestamp) -> Bool {
        guard retentionByteCount == nil else { return true }
        guard let retentionMilliseconds else { return false }
        let expiry = timestamp.advanced(byMilliseconds: retentionMilliseconds)
        return timestamp.rawValue < 0 || expiry < now.advanced(byMilliseconds: Self.clockSkewMilliseconds)
    }

    /// Whether these terms keep any record that `other` lets expire.
    public func outlasts(_ other: CleanupTerms) -> Bool {
        retentionMilliseconds ?? .max > other.retentionMilliseconds ?? .max
            || retentionByteCount ?? .max > other.retentionByteCount ?? .max
    }
}

extension EffectiveConfigs {
    public func cleanupTerms(of topic: String) -> CleanupTerms {
        guard let terms = CleanupTerms({ topicEntry($0, of: topic)?.value }) else {
            preconditionFailure("a cleanup setting of '\(topic)' has no default")
        }
        return terms
    }
}
