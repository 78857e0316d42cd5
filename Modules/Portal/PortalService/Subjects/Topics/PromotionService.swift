// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import PortalAPI
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
internal import Settings
package import Tenancy

/// What promoting a topic to another environment would do.
package struct PromotionPreview: Sendable {
    /// What the target's subject of keys or of values lacks.
    fileprivate struct SchemaStep {
        let part: RecordPart
        var definition: SchemaDefinition?
        var level: CompatibilityLevel?
    }

    package let source: OwnedTopic
    /// The name of the environment.
    package let target: String
    /// Whether the target lacks the topic.
    package let isNew: Bool
    package var changes: [Promotion.Change]
    /// What stands in the way. Platform administrators can waive those that are negotiable.
    package var violations: [TopicViolation] = []
    /// What the edit of a topic that the target has would do.
    package var review: EditReview?
    fileprivate let promotion: Promotion
    fileprivate var schemaSteps: [SchemaStep] = []
}

/// Promotes a topic with its schemas from one environment to another.
package struct PromotionService: SubjectService {
    package let context: ServiceContext
    @Given var schemaService: SchemaService
    @Given var topicService: TopicService

    /// The environment after this one in the portal's settings; nil for the last.
    package func environment(after name: String) -> String? {
        environments.map(\.name).drop { $0 != name }.dropFirst().first
    }

    /// Compares a topic with the one of its name in another environment, and changes nothing.
    ///
    /// - Parameter target: Nil for the next environment.
    package func previewPromotion(
        of name: String, in environment: String?, to target: String?, by account: Account
    ) async throws -> PromotionPreview {
        let origin = try self.environment(environment)
        let source = try await liveRow(name, in: origin, for: account)
        let others = environments.filter { $0.name != origin.name }
        let wanted = target ?? self.environment(after: origin.name)
        guard let target = others.first(where: { $0.name == wanted }) else {
            guard let other = others.first else {
                throw TenancyRefusal.conflict(.notConfigured, "this portal has only one environment")
            }
            throw TenancyRefusal.invalid(field: "to", "has to name another environment", validValue: other.name)
        }
        try await target.topics.probeIfSilent()
        try await provisioner.lookAgain(at: name, in: target)
        let present =
            try await provisioner.isCatalogued(name, in: target) ? liveRow(name, in: target, for: account) : nil
        guard present.map({ $0.tenant == source.tenant }) ?? name.hasPrefix("\(source.tenant).") else {
            throw TenancyRefusal.conflict(
                .wrongState, "tenant '\(source.tenant)' does not own the name '\(name)' in '\(target.name)'")
        }
        let promotion = Promotion(of: source, over: present)
        var preview = PromotionPreview(
            source: source, target: target.name, isNew: present == nil, changes: promotion.changes, promotion: promotion
        )
        if preview.isNew {
            preview.violations = try await topicService.violations(
                of: promotion.plan, of: source.tenant, in: target.name, by: account)
        } else {
            (preview.violations, preview.review) = try await topicService.checkKeepingRecords(
                promotion.edit, of: name, in: target.name, by: account)
        }
        for part in RecordPart.allCases { try await compareSchemas(part, for: &preview, by: account) }
        return preview
    }

    /// Does what `previewPromotion` says. Every step can be repeated, so a second call completes one that has failed.
    ///
    /// - Parameter reason: Why the topic needs an exception from the target's policies, or less protection there.
    /// - Returns: Also the request, if the topic waits for such an approval. Its schemas then need a second call.
    package func promote(
        _ name: String, in environment: String?, to target: String?, reason: String?, by account: Account
    ) async throws -> (preview: PromotionPreview, request: ApprovalRequest?) {
        let preview = try await previewPromotion(of: name, in: environment, to: target, by: account)
        if let violation = preview.violations.first(where: { !$0.isNegotiable }) { throw violation.refusal }
        if preview.isNew {
            var plan = preview.promotion.plan
            plan.reason = reason
            let outcome = try await topicService.create(
                plan, of: preview.source.tenant, in: preview.target, by: account)
            if case .asked(let request) = outcome { return (preview, request) }
        }
        do {
            // The protection comes before the schemas that it covers. An edit that needs approval is asked for whole.
            var first = preview.promotion.edit
            if preview.review?.needsApproval != true {
                (first.description, first.partitionCount) = (nil, nil)
                first.settings = first.settings.filter { Protection.settingNames.contains($0.key) }
            }
            if !preview.isNew, first != TopicEdit() {
                _ = try await topicService.update(name, in: preview.target, first, reason: reason, by: account)
            }
        } catch let waiting as AwaitsApproval {
            return (preview, waiting.request)
        }
        // The schemas come before a setting that validates records, and must pass the target's present level.
        for step in preview.schemaSteps {
            if let definition = step.definition {
                _ = try await schemaService.register(
                    definition, as: step.part, of: name, in: preview.target, by: account)
            }
            guard let level = step.level else { continue }
            let rules = SchemaRulesEdit(level: level, validation: nil, deadLetterTopic: nil)
            try await schemaService.editRules(rules, for: step.part, of: name, in: preview.target, by: account)
        }
        if !preview.isNew, !preview.promotion.changes.isEmpty {
            var edit = preview.promotion.edit
            // A schema may have raised these further.
            (edit.classification, edit.maskedFields) = (nil, nil)
            _ = try await topicService.update(name, in: preview.target, edit, reason: reason, by: account)
        }
        return (preview, nil)
    }

    /// A topic's row with the partitions and settings that its cluster has, if the account may change the topic.
    private func liveRow(
        _ name: String, in environment: ClusterEnvironment, for account: Account
    ) async throws -> OwnedTopic {
        try await provisioner.lookAgain(at: name, in: environment)
        let topic = try await store.read {
            try $0.topics.ownedTopic(name, in: environment.name, for: account, as: .developer)
        }
        guard topic.state == .ready else {
            throw TenancyRefusal.conflict(.busy, "topic '\(name)' is being changed in '\(environment.name)'")
        }
        try await environment.topics.probeIfSilent()
        return topic.with(try await environment.topics.describe(name, readers: false))
    }

    private func compareSchemas(_ part: RecordPart, for preview: inout PromotionPreview, by account: Account)
        async throws
    {
        let (name, field) = (preview.source.name, "\(part.rawValue) schema")
        let origin = try schemaService.registry(of: preview.source, for: account)
        let target = VisibleRegistry(environment: try environment(preview.target), store: store, account: account)
        let wanted = try await origin.subject(part, of: name, recent: 1)
        guard let latest = wanted.recent.first else { return }
        let present = try await target.subject(part, of: name, recent: 1)
        var step = PromotionPreview.SchemaStep(part: part)
        do {
            var translator = ReferenceTranslator(from: origin.environment, to: target.environment)
            let definition = try await translator.translating(latest)
            _ = try await target.parse(definition)
            let client = target.environment.schemas.registry
            if try await client.version(of: definition, in: present.name) == nil {
                step.definition = definition
                preview.changes.append(
                    Promotion.Change(
                        field, from: present.numbers.last.map { "version \($0)" },
                        to: "version \(latest.number) of \(preview.source.environment)"))
                let verdict = present.numbers.isEmpty ? nil : try await client.check(definition, in: present.name)
                guard verdict?.isCompatible ?? true else {
                    let rule = "is not \(present.level.rawValue) compatible with that in '\(preview.target)'"
                    throw TenancyRefusal.invalid(field: field, rule, validValue: "")
                }
                if let kek = try await target.environment.schemas.missingKEKs(of: definition).first {
                    let rule = "encrypts with the key '\(kek)': register a key of that name in '\(preview.target)'"
                    throw TenancyRefusal.invalid(field: field, rule, validValue: "")
                }
                let review = try await SchemaReview.of(
                    definition, after: present.recent.first,
                    under: preview.review?.topic.protection ?? Protection(), in: target.environment)
                if let change = review.encryption, change.before != change.after {
                    preview.changes.append(
                        Promotion.Change(
                            "encrypted \(part.rawValue) fields",
                            from: change.before.isEmpty ? nil : change.before.joined(separator: ", "),
                            to: change.after.isEmpty ? "none" : change.after.joined(separator: ", ")))
                }
                if let objection = review.objection {
                    let rule = "would weaken the protection in '\(preview.target)': \(objection)"
                    throw TenancyRefusal.invalid(field: field, rule, validValue: "")
                }
            }
        } catch TenancyRefusal.invalid(_, let message, _) {
            preview.violations.append(
                TopicViolation(field: field, message: message, validValue: "", isNegotiable: false))
        }
        if wanted.level != present.level {
            step.level = wanted.level
            preview.changes.append(
                Promotion.Change(
                    "\(part.rawValue) compatibility", from: present.level.rawValue, to: wanted.level.rawValue))
        }
        preview.schemaSteps.append(step)
    }
}

