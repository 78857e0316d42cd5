// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Text

/// One rule that a record breaks.
public struct RuleViolation: Hashable, Sendable, CustomStringConvertible {
    /// The name of the rule.
    public var rule: String
    /// A sentence for the producer that names the rule. It quotes no value of the record.
    public var message: String

    public var description: String { message }
}

/// The conditions of a schema's rule set that a broker can check on the bytes of a record.
///
/// A record that a client's own check accepted is not refused: where clients differ, or where the broker cannot know
/// what the client saw, the record passes.
/// - SeeAlso: docs/guides/schemas.md
public struct Contract: Sendable {
    private let schema: ParsedSchema
    private let metadataTags: MetadataTags
    private let conditions: [Condition]
    private let hasFieldConditions: Bool

    /// - Throws: when a condition that the broker has to check is not valid CEL.
    public init(_ schema: ParsedSchema, _ definition: SchemaDefinition) throws(ParseError) {
        try self.init(schema, try Condition.all(in: definition), definition.metadata)
    }

    /// The conditions that a later version of the subject has added, for records that were written with `definition`.
    /// Such a record passes a condition that reads a field which it lacks.
    package init(
        _ schema: ParsedSchema, _ definition: SchemaDefinition, addedBy later: SchemaDefinition,
        _ laterSchema: ParsedSchema
    ) throws(ParseError) {
        let own = Set(try Condition.all(in: definition).map(\.rule))
        var combined = definition
        combined.ruleSet.enableAt = nil
        combined.ruleSet.domainRules =
            try Condition.all(in: later).map(\.rule).filter { !own.contains($0) }
            + definition.ruleSet.domainRules.filter { $0.kind == .transform }
        // The earlier schema may lack the tags by which a condition chooses its fields.
        combined.metadata.tags.merge(later.metadata.tags) { $0.union($1) }
        for place in SchemaOutline(of: laterSchema).places ?? [] where !place.tags.isEmpty {
            combined.metadata.tags[place.fullName, default: []].formUnion(place.tags)
        }
        var conditions = try Condition.all(in: combined)
        for index in conditions.indices { conditions[index].excusesMissingFields = true }
        try self.init(schema, conditions, combined.metadata)
    }

    private init(_ schema: ParsedSchema, _ conditions: [Condition], _ metadata: SchemaMetadata) throws(ParseError) {
        self.schema = schema
        self.conditions = conditions
        metadataTags = try MetadataTags(conditions.isEmpty ? SchemaMetadata() : metadata)
        hasFieldConditions = conditions.contains(where: \.isForFields)
    }

    /// Whether every record passes.
    public var isEmpty: Bool { conditions.isEmpty }

    /// The conditions that a record breaks, in the order of the rule set.
    ///
    /// - Parameters:
    ///   - payload: The bytes after the schema's id and the message indexes.
    ///   - indexes: Which Protobuf message the payload is. Other formats ignore it.
    ///   - time: The value of `now`. Without a time, a record passes whatever depends on `now`.
    /// - Complexity: O(payload), because all conditions share one budget of steps.
    public func violations(
        in payload: SharedBytes, message indexes: [Int], at time: Timestamp = .none
    ) -> [RuleViolation] {
        var check = RecordCheck(
            contract: self, payload: payload, indexes: indexes,
            now: time == .none ? .unknown : CELTime.known(Int128(time.rawValue) * 1_000_000),
            budget: CELBudget(steps: Self.stepCountMax(byteCount: payload.count)))
        var violations: [RuleViolation] = []
        for condition in conditions where check.budget.steps > 0 {
            guard let message = check.failure(of: condition) else { continue }
            violations.append(RuleViolation(rule: condition.rule.name, message: message))
        }
        return violations
    }

    /// Grows with the record, so that small records cannot keep an event loop busy. The cap is that of JSON Schema.
    private static func stepCountMax(byteCount: Int) -> Int {
        min(100_000 + 500 * byteCount, JSONSchemaValidation.stepCountMax)
    }

    /// The state of checking one record.
    private struct RecordCheck {
        let contract: Contract
        let payload: SharedBytes
        let indexes: [Int]
        let now: CELValue
        var budget: CELBudget
        /// Conditions with the same options share one reading of the record.
        var inputs: [RuleInput] = []

        /// Why the record breaks `condition` in every dialect of the clients; nil when it passes in one.
        mutating func failure(of condition: Condition) -> String? {
            var first: String?
            for convertsValues in [true, false] {
                let options = RuleInput.Options(convertsValues: convertsValues, hiddenTags: condition.hiddenTags)
                for matchesWholeText in [false, true] {
                    let failure = failure(of: condition, options, matchesWholeText: matchesWholeText)
                    guard let failure else { return nil }
                    first = first ?? failure
                }
            }
            return first
        }

        private mutating func failure(
            of condition: Condition, _ options: RuleInput.Options, matchesWholeText: Bool
        ) -> String? {
            do {
                let input = try input(options)
                var evaluator = CELEvaluator(budget: budget, matchesWholeText: matchesWholeText)
                defer { budget = evaluator.budget }
                return condition.failure(in: input, now: now, by: &evaluator)
            } catch {
                return condition.sentence(for: error)
            }
        }

        private mutating func input(_ options: RuleInput.Options) throws(CELFault) -> RuleInput {
            if let input = inputs.first(where: { $0.options == options }) { return input }
            try budget.spend(1 + payload.count / 4)
            var input = RuleInput(
                options: options, needsFields: contract.hasFieldConditions, metadataTags: contract.metadataTags,
                budget: budget)
            defer { budget = input.budget }
            switch contract.schema {
            case .avro(let schema): try schema.read(payload, into: &input)
            case .json(let schema): try schema.read(payload, into: &input)
            case .protobuf(let schema): try schema.read(payload, message: indexes, into: &input)
            }
            inputs.append(input)
            return input
        }
    }
}

extension CELTime {
    /// A timestamp of a record. One outside of the years 1 to 9999 is unknown, because clients differ on it.
    static func known(_ time: Int128) -> CELValue { (try? timestamp(time)) ?? .unknown }
}
