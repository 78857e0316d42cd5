// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text
internal import Transport

extension RecordQuery {
    /// - Parameter text: Gives a parameter by its name; nil if it is absent or empty.
    init(reading text: (String) -> String?) throws {
        self.init()
        (key, contains, field, header) = (text("key"), text("contains"), text("field"), text("header"))
        (after, cursor) = (text("after"), text("cursor"))
        from = try text("from").map { try TypedTime(bound: $0, field: "from", at: .now).start }
        to = try text("to").map { try TypedTime(bound: $0, field: "to", at: .now).last }
        partition = try text("partition").map { try Self.number($0, "partition") }
        offset = try text("offset").map { try Self.number($0, "offset") }
        order = try text("order").map {
            guard let order = RecordOrder(rawValue: $0.lowercased()) else {
                throw TenancyRefusal.invalid(field: "order", "has to be newest or oldest", validValue: "newest")
            }
            return order
        }
    }

    /// Reads the query of an address. As in a form, a plus sign stands for a space.
    init(query: String?) throws {
        var values: [String: String] = [:]
        for pair in (query ?? "").split(separator: "&").map({ $0.split(separator: "=", maxSplits: 1) })
        where pair.count == 2 {
            let text = pair[1].replacing("+", with: " ")
            values[String(pair[0])] = String(text).percentDecoded ?? String(text)
        }
        try self.init { values[$0] }
    }

    /// A partition or an offset, perhaps with separators of thousands.
    static func number<Number: FixedWidthInteger>(_ text: String, _ field: String) throws -> Number {
        guard let number = Words.number(text, digitCount: 0, unit: " ").flatMap(Number.init(exactly:)) else {
            throw TenancyRefusal.invalid(field: field, "has to be a whole number, 0 or more", validValue: "")
        }
        return number
    }
}
