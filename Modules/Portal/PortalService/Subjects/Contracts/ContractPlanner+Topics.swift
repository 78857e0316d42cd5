// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import DataContracts
internal import PortalAPI
internal import Primitives
internal import SchemaRegistry
internal import Settings
internal import Tenancy
internal import Text
internal import Transport
internal import WireProtocol

/// A topic while the planner works through its part of the file.
struct PlannedTopic {
    /// As the steps so far leave it.
    var terms: TopicContract
    var row: OwnedTopic
    let isNew: Bool
    /// Whether deleting the topic undoes its steps.
    let isUndoable: Bool
    /// The settings that validation adds, and the protection that its schemas add.
    var implied = TopicEdit()

    func phase(_ usual: ContractPlan.Phase) -> ContractPlan.Phase { isUndoable ? .creation : usual }
}

extension ContractPlanner {
    /// - Parameter name: The topic's full name in this portal.
    mutating func compare(_ topic: TopicContract, as name: String) async throws {
        guard !topics.contains(where: { $0.name == name }) else {
            throw ContractRefusal("topic \(name) stands here twice", at: topic.line)
        }
        var wanted = topic
        wanted.name = name
        try await ContractRefusal.locating(at: topic.line, "topic \(name)") { try await compare(wanted) }
        if topic.isWithheld {
            plan.notes.append("The file lacks the schemas and masks of \(name): they were withheld.")
        }
    }

    private mutating func compare(_ wanted: TopicContract) async throws {
        let (name, present) = (wanted.name, try await terms(of: wanted.name))
        let changes = try await WorkLane.run { budget in
            try budget.require(steps: wanted.stepCount)
            return try TopicChanges(from: present, to: wanted)
        }
        plan.changes += changes.sentences
        plan.warnings += changes.warnings
        plan.risks += changes.warnings
        plan.notes += changes.notes
        if let warning = MaskWarning.text(for: changes.edit.maskedFields), !plan.warnings.contains(warning) {
            plan.warnings.append(warning)
        }
        // The new masks may name fields of the file's schemas, so they are compared once those are read.
        var deferring = TopicEdit()
        deferring.masksOfNextSchema = wanted.schemas.isEmpty ? nil : changes.edit.maskedFields
        try await ask(about: changes, adding: deferring, of: name)
        var terms = present ?? TopicContract(name: name)
        if present == nil, try await environment.schemas.hasRegistry() {
            // A pipeline may register schemas before their topic exists. Deleting the topic would delete them.
            for part in RecordPart.allCases {
                terms.schemas[part] = try await registry.terms(part, of: name, isOwner: true)
            }
        }
        let isUndoable = present == nil && terms.schemas.isEmpty
        try await addSteps(for: changes, of: wanted, isUndoable: isUndoable)
        terms.description = changes.edit.description ?? terms.description
        if let objectives = changes.objectives { (terms.completeness, terms.freshness) = objectives }
        let row = try await rehearse { [id = OwnedTopic.id(environment.name, name)] in try $0.find(OwnedTopic.self, id)
        }
        guard let row else { throw TenancyRefusal.conflict(.busy, "it is being changed: try again") }
        var planned = PlannedTopic(terms: terms, row: row, isNew: present == nil, isUndoable: isUndoable)
        // Keys are validated to the depth of values, so values come first.
        for part in [RecordPart.value, .key] {
            guard let schema = wanted.schemas[part] else { continue }
            try await ContractRefusal.locating(at: schema.line, "the \(part) schema of \(name)") {
                try await compare(schema, as: part, of: &planned)
            }
        }
        if !wanted.schemas.isEmpty, let masks = planned.implied.maskedFields ?? changes.edit.maskedFields {
            planned.implied.masksOfNextSchema = try await WorkLane.run { [schemas = planned.terms.schemas.values] _ in
                let unmatched = FieldMask(changes.edit.maskedFields ?? [])
                    .unmatched(among: schemas.flatMap { $0.fields?.dataFields.map(\.path) ?? [] })
                return masks.filter { !unmatched.contains($0) }
            }
        }
        if planned.implied != TopicEdit() { try await ask(about: changes, adding: planned.implied, of: name) }
        addedPartitionCount +=
            present?.partitionCount.flatMap { old in changes.edit.partitionCount.map { $0 - old } } ?? 0
        topics.append(planned.terms)
    }

