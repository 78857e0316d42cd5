// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy

/// One attempt at a stored import. It stops at the first step that fails, so the product, whose steps come last,
/// changes only when its topics are complete.
///
/// An import only goes forward: a client may write to a new topic, or with a new schema, at any moment.
struct ContractRun: SubjectService {
    let context: ServiceContext
    @Given var completenessService: CompletenessService
    @Given var productService: ProductService
    @Given var schemaService: SchemaService
    @Given var topicService: TopicService
    var plan: ContractPlan
    let pending: PendingImport
    let account: Account

    /// - Throws: `TenancyRefusal` if a change since the plan rules a step out. Any other error may pass.
    mutating func perform() async throws {
        for (index, step) in plan.steps.enumerated() {
            do {
                try await store.changeIfNeeded { [pending] in try $0.imports.renew(pending) }
                try await perform(step.action)
            } catch let waiting as AwaitsNotice {
                warn("About \(step.action.matter): \(waiting)")
                plan.proposedFor = waiting.product
            } catch {
                guard let cause = Self.cause(ofFinal: error) else { throw error }
                let place = step.line.map { "line \($0): " } ?? ""
                let lacking = plan.steps[index...].map(\.action.matter).joined(separator: ", ")
                throw TenancyRefusal.invalid(
                    field: "contract", "\(place)\(step.action.matter): \(cause). The import has not made \(lacking)",
                    validValue: "")
            }
        }
    }

    /// Nil if another attempt may succeed.
    static func cause(ofFinal error: any Error) -> String? {
        switch error {
        case TenancyRefusal.invalid(field: "contract", let rule, _): rule
        case let refusal as TenancyRefusal: refusal.cause
        case let waiting as AwaitsApproval: "request \(waiting.request.id) waits for a second person"
        default: nil
        }
    }

    private mutating func perform(_ action: ContractPlan.Action) async throws {
        let (product, environment) = (plan.product, plan.environment)
        switch action {
        case .createTopic(let topic):
            guard case .created = try await topicService.create(topic, of: plan.tenant, in: environment, by: account)
            else { throw TenancyRefusal.conflict(.wrongState, "it waits for an exception from a policy") }
        case .editTopic(let name, let edit):
            _ = try await topicService.update(name, in: environment, edit, by: account)
        case .register(let definition, let part, let topic):
            _ = try await schemaService.register(definition, as: part, of: topic, in: environment, by: account)
        case .editRules(let edit, let part, let topic):
            try await schemaService.editRules(edit, for: part, of: topic, in: environment, by: account)
        case .setObjectives(let completeness, let freshness, let topic):
            try await completenessService.setObjectives(
                of: topic, in: environment, completeness: completeness, freshness: freshness, by: account)
        case .createProduct(let edit):
            plan.state = try await productService.create(product, of: plan.tenant, in: environment, edit, by: account)
                .state
        case .editProduct(let edit): _ = try await productService.update(product, edit, by: account)
        case .publish:
            do {
                plan.state = try await productService.publish(product, by: account).state
            } catch TenancyRefusal.invalid(let field, let rule, _) {
                warn(plan.staysDraft(field, rule))
            }
        case .deprecate(let end, let successor):
            guard plan.state != .draft else { return }
            plan.state = try await productService.deprecate(product, until: end, successor: successor, by: account)
                .state
        }
    }

    private mutating func warn(_ text: String) {
        plan.warnings.append(text)
        plan.surprises.append(text)
    }
}

extension ContractPlan {
    /// Takes the parts of the refusal to publish.
    func staysDraft(_ field: String, _ rule: String) -> String {
        "\(product) stays a draft: \(field == "product" ? "it" : "'\(field)'") \(rule)"
    }
}
