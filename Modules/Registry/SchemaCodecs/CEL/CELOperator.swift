// SPDX-License-Identifier: Apache-2.0

/// The binary operators that evaluate both operands.
enum CELOperator: String, Sendable {
    case equal = "=="
    case unequal = "!="
    case less = "<"
    case lessOrEqual = "<="
    case greater = ">"
    case greaterOrEqual = ">="
    case contained = "in"
    case index = "[]"
    case add = "+"
    case subtract = "-"
    case multiply = "*"
    case divide = "/"
    case remainder = "%"

    func apply(_ left: CELValue, _ right: CELValue, _ budget: inout CELBudget) throws(CELFault) -> CELValue {
        try budget.spend(left.textCost + right.textCost)
        let result: CELValue? =
            switch self {
            case .equal, .unequal: .bool(try left.equals(right, budget: &budget) == (self == .equal))
            case .less, .lessOrEqual, .greater, .greaterOrEqual: left.order(relativeTo: right).map { .bool(holds($0)) }
            case .contained: try Self.search(right, for: left, &budget)
            case .index: try Self.element(of: left, at: right)?.known()
            case .add, .subtract, .multiply, .divide, .remainder: try calculate(left, right, &budget)
            }
        guard let result else { throw .noOverload(rawValue, [left, right]) }
        return result
    }

    private func holds(_ order: CELValue.Order) -> Bool {
        switch order {
        case .ascending: self == .less || self == .lessOrEqual
        case .same: self == .lessOrEqual || self == .greaterOrEqual
        case .descending: self == .greater || self == .greaterOrEqual
        case .unordered: false
        }
    }

    private static func search(
        _ container: CELValue, for wanted: CELValue, _ budget: inout CELBudget
    ) throws(CELFault) -> CELValue? {
        switch container {
        case .map(let map): return .bool(try map[wanted]?.known() != nil)
        case .list(let elements):
            for element in elements where try element.equals(wanted, budget: &budget) { return .bool(true) }
            return .bool(false)
        default: return nil
        }
    }

    private static func element(of container: CELValue, at key: CELValue) throws(CELFault) -> CELValue? {
        switch container {
        case .list(let elements):
            guard let index = key.integer else { return nil }
            // The language calls a negative index an error, but the Python client counts from the end.
            guard index >= 0 else { throw .undecided }
            guard let element = elements[safe: Int(clamping: index)] else {
                throw .failed("an index is outside of its list")
            }
            return element
        case .map(let map):
            if let value = map[key] { return value }
            if case .string(let name) = key, let value = map.defaultValue?(name) { return value }
            throw .missingField
        case .null: throw .failed("a field or element of null was requested")
        default: return nil
        }
    }

    // MARK: Arithmetic

    private func calculate(
        _ left: CELValue, _ right: CELValue, _ budget: inout CELBudget
    ) throws(CELFault) -> CELValue? {
        switch (left, right) {
        case (.int(let left), .int(let right)): return .int(try calculate(left, right))
        case (.uint(let left), .uint(let right)): return .uint(try calculate(left, right))
        case (.double(let left), .double(let right)): return calculate(left, right).map(CELValue.double)
        case (.string(let left), .string(let right)) where self == .add: return .string(left + right)
        case (.bytes(let left), .bytes(let right)) where self == .add: return .bytes(left + right)
        case (.list(let left), .list(let right)) where self == .add:
            try budget.spend(left.count + right.count)
            return .list(left + right)
        case (.timestamp(let left), .duration(let right)) where self == .add || self == .subtract:
            return try CELTime.timestamp(calculate(left, right))
        case (.duration(let left), .timestamp(let right)) where self == .add: return try CELTime.timestamp(left + right)
        case (.timestamp(let left), .timestamp(let right)) where self == .subtract:
            return try CELTime.duration(left - right)
        case (.duration(let left), .duration(let right)) where self == .add || self == .subtract:
            return try CELTime.duration(calculate(left, right))
        default: return nil
        }
    }

    private func calculate<Integer: FixedWidthInteger>(_ left: Integer, _ right: Integer) throws(CELFault) -> Integer {
        if right == 0, self == .divide || self == .remainder { throw .failed("a number is divided by zero") }
        let (result, isOverflow) =
            switch self {
            case .add: left.addingReportingOverflow(right)
            case .subtract: left.subtractingReportingOverflow(right)
            case .multiply: left.multipliedReportingOverflow(by: right)
            case .divide: left.dividedReportingOverflow(by: right)
            default: left.remainderReportingOverflow(dividingBy: right)
            }
        guard !isOverflow else { throw .overflow }
        return result
    }

    private func calculate(_ left: Double, _ right: Double) -> Double? {
        switch self {
        case .add: left + right
        case .subtract: left - right
        case .multiply: left * right
        case .divide: left / right
        default: nil
        }
    }
}