/// Makes a schema's references name the versions of another registry, which numbers the same schemas differently.
private struct ReferenceTranslator {
    private let origin, target: ClusterEnvironment
    private var numbers: [VersionKey: Int32] = [:]
    /// Records that were written past the registry can refer to each other in a circle.
    private var begun: Set<VersionKey> = []

    init(from origin: ClusterEnvironment, to target: ClusterEnvironment) {
        (self.origin, self.target) = (origin, target)
    }

    /// - Throws: `TenancyRefusal.invalid` if the target lacks a schema that this one refers to.
    mutating func translating(_ version: SchemaVersion) async throws -> SchemaDefinition {
        var definition = version.definition
        for (index, reference) in definition.references.enumerated() {
            definition.references[index].version = try await number(of: reference.key(in: version.subject.context))
        }
        return definition
    }

    private mutating func number(of key: VersionKey) async throws -> Int32 {
        if let number = numbers[key] { return number }
        guard begun.insert(key).inserted else {
            throw TenancyRefusal.invalid(
                field: "references", "lead in a circle through '\(key.subject)'", validValue: "")
        }
        let definition = try await translating(try await origin.schemas.registry.version(key, includingDeleted: true))
        guard let number = try await target.schemas.registry.version(of: definition, in: key.subject)?.number else {
            throw TenancyRefusal.invalid(
                field: "references", "needs version \(key.number) of '\(key.subject)', which '\(target.name)' lacks",
                validValue: "")
        }
        numbers[key] = number
        return number
    }
}
