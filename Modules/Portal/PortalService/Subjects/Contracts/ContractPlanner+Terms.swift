// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import PortalAPI
internal import SchemaRegistry
internal import Tenancy
internal import Text

extension ContractPlanner {
    /// Warns of what the readers of products lose by each step, and of the steps that wait for their notice.
    mutating func askAboutTerms() async throws {
        for step in plan.steps where step.phase > .protection {
            let impacts = try await ContractRefusal.locating(at: step.line, step.action.matter) {
                try await self.impacts(of: step.action)
            }
            guard let dayCount = impacts.map(\.product.noticeDays).max() else { continue }
            let answers = try await context.store.read { [account] rows in
                try impacts.allSatisfy { try rows.products.answers(for: $0.product, account) }
            }
            let delay =
                "So the import only proposes its change of \(step.action.matter). The portal makes it \(dayCount) "
                + "day\(dayCount == 1 ? "" : "s") after the product’s owner has announced it."
            plan.warnings.append(
                (impacts.map(\.text) + (dayCount == 0 && answers ? [] : [delay])).joined(separator: " "))
        }
    }

    private func impacts(of step: ContractPlan.Action) async throws -> [TermsImpact] {
        let action: TermsAction
        switch step {
        case .editTopic(let topic, let edit): action = .editTopic(topic, edit)
        case .register(let definition, let part, let topic):
            action = .register(topic: topic, part: part.rawValue, definition: definition.json.text)
        case .editRules(let rules, let part, let topic):
            var edit = TopicEdit()
            edit.settings = rules.validation?.settings(for: part) ?? [:]
            action = .setLevel(topic: topic, part: part.rawValue, level: rules.level?.rawValue, edit)
        case .setObjectives(let completeness, let freshness, let topic):
            action = .setObjectives(topic: topic, completeness, freshness)
        case .editProduct(let edit):
            try await termsService.review(productService.product(plan.product, for: account))
            // The edit may name topics that exist only once the import has made them.
            return try await context.store.read { [plan, account] rows in
                var draft = Draft(rows, at: rows.now)
                for step in plan.steps {
                    guard case .createTopic(let topic) = step.action else { continue }
                    _ = try draft.topics.create(topic, of: plan.tenant, in: plan.environment, by: account)
                }
                return try draft.terms.impacts(
                    of: .editProduct(plan.product, edit), [], in: plan.environment, by: account)
            }
        case .createTopic, .createProduct, .publish, .deprecate: return []
        }
        return try await termsService.impacts(of: action, in: plan.environment, by: account)
    }
}
