// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import Primitives
internal import SchemaRegistry
package import Tenancy

/// What importing a contract would do, or has done.
package struct ContractPlan: Sendable {
    /// One call of an operation that the portal also offers by itself.
    enum Action: Sendable {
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

    /// The order of the steps. What can still fail comes before what cannot be taken back.
    enum Phase: Comparable, Sendable {
        /// New topics with their schemas and objectives. No reader depends on them yet.
        case creation
        /// Masks, before any schema or reader that needs them. Only a second person may take them back.
        case protection
        case schemas, storage
        /// What changes only the portal's rows, and so was rehearsed in full.
        case rows
        case product
    }

    struct Step: Sendable {
        var action: Action
        var phase: Phase
        /// The line of the file that asks for it.
        var line: Int?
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
    /// Those of the warnings that only the import itself has found.
    package internal(set) var surprises: [String] = []
    /// A product whose terms list a step that the import has only proposed.
    package internal(set) var proposedFor: String?
    /// What the portal does not take from the file.
    package internal(set) var notes: [String] = []
    /// Whether the product's readers get a confidential or personal topic, which the caller has to confirm.
    package internal(set) var sharesRestricted = false
    /// The edits of topics that a second person has to approve before any step is made.
    var weakenings: [(topic: String, edit: TopicEdit)] = []
    /// Those of the warnings that are about a topic's records or their protection.
    var risks: [String] = []
    private(set) var steps: [Step] = []

    /// What the importer agrees to.
    var commitments: [String] {
        changes + risks + (sharesRestricted ? ["Share confidential or personal data with the product’s readers."] : [])
    }

    mutating func add(_ action: Action, in phase: Phase, at line: Int?) {
        steps.insert(Step(action: action, phase: phase, line: line), at: steps.count { $0.phase <= phase })
    }
}

extension ContractPlan.Action {
    /// Nil for a step of the product.
    var topic: String? {
        switch self {
        case .createTopic(let plan): plan.name
        case .editTopic(let topic, _), .register(_, _, let topic), .editRules(_, _, let topic),
            .setObjectives(_, _, let topic):
            topic
        case .createProduct, .editProduct, .publish, .deprecate: nil
        }
    }

    /// What the step is about, in a sentence.
    var matter: String {
        switch self {
        case .createTopic(let plan): "the topic \(plan.name)"
        case .editTopic(let topic, let edit) where edit.description != nil: "the description of \(topic)"
        case .editTopic(let topic, let edit):
            "the \(edit.classification == nil && edit.maskedFields == nil ? "settings" : "protection") of \(topic)"
        case .register(_, let part, let topic): "the \(part) schema of \(topic)"
        case .editRules(_, let part, let topic): "the rules for the \(part)s of \(topic)"
        case .setObjectives(_, _, let topic): "the objectives of \(topic)"
        case .createProduct, .editProduct: "the product’s details"
        case .publish: "the publication"
        case .deprecate: "the deprecation"
        }
    }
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
        } catch TenancyRefusal.conflict(_, let message) {
            throw ContractRefusal("\(subject): \(message)", at: line)
        }
    }
}
