// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// The plans for the schemas that the records of one topic name, compiled on first use.
final class TopicPlans {
    enum Plan {
        case avro(AvroPlan)
        case protobuf(ProtobufPlan)
        case json(JSONFiller)
    }

    enum Purpose: Sendable {
        case masking([String])
        case subjects(at: String)

        var isMasking: Bool { if case .masking = self { true } else { false } }
    }

    enum Schemas: Sendable {
        case registry(RegistryImage, SchemaScope)
        /// From a caller without an image.
        case given(
            versions: [ParsedSchema], encrypted: [SchemaTag: EncryptedFields],
            @Sendable (SchemaTag, RecordPart) -> ParsedSchema?)
    }

    private struct Key: Hashable {
        let tag: SchemaTag
        let part: RecordPart
    }

    private struct Embedded: Hashable {
        let schema: ConnectSchema
        let state: PathState
    }

    /// The versions that tell the history of a schema's fields, by subject.
    private final class Family {
        let versions: [[SchemaVersion]]
        /// Nil if reading them takes too much work.
        let history: FieldHistory?

        init(_ versions: [[SchemaVersion]], history: FieldHistory?) {
            (self.versions, self.history) = (versions, history)
        }
    }

    private struct Entry {
        let plan: Result<Plan, SubjectReader.Gap>
        /// What the plan was made of. It stays in use for as long as a newer image has the very same.
        var source: (version: SchemaVersion, latest: SchemaVersion?, family: Family)?
        var generation: Int
        /// Whether the schema tags fields as sensitive, or exists and cannot be looked at.
        var mayHaveTags = false
    }

    /// Above this estimate, everything is compiled again. It is room for a few of the largest schemas.
    private static let byteCountMax = 64 << 20
    /// Instead of more masks than this for tagged fields, every field is masked.
    private static let tagMaskCountMax = 1_000

    let purpose: Purpose
    private(set) var matcher: PathMatcher
    /// The steps that compiling has taken so far.
    private(set) var stepCount = 0
    private var schemas: Schemas
    /// Counts the images, so that an entry is compared with each only once.
    private var generation = 0 {
        didSet { lastValue = nil }
    }
    private var position = Offset.zero
    private var entries: [Key: Entry] = [:] {
        didSet { lastValue = nil }
    }
    /// From `entries`. Most values have the schema of the one before, and need no lookup.
    private var lastValue: (tag: SchemaTag, plan: Plan, mayHaveTags: Bool)?
    /// The entries whose records may have ciphertext at the subject's path.
    private var encrypting: Set<Key> = []
    private var families: [[SubjectName]: Family] = [:]
    private var planByteCount = 0
    var connectSchemas = ConnectSchemaCache()
    private var maskedSchemas: [Embedded: MaskedSchema] = [:]
    /// The latest version for values, from a caller whose scope does not name the topic.
    var assumedValueTag: SchemaTag?
    /// The tags of the latest versions of the topic's subjects.
    private var latest: (generation: Int, key: SchemaTag?, value: SchemaTag?) = (-1, nil, nil)
    /// The masks for the tagged and renamed fields of the schemas so far, and whether `matcher` lacks some of them.
    private(set) var tagMasks: Set<String> = []
    private var hasNewTagMasks = false
    /// The masks of tags and suspected renamings that do not count.
    var withdrawnMasks: Set<String> = []
    /// The last version of each subject when it was searched for renamed fields.
    private var reviewed: [SubjectName: SchemaVersion] = [:]

    init(_ purpose: Purpose, _ schemas: Schemas) {
        (self.purpose, self.schemas, matcher) = (purpose, schemas, Self.matcher(for: purpose))
    }

    private static func matcher(for purpose: Purpose, adding masks: [String] = []) -> PathMatcher {
        switch purpose {
        case .masking(let entries): PathMatcher(masking: entries + masks)
        case .subjects(let entry): PathMatcher(subjectsAt: entry)
        }
    }

    /// Whether an id without a schema may well have one in another registry.
    var distrustsIDs: Bool { if case .registry(_, let scope) = schemas { scope.distrustsIDs } else { false } }

    var byteCount: Int { 1_024 + planByteCount + matcher.byteCount + connectSchemas.byteCount }

    /// Runs `work` with an image. The image is not kept, or each idle topic would hold on to an old one.
    func using<Value>(_ image: RegistryImage, in scope: SchemaScope, _ work: () -> Value) -> Value {
        // An image whose position nobody has moved may still have changed.
        if image.position != position || position == .zero { generation += 1 }
        let before = schemas
        (schemas, position) = (.registry(image, scope), image.position)
        defer { schemas = before }
        return work()
    }

    /// Bounds the memory. The caller must hold no plan and no state of the matcher.
    func trim() {
        if byteCount > Self.byteCountMax { reset() }
    }

