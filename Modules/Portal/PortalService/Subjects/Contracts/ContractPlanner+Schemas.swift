// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import PortalAPI
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
internal import Settings
internal import Tenancy
internal import Text
internal import Transport

extension ContractPlanner {
    var registry: VisibleRegistry { VisibleRegistry(environment: environment, store: context.store, account: account) }
    private var client: RegistryClient { environment.schemas.registry }

    mutating func compare(_ wanted: SchemaContract, as part: RecordPart, of topic: inout PlannedTopic) async throws {
        let (name, present) = (topic.terms.name, topic.terms.schemas[part])
        let what = part == .key ? "key schema of \(name)" : "schema of \(name)"
        var text: (schema: SchemaContract, isRegistered: Bool)?
        if let format = wanted.format, let source = wanted.text {
            let schema = try await read(
                SchemaDefinition(format, source, references: wanted.references), at: wanted.line)
            let version =
                try await present == nil ? nil : client.version(of: schema.definition, in: part.subject(of: name))
            text = (schema.terms, version != nil)
        }
        let revision = try await WorkLane.run { [text] budget in
            for schema in [wanted, present, text?.schema] { _ = schema?.pay(from: budget) }
            try budget.require()
            return try SchemaRevision(
                from: present, to: wanted, text: text, of: name, called: "the \(what)", budget: budget)
        }
        plan.notes += revision.notes
        if let definition = revision.definition {
            var schema = try await read(definition, at: wanted.line).terms
            let subject = try await registry.subject(part, of: name, recent: 1)
            if try await isNext(definition, in: subject, of: &topic, what) {
                let title = [.avro: "Avro", .json: "JSON Schema", .protobuf: "Protobuf"][definition.format] ?? ""
                let edits = revision.edits.isEmpty ? "" : ": \(revision.edits.joined(separator: "; "))"
                plan.changes.append(
                    "Register \(present == nil ? "the" : "a new version of the") \(what) (\(title))\(edits).")
                plan.warnings += revision.warnings
                plan.add(.register(definition, part, topic: name), in: topic.phase(.schemas), at: wanted.line)
                (schema.compatibility, schema.validation) = (subject.level, present?.validation)
                topic.terms.schemas[part] = schema
            }
        } else if present == nil {
            throw ContractRefusal("the \(what) has neither 'text' nor 'properties'", at: wanted.line)
        }
        try await compareRules(of: wanted, as: part, of: &topic, what)
    }

    private func read(_ given: SchemaDefinition, at line: Int?) async throws -> (
        definition: SchemaDefinition, terms: SchemaContract
    ) {
        do {
            let parsed = try await registry.parse(given)
            var definition = given
            definition.text = try await WorkLane.run { budget in
                try budget.require(steps: given.text.utf8.count)
                return parsed.canonicalText
            }
            return (definition, try await registry.terms(of: definition, parsed: parsed, in: .default))
        } catch let error as ParseError {
            throw ContractRefusal("this gives no valid \(given.format.rawValue) schema: \(error)", at: line)
        }
    }

