// SPDX-License-Identifier: Apache-2.0

/// Computes the values of expressions within a budget of steps.
struct CELEvaluator {
    static let typeNames: Set = [
        "bool", "bytes", "double", "int", "list", "map", "null_type", "string", "type", "uint",
    ]

    /// A later variable hides an earlier one with the same name.
    var variables: [(name: String, value: CELValue)] = []
    var budget: CELBudget
    /// Whether `matches` needs the whole text to match, as in Java clients. By the language's definition a part does.
    var matchesWholeText = false

    /// The value of `expression`, which is never `unknown` itself but may be a list or map that holds unknown values.
    mutating func evaluate(_ expression: CELExpression) throws(CELFault) -> CELValue {
        try budget.spend(1)
        let operands = expression.operands
        switch expression.operation {
        case .constant(let value): return value
        case .variable(let name): return try variable(name)
        case .select(let name): return try CELOperator.index.apply(evaluate(operands[0]), .string(name), &budget)
        case .has(let name): return .bool(try has(name, in: operands[0]))
        case .list: return .list(try evaluate(each: operands))
        case .map: return try map(of: evaluate(each: operands))
        case .and, .or:
            let decisive = if case .or = expression.operation { true } else { false }
            return try combine(operands, decisive: decisive) { evaluator, operand throws(CELFault) in
                try evaluator.test(operand)
            }
        case .conditional: return try evaluate(operands[test(operands[0]) ? 1 : 2])
        case .operator(let binary): return try binary.apply(evaluate(operands[0]), evaluate(operands[1]), &budget)
        case .call(let function): return try function.call(evaluate(each: operands), &budget)
        case .matches(let pattern): return .bool(try matches(evaluate(each: operands), compiled: pattern))
        case .comprehension(let macro, let variable): return try expand(macro, variable: variable, operands)
        case .unsupported: throw .undecided
        }
    }

    private mutating func evaluate(each expressions: [CELExpression]) throws(CELFault) -> [CELValue] {
        var values: [CELValue] = []
        values.reserveCapacity(expressions.count)
        for expression in expressions { values.append(try evaluate(expression)) }
        return values
    }

    private mutating func test(_ condition: CELExpression) throws(CELFault) -> Bool {
        let value = try evaluate(condition)
        guard case .bool(let result) = value else {
            throw .failed("a condition is of type \(value.typeName), not bool")
        }
        return result
    }

    private mutating func variable(_ name: String) throws(CELFault) -> CELValue {
        try budget.spend(name.utf8.count / 16)
        if let variable = variables.last(where: { $0.name == name }) { return try variable.value.known() }
        // Clients know more names, such as the constants of Protobuf enums.
        guard Self.typeNames.contains(name) else { throw .undecided }
        return .type(name)
    }

    private mutating func has(_ name: String, in operand: CELExpression) throws(CELFault) -> Bool {
        let value = try evaluate(operand)
        guard case .map(let map) = value else { throw .noOverload("has", [value]) }
        try budget.spend(name.utf8.count / 4)
        return try map[.string(name)]?.known() != nil
    }

    private mutating func map(of parts: [CELValue]) throws(CELFault) -> CELValue {
        var map = CELMap()
        for place in stride(from: 0, to: parts.count, by: 2) {
            let key = parts[place]
            try budget.spend(key.textCost)
            switch key {
            case .bool, .int, .uint, .string: map.set(parts[place + 1], for: key)
            default: throw .failed("a value of type \(key.typeName) cannot be the key of a map")
            }
        }
        guard map.keys.count * 2 == parts.count else { throw .failed("a map has the same key twice") }
        return .map(map)
    }

    private mutating func matches(_ operands: [CELValue], compiled: CELPattern?) throws(CELFault) -> Bool {
        guard case .string(let text) = operands[0], case .string(let source) = operands[1] else {
            throw .noOverload("matches", operands)
        }
        let pattern = if let compiled { compiled } else { try CELPattern(source, budget: &budget) }
        return try pattern.matches(text, wholly: matchesWholeText, budget: &budget)
    }

    /// The logic of `&&`, `||`, `all` and `exists`: one decisive operand settles the result even if others fail.
    private mutating func combine<Operand>(
        _ operands: [Operand], decisive: Bool, test: (inout CELEvaluator, Operand) throws(CELFault) -> Bool
    ) throws(CELFault) -> CELValue {
        var fault: CELFault?
        for operand in operands {
            do {
                if try test(&self, operand) == decisive { return .bool(decisive) }
            } catch {
                // An error costs about ten operations, mostly for its message.
                try budget.spend(10)
                // An undecided operand may be the decisive one, so it outweighs an error.
                if fault == nil || error == .undecided { fault = error }
            }
        }
        if let fault { throw fault }
        return .bool(!decisive)
    }

    private mutating func expand(
        _ macro: CELExpression.Macro, variable: String, _ operands: [CELExpression]
    ) throws(CELFault) -> CELValue {
        let elements: [CELValue]
        switch try evaluate(operands[0]) {
        case .list(let list): elements = list
        case .map(let map): elements = map.keys
        case let other: throw .noOverload(macro.rawValue, [other])
        }
        let slot = variables.count
        variables.append((variable, .null))
        defer { variables.removeLast() }
        if macro == .all || macro == .exists {
            return try combine(elements, decisive: macro == .exists) { evaluator, element throws(CELFault) in
                evaluator.variables[slot].value = element
                return try evaluator.test(operands[1])
            }
        }
        let hasFilter = macro != .map || operands.count == 3
        var results: [CELValue] = []
        for element in elements {
            variables[slot].value = element
            if hasFilter, try !test(operands[1]) { continue }
            results.append(macro == .map ? try evaluate(operands[operands.count - 1]) : element)
        }
        return macro == .existsOne ? .bool(results.count == 1) : .list(results)
    }
}

extension CELFault {
    static func noOverload(_ name: String, _ arguments: [CELValue]) -> CELFault {
        .failed("'\(name)' is not defined for (\(arguments.prefix(5).map(\.typeName).joined(separator: ", ")))")
    }
}
