// SPDX-License-Identifier: Apache-2.0

internal import SchemaRegistry
internal import Text

/// Parsed schemas. When the cache is full, it drops the half that was used least recently.
public struct SchemaCache: Sendable {
    private struct Entry: Sendable {
        /// Keeps the address that is the entry's key from being reused.
        let version: SchemaVersion
        let schema: RecordSchema
        let byteCount: Int
        var lastUse: Int
        /// The conditions that the subject's latest version adds.
        var added: (by: SchemaVersion, contract: Result<Contract, ParseError>)?
    }

    /// What an entry is counted as beyond its text, so that many tiny schemas are bounded too.
    private static let entryByteCount = 1_024

    private let byteCountMax: Int
    /// By identity: an id can be deleted and imported with another schema, and a guid can be forged.
    private var entries: [ObjectIdentifier: Entry] = [:]
    private var byteCount = 0
    private var useCount = 0

    /// - Parameter byteCountMax: Counts the texts of the schemas with all that they refer to.
    public init(byteCountMax: Int = 4 << 20) { self.byteCountMax = byteCountMax }

    public var count: Int { entries.count }

    mutating func schema(of version: SchemaVersion, in image: RegistryImage) throws(ParseError) -> RecordSchema {
        let key = ObjectIdentifier(version)
        useCount += 1
        entries[key]?.lastUse = useCount
        if let entry = entries[key] { return entry.schema }
        let source = try image.source(of: version.definition, in: version.subject.context)
        let schema = try RecordSchema(version.definition, source)
        let size = source.references.values.reduce(Self.entryByteCount + source.text.utf8.count) { $0 + $1.utf8.count }
        if byteCount + size > byteCountMax { shrink(toByteCount: byteCountMax / 2) }
        entries[key] = Entry(version: version, schema: schema, byteCount: size, lastUse: useCount)
        byteCount += size
        return schema
    }

    /// The conditions of `latest` that `version` lacks, for the records of `version`.
    mutating func contract(for version: SchemaVersion, addedBy latest: SchemaVersion, in image: RegistryImage)
        -> Result<Contract, ParseError>
    {
        let key = ObjectIdentifier(version)
        if let added = entries[key]?.added, added.by === latest { return added.contract }
        let contract = Result { () throws(ParseError) in
            let later = try schema(of: latest, in: image).schema
            return try Contract(
                schema(of: version, in: image).schema, version.definition, addedBy: latest.definition, later)
        }
        entries[key]?.added = (latest, contract)
        return contract
    }

    private mutating func shrink(toByteCount target: Int) {
        for (key, entry) in entries.sorted(by: { $0.value.lastUse < $1.value.lastUse }) where byteCount > target {
            entries[key] = nil
            byteCount -= entry.byteCount
        }
    }
}
