// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch
package import SchemaRegistry
internal import Text

/// Masks the records of one topic by the rules of `RecordMasker`, and tells which fields of their schemas are masked.
///
/// It serves a caller that stores fields, and must not take a blank for data. It is not thread-safe.
package final class MaskedTopic {
    /// A place in a record that no mask hides. It is valid until the next call of `mask` or `schema`.
    package struct Place {
        fileprivate let state: PathState
        package static var top: Place { Place(state: .bare) }
    }

    /// What a field is called besides its name.
    package struct Names {
        /// In other versions of its schema.
        package var former: [String] = []
        /// All by which a mask finds it. Without any, no mask does.
        package var masking: [String]

        package init(masking: [String]) { self.masking = masking }
    }

    package struct Schema {
        package let version: SchemaVersion
        package let parsed: ParsedSchema
        fileprivate let synonyms: [String: [String]]
        /// A mask may take two fields for one in case of doubt. A caller that stores them in one place may not.
        fileprivate let history, certainHistory: FieldHistory

        package func names(of field: AvroField, in record: AvroDefinition) -> Names {
            var names = Names(masking: history.maskNames(of: field, in: record, synonyms))
            names.former = field.aliases + certainHistory.names(of: field, in: record)
            return names
        }

        package func names(of field: ProtoTypes.Field, in message: ProtoTypes.Message) -> Names {
            var names = Names(masking: history.maskNames(of: field, in: message, synonyms))
            names.former = certainHistory.names(ofNumber: field.number, in: message.name)
                .filter { !message.oneofs.contains($0) }
            return names
        }
    }

    /// How deep the masker follows documents in strings.
    package static let embeddingCountMax = Inspection.embeddingCountMax

    private let topic: String
    private let fields: [String]
    private let inspection: Inspection
    private var terms: MaskedRecord.Terms
    /// What was last read from the versions of some subjects.
    private var reviewed: (versions: [SchemaVersion], history: FieldHistory)?
    /// The masks that tags and suspected renamings add to the topic's, sorted. Once known, they hold for all records.
    package private(set) var learnedMasks: [String] = []

    package init(_ topic: String, fields: [String], learnedMasks: [String]) {
        let mask = TopicMask(fields: fields, scope: SchemaScope(topic: topic))
        inspection = Inspection(TopicPlans(.masking(fields), .registry(RegistryImage(), mask.scope)))
        (self.topic, self.fields, terms) = (topic, fields, MaskedRecord.Terms(mask))
        learn(learnedMasks)
    }

    /// See `TopicMask.showsKeys`.
    package var showsKeys: Bool {
        get { terms.showsKeys }
        set { terms = makeTerms(showsKeys: newValue) }
    }

    /// See `TopicMask.knownColumns`.
    package var knownColumns: String? {
        get { inspection.columnCheck?.setting }
        set {
            if newValue != knownColumns { inspection.columnCheck = ColumnCheck(fields: fields, knownColumns: newValue) }
        }
    }

    /// Whether `mask` has refused the last record because a masked column may have another name in it.
    package var hasUnknownColumn: Bool { inspection.hasUnknownColumn }

    /// Whether `mask` has hidden a value of the last row that may be the one at this path, under another name.
    package func mayHaveHidden(column path: String) -> Bool {
        !inspection.values.hidden.isEmpty && place(below: [path], from: .top) == nil
    }

    private func makeTerms(showsKeys: Bool) -> MaskedRecord.Terms {
        var mask = TopicMask(fields: fields + learnedMasks, scope: SchemaScope(topic: topic))
        mask.showsKeys = showsKeys
        return MaskedRecord.Terms(mask)
    }

    package var hasMasks: Bool { !terms.needsTags }

    /// Names the version by which values without a schema id are masked, if the scope does not lead to it.
    package func assume(valuesOf tag: SchemaTag?) { inspection.plans.assumedValueTag = tag }

    /// Names the tags and suspected renamings that it does not learn. Call it before the first record or schema.
    package func withdraw(_ masks: [String]) { inspection.plans.withdrawnMasks = Set(masks) }

    package func learn(_ masks: [String]) {
        inspection.plans.note(tagMasks: masks)
        _ = maybeAdoptMasks()
    }

    private func maybeAdoptMasks() -> Bool {
        guard inspection.plans.maybeAdoptTags() else { return false }
        learnedMasks = inspection.plans.tagMasks.sorted()
        terms = makeTerms(showsKeys: showsKeys)
        return true
    }

    /// Runs `work`, within which `mask` and `schema` look ids up in this registry.
    package func using<Value>(_ registry: RegistryImage, in scope: SchemaScope, _ work: () -> Value) -> Value {
        // The values of the last record share the memory of its batch.
        defer { inspection.begin(notingValues: false) }
        return inspection.plans.using(registry, in: scope, work)
    }

    /// - Throws: for a record that a masked reader does not get.
    package func mask(_ record: Record, isLatest: Bool) throws(SubjectReader.Gap) -> Record {
        while true {
            let result = Result { () throws(SubjectReader.Gap) in
                try MaskedRecord(record, inspection, terms, isLatest: isLatest).record
            }
            if !maybeAdoptMasks() { return try result.get() }
        }
    }

    /// The tag of a key or value, and the bytes that begin with it: the content's, or a header's.
    package static func tag(of part: RecordPart, _ content: SharedBytes, in record: Record)
        -> (tag: SchemaTag, header: SharedBytes?)?
    {
        let header = Inspection.schemaHeader(for: part, of: record)
        return Inspection.tag(leading: header ?? content).flatMap { Inspection.isImplausible($0) ? nil : ($0, header) }
    }

    /// Reads the schema that a tag names, and learns the masks of all versions of its subject.
    package func schema(tagged tag: SchemaTag, of part: RecordPart, in scope: SchemaScope, _ registry: RegistryImage)
        throws(SubjectReader.Gap) -> Schema
    {
        defer { _ = maybeAdoptMasks() }
        _ = try inspection.plans.plan(for: tag, of: part)
        let holders = try scope.versions(tagged: tag, of: part, in: registry)
        guard let history = inspection.plans.history(for: tag, of: part), let parsed = try? registry.parse(holders[0])
        else { throw .undecodable }
        // Any team may register the same schema under its own subject, and must not shape this topic's fields by that.
        let subjects = Set(holders.map(\.subject))
        let own = subjects.filter { subjects.count == 1 || $0.topic(where: { $0 == topic }) == topic }.sorted()
        return Schema(
            version: holders[0], parsed: parsed, synonyms: SchemaOutline(of: parsed).synonyms, history: history,
            certainHistory: review(own.flatMap { registry.versions(of: $0, includingDeleted: true) }, in: registry))
    }

    private func review(_ versions: [SchemaVersion], in registry: RegistryImage) -> FieldHistory {
        if let reviewed, reviewed.versions.elementsEqual(versions, by: ===) { return reviewed.history }
        let budget = WorkBudget()
        var (history, subject) = (FieldHistory(needsLikeness: true), SubjectName?.none)
        for version in versions {
            guard let schema = budget.releasing({ try? registry.parse(version, budget: budget) }) else { continue }
            history.add(schema, isFirstOfSubject: exchange(&subject, with: version.subject) != version.subject)
            guard !version.isDeleted else { continue }
            let tagged = SensitiveTag.masks(of: schema, version.definition)
            inspection.plans.note(tagMasks: inspection.plans.unlessWithdrawn(tagged))
        }
        history.finish(budget)
        if budget.refusal != nil { history = FieldHistory(needsLikeness: true) }
        reviewed = (versions, history)
        return history
    }

    /// The place below a field with these names; nil if the field is masked.
    package func place(below names: [String], as role: FieldRole = .data, from place: Place) -> Place? {
        guard hasMasks else { return place }
        var table = FieldTable(inspection.plans.matcher)
        let field = table.add(names, as: role)
        let state = table.state(below: field, from: place.state, WorkBudget())
        return state == .matched ? nil : Place(state: state)
    }
}
