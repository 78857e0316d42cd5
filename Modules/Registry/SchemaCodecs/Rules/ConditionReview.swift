// SPDX-License-Identifier: Apache-2.0

/// Finds, without a record, why a broker could not decide a condition.
struct ConditionReview {
    /// The names that lead from `message` to a value; nil for a value that is computed.
    private typealias Path = [String]?

    private let places: [SchemaOutline.Place]?
    private let format: SchemaFormat
    private let metadataTags: MetadataTags
    private var budget = CELBudget(steps: EncryptionRules.stepCountMax)

    init(of schema: ParsedSchema, _ metadataTags: MetadataTags) {
        places = SchemaOutline(of: schema).places
        format = schema.format
        self.metadataTags = metadataTags
    }

    /// A clause that continues "because"; nil if brokers can decide the condition.
    mutating func obstacle(to condition: Condition) -> String? {
        var variables: [String: Path] = ["message": [], "now": nil]
        if condition.isForFields {
            for name in ["tags", "typeName", "fullName", "name", "value"] { variables.updateValue(nil, forKey: name) }
        }
        var reading = Reading()
        for part in [condition.expression.guardian, condition.expression.body] {
            if let part { _ = reading.path(of: part, variables) }
        }
        if let obstacle = reading.obstacle { return obstacle }
        let tooLarge = "the schema has too many fields to find those that it reads"
        guard let places else { return condition.hiddenTags.isEmpty ? nil : tooLarge }
        do {
            for place in places where place.isOpaque || !condition.hiddenTags.isEmpty {
                try budget.spend(1 + reading.paths.count)
                let tags = try metadataTags.tags(of: place.fullName, budget: &budget).union(place.tags)
                let isHidden = !tags.isDisjoint(with: condition.hiddenTags)
                guard isHidden || place.isOpaque,
                    reading.paths.contains(where: { place.isRead(at: $0, fromAnyRecord: condition.isForFields) })
                        || needsValue(of: place, tagged: tags, condition)
                else { continue }
                let state = isHidden ? "serializers encrypt or transform" : "has a type that only clients can read"
                return "it reads '\(place.path.joined(separator: "."))', which \(state)"
            }
            return nil
        } catch {
            return tooLarge
        }
    }

    /// Whether a `CEL_FIELD` condition applies to the field, and depends on its value.
    private mutating func needsValue(of place: SchemaOutline.Place, tagged tags: Set<String>, _ condition: Condition)
        -> Bool
    {
        // Such a condition skips the messages of Protobuf.
        guard condition.isForFields, condition.expression.uses("value"), !place.isOpaque || format == .avro,
            condition.rule.tags.isEmpty || !condition.rule.tags.isDisjoint(with: tags)
        else { return false }
        let typeNames =
            place.holdsText
            ? ["BYTES"] + (place.isOpaque ? [] : ["STRING"]) : ["INT", "LONG", "FLOAT", "DOUBLE", "BOOLEAN"]
        var evaluator = CELEvaluator(budget: budget)
        defer { budget = evaluator.budget }
        return typeNames.contains { typeName in
            evaluator.variables = [
                ("tags", .list(tags.sorted().map(CELValue.string))), ("typeName", .string(typeName)),
                ("fullName", .string(place.fullName)), ("name", .string(place.steps.last?.last ?? "")),
            ]
            do throws(CELFault) {
                if let guardian = condition.expression.guardian, case .bool(false) = try evaluator.evaluate(guardian) {
                    return false
                }
                _ = try evaluator.evaluate(condition.expression.body)
                return false
            } catch {
                return error == .undecided
            }
        }
    }

    /// Collects the fields that an expression reads, and the first feature in it that only clients have.
    private struct Reading {
        var paths: Set<[String]> = []
        var obstacle: String?

        mutating func path(of expression: CELExpression, _ variables: [String: Path]) -> Path {
            let operands = expression.operands
            if case .comprehension(let macro, let variable) = expression.operation {
                // The elements of a list have the path of the list.
                var inner = variables
                let list = path(of: operands[0], variables)
                inner.updateValue(list, forKey: variable)
                for operand in operands.dropFirst() { _ = path(of: operand, inner) }
                return macro == .filter ? list : nil
            }
            let inner = operands.map { path(of: $0, variables) }
            switch expression.operation {
            case .variable(let name):
                if let known = variables[name] { return known }
                if !CELEvaluator.typeNames.contains(name) { note("they do not know the name '\(name.prefix(100))'") }
            case .select(let name), .has(let name): return read(name, of: inner[0])
            case .operator(.index):
                switch Self.constant(operands[1]) {
                case .string(let name)?: return read(name, of: inner[0])
                case .int(..<0)?: note("it has a negative index")
                default: return inner[0]
                }
            case .call(let function):
                // An argument such as a time zone's name makes the call undecided for every value.
                guard operands.count == 2, let argument = Self.constant(operands[1]) else { break }
                var budget = CELBudget(steps: Self.constantStepCountMax)
                do { _ = try function.call([.timestamp(0), argument], &budget) } catch {
                    if error == .undecided { note("only clients know the argument of '\(function.rawValue)'") }
                }
            case .unsupported: note("it has a function, a pattern or a syntax that only clients know")
            default: break
            }
            return nil
        }

        private static let constantStepCountMax = 100

        private static func constant(_ expression: CELExpression) -> CELValue? {
            var evaluator = CELEvaluator(budget: CELBudget(steps: constantStepCountMax))
            return try? evaluator.evaluate(expression)
        }

        private mutating func read(_ name: String, of record: Path) -> Path {
            guard let record else { return nil }
            paths.insert(record + [name])
            return record + [name]
        }

        private mutating func note(_ clause: String) { obstacle = obstacle ?? clause }
    }
}

extension SchemaOutline.Place {
    /// - Parameter fromAnyRecord: Whether the path may begin at a nested record.
    fileprivate func isRead(at path: [String], fromAnyRecord: Bool) -> Bool {
        fromAnyRecord ? steps.suffix(path.count).elementsEqual(path) { $0.contains($1) } : isAt(path)
    }
}
