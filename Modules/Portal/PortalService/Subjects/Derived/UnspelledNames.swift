// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import LakeRows
internal import Tenancy

/// The names that an output's schema takes from records of plain JSON although the query lacks them, as with `*`.
///
/// Only readers of the records may see such a name, and it may even be data. But every account sees the schema of a
/// topic that is not confidential, and a mask on an object cannot hide the keys that a schema lists.
struct UnspelledNames: Sendable {
    private static let listedCountMax = 100

    /// Names are compared by their words, so that quotes, escapes and the numbers of columns do not matter.
    private let words: Set<String>
    /// The `words` that are keys within an object.
    private let nestedWords: Set<String>

    init(in definition: DerivedDefinition, reading sources: some Collection<IcebergSchema>) {
        let sources = definition.hasSchema ? sources.filter(OwnColumn.hasInferredColumns) : []
        let fields = sources.flatMap(\.fields).filter { OwnColumn($0) == nil }
        let inferred = Self.words(inNamesOf: fields)
        words = inferred.intersection(Self.words(inColumnsOf: definition))
            .subtracting(Self.words(in: [definition.query]))
        let types = definition.columns.map(\.type).filter { $0.contains("STRUCT(") }
        // `card.*` and `unnest(card)` turn the keys of an object into columns.
        let topLevel = Self.words(in: sources.flatMap(\.fields).map(\.name))
        let unnested = Self.words(in: definition.columns.map(\.name)).subtracting(topLevel)
        nestedWords = words.intersection(Self.words(inNamesOf: fields.flatMap(\.type.children)))
            .intersection(Self.words(in: types).union(unnested))
    }

    var isEmpty: Bool { words.isEmpty }

    /// For a preview, and for the answer that creates the topic.
    var warning: String? {
        guard nestedWords.isEmpty else { return Self.objection(to: nestedWords).asSentence }
        guard !isEmpty else { return nil }
        return "The output's schema has names from the records that the query does not spell out. A new output is "
            + "therefore confidential, which hides its schema from other teams."
    }

    /// Refuses to register the keys of an object unless a person has confirmed that they are not data.
    func requireNoneNested() throws {
        guard nestedWords.isEmpty else { throw TenancyRefusal.conflict(.protected, Self.objection(to: nestedWords)) }
    }

    /// Refuses an edit that would add such a name to a schema that every account sees.
    func requireNoneNew(since present: DerivedDefinition, in output: OwnedTopic) throws {
        let added = words.subtracting(Self.words(inColumnsOf: present))
        guard !added.isEmpty, !output.classification.isRestricted else { return }
        throw TenancyRefusal.conflict(
            .protected,
            "every team would see names from the records in the schema of '\(output.name)': "
                + added.sorted().prefix(10).joined(separator: ", ")
                + ". Write them in the query or in a comment, or classify the topic as confidential")
    }

    private static func objection(to words: Set<String>) -> String {
        "the output's schema would list the keys within an object, and no mask or erasure removes a key from a schema. "
            + "If the keys are data, select the object as text with to_json(). If they are names of fields, confirm "
            + "that by adding this line to the query: -- Fields: "
            + words.sorted().prefix(listedCountMax).joined(separator: ", ")
    }

    private static func words(inColumnsOf definition: DerivedDefinition) -> Set<String> {
        words(in: definition.columns.flatMap { [$0.name, $0.type] })
    }

    /// At all levels.
    private static func words(inNamesOf fields: [IcebergField]) -> Set<String> {
        words(in: IcebergSchema(fields: fields).allFields.map { ColumnName.field(of: $0.name) })
    }

    private static func words(in texts: [String]) -> Set<String> {
        Set(texts.flatMap { $0.lowercased().split { !$0.isLetter && !$0.isNumber } }.map(String.init))
    }
}
