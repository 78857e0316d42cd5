// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry

/// A schema by which keys or values were read, and to which the topic's own subject does not lead, as on a mirror or
/// under `RecordNameStrategy`.
package struct UsedSchema: Hashable, Sendable {
    /// Of one table, each of whose snapshots lists them.
    static let countMax = 1_000

    let tag: SchemaTag
    let part: RecordPart
}

extension UsedSchema: LosslessStringConvertible {
    package init?(_ text: String) {
        let words = text.split(separator: ":").map(String.init)
        guard words.count == 2, let part = RecordPart(rawValue: words[0]),
            let tag = SchemaGUID(words[1]).map(SchemaTag.guid) ?? Int32(words[1]).map({ .id(SchemaID($0)) })
        else { return nil }
        self.init(tag: tag, part: part)
    }

    /// `value:17`, or a GUID in place of the id.
    package var description: String {
        switch tag {
        case .id(let id): "\(part.rawValue):\(id.rawValue)"
        case .guid(let guid): "\(part.rawValue):\(guid)"
        }
    }
}
