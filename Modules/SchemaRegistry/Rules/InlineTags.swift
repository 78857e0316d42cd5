// SPDX-License-Identifier: Apache-2.0

// Avro and JSON Schema keep tags in a member `confluent:tags`; Protobuf keeps them in an option.

extension JSONMember {
    static let tagsName = "confluent:tags"
}

extension [JSONMember] {
    var inlineTags: [String] {
        guard case .array(let tags)? = JSONValue.object(self)[JSONMember.tagsName] else { return [] }
        return tags.compactMap(\.stringValue)
    }
}

extension ProtoOption {
    static let fieldMeta = "confluent.field_meta"
    static let messageMeta = "confluent.message_meta"

    /// What follows the extension `meta` in the option's name, such as `.tags`; nil for any other option.
    func path(within meta: String) -> Substring? {
        ["(\(meta))", "(.\(meta))"].first(where: name.hasPrefix).map { name.dropFirst($0.count) }
    }
}

extension [ProtoOption] {
    /// Reads both `(meta) = { tags: ["A"] }` and `(meta).tags = "A"`.
    func inlineTags(in meta: String) -> [String] {
        let constants = flatMap { option -> [ProtoConstant] in
            switch (option.path(within: meta), option.value) {
            case (".tags", let tags): tags.elements
            case ("", .record(let members)): members.filter { $0.name == "tags" }.flatMap(\.value.elements)
            default: []
            }
        }
        return constants.compactMap {
            if case .string(let tag) = $0 { String(decoding: tag, as: UTF8.self) } else { nil }
        }
    }
}
