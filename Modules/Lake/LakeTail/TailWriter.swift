// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Iceberg
internal import LakeRows
internal import MaskedReading
internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import Tenancy
internal import Text

/// The `RowWriter` of a tail, with the schemas and the masks that it follows. It is not thread-safe.
final class TailWriter {
    /// The lines so far must not be used, and a new writer has to begin with these learned masks.
    struct Outdated: Error {
        var learnedMasks: [String] = []
    }

    /// Longer calls would keep a thread from the portal's other work.
    private static let stepByteCountMax = 2 << 20
    /// A dead letter of any further origin keeps only its place.
    private static let originCountMax = 1_000

    let rows: RowWriter
    private(set) var edition: TailEdition
    private let masks: [String]
    private let topic: String
    private let masking: TopicMasking
    private var rules: RowRules
    private var mark: TopicLook.RegistryMark?
    /// As of the last `prepare`; nil before the first.
    private var preparedRegistry: RegistryImage?
    /// Those under which all lines were written.
    private var learnedMasks: Set<String> = []

    init(_ source: TailSource, masks: [String], learned: [String], rules: RowRules, edition: TailEdition) {
        topic = source.topic.name
        (self.masks, self.rules, self.edition) = (masks, rules, edition)
        masking = TopicMasking(of: topic, source.brokers.registry)
        rows = RowWriter(
            of: topic, continuing: source.table?.committed, source.table?.entry.head, masks: masks, learned: learned)
    }

    /// That of the lines so far. Call `prepare` first.
    var schemaBasis: SchemaBasis {
        guard let preparedRegistry else { preconditionFailure("the tail of \(topic) has not read its schemas") }
        // Dead letters are also masked by the subjects of their origins.
        let isListed = edition.letterMasks.isEmpty && rows.usedSchemas?.count ?? .max < UsedSchema.countMax
        return SchemaBasis(topic: topic, registry: preparedRegistry, used: isListed ? rows.usedSchemas : nil)
    }

    /// Reads the registry if it has changed.
    func prepare(at newMark: TopicLook.RegistryMark?, _ source: TailSource) async throws {
        guard mark == nil || mark != newMark else { return }
        try await askRegistry(masking.refresh)
        let registry = masking.registry ?? RegistryImage()
        let isFirst = preparedRegistry == nil
        guard isFirst || schemaBasis.holds(in: registry) else { throw Outdated() }
        if isFirst {
            let subject = SubjectName(RecordPart.value.subject(of: topic).rawValue, in: rules.home.context ?? .default)
            let own = registry.versions(of: registry.resolvingAlias(subject))
            // As when a person creates the table with its defaults.
            let hasSchema = !own.isEmpty || registry.associations(ofTopic: topic).contains { $0.part == .value }
            if source.table == nil { rules.infers = !hasSchema }
            rows.follow(rules)
        }
        try await following(source, hasLines: !isFirst) {
            try await rows.prepare(masking) { try await askRegistry(masking.resolve) }
        }
        (preparedRegistry, mark) = (registry, newMark)
    }

    /// The lines of the first records of `batches`, with the masks of their dead letters.
    func write(_ batches: SharedBytes, of partition: Int, from start: Offset, _ source: TailSource) async throws
        -> WrittenRows
    {
        func write(isLatest: Bool) async throws -> WrittenRows {
            try await following(source, hasLines: true) {
                try await rows.write(
                    batches, of: partition, from: start, masking, isLatest: isLatest,
                    byteCountMax: Self.stepByteCountMax
                ) { try await askRegistry(masking.resolve) }
            }
        }
        let written = try await write(isLatest: false)
        guard case .missingSchema = written.end else { return written }
        // A producer registers its schema first, so the registry now has those of all records that have arrived.
        try await askRegistry(masking.refresh)
        return try await write(isLatest: !masking.awaitsSchemas)
    }

    /// Gives dead letters the masks of the topics that they name.
    ///
    /// - Returns: With the number of rows that have got an error by it.
    func maskLetters(in lines: [UInt8], naming named: Set<String>, _ source: TailSource) async throws
        -> (lines: [UInt8], errorCount: Int)
    {
        let origins = named.filter { TopicName.problem(of: $0) == nil }
        let new = origins.filter { edition.letterMasks[$0] == nil }.sorted()
            .prefix(Self.originCountMax - edition.letterMasks.count)
        if !new.isEmpty {
            guard let found = try await source.edition(Set(new)) else {
                throw TailRefusal.unreadable("the topic has been deleted")
            }
            edition.letterMasks.merge(found.letterMasks) { known, _ in known }
        }
        var due: [String: [String]] = [:]
        for origin in origins {
            let own = edition.letterMasks[origin]
            if own.map({ !Set($0).isSubset(of: masks) }) ?? true { due[origin] = own ?? [] }
        }
        while !due.isEmpty {
            let masked = try LetterMasker(of: topic, masks: due, schema: rows.schema, masking).mask(lines: lines)
            guard masking.hasQuestions else { return masked }
            try await askRegistry(masking.resolve)
        }
        return (lines, 0)
    }

    /// Runs work in which schemas can bring masks, which the table's files and the lines so far may lack.
    private func following<Value>(_ source: TailSource, hasLines: Bool, _ work: () async throws -> Value) async throws
        -> Value
    {
        let value: Value
        do { value = try await work() } catch let hidden as MaskedColumns {
            guard source.table?.committed == nil else { throw TailRefusal.tableLacksMask }
            throw Outdated(learnedMasks: rows.learnedMasks + hidden.names)
        }
        let learned = Set(rows.learnedMasks)
        if let table = source.table, table.committed?.obeys(rows.learnedMasks, under: table.entry.head) == false {
            throw TailRefusal.tableLacksMask
        }
        guard !hasLines || learned == learnedMasks else { throw Outdated(learnedMasks: rows.learnedMasks) }
        learnedMasks = learned
        return value
    }
}

func askRegistry<Value>(_ question: () async throws -> Value) async throws -> Value {
    do { return try await question() } catch {
        try Task.checkCancellation()
        throw TailRefusal.unreadable("its schemas cannot be read from the registry")
    }
}
