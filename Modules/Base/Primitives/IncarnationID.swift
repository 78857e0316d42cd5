// SPDX-License-Identifier: Apache-2.0

/// 128 random bits that identify one start of a process. A restarted broker has a new id.
public struct IncarnationID: Hashable, Sendable, Codable, CustomStringConvertible {
    public let high: UInt64
    public let low: UInt64

    public init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }

    public static func random(using entropy: inout Entropy) -> IncarnationID {
        IncarnationID(high: TopicID.withoutLeadingDash(entropy.next()), low: entropy.next())
    }

    /// 22 characters of URL-safe base64, as Kafka prints its ids.
    public var description: String { TopicID(high: high, low: low).description }
}
