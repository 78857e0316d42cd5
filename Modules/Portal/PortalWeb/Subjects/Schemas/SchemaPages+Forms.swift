// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import SchemaRegistry
internal import Tenancy

/// The form that proposes a schema, with the result of the check beside it.
struct ProposalPage: PageContent {
    static let template = Template("schema-change", PackageResources.schema_change_mustache)

    var form: FormView
    var check: SchemaCheckView?
    var trial: TrialPart

    init(form: FormView, check: SchemaCheckView? = nil) {
        (self.form, self.check, trial) = (form, check, TrialPart(of: form))
    }

    var answer: PageAnswer { .page(PageView(form.heading, at: .topics, self)) }
}

/// The form for the compatibility level and for validation.
struct RulesPage: PageContent {
    static let template = Template("schema-rules", PackageResources.schema_rules_mustache)

    var form: FormView
    var trial: TrialPart

    init(form: FormView) { (self.form, trial) = (form, TrialPart(of: form)) }

    var answer: PageAnswer { .page(PageView(form.heading, at: .topics, self)) }
}

extension FormView {
    /// Shows why a schema's form was not carried out. An error page would lose the user's text, and would leave a
    /// stale verdict beside a live form.
    fileprivate mutating func note(failure error: any Error) throws {
        if let refusal = error as? TenancyRefusal { return note(refusal) }
        // The frame leads on to the change that waits.
        if error is AwaitsNotice || error is AwaitsApproval { throw error }
        guard let details = Problem(error)?.details else { throw error }
        note(details.detail, at: "")
    }
}

// MARK: Proposing a schema

extension SchemaPages {
    private static let exampleSchema = """
        {
          "type": "record",
          "name": "Order",
          "fields": [
            {"name": "id", "type": "long", "doc": "The order’s number"},
            {"name": "note", "type": ["null", "string"], "default": null}
          ]
        }
        """

    /// Starts from the latest version, or from the schema that the records have, or from an example.
    @Sendable func proposeSchema(_ visit: Visit) async throws -> PageAnswer {
        let (topic, part) = try await subjectToChange(visit)
        let registry = try service.schemas.registry(of: topic, for: visit.account)
        var definition = SchemaDefinition(.avro, Self.exampleSchema)
        if let latest = try await registry.latest(part, of: topic.name) {
            definition = latest.definition
            definition.text = latest.definition.readableText
        } else if part == .value, let page = try await inferredProposal(for: topic, visit) {
            return page.answer
        }
        let references = definition.references.map { "\($0.name) \($0.subject) \($0.version)" }
        let form = proposalForm(
            part, of: topic, format: definition.format, text: definition.text,
            references: references.joined(separator: "\n"), rules: definition.ruleSet.typedText, visit)
        return ProposalPage(form: form).answer
    }

    /// The form with the inferred schema, and with its check. Nil if the topic has no JSON records.
    private func inferredProposal(for topic: OwnedTopic, _ visit: Visit) async throws -> ProposalPage? {
        var page = ProposalPage(
            form: proposalForm(.value, of: topic, format: .json, text: "", references: "", rules: "", visit))
        do {
            let schema = try await service.inference.inferredSchema(
                of: topic.name, in: topic.environment, for: visit.account, from: visit.host)
            page.form = proposalForm(
                .value, of: topic, format: schema.format, text: schema.text, references: "", rules: "", visit)
            page.form.intro = "This schema is inferred from the latest records. Nothing changes before you register it."
            page.check = SchemaCheckView(
                try await service.schemas.check(
                    schema, as: .value, of: topic.name, in: topic.environment, by: visit.account))
        } catch TenancyRefusal.conflict(.wrongState, _) {
            return nil
        } catch {
            try page.form.note(failure: error)
        }
        return page
    }

    @Sendable func changeSchema(_ visit: Visit) async throws -> PageAnswer {
        let (topic, part) = try await subjectToChange(visit)
        let (format, text) = (SchemaFormat(rawValue: visit.values["format"]) ?? .avro, visit.values["schema"])
        var page = ProposalPage(
            form: proposalForm(
                part, of: topic, format: format, text: text, references: visit.values["references"],
                rules: visit.values["rules"], visit))
        do {
            let proposal = try await service.schemas.proposal(
                SchemaDefinition(format, typed: text, references: try .init(lines: visit.values["references"])),
                rules: visit.values.exactly("rules"), as: part, of: topic.name, in: topic.environment, by: visit.account
            )
            let check = try await service.schemas.check(
                proposal, as: part, of: topic.name, in: topic.environment, by: visit.account)
            page.check = SchemaCheckView(check)
            if visit.asksForTrial {
                page.trial.outcome = try await trial(of: .schema(proposal), to: part, of: topic, visit)
            }
            guard !visit.isPreview, !visit.asksForTrial, check.isAllowed else { return page.answer }
            let version = try await service.schemas.register(
                proposal, as: part, of: topic.name, in: topic.environment, by: visit.account)
            return .seeOther(href(part, of: topic, version: version.number), .saved)
        } catch {
            try page.form.note(failure: error)
        }
        return page.answer
    }

