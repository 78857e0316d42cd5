// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import PortalAPI
internal import Primitives
internal import SchemaRegistry
internal import Settings
internal import Tenancy
internal import Text
internal import Transport

extension ContractPlanner {
    /// - Parameter name: The topic's full name in this portal.
    mutating func compare(_ topic: TopicContract, as name: String) async throws {
        guard !topics.contains(name) else { throw ContractRefusal("topic \(name) stands here twice", at: topic.line) }
        topics.append(name)
        var wanted = topic
        wanted.name = name
        let present = try await ContractRefusal.locating(at: topic.line, "topic \(name)") { try await terms(of: name) }
        let changes = try await WorkLane.run { [wanted] budget in
            try budget.require(steps: wanted.stepCount)
            return try TopicChanges(from: present, to: wanted)
        }
        let edits = changes.edit == TopicEdit() ? [] : [ContractPlan.Step.editTopic(name, changes.edit)]
        let steps =
            (changes.creation.map { [.createTopic($0)] } ?? edits)
            + (changes.objectives.map { [.setObjectives($0.completeness, $0.freshness, topic: name)] } ?? [])
        let review = try await ContractRefusal.locating(at: topic.line, "topic \(name)") { try await check(steps) }
        plan.changes += changes.sentences
        plan.warnings += changes.warnings
        if review?.needsApproval == true {
            plan.weakenings.append((name, changes.edit))
            plan.warnings.append(
                "This weakens the protection of \(name), so the import only asks a second person, and changes "
                    + "nothing. Import the file again after the approval.")
        }
        plan.notes += changes.notes
        plan.steps += steps.map { ($0, topic.line) }
        if topic.isWithheld {
            plan.notes.append("The file lacks the schemas and masks of \(name): they were withheld.")
        }
        // Keys are validated to the depth of values, so values come first.
        for part in [RecordPart.value, .key] {
            guard let schema = wanted.schemas[part] else { continue }
            try await ContractRefusal.locating(at: schema.line, "the \(part) schema of \(name)") {
                try await compare(schema, as: part, of: name, with: present, masking: changes.edit.maskedFields)
            }
        }
    }

    /// Nil if there is no such topic.
    private func terms(of name: String) async throws -> TopicContract? {
        try await service.topics.lookAgain(at: name, in: environment)
        let id = OwnedTopic.id(environment.name, name)
        guard let topic = try await service.store.read({ try $0.find(OwnedTopic.self, id) }) else { return nil }
        guard topic.tenant == plan.tenant else { throw TenancyRefusal.conflict("it does not belong to \(plan.tenant)") }
        guard topic.state == .ready else { throw TenancyRefusal.conflict("it is being changed: try again") }
        return try await service.contracts.terms(of: topic, for: account)
    }

    /// Asks the portal's rules and the cluster's policies.
    ///
    /// - Returns: Nil unless the steps edit a topic.
    private func check(_ steps: [ContractPlan.Step]) async throws -> EditReview? {
        try await service.store.read { [plan, account] rows in
            var draft = Draft(rows, at: rows.now)
            for step in steps { try draft.rehearse(step, of: plan, by: account) }
        }
        var violations: [TopicViolation] = []
        var review: EditReview?
        if case .createTopic(let topic)? = steps.first {
            violations = try await service.topics.violations(
                of: topic, of: plan.tenant, in: plan.environment, by: account)
        } else if case .editTopic(let name, let edit)? = steps.first {
            (violations, review) = try await service.topics.check(edit, of: name, in: plan.environment, by: account)
        }
        guard let violation = violations.first else { return review }
        guard violation.isNegotiable else { throw violation.refusal }
        throw TenancyRefusal.conflict("\(violation.message). For an exception, ask for the topic by itself first")
    }

    // MARK: Schemas

