// SPDX-License-Identifier: Apache-2.0

internal import Synchronization
internal import Tenancy

/// The reads that this portal has recently written to the audit log. A page that refreshes itself needs no entry for
/// each refresh, but only the portal can tell that an entry has gone before: any client can call its request a refresh.
final class AuditedReads: Sendable {
    struct Read: Hashable {
        private let topic, person, host: String

        init(of topic: OwnedTopic, _ entry: PortalAction) {
            (self.topic, person, host) = (topic.id, entry.personID, entry.host)
        }
    }

    /// A page that stays open gets another entry after this time.
    private static let validity = Duration.seconds(600)
    /// All reads are forgotten at this number, which only causes further entries.
    private static let countMax = 4_096

    private let uptimes = Mutex<[Read: Duration]>([:])

    func covers(_ read: Read, at uptime: Duration) -> Bool {
        uptimes.withLock { $0[read] }.map { uptime < $0 + Self.validity } ?? false
    }

    func note(_ read: Read, at uptime: Duration) {
        uptimes.withLock { uptimes in
            if uptimes.count >= Self.countMax { uptimes = [:] }
            uptimes[read] = uptime
        }
    }
}
