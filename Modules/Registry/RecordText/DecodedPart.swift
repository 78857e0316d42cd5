// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import SchemaRegistry
package import Text

/// A key or a value as its schema reads it.
package struct DecodedPart: Sendable {
    /// Nil if the part names no schema of the registry.
    let tag: SchemaTag?
    let format: SchemaFormat
    package let json: JSONValue
    /// The dotted paths of the fields that have ciphertext.
    var encryptedNames: [String] = []

    package var bytes: SharedBytes { SharedBytes(json.text) }

    /// - Parameter part: `key` or `value`.
    func fields(of part: String) -> [JSONMember] {
        let (id, guid): (JSONValue, JSONValue) =
            switch tag {
            case .id(let id): (JSONValue(id.rawValue), .null)
            case .guid(let guid): (.null, .string("\(guid)"))
            case nil: (.null, .null)
            }
        return [
            .init("\(part)Schema", ["id": id, "guid": guid, "type": .string(format.rawValue)]),
            .init("\(part)Decoded", json),
        ]
            + (encryptedNames.isEmpty
                ? [] : [.init("\(part)EncryptedFields", .array(encryptedNames.map(JSONValue.string)))])
    }
}
