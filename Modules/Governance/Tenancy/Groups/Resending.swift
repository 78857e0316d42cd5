// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// A dead letter that somebody has sent again, to its topic or its query. The row is stored before the record is sent,
/// so that a second click, or a second portal, sends nothing.
package struct Resending: Row {
    package static let kind = "resending"
    private static let keptMilliseconds: Int64 = 90 * 86_400_000
    /// Far longer than an attempt takes.
    private static let attemptMilliseconds: Int64 = 300_000

    package let id: String
    package var sentBy: String
    package var sentAt: Timestamp
    /// False until the cluster has acknowledged the record.
    package var isConfirmed = false
    package var expiresAt: Timestamp

    /// A later topic of the same name has letters of its own at the same offsets.
    package static func id(_ topic: OwnedTopic, partition: Int32, offset: Int64) -> String {
        "\(topic.id)/\(topic.createdAt.rawValue)/\(partition)/\(offset)"
    }

    fileprivate init(_ id: String, by account: Account, at now: Timestamp) {
        (self.id, sentBy, sentAt) = (id, account.email, now)
        expiresAt = now.advanced(byMilliseconds: Self.keptMilliseconds)
    }

    /// Whether the attempt has ended without an answer, so that a person may choose to risk a duplicate.
    package func isAbandoned(at now: Timestamp) -> Bool {
        !isConfirmed && now.rawValue - sentAt.rawValue > Self.attemptMilliseconds
    }
}

extension ConsumerGroups<Draft> {
    /// Reserves a letter for sending.
    ///
    /// - Returns: False if it was sent before, or is being sent.
    package mutating func beginResending(_ id: String, by account: Account) throws -> Bool {
        guard try find(Resending.self, id)?.isAbandoned(at: now) ?? true else { return false }
        put(Resending(id, by: account, at: now))
        return true
    }

    /// - Parameter isStored: False if the cluster has refused the record, which frees the letter for another attempt.
    package mutating func endResending(_ id: String, isStored: Bool) throws {
        guard var row = try find(Resending.self, id) else { return }
        row.isConfirmed = true
        if isStored { put(row) } else { delete(row) }
    }
}
