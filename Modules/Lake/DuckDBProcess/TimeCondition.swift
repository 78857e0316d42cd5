// SPDX-License-Identifier: Apache-2.0
import Primitives
package import Text

/// What a filter demands of `_timestamp`. It may admit more times than the filter does, and never fewer.
indirect enum TimeCondition: Sendable {
    /// A value that never falls while `_timestamp` rises.
    enum Operand: Sendable { case time, localTime, startOfDay }

    case always
    /// In microseconds since 1970.
    case within(Operand, ClosedRange<Int64>)
    case all([TimeCondition]), any([TimeCondition])

    private static let dayMicroseconds: Int64 = 86_400_000_000
    /// More than the time in any zone differs from UTC, also after a cast to a date and back.
    private static let zoneMarginMicroseconds = 2 * dayMicroseconds
    private static let timeTypes: [JSONValue?] = ["TIMESTAMP", "TIMESTAMP WITH TIME ZONE"]

    /// - Parameter isUTC: Whether the query runs in UTC, so that its local times are those of `_timestamp`.
    func admits(_ times: ClosedRange<Int64>, isUTC: Bool) -> Bool {
        let margin = isUTC ? 0 : Self.zoneMarginMicroseconds
        let local = times.lowerBound.clampedMinus(margin)...times.upperBound.clampedPlus(margin)
        func startOfDay(_ time: Int64) -> Int64 {
            time.floorDivided(by: Self.dayMicroseconds).quotient.clampedTimes(Self.dayMicroseconds)
        }
        return switch self {
        case .always: true
        case .within(.time, let range): range.overlaps(times)
        case .within(.localTime, let range): range.overlaps(local)
        case .within(.startOfDay, let range):
            range.overlaps(startOfDay(local.lowerBound)...startOfDay(local.upperBound))
        case .all(let parts): parts.allSatisfy { $0.admits(times, isUTC: isUTC) }
        case .any(let parts): parts.contains { $0.admits(times, isUTC: isUTC) }
        }
    }

    /// Reads a filter that DuckDB has moved into the scan of `_timestamp`.
    static func read(filter: JSONValue) -> Self {
        let parts = filter.list("child_filters").map(read(filter:))
        return switch filter["filter_type"]?.stringValue {
        case "LEGACY_CONSTANT_COMPARISON": comparing(.time, filter["comparison_type"], with: filter["constant"])
        case "LEGACY_CONJUNCTION_AND": .all(parts)
        case "LEGACY_CONJUNCTION_OR" where !parts.isEmpty: .any(parts)
        case "EXPRESSION_FILTER": read(filter["expr"] ?? .null, columns: [.time])
        default: .always
        }
    }

    /// - Parameter columns: Those to which the expression refers by number; nil for one that is no operand.
    static func read(_ expression: JSONValue, columns: [Operand?]) -> Self {
        let parts = expression.list("children")
        guard parts.count >= 2 else { return .always }
        func compare(_ kind: JSONValue?, with other: JSONValue) -> Self {
            guard let operand = operand(parts[0], columns: columns), other["type"] == "VALUE_CONSTANT" else {
                return .always
            }
            return comparing(operand, kind, with: other["value"])
        }
        switch expression["type"]?.stringValue {
        case "CONJUNCTION_AND": return .all(parts.map { read($0, columns: columns) })
        case "CONJUNCTION_OR": return .any(parts.map { read($0, columns: columns) })
        case "COMPARE_IN": return .any(parts.dropFirst().map { compare("COMPARE_EQUAL", with: $0) })
        case "COMPARE_BETWEEN" where parts.count == 3:
            let isAfter = expression["function_data"]?["lower_inclusive"] == false
            let isBefore = expression["function_data"]?["upper_inclusive"] == false
            return .all([
                compare(isAfter ? "COMPARE_GREATERTHAN" : "COMPARE_GREATERTHANOREQUALTO", with: parts[1]),
                compare(isBefore ? "COMPARE_LESSTHAN" : "COMPARE_LESSTHANOREQUALTO", with: parts[2]),
            ])
        default: return compare(expression["type"], with: parts[1])
        }
    }

    static func operand(_ expression: JSONValue, columns: [Operand?]) -> Operand? {
        if expression["type"] == "BOUND_REF", let index = expression.integer("index"), columns.indices.contains(index) {
            return columns[index]
        }
        guard expression["type"] == "OPERATOR_CAST", let child = expression.list("children").first,
            let inner = operand(child, columns: columns)
        else { return nil }
        let type = expression["return_type"]?["id"]
        guard timeTypes.contains(type) else { return type == "DATE" ? .startOfDay : nil }
        return inner == .time ? .localTime : inner
    }

    private static func comparing(_ operand: Operand, _ kind: JSONValue?, with constant: JSONValue?) -> Self {
        let type = constant?["type"]?["id"]
        guard let number = constant?.integer("value"), type == "DATE" || timeTypes.contains(type) else {
            return .always
        }
        let time = Int64(number).clampedTimes(type == "DATE" ? dayMicroseconds : 1)
        return switch kind?.stringValue {
        case "COMPARE_EQUAL": .within(operand, time...time)
        case "COMPARE_GREATERTHAN": .within(operand, time.clampedPlus(1)...Int64.max)
        case "COMPARE_GREATERTHANOREQUALTO": .within(operand, time...Int64.max)
        case "COMPARE_LESSTHAN": .within(operand, Int64.min...time.clampedMinus(1))
        case "COMPARE_LESSTHANOREQUALTO": .within(operand, Int64.min...time)
        default: .always
        }
    }
}

// The nodes of DuckDB's trees and plans.
extension JSONValue {
    package func list(_ name: String) -> [JSONValue] {
        if case .array(let elements)? = self[name] { elements } else { [] }
    }
    package func integer(_ name: String) -> Int? { if case .number(let text)? = self[name] { Int(text) } else { nil } }
    package func string(_ name: String) -> String { self[name]?.stringValue ?? "" }

    /// The name of the function that a node of a plan calls.
    package var functionName: String { SyntaxTree.function(of: self) }

    /// The value of an expression that is a constant.
    package var constant: JSONValue? { self["type"] == "VALUE_CONSTANT" ? self["value"]?["value"] : nil }
}
