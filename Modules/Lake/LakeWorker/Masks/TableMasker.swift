// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Iceberg
internal import LakeRows
internal import LakeTail
internal import MaskedReading
internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import Settings
internal import Tenancy
internal import Text

/// Applies all masks that a table's stored rows lack: its topic's, its schemas' and those of its dead letters.
final class TableMasker {
    /// Those that the topic lists.
    let masks: [String]
    /// By origin.
    let letterMasks: [String: [String]]
    private(set) var rows: RowMasker
    /// The masks that schemas have brought, and that some rows lack.
    let newLearnedMasks: [String]
    /// False if the rows have passed all these masks, although perhaps with an earlier masker.
    let hasNewMasks: Bool
    /// Gives rows their hashes before new masks are applied.
    var hasher: RowHasher?
    private let round: TableRound
    private let table: IcebergTable
    private var letters: LetterMasker
    private let masksAllRows: Bool
    private let wasMasked: Bool
    /// Whether a dropped object has inferred columns. Their names are keys of records, and every file has them.
    private let dropsKeys: Bool
    /// The columns of the key if `myelin.masked.keys=visible` has ended; else none.
    private let visibleKeyIDs: [String]

    init(_ round: TableRound, masks: [String], missingLetterMasks: [String: [String]], of table: IcebergTable)
        async throws
    {
        let custody = round.head.custody
        let known = Set(table.masks(under: IcebergTable.learnedMasksKey)).subtracting(
            custody.masking.pendingLearnedMasks)
        let obeyed = known.union(round.head.maskedFields)
        let rows = try await round.rowMasker(masks, learned: round.head.learnedMasks(of: table, under: masks), table)
        let wanted = Set(masks + rows.learnedMasks)
        let hidesKeys = custody.masking.visibleKeys == .ended && !wanted.isEmpty
        let isNew = hidesKeys || !wanted.isSubset(of: obeyed) || rows.remaining.fields != table.metadata.schema.fields
        let applied = custody.hasEarlierMasker ? custody.letterMasks?.filter { !$0.value.isEmpty } : nil
        let letterMasks = missingLetterMasks.merging(applied ?? [:]) { missing, _ in missing }
        letters = try await round.letterMasker(letterMasks, table.metadata.schema)
        self.round = round
        self.table = table
        self.masks = masks
        self.rows = rows
        self.letterMasks = letterMasks
        newLearnedMasks = wanted.subtracting(obeyed).subtracting(masks).sorted()
        hasNewMasks = isNew || !missingLetterMasks.isEmpty
        masksAllRows = isNew || custody.hasEarlierMasker && !wanted.isEmpty
        wasMasked = !obeyed.isEmpty && !hidesKeys
        let kept = Set(rows.remaining.allFields.map(\.id))
        dropsKeys =
            OwnColumn.hasInferredColumns(table.metadata.schema)
            && table.metadata.schema.allFields.contains { !kept.contains($0.id) && !$0.type.children.isEmpty }
        let keyColumns: [OwnColumn] = hidesKeys ? [.key, .keyBytes] : []
        visibleKeyIDs = keyColumns.compactMap { $0.field(in: table.metadata.schema) }.map { "\($0.id)" }
    }

    var hasWork: Bool { masksAllRows || !letterMasks.isEmpty }

    /// Stands for the table and these masks.
    var id: String {
        let origins = letterMasks.map { [$0.key] + $0.value }.sorted { $0[0] < $1[0] }
        let keys = round.head.custody.masking.visibleKeys?.rawValue ?? ""
        return fingerprint(of: "\(round.head.id) \(masks) \(rows.learnedMasks) \(origins)\(keys)".utf8)
    }

