// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import ShapeInference

/// The plans for the schemas that the records of one table name, compiled on first use.
///
/// A plan is dropped when anything changes that it was made of. So it is the one that a new writer would compile.
final class TablePlans {
    private enum Key: Hashable {
        case tagged(SchemaTag, RecordPart)
        case connect(ConnectSchema?)
    }

    /// Above this many members in all plans, everything is compiled again.
    private static let memberCountMax = 250_000

    let masks: MaskedTopic
    /// Reads the schemas for a reader that may see all fields, so that `masks` never learns their tags.
    private var unmaskedReader: MaskedTopic?
    private(set) var columns: TableColumns
    private var sources: [Key: SourceSchema] = [:] {
        didSet { (lastValue, lastKey) = (nil, nil) }
    }
    /// The last answer of `isOfKeys`.
    private var lastKey: (tag: SchemaTag, isOwn: Bool)?
    /// From `sources`. Most values have the schema of the one before, and need no lookup.
    private var lastValue: (tag: SchemaTag, source: SourceSchema)?
    private var compiledColumns: InferredPlan?
    private var memberCount = 0
    private var registry = RegistryImage()
    private var scope = SchemaScope(topic: "")
    private var position = Offset.zero
    /// The learned masks that the columns were last checked against.
    private var checkedMasks: [String]?
    private var needsCheck = false
    private let topic: String
    private let payloadMasks: PayloadMasks
    /// Of the latest version of the values' subject.
    private var latestTag: SchemaTag?
    /// Whether that version is a JSON Schema, by which plain JSON gets columns too.
    private(set) var hasJSONSchema = false
    /// Whether that version is Protobuf, and the masker applies it to values without a schema id.
    private(set) var masksUntaggedProtobuf = false
    var home = RowWriter.Home() {
        didSet {
            guard home != oldValue else { return }
            hasher?.forgetSchemas()
            lastKey = nil
        }
    }
    var hasher: RecordHasher? {
        didSet { hasher?.follow(columns) }
    }
    var keepsMaskedColumns = false
    /// See `RowWriter.usedSchemas`.
    var usedSchemas: Set<UsedSchema>? {
        didSet { if needsAllSchemas, usedSchemas?.count ?? 0 >= UsedSchema.countMax { masks.learn(["*"]) } }
    }
    /// Whether the topic has masks, which an alias beside any schema of its records may extend.
    private var needsAllSchemas: Bool
    var connectSchemas = ConnectSchemaCache()

    init(_ columns: TableColumns, topic: String, maskedFields: [String], learnedMasks: [String]) {
        self.columns = columns
        self.topic = topic
        masks = MaskedTopic(topic, fields: maskedFields, learnedMasks: learnedMasks)
        payloadMasks = PayloadMasks(among: maskedFields)
        needsAllSchemas = !maskedFields.isEmpty
        guard let note = columns.note(on: .value) else { return }
        masks.learn(payloadMasks.hasBareName && note == OwnColumn.connectNote ? ["*"] : payloadMasks.inner)
    }

    /// See `RowWriter.withdraw`.
    func withdraw(_ withdrawn: [String]) {
        masks.withdraw(withdrawn)
        if withdrawn.contains("*") { needsAllSchemas = false }
    }

    /// Gives columns also to the fields that schemas tag. Call it before anything else.
    func ignoreTags() { unmaskedReader = MaskedTopic(topic, fields: [], learnedMasks: []) }

    /// Those of the values' subject, also the deleted ones.
    private func versions(in context: ContextName) -> [SchemaVersion] {
        let subject = SubjectName(RecordPart.value.subject(of: topic).rawValue, in: context)
        return registry.versions(of: registry.resolvingAlias(subject), includingDeleted: true)
    }

    /// The version with which a consumer reads the values.
    var latest: SourceSchema? { latestTag.flatMap { try? source(tagged: $0, of: .value) } }

    /// All versions that may have written values.
    var valueSources: [SourceSchema] {
        versions(in: home.context ?? scope.context).compactMap { try? source(tagged: .guid($0.guid), of: .value) }
    }

