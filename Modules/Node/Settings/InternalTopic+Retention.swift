// SPDX-License-Identifier: Apache-2.0

public import Primitives

// What keeps a client from destroying the records of an internal topic. Kafka's port and the RPC port both end at the
// code that asks these questions: the controller's commands, and the leader's trim.

extension InternalTopic {
    /// Whether a client may trim the topic. A service's compacted topic is protected by its `cleanup.policy`.
    public static func allowsTrim(of name: String) -> Bool { !isInternal(name) && name != portalUsage.name }

    /// Those of the topic's usual settings that decide which records it keeps.
    public func retention(_ settings: BrokerSettings) -> [(name: String, value: String)] {
        configs(settings, replicaCount: 1).filter { $0.name == "cleanup.policy" || $0.name.hasPrefix("retention.") }
    }

    /// Refuses a change of the topic's own settings after which it would lose records that the platform needs.
    ///
    /// A topic that already keeps less may stay as it is, or keep more. A removed setting is refused, because the topic
    /// would inherit a default that clients can lower.
    public func checkRetention(
        from old: [String: String], to new: [String: String], _ settings: BrokerSettings
    ) throws(SettingError) {
        func limit(_ text: String?) -> Int? { Int.read(text).map { $0 < 0 ? .max : $0 } }
        for (setting, usual) in retention(settings) where new[setting] != old[setting] {
            let isAuditAge = self == .audit && setting == "retention.ms"
            let needed = isAuditAge ? "\(settings[.auditRetentionMillisecondsMin])" : usual
            let keepsEnough =
                if let least = limit(needed) {
                    limit(new[setting]) ?? -1 >= min(least, limit(old[setting]) ?? least)
                } else {
                    CleanupPolicy.read(new[setting]) == CleanupPolicy.read(needed)
                }
            guard keepsEnough else { throw .losesInternalRecords(topic: name, name: setting, needed: needed) }
        }
    }
}
