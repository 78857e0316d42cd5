// SPDX-License-Identifier: Apache-2.0

import Text
import Yams

extension Document {
    /// A number that is no integer of 64 bits becomes the nearest `Double`.
    init(_ json: JSONValue) {
        self =
            switch json {
            case .null: .null
            case .boolean(let value): .bool(value)
            case .number(let text): Int64(text).map { .integer($0) } ?? .number(Double(text) ?? .nan)
            case .string(let text): .text(text)
            case .array(let elements): .list(elements.map { Document($0) })
            case .object(let members): .fields(members.map { Field($0.name, Document($0.value)) })
            }
    }
}

extension JSONValue {
    /// All scalars but null become strings: `JSONFields` takes numbers and booleans in that form too.
    init(yaml node: Node) {
        if let members = node.mapping {
            self = .object(members.map { JSONMember($0.key.string ?? "", JSONValue(yaml: $0.value)) })
        } else if let elements = node.sequence {
            self = .array(elements.map { JSONValue(yaml: $0) })
        } else {
            self = node.null == nil ? .string(node.scalar?.string ?? "") : .null
        }
    }
}
