// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry

extension CompatibilityLevel: Choice, Codable {}
extension SchemaFormat: Choice, Codable {}
extension SchemaValidation: Choice {}
extension RecordPart: Choice {}

private let exampleSchema = #"{"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]}"#
private let exampleDiff = "@@ -6,1 +6,1 @@\n-      \"type\": \"int\"\n+      \"type\": \"long\"\n"

// MARK: Requests

struct SchemaProposal: APIBody {
    /// nil means Avro, as in the registry's own API.
    var format: SchemaFormat?
    var schema: String
    var references: [ReferenceBody]?
    static let example = SchemaProposal(format: .avro, schema: exampleSchema, references: [.example])

    var definition: SchemaDefinition {
        SchemaDefinition(
            format ?? .avro, typed: schema,
            references: (references ?? []).map {
                SchemaReference(name: $0.name, subject: $0.subject, version: $0.version)
            })
    }
}

struct ReferenceBody: APIBody {
    var name, subject: String
    var version: Int32
    static let example = ReferenceBody(name: "payments.Money", subject: "payments.money", version: 1)
}

/// Absent members are left unchanged.
struct SchemaRules: APIBody {
    var level: CompatibilityLevel?
    var validation: SchemaValidation?
    var deadLetterTopic: String?
    static let example = SchemaRules(level: .full, validation: .payload, deadLetterTopic: "payments.orders-invalid")
}

// MARK: Responses

struct SubjectBody: APIBody {
    var subject: String
    var level: CompatibilityLevel
    /// Absent while the cluster does not report the topic's settings.
    var validation: SchemaValidation?
    var deadLetterTopic: String?
    /// Absent if there is no schema.
    var latest: VersionBody?
    var versionCount: Int
    /// The most recent ones, newest first.
    var versions: [VersionItem]
    static let example = SubjectBody(
        subject: "payments.orders-value", level: .backward, validation: .payload,
        deadLetterTopic: "payments.orders-invalid", latest: .example, versionCount: 1, versions: [.example])
    static let schemaName = "Subject"
}

extension SubjectBody {
    init(_ subject: TopicSubject, settings: [String: String]?) {
        self.init(
            subject: subject.name.rawValue, level: subject.level,
            validation: settings.map { SchemaValidation(of: subject.part, in: $0) },
            deadLetterTopic: settings?[SchemaValidation.deadLetterSetting].flatMap { $0.isEmpty ? nil : $0 },
            latest: subject.recent.first.map(VersionBody.init), versionCount: subject.numbers.count,
            versions: subject.recent.map(VersionItem.init))
    }
}

struct VersionItem: APIBody {
    var version, id: Int32
    var format: SchemaFormat
    var registeredAt: Moment?
    static let example = VersionItem(version: 1, id: 17, format: .avro, registeredAt: .example)
    static let schemaName = "SchemaVersionItem"
}

extension VersionItem {
    init(_ version: SchemaVersion) {
        self.init(
            version: version.number, id: version.id.rawValue, format: version.definition.format,
            registeredAt: version.timestamp == .none ? nil : Moment(version.timestamp))
    }
}

struct VersionBody: APIBody {
    var version, id: Int32
    var format: SchemaFormat
    var registeredAt: Moment?
    var schema: String
    var references: [ReferenceBody]
    static let example = VersionBody(
        version: 1, id: 17, format: .avro, registeredAt: .example, schema: exampleSchema, references: [.example])
    static let schemaName = "SchemaVersion"
}

extension VersionBody {
    init(_ version: SchemaVersion) {
        let item = VersionItem(version)
        self.init(
            version: item.version, id: item.id, format: item.format, registeredAt: item.registeredAt,
            schema: version.definition.readableText,
            references: version.definition.references.map {
                ReferenceBody(name: $0.name, subject: $0.subject, version: $0.version)
            })
    }
}

struct DiffBody: APIBody {
    /// Absent if `to` is the first version.
    var from: Int32?
    var to: Int32
    var diff: String
    static let example = DiffBody(from: 1, to: 2, diff: exampleDiff)
    static let schemaName = "SchemaDiff"
}

extension SchemaDiff {
    /// The hunks as a unified diff writes them; empty without changes.
    var hunkText: String { hunks().flatMap { [$0.header] + $0.lines.map(\.markedText) }.map { "\($0)\n" }.joined() }
}

struct CheckBody: APIBody {
    var isAllowed: Bool
    var level: CompatibilityLevel
    /// Why the level forbids the schema, and the version that it conflicts with.
    var objections: [ReasonBody]
    var conflictingVersion: Int32?
    /// The version that has this schema already.
    var existingVersion: Int32?
    var diff: String
    /// Absent if the change breaks no reader, or no writer.
    var breaksReaders, breaksWriters: BreakageBody?
    static let example = CheckBody(
        isAllowed: false, level: .full, objections: [.example], conflictingVersion: 1, existingVersion: 1,
        diff: exampleDiff, breaksReaders: .example, breaksWriters: .example)
    static let schemaName = "SchemaCheck"
}

extension CheckBody {
    init(_ check: SchemaCheck) {
        self.init(
            isAllowed: check.objection == nil, level: check.level,
            objections: check.objection?.reasons.map(ReasonBody.init) ?? [],
            conflictingVersion: check.objection?.version, existingVersion: check.existingNumber,
            diff: check.diff.hunkText, breaksReaders: check.readers.map(BreakageBody.init),
            breaksWriters: check.writers.map(BreakageBody.init))
    }
}

struct BreakageBody: APIBody {
    struct Application: APIBody {
        var name, tenant, contact: String
        static let example = Application(name: "reports.daily", tenant: "reports", contact: "#reports")
    }

    var reasons: [ReasonBody]
    var applications: [Application]
    var groups: [String]
    static let example = BreakageBody(reasons: [.example], applications: [.example], groups: ["reports.nightly"])
}

extension BreakageBody {
    fileprivate init(_ breakage: SchemaCheck.Breakage) {
        self.init(
            reasons: breakage.reasons.map(ReasonBody.init),
            applications: breakage.applications.map {
                Application(name: $0.application, tenant: $0.tenant, contact: $0.contact)
            }, groups: breakage.groups)
    }
}

struct ReasonBody: APIBody {
    var kind, path, message: String
    static let example = ReasonBody(
        kind: "TYPE_MISMATCH", path: "/fields/0/type", message: "A reader of int cannot read long.")
}

extension ReasonBody {
    fileprivate init(_ reason: Incompatibility) {
        self.init(kind: reason.kind, path: reason.path, message: reason.message)
    }
}