    private mutating func addSteps(for changes: TopicChanges, of wanted: TopicContract, isUndoable: Bool) async throws {
        let (name, line) = (wanted.name, wanted.line)
        if let creation = changes.creation {
            plan.add(.createTopic(creation), in: isUndoable ? .creation : .protection, at: line)
        } else {
            var (protection, storage, text) = (TopicEdit(), TopicEdit(), TopicEdit())
            (protection.classification, protection.maskedFields) = (
                changes.edit.classification, changes.edit.maskedFields
            )
            protection.masksOfNextSchema = wanted.schemas.isEmpty ? nil : protection.maskedFields
            protection.settings = changes.edit.settings.filter { OwnedTopic.protectionSettings.contains($0.key) }
            storage.settings = changes.edit.settings.filter { !OwnedTopic.protectionSettings.contains($0.key) }
            storage.partitionCount = changes.edit.partitionCount
            text.description = changes.edit.description
            for (edit, phase) in [(protection, ContractPlan.Phase.protection), (storage, .storage), (text, .rows)]
            where edit != TopicEdit() {
                plan.add(.editTopic(name, edit), in: phase, at: line)
            }
            if protection != TopicEdit(),
                try await topicService.check(protection, of: name, in: plan.environment, by: account).review?
                    .needsApproval == true
            {
                plan.weakenings.append((name, protection))
                plan.warnings.append(
                    "This weakens the protection of \(name), so the import only asks a second person, and changes "
                        + "nothing but that topic’s new masks. Import the file again after the approval.")
            }
        }
        guard let (completeness, freshness) = changes.objectives else { return }
        plan.add(.setObjectives(completeness, freshness, topic: name), in: isUndoable ? .creation : .rows, at: line)
    }

    /// Nil if there is no such topic.
    private func terms(of name: String) async throws -> TopicContract? {
        try await context.provisioner.lookAgain(at: name, in: environment)
        let id = OwnedTopic.id(environment.name, name)
        guard let topic = try await context.store.read({ try $0.find(OwnedTopic.self, id) }) else { return nil }
        guard topic.tenant == plan.tenant else {
            throw TenancyRefusal.conflict(.wrongState, "it does not belong to \(plan.tenant)")
        }
        guard topic.state == .ready else { throw TenancyRefusal.conflict(.busy, "it is being changed: try again") }
        return try await registry.terms(of: topic)
    }

    /// Asks the portal's rules and the cluster's policies about the topic as it will be.
    private func ask(about changes: TopicChanges, adding implied: TopicEdit, of name: String) async throws {
        var edit = changes.edit
        edit.classification = implied.classification ?? edit.classification
        edit.maskedFields = implied.maskedFields ?? edit.maskedFields
        edit.masksOfNextSchema = implied.masksOfNextSchema
        edit.settings.merge(implied.settings) { $1 }
        var violations: [TopicViolation] = []
        if var topic = changes.creation {
            (topic.classification, topic.maskedFields) = (edit.classification ?? .internal, edit.maskedFields ?? [])
            topic.settings = edit.settings.filter { !$0.value.isEmpty }
            violations = try await topicService.violations(
                of: topic, of: plan.tenant, in: plan.environment, by: account)
        } else if edit != TopicEdit() {
            violations = try await topicService.checkKeepingRecords(edit, of: name, in: plan.environment, by: account)
                .violations
        }
        guard let violation = violations.first else { return }
        guard violation.isNegotiable else { throw violation.refusal }
        throw TenancyRefusal.conflict(
            .wrongState, "\(violation.message). For an exception, ask for the topic by itself first")
    }

    /// Asks whether the cluster and the tenant's quota have room for all new partitions together.
    func askForRoom() async throws {
        var wanted = plan.steps.compactMap { step -> (String, Int32)? in
            if case .createTopic(let topic) = step.action { (topic.name, topic.partitionCount) } else { nil }
        }
        // One request can only create topics, so a made-up one stands for the partitions that existing ones gain.
        if addedPartitionCount > 0 { wanted.append(("\(plan.tenant).added-partitions", addedPartitionCount)) }
        let new = wanted.map { name, count in Admin.NewTopic.with { ($0.name, $0.partitionCount) = (name, count) } }
        guard new.count > 1 || addedPartitionCount > 0 else { return }
        for outcome in try await environment.admin.createTopics(new, validateOnly: true, ignoresPolicies: true) {
            guard let error = outcome.error, error.reason == "POLICY_VIOLATION" else { continue }
            throw ContractRefusal("its topics do not fit together: \(error.message)", at: nil)
        }
    }
}