    /// Returns true if a schema has tagged fields that were not masked yet. The caller must mask its record again.
    func maybeAdoptTags() -> Bool {
        guard hasNewTagMasks else { return false }
        reset()
        return true
    }

    private func reset() {
        (entries, families, planByteCount, hasNewTagMasks) = ([:], [:], 0, false)
        maskedSchemas = [:]
        encrypting = []
        matcher = Self.matcher(for: purpose, adding: tagMasks.sorted())
    }

    func masked(_ schema: ConnectSchema, byteCount: Int, in state: PathState, orMake make: () -> MaskedSchema?)
        -> MaskedSchema?
    {
        let key = Embedded(schema: schema, state: state)
        if let known = maskedSchemas[key] { return known }
        guard let made = make() else { return nil }
        maskedSchemas[key] = made
        // The key keeps the parsed schema alive, also after its cache has dropped it.
        planByteCount += 256 + 4 * byteCount
        return made
    }

    /// The schema by which a key or value that names none is read.
    func latestTag(of part: RecordPart) -> SchemaTag? {
        if latest.generation != generation, case .registry(let image, let scope) = schemas {
            latest = (generation, scope.latestTag(of: .key, in: image), scope.latestTag(of: .value, in: image))
        }
        return part == .key ? latest.key : latest.value ?? assumedValueTag
    }

    /// Whether a schema that `plan(for:of:)` was asked for tags fields as sensitive, or exists and cannot be looked at.
    func mayHaveTags(_ tag: SchemaTag, of part: RecordPart) -> Bool {
        if case .value = part, let lastValue, lastValue.tag == tag { return lastValue.mayHaveTags }
        return entries[Key(tag: tag, part: part)]?.mayHaveTags == true
    }

    /// Whether a schema that `plan(for:of:)` was asked for may encrypt the field at the subject's path.
    func encryptsSubject(_ tag: SchemaTag, of part: RecordPart) -> Bool {
        !encrypting.isEmpty && encrypting.contains(Key(tag: tag, part: part))
    }

    private func note(_ fields: EncryptedFields?, in key: Key, _ history: FieldHistory) {
        guard case .subjects(let path) = purpose, fields?.mayHold(subjectAt: path, history) == true else {
            encrypting.remove(key)
            return
        }
        encrypting.insert(key)
    }

    /// The history that `plan(for:of:)` has last used for a schema of the registry.
    func history(for tag: SchemaTag, of part: RecordPart) -> FieldHistory? {
        entries[Key(tag: tag, part: part)]?.source?.family.history
    }

    func unlessWithdrawn(_ masks: [String]) -> [String] { masks.filter { !withdrawnMasks.contains($0) } }

    func note(tagMasks masks: [String]) {
        guard !tagMasks.isSuperset(of: masks), !tagMasks.contains("*") else { return }
        tagMasks.formUnion(masks)
        if tagMasks.count > Self.tagMaskCountMax { tagMasks = ["*"] }
        hasNewTagMasks = true
    }

    private func noteRenamings(in subject: SubjectName, of image: RegistryImage, _ history: FieldHistory) {
        guard case .masking(let fields) = purpose, !fields.isEmpty,
            case let versions = image.versions(of: subject, includingDeleted: true), versions.count > 1,
            reviewed[subject] !== versions.last
        else { return }
        reviewed[subject] = versions.last
        let budget = WorkBudget()
        let renamings = SuspectedRenamings(among: versions, in: image, history, budget)
        note(tagMasks: unlessWithdrawn(renamings?.masks(under: fields, budget) ?? ["*"]))
        stepCount += budget.stepCount
    }

    func plan(for tag: SchemaTag, of part: RecordPart) throws(SubjectReader.Gap) -> Plan {
        if case .value = part, let lastValue, lastValue.tag == tag { return lastValue.plan }
        let key = Key(tag: tag, part: part)
        let known = entries[key]
        if let known, known.generation == generation {
            let plan = try known.plan.get()
            if case .value = part { lastValue = (tag, plan, known.mayHaveTags) }
            return plan
        }
        let budget = WorkBudget()
        defer { stepCount += budget.stepCount }
        let entry: Entry
        switch schemas {
        case .registry(let image, let scope): entry = self.entry(for: key, known, in: image, scope, budget)
        case .given(let versions, let encrypted, let lookUp):
            guard let schema = lookUp(tag, part) else { throw .missingSchema(tag, part) }
            var history = FieldHistory(needsLikeness: !purpose.isMasking)
            for version in versions { history.add(version, isFirstOfSubject: false) }
            history.add(schema, isFirstOfSubject: true)
            history.finish(budget)
            planByteCount += history.byteCount
            note(encrypted[tag], in: key, history)
            entry = Entry(plan: compile(schema, latest: nil, history, budget), generation: generation)
        }
        if known == nil { planByteCount += 128 }
        entries[key] = entry
        return try entry.plan.get()
    }