    /// Reads a file, and gives `add` each row with the line that replaces it and what that takes; nil if it stays.
    func read<Outcome>(
        _ file: DataFile, into empty: Outcome,
        _ add: @escaping (inout Outcome, StoredRow, (line: JSONValue, columns: Set<String>)?) -> Void
    ) async throws -> Outcome {
        let copy = try await round.download(file)
        let layout = RowLayout(table.metadata.schema)
        let change = round.head.custody.masking.change
        let version = ObjectName.version(of: file.path) ?? 0
        let hasPassed = !hasNewMasks || change?.rewrittenVersions.contains { $0.contains(version) } == true
        while true {
            var outcome = empty
            try await round.scan(copy, of: table, columns: layout.allIDs) { [self] stored in
                let row = hasher?.addingHashes(to: stored) ?? stored
                var own = masksAllRows ? rows.mask(row) : nil
                if change?.precedes(row) != true { own = own.map(withoutVisibleKey) }
                let letter = letterMasks.isEmpty ? nil : letters.mask(own.map { StoredRow($0, in: layout) } ?? row)
                guard let line = letter ?? own else { return add(&outcome, stored, nil) }
                let isSame = hasPassed || change?.precedes(row) == true
                let difference = RowDifference(
                    from: row, to: line, after: isSame ? .sameMasks : wasMasked ? .otherMasks : .noMask)
                guard !difference.isChanged else { return add(&outcome, stored, (line, difference.columns)) }
                // After a fork, only its hashes tell that the mask has taken nothing from this row.
                let gainsHashes = row.hasHashes && !stored.hasHashes
                add(&outcome, stored, gainsHashes || dropsKeys && !hasPassed ? (row.line, []) : nil)
            }
            guard round.masking.hasQuestions else { return outcome }
            // The maskers have taken away the keys whose schema ids no broker had confirmed.
            rows = try await round.rowMasker(masks, learned: rows.learnedMasks, table)
            letters = try await round.letterMasker(letterMasks, table.metadata.schema)
        }
    }

    /// A masked row cannot tell whether its key repeats a masked value. So a key that is to be checked from now on
    /// goes, and comes back from the topic if it is harmless.
    private func withoutVisibleKey(_ line: JSONValue) -> JSONValue {
        guard !visibleKeyIDs.isEmpty, case .object(let members) = line else { return line }
        return .object(members.filter { !visibleKeyIDs.contains($0.name) })
    }
}

extension LakeMasking.Change {
    fileprivate func precedes(_ row: StoredRow) -> Bool {
        let first = offsets.indices.contains(row.partition) ? offsets[row.partition] : 0
        return (generation, first) <= (row.generation, row.offset.rawValue)
    }
}

extension TableRound {
    func rowMasker(_ masks: [String], learned: [String], _ table: IcebergTable) async throws -> RowMasker {
        while true {
            try await askRegistry(masking.resolve)
            let view = masking.view
            let masker = RowMasker(
                topic: topic.name, maskedFields: masks, learnedMasks: learned, schema: table.metadata.schema,
                in: view.scope, view.registry, originHeaders: DeadLetter.originHeaders,
                appliedMasks: head.maskedFields, subjects: subjects(in: view.registry), usedSchemas: table.usedSchemas,
                withdrawnMasks: head.custody.masking.withdrawnMasks,
                showsKeys: head.custody.masking.visibleKeys == .allowed)
            if !masking.hasQuestions { return masker }
        }
    }

    /// The subjects that describe the topic's values. The scope of the masks does not name the topic or its context.
    private func subjects(in registry: RegistryImage) -> [SubjectName] {
        let topic = self.topic.name
        let setting = self.setting(TopicSetting.schemaContext.name)
        let context = setting.map { SchemaScope(topic: topic, contextSetting: $0).context }
        let own = SubjectName(
            RecordPart.value.subject(of: topic).rawValue, in: context ?? masking.view.scope.context)
        let byRecord = registry.subjects.filter {
            $0.context == own.context && $0.topic { $0 == topic } == topic && !$0.name.hasSuffix("-key")
        }
        return registry.associations(ofTopic: topic).filter { $0.part == .value }.map(\.subject) + [own]
            + byRecord.sorted()
    }

    /// If it leaves `masking` with questions, the caller drops its lines and makes another.
    func letterMasker(_ masks: [String: [String]], _ schema: IcebergSchema) async throws -> LetterMasker {
        try await askRegistry(masking.resolve)
        return LetterMasker(of: topic.name, masks: masks, schema: schema, masking)
    }
}

extension LakeCustody {
    var hasEarlierMasker: Bool { masking.maskerVersion < RowMasker.version }
    var lacksMasks: Bool { self[owes: .masks] || self[owes: .letters] }
}
