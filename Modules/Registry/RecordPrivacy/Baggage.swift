// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// The header in which OpenTelemetry passes attributes on: `name=value;property,name=value`, percent-encoded.
enum Baggage {
    static func isHeader(_ name: String) -> Bool { name.utf8.count == 7 && name.lowercased() == "baggage" }

    /// The list without the entries that a mask names, or that give a masked value away.
    static func mask(_ list: SharedBytes, in state: PathState, _ inspection: Inspection) -> SharedBytes {
        guard inspection.budget.spend(steps: list.count, bytes: 4 * list.count) else { return .empty }
        let entries = list.array.split(separator: UInt8(ascii: ","))
        let kept = entries.filter { entry in
            entry.split(separator: UInt8(ascii: ";")).allSatisfy { keeps(pair: $0, in: state, inspection) }
        }
        return kept.count == entries.count ? list : SharedBytes(Array(kept.joined(separator: [UInt8(ascii: ",")])))
    }

    private static func keeps(pair: ArraySlice<UInt8>, in state: PathState, _ inspection: Inspection) -> Bool {
        let sides = pair.split(separator: UInt8(ascii: "="), maxSplits: 1).map { SharedBytes(Array($0)) }.map {
            $0.percentDecoded ?? $0
        }
        guard sides.count == 2 else { return true }
        let next = inspection.plans.matcher.state(below: sides[0].string, from: state, inspection.budget)
        guard case .kept? = try? inspection.inspect(text: .bytes(sides[1]), in: next) else { return false }
        return next != .matched
    }
}