    /// Whether a schema becomes the next version. The level that is in force decides, not the one in the file.
    private mutating func isNext(
        _ definition: SchemaDefinition, in subject: TopicSubject, of topic: inout PlannedTopic, _ what: String
    ) async throws -> Bool {
        if let number = try await client.version(of: definition, in: subject.name)?.number {
            if number != subject.numbers.last {
                plan.notes.append(
                    "The file has version \(number) of the \(what). A later one is in force, and stays so.")
            }
            return false
        }
        try await requireWritable(subject.part, of: topic, takesVersion: true)
        guard subject.numbers.last != .max else {
            throw TenancyRefusal.conflict(.limitReached, "subject '\(subject.name)' has no version number left")
        }
        if !topic.isNew {
            let check = try await schemaService.check(
                definition, as: subject.part, of: topic.row.name, in: plan.environment, masking: topic.row.maskedFields,
                by: account)
            if let objection = check.objection, objection.version != nil {
                let reason = objection.reasons.first.map { ": \($0.message)" } ?? ""
                throw TenancyRefusal.conflict(
                    .incompatibleSchema, "it is not \(check.level.rawValue) compatible with the present one\(reason)")
            }
            plan.warnings += check.queries.map { "The new \(what) breaks \($0.summary)" }
            for (breakage, role) in [(check.readers, "readers"), (check.writers, "writers")] {
                guard let reason = breakage?.reasons.first else { continue }
                plan.warnings.append("The new \(what) breaks \(role) that are not updated: \(reason.message)")
            }
        }
        // The registry holds a new schema to more rules than a stored one.
        let verdict = try await client.check(definition, in: subject.name)
        guard verdict.isCompatible else {
            throw TenancyRefusal.conflict(
                .upstreamRefused, "the registry does not take it: \(verdict.messages.first ?? "")")
        }
        let protection = topic.row.protection
        let review = try await SchemaReview.of(
            definition, after: subject.recent.first, under: protection, in: environment)
        if let objection = review.objection { throw TenancyRefusal.conflict(.protected, objection) }
        if let raise = review.consequence(for: protection) { plan.notes.append("About the \(what): \(raise).") }
        if let edit = topic.row.edit(raisingTo: review.marked) {
            (topic.implied.classification, topic.implied.maskedFields) = (edit.classification, edit.maskedFields)
            topic.row.classification = edit.classification ?? topic.row.classification
            topic.row.maskedFields = edit.maskedFields ?? topic.row.maskedFields
        }
        return true
    }

    private mutating func compareRules(
        of wanted: SchemaContract, as part: RecordPart, of topic: inout PlannedTopic, _ what: String
    ) async throws {
        let (name, present) = (topic.terms.name, topic.terms.schemas[part])
        var rules = SchemaRulesEdit(level: nil, validation: nil, deadLetterTopic: nil)
        if let level = wanted.compatibility, level != present?.compatibility {
            rules.level = level
            topic.terms.schemas[part]?.compatibility = level
            plan.changes.append("Set the compatibility of the \(what) to \(level.rawValue).")
        }
        if let depth = wanted.validation.flatMap(SchemaValidation.init), depth.rawValue != present?.validation ?? "off"
        {
            topic.implied.settings.merge(depth.settings(for: part)) { $1 }
            let settings = try await topic.isNew ? [:] : environment.topics.describe(name, readers: false).settings
            guard SchemaValidation(of: part, in: settings.merging(topic.implied.settings) { $1 }) == depth else {
                throw TenancyRefusal.conflict(
                    .wrongState, "its 'validation' cannot differ in depth from that of the values")
            }
            rules.validation = depth
            topic.terms.schemas[part]?.validation = depth.rawValue
            let check = depth == .id ? "name" : "fit"
            plan.changes.append(
                depth == .off
                    ? "Stop validating the \(part)s of \(name)."
                    : "Let the brokers take only \(part)s that \(check) the \(what).")
        }
        guard rules.level != nil || rules.validation != nil else { return }
        if !topic.isNew { _ = try await schemaService.topicForSchemaChange(name, in: plan.environment, by: account) }
        if rules.level != nil { try await requireWritable(part, of: topic, takesVersion: false) }
        plan.add(.editRules(rules, part, topic: name), in: topic.phase(.schemas), at: wanted.line)
    }

    /// Asks what the registry's check of compatibility leaves out.
    private func requireWritable(_ part: RecordPart, of topic: PlannedTopic, takesVersion: Bool) async throws {
        let subject = part.subject(of: topic.terms.name)
        if let alias = try await client.config(of: subject).alias, !alias.isEmpty {
            throw TenancyRefusal.conflict(
                .wrongState, "subject '\(subject)' is an alias of '\(alias)': change the schema there")
        }
        let mode = try await client.mode(of: subject)
        guard mode == .readWrite || !takesVersion && !mode.isReadOnly else {
            throw TenancyRefusal.conflict(.wrongState, "subject '\(subject)' is in the mode \(mode.rawValue)")
        }
        guard takesVersion else { return }
        let links = try JSONFields.elements(
            of: await client.call("GET", ["associations", "subjects", subject.rawValue]))
        if try links.contains(where: { try Association(resource: $0, link: $0).isFrozen }) {
            throw TenancyRefusal.conflict(.wrongState, "subject '\(subject)' is frozen")
        }
    }
}
