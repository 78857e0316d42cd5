// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import Primitives
package import Tenancy
internal import Text

extension ContractService {
    /// Compares an ODCS file with what is in force, and changes nothing.
    ///
    /// - Parameters:
    ///   - tenant: Nil for the one that the file names.
    ///   - environment: Nil for that of the product, or the first one if the product is new.
    /// - Throws: `TenancyRefusal.invalid` for the field `contract`, with line and cause.
    package func planImport(of text: String, into tenant: String?, in environment: String?, by account: Account)
        async throws -> ContractPlan
    {
        try await refusingFile {
            let file = try await ContractFile.read(text)
            guard let tenant = tenant ?? file.contract.tenant?.lowercased() else {
                throw TenancyRefusal.invalid(field: "tenant", "is missing, and the file names none", validValue: "")
            }
            var planner = try await ContractPlanner(file, into: tenant, in: environment, by: account, service)
            try await planner.compare()
            return planner.plan
        }
    }

    /// Does what `planImport` says. Every step can be repeated, so a second call completes one that has failed.
    ///
    /// - Parameter sharesRestricted: Confirms `ContractPlan.sharesRestricted`.
    /// - Throws: `AwaitsApproval` for the first topic that it would weaken, after asking for all of them.
    package func importContract(
        _ text: String, into tenant: String?, in environment: String?, sharesRestricted: Bool, by account: Account
    ) async throws -> ContractPlan {
        var plan = try await planImport(of: text, into: tenant, in: environment, by: account)
        guard sharesRestricted || !plan.sharesRestricted else {
            throw TenancyRefusal.invalid(
                field: "sharesRestricted",
                "has to confirm that the product's readers get confidential or personal data",
                validValue: "")
        }
        var waiting: AwaitsApproval?
        for (topic, edit) in plan.weakenings {
            do {
                _ = try await service.topics.update(
                    topic, in: plan.environment, edit, reason: "The contract of \(plan.product) says so.", by: account)
            } catch let request as AwaitsApproval {
                waiting = waiting ?? request
            }
        }
        if let waiting { throw waiting }
        try await refusingFile {
            for (step, line) in plan.steps {
                try await ContractRefusal.locating(at: line, "the import stopped halfway") {
                    try await perform(step, of: &plan, by: account)
                }
            }
        }
        return plan
    }

    private func perform(_ step: ContractPlan.Step, of plan: inout ContractPlan, by account: Account) async throws {
        let (product, environment) = (plan.product, plan.environment)
        switch step {
        case .createTopic(let topic):
            guard case .created = try await service.topics.create(topic, of: plan.tenant, in: environment, by: account)
            else {
                throw TenancyRefusal.conflict("topic '\(topic.name)' waits for an exception from a policy")
            }
        case .editTopic(let name, let edit):
            _ = try await service.topics.update(name, in: environment, edit, by: account)
        case .register(let definition, let part, let topic):
            _ = try await service.schemas.register(definition, as: part, of: topic, in: environment, by: account)
        case .editRules(let edit, let part, let topic):
            try await service.schemas.editRules(edit, for: part, of: topic, in: environment, by: account)
        case .setObjectives(let completeness, let freshness, let topic):
            try await service.completeness.setObjectives(
                of: topic, in: environment, completeness: completeness, freshness: freshness, by: account)
        case .createProduct(let edit):
            plan.state = try await service.products.create(product, of: plan.tenant, in: environment, edit, by: account)
                .state
        case .editProduct(let edit): _ = try await service.products.update(product, edit, by: account)
        case .publish:
            do {
                plan.state = try await service.products.publish(product, by: account).state
            } catch TenancyRefusal.invalid(let field, let rule, _) {
                plan.warnings.append("\(product) stays a draft: \(field == "product" ? "it" : "'\(field)'") \(rule)")
            }
        case .deprecate(let end, let successor):
            guard plan.state != .draft else { return }
            plan.state = try await service.products.deprecate(product, until: end, successor: successor, by: account)
                .state
        }
    }

    private func refusingFile<Value>(_ body: () async throws -> Value) async throws -> Value {
        do {
            return try await body()
        } catch let refusal as ContractRefusal {
            throw TenancyRefusal.invalid(field: "contract", "\(refusal)", validValue: "")
        } catch let refusal as WorkRefusal where refusal.isPermanent {
            throw TenancyRefusal.invalid(field: "contract", "is too large: \(refusal)", validValue: "")
        }
    }
}
