// SPDX-License-Identifier: Apache-2.0

package import Primitives

extension SchemaMetadata {
    /// In a subject's latest version, it has the time (RFC 3339) until which brokers still accept clear text.
    package static let rolloutProperty = "myelin.encryption.rollout.until"

    /// Nil without the property, or if it is not a time.
    package var rolloutEnd: Timestamp? {
        get {
            guard let text = properties[Self.rolloutProperty],
                case .timestamp(let nanoseconds)? = try? CELTime.timestamp(text)
            else { return nil }
            return Timestamp(Int64(nanoseconds / 1_000_000))
        }
        set {
            properties[Self.rolloutProperty] = newValue.flatMap {
                CELTime.text(ofTimestamp: Int128($0.rawValue) * 1_000_000)
            }
        }
    }
}
