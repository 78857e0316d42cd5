// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import SchemaRegistry

extension CompatibilityLevel: Choice, Codable {}
extension SchemaFormat: Choice, Codable {}
extension RecordPart: Choice {}

/// What the brokers check in one part of each record that is produced to a topic.
package enum SchemaValidation: String, Codable, Choice {
    case off
    /// The record must name a schema of the topic.
    case id
    /// The record must also decode by that schema.
    case payload
}

private let exampleSchema = #"{"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]}"#

private let exampleRules = "positive: message.id > 0"

private let exampleDiff = "@@ -6,1 +6,1 @@\n-      \"type\": \"int\"\n+      \"type\": \"long\"\n"

// MARK: Requests

package struct SchemaProposal: APIBody {
    /// nil means Avro, as in the registry's own API.
    package var format: SchemaFormat?
    package var schema: String
    package var references: [ReferenceBody]?
    /// Lines of the form `NAME: CONDITION`, or a rule set in JSON. Absent: those of the latest version.
    package var rules: String?

    package init(format: SchemaFormat?, schema: String, references: [ReferenceBody]?, rules: String?) {
        self.format = format
        self.schema = schema
        self.references = references
        self.rules = rules
    }

    package static let example = SchemaProposal(
        format: .avro, schema: exampleSchema, references: [.example], rules: exampleRules)
}

package struct ReferenceBody: APIBody, Equatable {
    package var name, subject: String
    package var version: Int32

    package init(name: String, subject: String, version: Int32) {
        self.name = name
        self.subject = subject
        self.version = version
    }

    package static let example = ReferenceBody(name: "payments.Money", subject: "payments.money", version: 1)
}

/// Absent members are left unchanged.
package struct SchemaRules: APIBody {
    package var level: CompatibilityLevel?
    package var validation: SchemaValidation?
    package var deadLetterTopic: String?

    package init(level: CompatibilityLevel?, validation: SchemaValidation? = nil, deadLetterTopic: String? = nil) {
        (self.level, self.validation, self.deadLetterTopic) = (level, validation, deadLetterTopic)
    }

    package static let example = SchemaRules(
        level: .full, validation: .payload, deadLetterTopic: "payments.orders-invalid")
}

// MARK: Responses

package struct SubjectBody: APIBody {
    package var subject: String
    package var level: CompatibilityLevel
    /// Absent while the cluster does not report the topic's settings.
    package var validation: SchemaValidation?
    package var deadLetterTopic: String?
    /// Absent if there is no schema.
    package var latest: VersionBody?
    package var versionCount: Int
    /// The most recent ones, newest first.
    package var versions: [VersionItem]

    package init(
        subject: String, level: CompatibilityLevel, validation: SchemaValidation? = nil,
        deadLetterTopic: String? = nil, latest: VersionBody? = nil, versionCount: Int, versions: [VersionItem]
    ) {
        (self.subject, self.level, self.validation) = (subject, level, validation)
        (self.deadLetterTopic, self.latest) = (deadLetterTopic, latest)
        (self.versionCount, self.versions) = (versionCount, versions)
    }

    package static let example = SubjectBody(
        subject: "payments.orders-value", level: .backward, validation: .payload,
        deadLetterTopic: "payments.orders-invalid", latest: .example, versionCount: 1, versions: [.example])
    package static let schemaName = "Subject"
}

package struct SubjectItem: APIBody {
    package var subject: String

    package init(subject: String) { self.subject = subject }

    package static let example = SubjectItem(subject: "payments.money")
}

/// Any subject of the registry, whether it belongs to a topic or not.
package struct SubjectState: APIBody {
    /// Ascending; empty if the subject has no schema.
    package var versions: [Int32]
    package var level: CompatibilityLevel
    /// Whether the subject has no configuration of its own.
    package var isInherited: Bool

    package init(versions: [Int32], level: CompatibilityLevel, isInherited: Bool) {
        (self.versions, self.level, self.isInherited) = (versions, level, isInherited)
    }

    package static let example = SubjectState(versions: [1, 2], level: .backward, isInherited: true)
}

package struct VersionItem: APIBody {
    package var version, id: Int32
    package var format: SchemaFormat
    package var registeredAt: Moment?

    package static let example = VersionItem(version: 1, id: 17, format: .avro, registeredAt: .example)
    package static let schemaName = "SchemaVersionItem"
}

extension VersionItem {
    package init(_ version: SchemaVersion) {
        self.init(
            version: version.number, id: version.id.rawValue, format: version.definition.format,
            registeredAt: version.timestamp == .none ? nil : Moment(version.timestamp))
    }
}

