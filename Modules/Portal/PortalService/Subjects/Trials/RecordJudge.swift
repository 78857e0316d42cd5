// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import RecordPrivacy
internal import SchemaRegistry
internal import SchemaValidation
internal import Tenancy
internal import Text

/// Puts records before the brokers' `RecordValidator`, and words its refusals so that they uncover nothing.
struct RecordJudge: Sendable {
    enum Outcome: Sendable {
        case passed
        /// No part that is checked has content.
        case empty
        case failed(Failure)
        /// The clause continues "3 records".
        case unjudged(String)
    }

    struct Failure: Sendable {
        let kind: RecordViolation.Kind
        /// Has only words of the portal, and names from a schema that the account may see.
        let cause: String
        /// The validator's own message; nil if it may quote a schema that the account may not see.
        var message: String?
        /// Whether the message comes from the record as it is stored, and so may quote a masked value.
        var mayQuoteMasked = true
    }

    private static let proposalName = "the proposed schema"
    private static let maskedDoubt = "have masked fields that the proposed schema may not take"

    let requirements: RecordRequirements
    var excerpt: RegistryExcerpt
    /// Nil if the records are judged as they are stored.
    private(set) var proposal: TriedSchema?
    private var cache = SchemaCache()
    private var known: [SchemaTag: KnownSchema] = [:]
    /// Whether the proposal reads all data of a schema.
    private var readsAll: [SchemaTag: Bool] = [:]
    private var probes: [SchemaTag: RuleProbes] = [:]

    init(_ requirements: RecordRequirements, _ excerpt: RegistryExcerpt, proposal: TriedSchema? = nil) {
        (self.requirements, self.excerpt, self.proposal) = (requirements, excerpt, proposal)
    }

    /// The key comes first, as in the broker.
    var parts: [RecordPart] { [RecordPart.key, .value].filter { requirements.strategy(for: $0) != nil } }

    /// Takes the schemas that the next records name. The masks grow only with those.
    mutating func learn(_ schemas: [SchemaTag: ParsedSchema], _ masks: RecordMasks) {
        let count = known.count
        for (tag, schema) in schemas where known[tag] == nil { known[tag] = KnownSchema(schema) }
        guard let schema = proposal?.schema else { return }
        if known[.id(TriedSchema.id)] == nil { known[.id(TriedSchema.id)] = KnownSchema(schema) }
        guard known.count > count else { return }
        probes = [:]
        proposal?.leaveOut(whatNeeds: masks.mask(of: Record(offset: .zero, timestamp: .none, key: nil, value: nil)))
    }

    mutating func outcome(of record: Record, _ masks: RecordMasks, _ budget: WorkBudget) -> Outcome {
        defer { budget.renew() }
        var outcome = Outcome.empty
        for part in parts {
            guard let tagged = TaggedPart(part, of: record) else { continue }
            if proposal == nil {
                outcome = judge(part, tagged.content, header: tagged.header, tagged.tag, at: record.timestamp)
            } else {
                // A proposal must not meet what the brokers mask or withhold. They turn a bare JSON value into `null`.
                let remainder = masks.viewing(record) { $0 == nil ? record : $0?.remainder(of: record, budget)?.record }
                guard let left = remainder.flatMap({ TaggedPart(part, of: $0) }),
                    left.content == tagged.content || left.content != SharedBytes("null")
                else { return .unjudged("the masks hide whole") }
                outcome = judgeConverted(part, left, of: record, masks, budget)
            }
            guard case .passed = outcome else { break }
        }
        return budget.refusal == nil ? outcome : .unjudged("are too large to convert")
    }

    /// - Parameter time: Stands for `now` in rules, where the broker takes the time of arrival.
    private mutating func judge(
        _ part: RecordPart, _ content: SharedBytes, header: SharedBytes?, _ tag: SchemaTag?, at time: Timestamp
    ) -> Outcome {
        var validator = RecordValidator(requirements, image: proposal?.image ?? excerpt.image, at: time)
        do {
            try validator.check(part, content, header: header, schemas: &cache)
            guard let tag else { return .passed }
            return outcome(ofAccepted: (header?.array ?? []) + content.array, tag, at: time)
        } catch {
            guard error.dependsOnRegistry, let tag, !excerpt.tags.contains(tag) else {
                return .failed(failure(error.kind, error.message, in: part, tag))
            }
            return .unjudged(
                proposal == nil
                    ? "name more schemas than a trial looks up"
                    : "need a schema that cannot do without its masked fields")
        }
    }

    /// The brokers accept a record for which a rule is undecided, but a trial has not checked that rule then.
    private mutating func outcome(ofAccepted tagged: [UInt8], _ tag: SchemaTag, at time: Timestamp) -> Outcome {
        if probes[tag] == nil {
            let (image, version) = (proposal?.image ?? excerpt.image, versions(tagged: tag).first)
            if version?.definition.ruleSet.bindingConditions.isEmpty == true { return .passed }
            guard let version, let schema = try? image.parse(version) else {
                return .unjudged("name a schema that cannot be read")
            }
            probes[tag] = RuleProbes(schema, version.definition)
        }
        guard probes[tag]?.isEmpty == false,
            let rules = probes[tag]?.undecided(for: Array(tagged.dropFirst(tag.byteCount)), at: time), !rules.isEmpty
        else { return .passed }
        guard known[tag] != nil, version(tagged: tag) != nil else { return .unjudged("leave a rule undecided") }
        return .unjudged("leave \(rules.map { "the rule '\($0)'" }.joined(separator: " and ")) undecided")
    }

