// SPDX-License-Identifier: Apache-2.0

import Text
import Yams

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