    private func entry(
        for key: Key, _ known: Entry?, in image: RegistryImage, _ scope: SchemaScope, _ budget: WorkBudget
    ) -> Entry {
        budget.spend(steps: 256)
        let holders: [SchemaVersion]
        do { holders = try scope.versions(tagged: key.tag, of: key.part, in: image) } catch {
            // Of two schemas with one id, either may have tags.
            let isAmbiguous = if case .undecodable = error { true } else { false }
            let mayHaveTags = isAmbiguous || scope.mayHaveSchema(tagged: key.tag, in: image)
            return Entry(plan: .failure(error), generation: generation, mayHaveTags: mayHaveTags)
        }
        let version = holders[0]
        let family = family(of: holders, in: image, budget)
        if let history = family.history {
            for holder in holders { noteRenamings(in: holder.subject, of: image, history) }
        }
        // Only JSON Schema can refuse a blank that an earlier version accepts.
        let latest = image.version(VersionKey(version.subject, SchemaVersion.latest)).flatMap {
            purpose.isMasking && $0.definition.format == .json && $0.number > version.number ? $0 : nil
        }
        if var known, let source = known.source, source.version === version, source.latest === latest,
            source.family === family
        {
            known.generation = generation
            return known
        }
        var plan = Result<Plan, SubjectReader.Gap>.failure(.undecodable)
        let schema = try? image.parse(version, budget: budget)
        let masks = unlessWithdrawn(
            schema.map { purpose.isMasking ? SensitiveTag.masks(of: $0, version.definition) : [] } ?? [])
        note(tagMasks: masks)
        if let history = family.history, let schema {
            if !purpose.isMasking { note(EncryptedFields(of: schema, version.definition), in: key, history) }
            plan = compile(schema, latest: latest.flatMap { try? image.parse($0, budget: budget) }, history, budget)
            planByteCount += budget.byteCount
        }
        let mayHaveTags = schema == nil || !masks.isEmpty
        return Entry(plan: plan, source: (version, latest, family), generation: generation, mayHaveTags: mayHaveTags)
    }

    private func compile(
        _ schema: ParsedSchema, latest: ParsedSchema?, _ history: FieldHistory, _ budget: WorkBudget
    ) -> Result<Plan, SubjectReader.Gap> {
        guard budget.refusal == nil else { return .failure(.undecodable) }
        var synonyms: [String: [String]]? { purpose.isMasking ? SchemaOutline(of: schema).synonyms : nil }
        switch schema {
        case .avro(let avro):
            return .success(.avro(AvroPlan(avro, history: history, synonyms: synonyms, matcher: matcher)))
        case .protobuf(let protobuf):
            return .success(.protobuf(ProtobufPlan(protobuf, history: history, synonyms: synonyms, matcher: matcher)))
        case .json(let json):
            guard case .json(let later)? = latest else { return .success(.json(JSONFiller(writer: json, latest: nil))) }
            return .success(.json(JSONFiller(writer: json, latest: later)))
        }
    }

    /// All versions of the holders' subjects and of the subjects that those refer to, soft-deleted ones included.
    private func family(of holders: [SchemaVersion], in image: RegistryImage, _ budget: WorkBudget) -> Family {
        // JSON has no way to say that a field was renamed.
        let roots = holders[0].definition.format == .json ? [] : Set(holders.map(\.subject)).sorted()
        var (pending, seen, versions) = (roots[...], Set(roots), [[SchemaVersion]]())
        while let subject = pending.popFirst() {
            let all = image.versions(of: subject, includingDeleted: true)
            versions.append(all)
            pending += all.flatMap(\.referencedKeys).map(\.subject).filter { seen.insert($0).inserted }
        }
        if let known = families[roots], known.versions.joined().elementsEqual(versions.joined(), by: ===) {
            return known
        }
        var history = FieldHistory(needsLikeness: !purpose.isMasking)
        let own = WorkBudget()
        for subject in versions {
            for (index, version) in subject.enumerated() where own.refusal == nil {
                // A version that cannot be read has no records that a client could read.
                guard let schema = own.releasing({ try? image.parse(version, budget: own) }) else { continue }
                let before = history.byteCount
                history.add(schema, isFirstOfSubject: index == 0)
                own.spend(bytes: history.byteCount - before)
            }
        }
        history.finish(own)
        stepCount += own.stepCount
        let family = Family(versions, history: own.refusal == nil ? history : nil)
        planByteCount += family.history?.byteCount ?? 0
        families[roots] = family
        return family
    }
}
