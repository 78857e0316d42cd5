// SPDX-License-Identifier: Apache-2.0

/// The masks in spite of which an ACL allows a full read of one topic. With the topic's next mask, the controller turns
/// that ACL into a masked grant.
public struct ConfirmedMasks: Hashable, Sendable, Codable {
    /// Sorted.
    public let fields: [String]
    /// Whether a deny takes the ACL's place instead, because a wider ACL would still allow the full read.
    public let leavesDeny: Bool

    public init(_ fields: some Sequence<String>, leavesDeny: Bool = false) {
        (self.fields, self.leavesDeny) = (Set(fields).sorted(), leavesDeny)
    }
}