    func using(_ image: RegistryImage, in scope: SchemaScope, _ work: () throws(MaskedColumns) -> Void)
        throws(MaskedColumns)
    {
        // An image whose position nobody has moved may still have changed.
        if image.position != position || position == .zero {
            sources = [:]
            memberCount = 0
            hasher?.forgetSchemas()
        }
        (registry, self.scope, position) = (image, scope, image.position)
        let latest = versions(in: home.context ?? scope.context).last { !$0.isDeleted }
        latestTag = latest.map { .guid($0.guid) }
        hasJSONSchema = latest?.definition.format == .json
        masksUntaggedProtobuf =
            latest?.definition.format == .protobuf && !home.holdsCopies
            && !scope.distrustsIDs
        masks.assume(valuesOf: masksUntaggedProtobuf ? latestTag : nil)
        defer { registry = RegistryImage() }
        try (unmaskedReader ?? masks).using(image, in: scope) {
            Result { () throws(MaskedColumns) in
                _ = try settle()
                try work()
            }
        }.get()
    }

    func startInferring() { columns.startInferring() }

    /// See `TableColumns.migrate`.
    func migrate(_ edit: (inout [IcebergField], inout Int) -> Void) {
        columns.migrate(edit)
        forgetBindings()
    }

    func declare(_ types: DeclaredTypes) { if columns.maybeDeclare(types) { forgetBindings() } }

    /// See `TableColumns.mark(for:)`. No plan depends on those marks.
    @discardableResult
    func mark(for values: some Sequence<InexactValue>) -> Bool { columns.mark(for: values) }

    var inferredPlan: InferredPlan {
        if let compiledColumns { return compiledColumns }
        let plan = InferredPlan(columns.fields, masks, declared: columns.declared)
        compiledColumns = plan
        return plan
    }

    func addColumns(for shape: InferredShape) {
        guard columns.maybeWiden(to: shape, masks) else { return }
        forgetBindings()
        needsCheck = true
    }

    private func forgetBindings() {
        for source in sources.values { source.bindings = [:] }
        compiledColumns = nil
    }

    func addHashColumns(isMasked: Bool) {
        hasher?.identity.addColumns(to: &columns, isMasked: isMasked)
        hasher?.follow(columns)
    }

    /// Reads subjects as a broker does. The scope of the masks does not name the topic or its context.
    func reader(of source: SubjectReader.Source) -> SubjectReader {
        var own = SchemaScope(topic: topic, context: home.context ?? scope.context)
        own.hasForeignIDs = scope.distrustsIDs
        own.isContextCertain = home.context != nil
        own.linkedIDs = scope.linkedIDs
        return SubjectReader(source, in: own, registry: registry, isLatest: !scope.mayLackSchemas)
    }

    /// Checks the columns after new plans or masks.
    ///
    /// - Returns: False if there are new masks. The caller has to write its record again.
    func settle() throws(MaskedColumns) -> Bool {
        let isSame = checkedMasks == masks.learnedMasks
        guard !isSame || needsCheck else { return true }
        if !isSame { (sources, memberCount, compiledColumns) = ([:], 0, nil) }
        let learned = masks.learnedMasks
        do throws(MaskedColumns) { try columns.check(against: masks) } catch {
            guard keepsMaskedColumns else { throw error }
            // The plans were compiled without what the check has learned.
            if masks.learnedMasks != learned { return false }
        }
        (checkedMasks, needsCheck) = (masks.learnedMasks, false)
        return isSame
    }

    func source(tagged tag: SchemaTag, of part: RecordPart) throws(SubjectReader.Gap) -> SourceSchema {
        if case .value = part, let lastValue, lastValue.tag == tag { return lastValue.source }
        let key = Key.tagged(tag, part)
        if let known = sources[key] {
            if case .value = part { lastValue = (tag, known) }
            return known
        }
        let schema = try (unmaskedReader ?? masks).schema(tagged: tag, of: part, in: scope, registry)
        if usedSchemas?.count ?? .max < UsedSchema.countMax,
            !versions(in: scope.context).contains(where: { $0.guid == schema.version.guid })
        {
            usedSchemas?.insert(UsedSchema(tag: tag, part: part))
        }
        // A key keeps its stored values, by which erasures and queries of the state compare it.
        let isOlder = part == .value && tag != latestTag && .guid(schema.version.guid) != latestTag
        return keep(SourceSchema(schema, readBy: isOlder ? latest?.schema : nil, isRaw: part == .key), as: key)
    }

    /// Whether a subject connects the schema of a tag with the topic's keys.
    func isOfKeys(_ tag: SchemaTag) -> Bool {
        if let lastKey, lastKey.tag == tag { return lastKey.isOwn }
        let version = (try? source(tagged: tag, of: .key))?.schema?.version
        let holders = version.map { registry.versions(withID: $0.id, in: $0.subject.context) } ?? []
        let isOwn = holders.contains { $0.subject.describesKeys(ofAny: [topic] + home.origins) }
        lastKey = (tag, isOwn)
        return isOwn
    }