    private mutating func judgeConverted(
        _ part: RecordPart, _ tagged: TaggedPart, of record: Record, _ masks: RecordMasks, _ budget: WorkBudget
    ) -> Outcome {
        let mask = masks.mask(of: record)
        guard let target = proposal?.schema else { preconditionFailure("there is no schema to convert a record to") }
        guard mask.isEmpty || !RecordMasks.namesOrigin(record.headers) else {
            return .unjudged("are dead letters with masks")
        }
        let (writer, tag) = (tagged.tag.flatMap { known[$0] }, SchemaTag.id(TriedSchema.id))
        guard writer != nil || tagged.tag == nil else {
            return .unjudged("seem to name a schema that does not exist, or that you may not see")
        }
        var conversion = RecordConversion(target: target, mask: mask, budget: budget) { value, synonyms in
            masks.viewing(record) { $0?.marked(value, synonyms: synonyms, budget) }
        }
        let outcome: Outcome
        do {
            let payload = try conversion.payload(of: tagged, writtenWith: writer)
            outcome = judge(part, SharedBytes(tag.bytes + payload), header: nil, tag, at: record.timestamp)
        } catch RecordConversion.Obstacle.misfit(let error) {
            let message = "the \(part) does not match \(Self.proposalName): \(error.description.prefix(400))"
            outcome = .failed(failure(.invalidPayload, message, in: part, tag))
        } catch RecordConversion.Obstacle.undecided(let reason) {
            return .unjudged(reason)
        } catch {
            return .failed(Failure(kind: .invalidPayload, cause: "the \(part) does not match the schema that it names"))
        }
        switch outcome {
        case .failed(var failure):
            // What fails at a masked place is the placeholder, unless the record lacks that field.
            let message = failure.message ?? ""
            if mask.hides(field: Self.path(in: message)), !message.hasSuffix(AvroConversion.missingField) {
                return .unjudged(Self.maskedDoubt)
            }
            failure.message = message.replacing("schema \(TriedSchema.id)", with: Self.proposalName)
            failure.mayQuoteMasked = false
            return .failed(failure)
        case .passed where conversion.hasDoubts:
            guard let old = tagged.tag, let writer else { return .unjudged(Self.maskedDoubt) }
            let reads = readsAll[old] ?? target.incompatibilities(readingDataOf: writer.schema).isEmpty
            readsAll[old] = reads
            return reads ? .passed : .unjudged(Self.maskedDoubt)
        default: return outcome
        }
    }

    /// Messages quote values, the keys of maps, and the first bytes of a binary value as an id. So the cause takes
    /// from a message only the names that the schema has too.
    private func failure(_ kind: RecordViolation.Kind, _ message: String, in part: RecordPart, _ tag: SchemaTag?)
        -> Failure
    {
        let schema = tag.flatMap { known[$0] }
        let version = tag.flatMap { schema == nil ? nil : self.version(tagged: $0) }
        let name = proposal != nil ? Self.proposalName : version.map { "schema \($0.id)" } ?? "the schema that it names"
        var cause = "the \(part) "
        switch kind {
        case .missingSchemaID: cause += "names no schema"
        case .unknownSchema: cause += "names a schema that does not exist or cannot be read"
        case .wrongSubject: cause += "names a schema that was deleted, or is not one of this topic"
        case .clearText: cause += "is not encrypted"
        case .invalidPayload:
            let path = Self.path(in: message).filter { schema?.names.contains($0) == true }
            cause += "does not match \(name)" + (path.isEmpty ? "" : " at \(path.joined(separator: "."))")
        case .brokenRule:
            let rules = (version?.definition.ruleSet.rules ?? []).map { "the rule '\($0.name)'" }
                .filter { message.contains($0) }
            cause += "breaks \(rules.isEmpty ? "a rule" : rules.joined(separator: " and ")) of \(name)"
        }
        return Failure(kind: kind, cause: cause, message: kind == .missingSchemaID || version != nil ? message : nil)
    }

    /// Nil unless it is certain that the validator has used the schema that the account sees under this tag. An alias
    /// can lead to another context, where the id stands for another team's schema.
    private func version(tagged tag: SchemaTag) -> SchemaVersion? {
        let versions = versions(tagged: tag)
        if case .id = tag, versions.contains(where: { $0.subject.context != requirements.context }) { return nil }
        return versions.first
    }

    private func versions(tagged tag: SchemaTag) -> [SchemaVersion] {
        let image = proposal?.image ?? excerpt.image
        switch tag {
        case .guid(let guid): return image.versions(withGUID: guid)
        case .id(let id): return image.contexts.flatMap { image.versions(withID: id, in: $0) }
        }
    }

    /// The steps of the path in "the value does not match schema 7: /lines/0/price: …".
    private static func path(in message: String) -> [String] {
        let sides = message.split(separator: ": ", maxSplits: 2)
        return sides.count == 3 && sides[1].first == "/" ? sides[1].split(separator: "/").map(String.init) : []
    }
}
