// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import SchemaRegistry

extension SchemaDefinition {
    init(_ format: SchemaFormat?, sent text: String, _ references: [ReferenceBody]?) {
        self.init(
            format ?? .avro, typed: text,
            references: (references ?? []).map {
                SchemaReference(name: $0.name, subject: $0.subject, version: $0.version)
            })
    }
}

extension VersionBody {
    init(withRules version: SchemaVersion) {
        self.init(version)
        rules = version.definition.ruleSet.rules.isEmpty ? nil : version.definition.ruleSet.typedText
    }
}

extension SubjectBody {
    init(_ subject: TopicSubject, settings: [String: String]?) {
        self.init(
            subject: subject.name.rawValue, level: subject.level,
            validation: settings.map { SchemaValidation(of: subject.part, in: $0) },
            deadLetterTopic: settings?[SchemaValidation.deadLetterSetting].flatMap { $0.isEmpty ? nil : $0 },
            latest: subject.recent.first.map(VersionBody.init(withRules:)), versionCount: subject.numbers.count,
            versions: subject.recent.map(VersionItem.init))
    }
}

extension SchemaDiff {
    /// The hunks as a unified diff writes them; empty without changes.
    var hunkText: String { hunks().flatMap { [$0.header] + $0.lines.map(\.markedText) }.map { "\($0)\n" }.joined() }
}

extension CheckBody {
    init(_ check: SchemaCheck) {
        self.init(
            isAllowed: check.isAllowed, level: check.level,
            objections: ((check.objection?.reasons ?? []) + check.exposures).map(ReasonBody.init),
            conflictingVersion: check.objection?.version, existingVersion: check.existingNumber,
            diff: check.diff.hunkText, breaksReaders: check.readers.map(BreakageBody.init),
            breaksWriters: check.writers.map(BreakageBody.init),
            breaksDerivedTopics: check.queries.isEmpty ? nil : check.queries,
            breaksTable: check.tableLosses.isEmpty ? nil : check.tableLosses,
            warnings: check.remarks.isEmpty ? nil : check.remarks
        )
    }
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

extension RecordPart {
    /// Reads the step of a URL that names the part.
    init(path step: String) throws {
        guard let part = Self(rawValue: step.lowercased()) else {
            throw Problem(.notFound, "a topic has schemas for 'value' and 'key', not for '\(step)'")
        }
        self = part
    }
}

extension SchemaCheck {
    var exposures: [Incompatibility] {
        exposure.map { [Incompatibility(kind: "PROTECTION", path: "", message: $0)] } ?? []
    }
    fileprivate var remarks: [String] {
        let rescaled = readers?.reasons.filter { $0.kind == ScaleChange.kind } ?? []
        return rescaled.map(\.message) + warnings + [raise].compactMap(\.self)
    }
}
