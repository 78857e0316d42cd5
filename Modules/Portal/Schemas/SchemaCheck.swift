// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import SchemaRegistry

/// What would follow from registering a proposed schema.
struct SchemaCheck: Sendable {
    /// Why the level forbids the schema.
    struct Objection: Sendable {
        /// The newest version that conflicts with it; nil if only the registry knows the cause.
        let version: Int32?
        let reasons: [Incompatibility]
    }

    /// The users of a topic that a change would break, and why.
    struct Breakage: Sendable {
        let reasons: [Incompatibility]
        let applications: [TopicUser]
        /// Consumer groups, by id.
        var groups: [String] = []
    }

    let level: CompatibilityLevel
    /// nil if the proposal would be the first version.
    let latestNumber: Int32?
    /// The version that has this schema already. Registering it again changes nothing.
    let existingNumber: Int32?
    /// From the latest version to the proposal.
    let diff: SchemaDiff
    /// nil if the level allows the schema.
    var objection: Objection?
    /// Set if programs that still use the latest version could not read data written with the proposal.
    var readers: Breakage?
    /// Set if programs that use the proposal could not read data written with the latest version.
    var writers: Breakage?
}

/// An application that may read or write a topic.
struct TopicUser: Hashable, Sendable {
    let application: String
    let tenant: String
    /// How to reach the tenant; empty if it has named no way.
    let contact: String
}