package struct VersionBody: APIBody {
    package var version, id: Int32
    package var format: SchemaFormat
    package var registeredAt: Moment?
    package var schema: String
    package var references: [ReferenceBody]
    /// As a proposal takes them; absent if there are none.
    package var rules: String?

    package static let example = VersionBody(
        version: 1, id: 17, format: .avro, registeredAt: .example, schema: exampleSchema, references: [.example],
        rules: exampleRules)
    package static let schemaName = "SchemaVersion"
}

extension VersionBody {
    package init(_ version: SchemaVersion) {
        let item = VersionItem(version)
        self.init(
            version: item.version, id: item.id, format: item.format, registeredAt: item.registeredAt,
            schema: version.definition.readableText,
            references: version.definition.references.map {
                ReferenceBody(name: $0.name, subject: $0.subject, version: $0.version)
            })
    }
}

package struct DiffBody: APIBody {
    /// Absent if `to` is the first version.
    package var from: Int32?
    package var to: Int32
    package var diff: String

    package init(from: Int32? = nil, to: Int32, diff: String) { (self.from, self.to, self.diff) = (from, to, diff) }

    package static let example = DiffBody(from: 1, to: 2, diff: exampleDiff)
    package static let schemaName = "SchemaDiff"
}

package struct CheckBody: APIBody {
    package var isAllowed: Bool
    package var level: CompatibilityLevel
    /// Why the level forbids the schema, and the version that it conflicts with.
    package var objections: [ReasonBody]
    package var conflictingVersion: Int32?
    /// The version that has this schema already.
    package var existingVersion: Int32?
    package var diff: String
    /// Absent if the change breaks no reader, or no writer.
    package var breaksReaders, breaksWriters: BreakageBody?
    /// Absent if it leaves all fields that derived topics read as they are.
    package var breaksDerivedTopics: [BrokenQuery]?
    /// What it takes from the topic's table of plain JSON; absent if nothing.
    package var breaksTable: [String]?
    /// What the schema asks for, and validation does not or cannot check; absent if there is nothing.
    package var warnings: [String]?

    package init(
        isAllowed: Bool, level: CompatibilityLevel, objections: [ReasonBody], conflictingVersion: Int32? = nil,
        existingVersion: Int32? = nil, diff: String, breaksReaders: BreakageBody? = nil,
        breaksWriters: BreakageBody? = nil, breaksDerivedTopics: [BrokenQuery]? = nil, breaksTable: [String]? = nil,
        warnings: [String]? = nil
    ) {
        self.breaksDerivedTopics = breaksDerivedTopics
        self.breaksTable = breaksTable
        (self.isAllowed, self.level, self.objections) = (isAllowed, level, objections)
        (self.conflictingVersion, self.existingVersion, self.diff) = (conflictingVersion, existingVersion, diff)
        (self.breaksReaders, self.breaksWriters, self.warnings) = (breaksReaders, breaksWriters, warnings)
    }

    package static let example = CheckBody(
        isAllowed: false, level: .full, objections: [.example], conflictingVersion: 1, existingVersion: 1,
        diff: exampleDiff, breaksReaders: .example, breaksWriters: .example, breaksDerivedTopics: [.example],
        breaksTable: ["cents gets another type"],
        warnings: ["/properties/email: 'format' describes a value, and is not checked."])
    package static let schemaName = "SchemaCheck"
}

package struct BreakageBody: APIBody {
    package struct Application: APIBody {
        package var name, tenant, contact: String

        package init(name: String, tenant: String, contact: String) {
            (self.name, self.tenant, self.contact) = (name, tenant, contact)
        }

        package static let example = Application(name: "reports.daily", tenant: "reports", contact: "#reports")
    }

    package var reasons: [ReasonBody]
    package var applications: [Application]
    package var groups: [String]

    package init(reasons: [ReasonBody], applications: [Application], groups: [String]) {
        (self.reasons, self.applications, self.groups) = (reasons, applications, groups)
    }

    package static let example = BreakageBody(
        reasons: [.example], applications: [.example], groups: ["reports.nightly"])
}

package struct ReasonBody: APIBody {
    package var kind, path, message: String

    package static let example = ReasonBody(
        kind: "TYPE_MISMATCH", path: "/fields/0/type", message: "A reader of int cannot read long.")
}

extension ReasonBody {
    package init(_ reason: Incompatibility) {
        self.init(kind: reason.kind, path: reason.path, message: reason.message)
    }
}
