// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import RecordBatch
internal import RecordPrivacy
package import SchemaRegistry

/// A schema by which keys or values were read, and to which the topic's own subject does not lead, as on a mirror or
/// under `RecordNameStrategy`.
package struct UsedSchema: Hashable, Sendable {
    /// Of one table, each of whose snapshots lists them. With as many, a topic's masks hide all fields, because nothing
    /// would tell of an alias beside a further schema.
    package static let countMax = 1_000

    let tag: SchemaTag
    let part: RecordPart

    /// Those that a record seems to name, under whichever subject.
    package static func all(namedBy record: Record) -> [UsedSchema] {
        [(RecordPart.key, record.key), (.value, record.value)].compactMap { part, content in
            content.flatMap { MaskedTopic.tag(of: part, $0, in: record) }.map { UsedSchema(tag: $0.tag, part: part) }
        }
    }

    /// The versions that it may stand for, in any context.
    package func holders(in image: RegistryImage) -> [SchemaVersion] {
        switch tag {
        case .id(let id): image.contexts.flatMap { image.versions(withID: id, in: $0) }
        case .guid(let guid): image.versions(withGUID: guid)
        }
    }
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
