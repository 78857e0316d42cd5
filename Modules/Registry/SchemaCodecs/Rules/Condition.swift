// SPDX-License-Identifier: Apache-2.0

internal import Text

/// One rule that a broker checks.
struct Condition: Sendable {
    let rule: Rule
    let isForFields: Bool
    /// The tags of the fields that clients change after they have checked this condition.
    let hiddenTags: Set<String>
    let expression: RuleExpression
    private let needsTags: Bool
    /// Whether a record passes that lacks a field which the condition reads.
    var excusesMissingFields = false

    /// The conditions of a definition that can be judged on stored bytes.
    static func all(in definition: SchemaDefinition) throws(ParseError) -> [Condition] {
        let ruleSet = definition.ruleSet
        // An encoding rule turns the whole payload into bytes that only clients can read.
        guard ruleSet.isEnabledAtBrokers,
            !ruleSet.encodingRules.contains(where: { $0.runsOnWrite && $0.kind == .transform })
        else { return [] }
        var conditions: [Condition] = []
        var hiddenTags: Set<String> = []
        let budget = WorkBudget()
        // The stored bytes are the result of the last transform, so the walk goes backwards from there.
        for rule in ruleSet.domainRules.reversed() where rule.runsOnWrite {
            if rule.kind == .transform {
                guard rule.changesTaggedFieldsOnly else { break }
                hiddenTags.formUnion(rule.tags)
            } else if rule.isCEL, rule.bindsBrokers {
                try budget.require(steps: hiddenTags.count, bytes: 32 * hiddenTags.count)
                conditions.append(Condition(rule, try RuleExpression(rule, budget), hiding: hiddenTags))
            }
        }
        return conditions.reversed()
    }

    private init(_ rule: Rule, _ expression: RuleExpression, hiding hiddenTags: Set<String>) {
        self.rule = rule
        self.expression = expression
        self.hiddenTags = hiddenTags
        isForFields = rule.hasType("CEL_FIELD")
        needsTags = !rule.tags.isEmpty || expression.uses("tags")
    }

    /// Why `input` breaks the condition; nil when it does not.
    func failure(in input: RuleInput, now: CELValue, by evaluator: inout CELEvaluator) -> String? {
        var current: RuleInput.Field?
        do throws(CELFault) {
            guard isForFields else {
                // Clients run no rule on null, and Java clients none on a list.
                if ["null_type", "list"].contains(input.message.typeName) { return nil }
                evaluator.variables = [("now", now), ("message", input.message)]
                return try expression.holds(by: &evaluator) ? nil : sentence(for: nil)
            }
            for field in input.fields {
                current = field
                guard try holds(for: field, input.metadataTags, now: now, by: &evaluator) else {
                    return sentence(for: nil, field: field)
                }
            }
            return nil
        } catch {
            return excusesMissingFields && error == .missingField ? nil : sentence(for: error, field: current)
        }
    }

    private func holds(
        for field: RuleInput.Field, _ metadataTags: MetadataTags, now: CELValue, by evaluator: inout CELEvaluator
    ) throws(CELFault) -> Bool {
        let declaration = field.declaration
        try evaluator.budget.spend(1 + declaration.inlineTags.count)
        var tags: Set<String> = []
        if needsTags {
            tags = try metadataTags.tags(of: declaration.fullName, budget: &evaluator.budget)
            tags.formUnion(declaration.inlineTags)
            guard rule.tags.isEmpty || !rule.tags.isDisjoint(with: tags) else { return true }
        }
        evaluator.variables = [
            ("now", now), ("message", field.message), ("tags", .list(tags.sorted().map(CELValue.string))),
            ("typeName", .string(field.typeName)), ("fullName", .string(declaration.fullName)),
            ("name", .string(declaration.name)), ("value", field.value),
        ]
        return try expression.holds(by: &evaluator)
    }

    /// - Parameter fault: nil when the condition is false.
    func sentence(for fault: CELFault?, field: RuleInput.Field? = nil) -> String {
        let subject = field.map { "The field '\($0.declaration.fullName.prefix(200))'" } ?? "The record"
        let reason =
            switch fault {
            case .failed(let reason): reason
            case .budgetExhausted: "checking the rules takes more steps than the broker allows"
            case .undecided, nil:
                (rule.expression ?? "").prefix(1_000).split(whereSeparator: \.isWhitespace).joined(separator: " ")
            }
        return "\(subject) breaks the rule '\(rule.name)' (\(reason.prefix(200))\(reason.count > 200 ? "…" : ""))."
    }
}

extension RuleSet {
    /// The conditions that brokers have to enforce, whether or not they can decide them.
    package var bindingConditions: [Rule] {
        isEnabledAtBrokers ? (domainRules + encodingRules).filter(\.bindsBrokers) : []
    }

    fileprivate var isEnabledAtBrokers: Bool { [nil, "ALL", "SERVER"].contains(enableAt) }
}

extension Rule {
    /// With the value `CLIENT`, it leaves one condition to the serializers, as `enableAt` does for a whole rule set.
    static let placeParameter = "myelin.enable.at"

    package var runsOnWrite: Bool { !isDisabled && (mode == .write || mode == .writeRead) }

    /// Any other transform may change every part of a record.
    fileprivate var changesTaggedFieldsOnly: Bool { !tags.isEmpty && (hasType("CEL_FIELD") || hasType("ENCRYPT")) }

    fileprivate var bindsBrokers: Bool {
        kind == .condition && runsOnWrite && stopsWriteOnFailure && params[Self.placeParameter] != "CLIENT"
    }

    /// `DLQ` fails the write too. `NONE` does not, and an action of the client's own may not.
    private var stopsWriteOnFailure: Bool {
        ["", "ERROR", "DLQ"].contains((onFailure ?? "").prefix { $0 != "," }.filter { $0 != " " }.uppercased())
    }
}