    private mutating func compare(
        _ wanted: SchemaContract, as part: RecordPart, of topic: String, with terms: TopicContract?,
        masking masks: [String]?
    )
        async throws
    {
        let (present, what) = (terms?.schemas[part], part == .key ? "key schema of \(topic)" : "schema of \(topic)")
        let definition = try await WorkLane.run { budget -> SchemaDefinition? in
            guard wanted.pay(from: budget), present?.pay(from: budget) != false else { return nil }
            return try wanted.definition(for: topic, over: present)
        }
        if let definition {
            let parsed = try await parse(definition, at: wanted.line)
            let text = try await WorkLane.run { budget in
                try budget.require(steps: definition.text.utf8.count)
                try wanted.checkFields(against: parsed, budget: budget)
                return parsed.canonicalText
            }
            if wanted.text == nil, wanted.fields?.hasLimits(beyond: definition.format) == true {
                plan.notes.append("Avro has no place for the limits and valid values in the \(what).")
            }
            var isNew = text != present?.text || definition.references != present?.references
            if isNew, present != nil { isNew = try await isNext(definition, as: part, of: topic, what, masks) }
            if isNew, present == nil {
                let protection = Protection(classification: .internal, maskedFields: masks ?? terms?.maskedFields ?? [])
                let review = try await SchemaReview.of(definition, after: nil, under: protection, in: environment)
                if let raise = review.consequence(for: protection) { plan.notes.append("About the \(what): \(raise).") }
            }
            if isNew {
                let title = [.avro: "Avro", .json: "JSON Schema", .protobuf: "Protobuf"][definition.format] ?? ""
                plan.changes.append("Register \(present == nil ? "the" : "a new version of the") \(what) (\(title)).")
                plan.steps.append((.register(definition, part, topic: topic), wanted.line))
            }
        } else if present == nil {
            throw ContractRefusal("the \(what) has neither 'text' nor 'properties'", at: wanted.line)
        }
        var rules = SchemaRulesEdit(level: nil, validation: nil, deadLetterTopic: nil)
        if let level = wanted.compatibility, level != present?.compatibility {
            rules.level = level
            plan.changes.append("Set the compatibility of the \(what) to \(level.rawValue).")
        }
        if let depth = wanted.validation.flatMap(SchemaValidation.init), depth.rawValue != present?.validation ?? "off"
        {
            rules.validation = depth
            let check = depth == .id ? "name" : "fit"
            plan.changes.append(
                depth == .off
                    ? "Stop validating the \(part)s of \(topic)."
                    : "Let the brokers take only \(part)s that \(check) the \(what).")
        }
        guard rules.level != nil || rules.validation != nil else { return }
        plan.steps.append((.editRules(rules, part, topic: topic), wanted.line))
    }

    private func parse(_ definition: SchemaDefinition, at line: Int?) async throws -> ParsedSchema {
        do {
            return try await VisibleRegistry(environment: environment, store: service.store, account: account)
                .parse(definition)
        } catch let error as ParseError {
            throw ContractRefusal("this gives no valid \(definition.format.rawValue) schema: \(error)", at: line)
        }
    }

    /// Whether a schema becomes the next version. The level that is in force decides, not the one in the file.
    private mutating func isNext(
        _ definition: SchemaDefinition, as part: RecordPart, of topic: String, _ what: String, _ masks: [String]?
    )
        async throws -> Bool
    {
        let check = try await service.schemas.check(
            definition, as: part, of: topic, in: plan.environment, masking: masks, by: account)
        if let exposure = check.exposure { throw TenancyRefusal.conflict(exposure) }
        if let raise = check.raise { plan.notes.append("About the \(what): \(raise).") }
        if let objection = check.objection {
            let reason = objection.reasons.first.map { ": \($0.message)" } ?? ""
            throw TenancyRefusal.conflict("it is not \(check.level.rawValue) compatible with the present one\(reason)")
        }
        if let number = check.existingNumber, number != check.latestNumber {
            plan.notes.append("The file has version \(number) of the \(what). A later one is in force, and stays so.")
        }
        for (breakage, role) in [(check.readers, "readers"), (check.writers, "writers")] {
            guard let reason = breakage?.reasons.first else { continue }
            plan.warnings.append("The new \(what) breaks \(role) that are not updated: \(reason.message)")
        }
        return check.existingNumber == nil
    }
}
