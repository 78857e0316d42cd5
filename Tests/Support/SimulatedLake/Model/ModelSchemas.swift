// SPDX-License-Identifier: Apache-2.0

import Primitives
import SchemaRegistry

/// The Avro schemas of the topic's values. All fields are strings.
struct ModelSchemas {
    struct Field {
        /// Stays the same when the field is renamed with an alias.
        let number: Int
        /// The present one is the last.
        var names: [String]
        /// Shared by fields of which one has replaced the other, so that a mask may take them for the same.
        let family: Int
        var isTagged = false

        var name: String { names[names.count - 1] }
    }

    private(set) var versions: [[Field]] = []
    private(set) var image = RegistryImage()
    private var nameCount = 0

    init() {
        let fields = [newField(), newField(), newField()]
        register(fields)
    }

    var latest: [Field] { versions[versions.count - 1] }

    mutating func newField(replacing old: Field? = nil) -> Field {
        nameCount += 1
        return Field(number: nameCount, names: ["field\(nameCount)"], family: old?.family ?? nameCount)
    }

    mutating func register(_ fields: [Field]) {
        let texts = fields.map { field in
            let tags = field.isTagged ? #","confluent:tags":["PII"]"# : ""
            return #"{"name":"\#(field.name)","type":"string","aliases":\#(Array(field.names.dropLast()))\#(tags)}"#
        }
        versions.append(fields)
        let number = Int32(versions.count)
        let text = #"{"type":"record","name":"Order","doc":"\#(number)","fields":[\#(texts.joined(separator: ","))]}"#
        let key = VersionKey(RecordPart.value.subject(of: Stage.topic), number)
        image.replay(.version(SchemaVersion(key, id: SchemaID(number), SchemaDefinition(.avro, text))))
        image.position = image.position.next
    }

    mutating func deleteFirstVersion() {
        image.replay(.versionRemoved(VersionKey(RecordPart.value.subject(of: Stage.topic), 1)))
        image.position = image.position.next
    }

    mutating func restore(_ backup: ModelSchemas) {
        let position = image.position.next
        self = backup
        image.position = position
    }

    /// The numbers of the fields that have or had one of these names.
    func fields(named names: [String]) -> Set<Int> {
        names.isEmpty ? [] : Set(versions.joined().filter { names.contains($0.name) }.map(\.number))
    }

    /// The families that these masks or a tag may hide.
    func families(under masks: [String]) -> Set<Int> {
        Set(versions.joined().filter { $0.isTagged || masks.contains($0.name) }.map(\.family))
    }
}
