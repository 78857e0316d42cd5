// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import Text

/// The fields that producers encrypt by a schema's rules (Confluent's client-side field-level encryption).
///
/// A record has ciphertext there, which decodes like any other string or bytes.
/// - SeeAlso: docs/guides/field-encryption.md
package struct EncryptedFields: Sendable {
    package struct Field: Sendable {
        package let place: SchemaOutline.Place
        /// Never empty. The parameters include those that the schema's metadata gives.
        package let rules: [Rule]

        /// The names that lead to it in decoded values. An array or a map adds none.
        package var path: [String] { place.path }
    }

    /// The tag by which a version says that it has deliberately stopped encrypting a field.
    package static let clearTextTag = "MYELIN_CLEAR_TEXT"
    /// Among `names`, it stands for the whole payload, or for fields that are too many to list.
    package static let anyName = "*"
    private static let nameByteCountMax = 4_000

    /// Whether the whole payload is ciphertext, and so has no fields that can be decoded.
    package let encryptsPayload: Bool
    /// The strings and bytes that clients encrypt; nil for an encrypted payload, or if they are too many.
    package let fields: [Field]?
    /// The dotted paths of `fields` for a label, sorted.
    package let names: [String]
    /// A field that has a rule's tag, and of which clients encrypt nothing, such as a nested record.
    package let ignoredName: String?
    /// For a caller that must miss none: these paths also cover fields that clients may not agree on, or that a tag
    /// seems to be meant for. Nil if any field may be encrypted.
    package let paths: [[String]]?
    package let ciphertext: Result<CiphertextCheck, ParseError>

    /// Nil if no rule encrypts anything.
    package init?(of schema: ParsedSchema, _ definition: SchemaDefinition) {
        let rules = definition.ruleSet.encryptingRules
        guard !rules.isEmpty else { return nil }
        let outline = SchemaOutline(of: schema)
        let places = outline.places
        encryptsPayload = rules.contains(where: \.encryptsPayload)
        fields = encryptsPayload ? nil : places.flatMap { Self.fields(among: $0, definition) }
        ignoredName = fields.flatMap { Self.ignoredName(among: places ?? [], rules, besides: $0) }
        names = fields.map(Self.names) ?? [Self.anyName]
        paths = encryptsPayload ? nil : Self.possiblePaths(in: outline, rules, definition.metadata)
        if paths == [] { return nil }
        ciphertext = Result { () throws(ParseError) in try CiphertextCheck(schema, definition) }
    }

    /// Tells a reader that a record has clear text in one of `names`.
    package static func warning(ofClearTextIn name: String, topic: String) -> String {
        "a record has clear text in \(name == anyName ? "its content" : name), which should be encrypted. It stays "
            + "until retention or an erasure removes it. To see whether brokers refuse such records now, run: myelin "
            + "encryption show \(topic)"
    }

    /// The paths of the fields that have `clearTextTag`.
    package static func releasedPaths(in schema: ParsedSchema) -> Set<[String]> {
        Set(SchemaOutline(of: schema).paths(tagged: { $0.contains(clearTextTag) }))
    }

    /// Whether the names, in any of their spellings, lead to an encrypted field.
    package func field(at path: [String]) -> Field? { fields?.first { $0.place.isAt(path) } }

    /// The name of a field that is encrypted here, and that another version has in clear text; `anyName` if that cannot
    /// be told.
    ///
    /// - Parameters:
    ///   - other: What that version encrypts.
    ///   - released: The paths of the fields that the subject has stopped encrypting.
    package func exposedName(
        in schema: ParsedSchema, encrypting other: EncryptedFields?, except released: Set<[String]> = []
    ) -> String? {
        if other?.encryptsPayload == true { return nil }
        guard let fields else { return Self.anyName }
        let kept = Set(other?.fields?.map(\.path) ?? [])
        let missing = fields.filter { !kept.contains($0.path) && !released.contains($0.path) }
        guard !missing.isEmpty else { return nil }
        guard let places = SchemaOutline(of: schema).places else { return Self.anyName }
        let exposed = places.first { place in
            place.holdsText && !kept.contains(place.path) && !place.tags.contains(Self.clearTextTag)
                && missing.contains { $0.place.isAt(place.path) || place.isAt($0.path) }
        }
        return exposed?.path.joined(separator: ".")
    }

    private static func fields(among places: [SchemaOutline.Place], _ definition: SchemaDefinition) -> [Field]? {
        guard let rules = try? EncryptionRules(definition) else { return nil }
        var budget = CELBudget(steps: EncryptionRules.stepCountMax)
        var (fields, known) = ([Field](), Set<[String]>())
        for place in places where place.holdsText {
            guard let found = try? rules.rules(ofField: place.fullName, tagged: place.tags, &budget) else { return nil }
            if !found.isEmpty, known.insert(place.path).inserted { fields.append(Field(place: place, rules: found)) }
        }
        return fields
    }

    private static func ignoredName(among places: [SchemaOutline.Place], _ rules: [Rule], besides fields: [Field])
        -> String?
    {
        let tags = Set(rules.flatMap(\.tags))
        let covered = Set(fields.flatMap { field in field.path.indices.map { field.path[...$0] } })
        // The outline ends within a recursive type, so a record at its end lacks its fields.
        let tagged = places.filter { !$0.isInPart && !tags.isDisjoint(with: $0.tags) }
        let effective = Set(tagged.filter { covered.contains($0.path[...]) }.map(\.fullName))
        let ignored = tagged.first { !covered.contains($0.path[...]) && !effective.contains($0.fullName) }
        return ignored?.path.joined(separator: ".")
    }

    private static func names(of fields: [Field]) -> [String] {
        var byteCount = 0
        let names = fields.map { $0.path.joined(separator: ".") }.sorted().prefix {
            byteCount += $0.utf8.count + 3
            return byteCount <= nameByteCountMax
        }
        return names + (names.count < fields.count ? [anyName] : [])
    }

    private static func possiblePaths(in outline: SchemaOutline, _ rules: [Rule], _ metadata: SchemaMetadata)
        -> [[String]]?
    {
        let tags = Set(rules.flatMap(\.tags))
        // The metadata names a field by its type and its name, with wildcards. Only the last part is compared.
        let named = metadata.tags.filter { !tags.isDisjoint(with: $0.value) }.keys.sorted().map {
            String($0.split(separator: ".").last ?? "*")
        }
        guard !rules.contains(where: \.tags.isEmpty), !named.joined().contains(where: "*?".contains) else { return nil }
        return named.map { [$0] } + outline.paths(tagged: { !tags.isDisjoint(with: $0) })
    }
}
