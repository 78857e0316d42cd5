// SPDX-License-Identifier: Apache-2.0

internal import SchemaRegistry

/// Which registered schema a sender asks for.
struct SchemaChoice {
    enum Version {
        case number(Int32)
        case id(SchemaID)
        case text(String, SchemaFormat)
    }

    /// Nil accepts any format.
    var format: SchemaFormat?
    /// Nil leaves the subject to the strategy.
    var subject: String?
    var strategy = SubjectNameStrategy.topicName
    var version = Version.number(SchemaVersion.latest)
}
