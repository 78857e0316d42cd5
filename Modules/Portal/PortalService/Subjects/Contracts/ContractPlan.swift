// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import Primitives
internal import SchemaRegistry
package import Tenancy

/// What importing a contract would do, or has done.
package struct ContractPlan: Sendable {
    /// One call of an operation that the portal also offers by itself.
    enum Step: Sendable {
        case createTopic(TopicPlan)
        case editTopic(String, TopicEdit)
        case register(SchemaDefinition, RecordPart, topic: String)
        case editRules(SchemaRulesEdit, RecordPart, topic: String)
        case setObjectives(CompletenessTarget?, FreshnessTarget?, topic: String)
        case createProduct(ProductEdit)
        case editProduct(ProductEdit)
        case publish
        case deprecate(until: Timestamp, successor: String?)
    }

    /// `tenant.name`.
    package let product: String
    package let tenant, environment: String
    /// Nil while the product does not exist.
    package internal(set) var state: Product.State?
    /// A sentence for each change; empty if everything is as the contract says.
    package internal(set) var changes: [String] = []
    /// What loses records, breaks programs or shows people more, and what an import has had to leave undone.
    package internal(set) var warnings: [String] = []
    /// What the portal does not take from the file.
    package internal(set) var notes: [String] = []
    /// Whether the product's readers get a confidential or personal topic, which the caller has to confirm.
    package internal(set) var sharesRestricted = false
    /// The edits of topics that a second person has to approve before any step is made.
    var weakenings: [(topic: String, edit: TopicEdit)] = []
    /// In order, each with the line of the file that asks for it.
    var steps: [(step: Step, line: Int?)] = []
}

extension ContractRefusal {
    /// Runs `body`, and turns what it says against a value into a refusal of a line.
    static func locating<Value>(at line: Int?, _ subject: String, _ body: () async throws -> Value) async throws
        -> Value
    {
        do {
            return try await body()
        } catch TenancyRefusal.invalid(let field, let rule, let validValue) {
            let example = validValue.isEmpty ? "" : " (valid: \(validValue))"
            throw ContractRefusal("\(subject): '\(field)' \(rule)\(example)", at: line)
        } catch TenancyRefusal.conflict(let message) {
            throw ContractRefusal("\(subject): \(message)", at: line)
        }
    }
}