    /// - Returns: Nil if the record gets no columns, because its whole payload is masked, or because its masks
    ///   would take columns away from other records.
    func source(embedded schema: ConnectSchema, byteCount: Int) -> SourceSchema? {
        if let known = sources[.connect(schema)] { return known }
        let isShadowed = PayloadMasks.isShadowed(in: schema)
        guard isShadowed || !payloadMasks.hasBareName else { return nil }
        if columns.note(on: .value) == nil {
            guard payloadMasks.inner.isEmpty || columns.fields.isEmpty else { return nil }
            columns.note(OwnColumn.connectNote, on: .value)
            masks.learn(payloadMasks.inner)
        }
        if isShadowed { columns.note(OwnColumn.shadowedConnectNote, on: .value) }
        // The key holds the schema's comments and defaults, so they count towards the limit.
        memberCount += byteCount / 16
        return keep(SourceSchema(connect: schema), as: .connect(schema))
    }

    var schemalessEnvelope: SourceSchema {
        sources[.connect(nil)] ?? keep(SourceSchema(connect: nil), as: .connect(nil))
    }

    private func keep(_ source: SourceSchema, as key: Key) -> SourceSchema {
        if memberCount > Self.memberCountMax { (sources, memberCount) = ([:], 0) }
        sources[key] = source
        memberCount += 64 + source.plan.members.count
        return source
    }

    func plan(of source: SourceSchema, variant: Int) throws(SchemaRefusal) -> BoundPlan {
        if let known = source.bindings[variant] { return try known.get() }
        let before = columns.fields
        let bound = columns.bind(source, variant: variant, masks)
        if columns.fields != before { forgetBindings() }
        (source.bindings[variant], needsCheck) = (bound, true)
        memberCount += (try? bound.get().plan.members.count) ?? 0
        if memberCount > Self.memberCountMax { (sources, memberCount) = ([:], 0) }
        return try bound.get()
    }

    private func encryptedFields(in versions: [SchemaVersion]) -> [EncryptedFields.Field] {
        versions.filter { !$0.definition.ruleSet.encryptingRules.isEmpty }
            .flatMap { (try? source(tagged: .guid($0.guid), of: .value))?.encrypted?.fields ?? [] }
    }

    /// Looks for columns that the versions of the subject, and those beside `usedSchemas`, show to be masked.
    func review(addsLatest: Bool) throws(MaskedColumns) {
        let used = (usedSchemas ?? []).sorted { $0.description < $1.description }.compactMap { schema in
            let source = try? source(tagged: schema.tag, of: schema.part)
            return schema.part == .value ? source : nil
        }
        let versions = versions(in: scope.context)
        let latest = versions.last { !$0.isDeleted }
        // The first schema brings the tags of all versions, and only then is it known whether there are masks.
        for version in (latest.map { [$0] } ?? []) + versions where version === latest || masks.hasMasks {
            guard let source = try? source(tagged: .guid(version.guid), of: .value) else { continue }
            if version === latest, let schema = source.schema {
                columns.describe(by: schema.parsed, encrypting: encryptedFields(in: versions))
            }
            let (variants, isOnly) = source.likelyVariants
            let isInferred = columns.isInferring && source.format == .json
            let isTrial = !(addsLatest && isOnly && version === latest) || isInferred
            for variant in variants where !isTrial || masks.hasMasks {
                _ = columns.bind(source, variant: variant, masks, isTrial: isTrial)
            }
        }
        for source in used where masks.hasMasks {
            for variant in source.likelyVariants.all {
                _ = columns.bind(source, variant: variant, masks, isTrial: true)
            }
        }
        compiledColumns = nil
        needsCheck = true
        _ = try settle()
    }
}

extension SourceSchema {
    /// The variants that are known without a record, and whether it has no others.
    fileprivate var likelyVariants: (all: [Int], isOnly: Bool) {
        guard case .protobuf(let protobuf)? = schema?.parsed else { return (Array(0..<(branches?.count ?? 1)), true) }
        // Only a record tells which of several messages it is.
        return (Array(protobuf.types.ownMessages.prefix(1)), protobuf.types.ownMessages.count == 1)
    }
}
