// SPDX-License-Identifier: Apache-2.0

/// What a topic setting means to a link: whether it follows the source, and when a client notices that it has not.
package enum SettingRole: Sendable {
    /// Binds every copy of the records, so it follows even if the link leaves settings out.
    case binding
    /// `cleanup.policy`, which says whether retention and compaction apply.
    case cleanup
    /// A limit of retention. A higher one keeps more, and a negative one keeps all.
    case retention
    /// The same for compaction.
    case compaction
    /// A limit on what producers may send. A higher one takes more.
    case admission
    /// Clients notice any other value.
    case behaviour
    /// Like `behaviour`, but it follows only with the schemas, and if subjects keep their names.
    case validation
    /// Follows like `validation`. It names a context or topic, which may well have another name here.
    case reference
    /// Follows, although clients get the same records with any value.
    case tuning
    /// Follows while the source's topic is tiered, unless an operator has chosen a value here.
    case tier
    /// Belongs to this cluster's disks, replicas or object store, or has no effect.
    case local

    /// nil for a name that is no topic setting.
    package init?(of name: String) {
        guard let role = SettingsTable.topic[name]?.linkRole else { return nil }
        self = role
    }

    /// The settings that a link asks its source for, sorted.
    package static let asked = SettingsTable.topic.definitions.filter { $0.linkRole != .local }.map(\.name)
}