    private func proposalForm(
        _ part: RecordPart, of topic: OwnedTopic, format: SchemaFormat, text: String, references: String, rules: String,
        _ visit: Visit
    ) -> FormView {
        var source = FormField.long("schema", "Schema", visit.values)
        (source.value, source.isCode, source.rowCount) = (text, true, 22)
        var imports = FormField.long(
            "references", "Other schemas that it uses", visit.values,
            help: "One on each line: its name in the text, its subject and its version, such as Money shop.money 1.",
            isOptional: true)
        (imports.value, imports.isCode, imports.rowCount) = (references, true, 2)
        var conditions = FormField.long(
            "rules", "Conditions that each record must meet", visit.values,
            help: "One on each line, a name and CEL, such as positive: message.cents > 0. Or a whole rule set in JSON.",
            isOptional: true)
        (conditions.value, conditions.isCode, conditions.rowCount) = (rules, true, 2)
        let formats = SchemaFormat.allCases.map { ($0.rawValue, $0.label) }
        return FormView(
            heading: "Propose a \(part.heading.lowercased()) for \(topic.name)",
            intro: "Nothing changes before you register it.", action: href(part, of: topic, SchemaPath.change),
            csrf: visit.session.csrfToken,
            groups: [
                .init(fields: [
                    .choice("format", "Format", format.rawValue, formats), source, imports, conditions,
                    TrialPart.period(visit.values),
                ])
            ],
            submit: "Register it", cancelHref: href(part, of: topic))
    }

    private func subjectToChange(_ visit: Visit) async throws -> (OwnedTopic, RecordPart) {
        let topic = try await service.schemas.topicForSchemaChange(
            visit.part("topic"), in: visit.environment, by: visit.account)
        return (topic, try RecordPart(path: visit.part("part")))
    }
}

extension [SchemaReference] {
    /// Reads lines of the form `NAME SUBJECT VERSION`. The subject may contain spaces.
    fileprivate init(lines: String) throws {
        self = try lines.split(whereSeparator: \.isNewline).compactMap { line in
            let words = line.split(whereSeparator: \.isWhitespace)
            guard let name = words.first, let last = words.last else { return nil }
            guard words.count >= 3, let version = SchemaVersion.number(String(last)) else {
                throw TenancyRefusal.invalid(
                    field: "references", "the line “\(line)” needs a name, a subject and a version", validValue: "")
            }
            let subject = words.dropFirst().dropLast().joined(separator: " ")
            return SchemaReference(name: String(name), subject: subject, version: version)
        }
    }
}

// MARK: Level and validation

extension SchemaPages {
    func rulesForm(_ visit: Visit) async throws -> FormView {
        let (topic, part) = try await subjectToChange(visit)
        let settings = try await service.environment(topic.environment).topics.describe(topic.name, readers: false)
            .settings
        let level = try await service.schemas.registry(of: topic, for: visit.account).subject(
            part, of: topic.name, recent: 0
        )
        .level
        let values = visit.values
        var deadLetters = FormField.name(
            SchemaValidation.deadLetterSetting, "Topic for records that fail the check", values,
            help: "A topic of your team. Empty: such records are refused, and the writer gets an error.",
            isOptional: true)
        if values.filled("level") == nil { deadLetters.value = settings[SchemaValidation.deadLetterSetting] ?? "" }
        let validation = SchemaValidation(of: part, in: settings).rawValue
        let depths = SchemaValidation.allCases.map { ($0.rawValue, $0.label) }
        let fields = [
            .choice(
                "level", "Which changes are allowed?", values.filled("level") ?? level.rawValue,
                help:
                    "Backward: a new version reads older records. Forward: older versions read its records. Full: both.",
                CompatibilityLevel.allCases.map { ($0.rawValue, $0.label) }),
            .choice(
                "validation", "What do the brokers check in each record?",
                values.filled("validation") ?? validation,
                help:
                    "Turn this on once all writers use the schema. The content of keys is checked if that of values is.",
                depths), deadLetters, TrialPart.period(values),
        ]
        return FormView(
            heading: "Rules for the \(part.heading.lowercased()) of \(topic.name)",
            action: href(part, of: topic, SchemaPath.rules), csrf: visit.session.csrfToken,
            groups: [.init(fields: fields)],
            submit: "Save", cancelHref: href(part, of: topic))
    }

    @Sendable func editRules(_ visit: Visit) async throws -> PageAnswer {
        let (topic, part) = try await subjectToChange(visit)
        let validation = SchemaValidation(rawValue: visit.values["validation"])
        let edit = SchemaRulesEdit(
            level: CompatibilityLevel(rawValue: visit.values["level"]), validation: validation,
            deadLetterTopic: visit.values[SchemaValidation.deadLetterSetting].filter { !$0.isWhitespace })
        var page = RulesPage(form: try await rulesForm(visit))
        do {
            if visit.asksForTrial {
                page.trial.outcome = try await trial(of: .validation(edit), to: part, of: topic, visit)
            }
            guard !visit.isPreview, !visit.asksForTrial else { return page.answer }
            try await service.schemas.editRules(
                edit, for: part, of: topic.name, in: topic.environment, by: visit.account)
            return .seeOther(href(part, of: topic), .saved)
        } catch {
            if let refusal = error as? TenancyRefusal { RequestTrail.note { $0.refusal = refusal } }
            try page.form.note(failure: error)
        }
        return page.answer
    }
}
