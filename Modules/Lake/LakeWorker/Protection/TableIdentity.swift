// SPDX-License-Identifier: Apache-2.0

internal import DerivedProtection
internal import AdminProtocol
internal import DuckDBProcess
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

/// Keeps a table's secret, and gives its stored rows the hashes that they lack.
///
/// - SeeAlso: docs/contributing/decisions/0061-row-identity.md
struct TableIdentity {
    /// In the summary of a table whose keys are all hashed: the number of rows whose key was lost before that.
    private static let lostKeysKey = "myelin.lost-keys"

    private let round: TableRound

    init(_ round: TableRound) { self.round = round }

    var showsKeys: Bool { round.topic.showsKeys }

    /// Brings the head up to date. It must come before the head notes the table's first mask.
    func note(in head: inout LakeHead) {
        guard !head.custody[owes: .history] else { return }
        let hasMaskedRows = head.custody.wasMasked && head.metadataFile != nil
        if !hasMaskedRows { head.custody.marksMaskedRows = true }
        if showsKeys != (head.custody.masking.visibleKeys == .allowed) {
            head.custody.masking.visibleKeys = showsKeys ? .allowed : hasMaskedRows ? .ended : nil
            if hasMaskedRows { head.custody.masking.refill(from: []) }
        }
        if head.custody.masking.visibleKeys == .ended { head.custody[owes: .masks] = true }
    }

    func storedSecret() async throws -> UInt128? {
        try await round.rows.read { [table = round.entry.table] in try $0.lake.secret(of: table) }
    }

    /// What the table's rows are hashed by. It ends the round if stored rows had to be hashed again.
    func load() async throws -> RowIdentity {
        let identity = RowIdentity(
            of: round.topic, secret: try await secret(),
            stampSecret: try await round.rows.read { try $0.derivedLineage.stampSecret() })
        guard let table = try await round.table(), identity.isForeign(to: table.metadata.schema) else {
            return identity
        }
        // The portal's rows have come back from a backup that is older than the table's secret.
        try await hashKeys(by: identity, replaces: true)
        throw RoundEnd.unfinished
    }

    /// Gives the table both columns, which it needs before its rows are masked. That ends the round.
    func hasherForMasks() async throws -> RowHasher {
        let identity = try await load()
        let version = round.head.metadataFile
        try await addColumns(of: identity, isMasked: true)
        guard round.head.metadataFile == version else { throw RoundEnd.unfinished }
        return hasher(identity)
    }

    /// Gives every row with a key its hash, which version 0.4.0 has not written.
    ///
    /// - Returns: The number of rows whose key a mask had taken by then.
    func completeKeyHashes() async throws -> Int {
        let identity = try await load()
        guard let table = try await round.table() else { return 0 }
        if let known = table.summary[Self.lostKeysKey].flatMap({ Int($0) }) { return known }
        try await addColumns(of: identity, isMasked: false)
        return try await hashKeys(by: identity, replaces: false)
    }

    private func secret() async throws -> UInt128 {
        if let known = try await storedSecret() { return known }
        var numbers = round.tools.runtime.randomNumbers()
        let drawn = UInt128.random(in: 0...UInt128.max, using: &numbers)
        let stored = try await round.rows.change { [table = round.entry.table] in
            try $0.lake.offer(secret: drawn, to: table)
        }
        guard let stored else { throw RoundEnd.overtaken }
        return stored
    }

    private func hasher(_ identity: RowIdentity) -> RowHasher {
        RowHasher(
            identity, of: round.topic.name, round.masking.registry ?? RegistryImage(),
            masked: round.head.custody.maskedRows)
    }

    private func addColumns(of identity: RowIdentity, isMasked: Bool) async throws {
        guard let metadata = try await round.table()?.metadata else { return }
        let schema = identity.columns(addedTo: metadata.schema, lastColumnID: metadata.lastColumnID, isMasked: isMasked)
        if schema.fields != metadata.schema.fields { try await round.commit(TableChange(schema: schema)) }
    }

    @discardableResult
    private func hashKeys(by identity: RowIdentity, replaces: Bool) async throws -> Int {
        let hasher = hasher(identity)
        try await round.pass("keys", for: "\(replaces)") { file, copy, table in
            let layout = RowLayout(table.metadata.schema)
            var isChanged = false
            var lostCount = 0
            try await round.scan(
                copy, of: table, columns: layout.ids(with: [.key, .keyBytes, .keyHash, .subjectHashes])
            ) {
                let hashed = hasher.addingKeyHash(to: $0, replaces: replaces)
                isChanged = isChanged || hashed != nil
                lostCount += (hashed ?? $0).hasLostKey ? 1 : 0
            }
            var added: [DataFile] = []
            if isChanged {
                added = try await rewrite(file, copy, in: table) {
                    hasher.addingKeyHash(to: $0, replaces: replaces) ?? $0
                }
            }
            round.memory.protection.lostKeyCounts[(added.first ?? file).path] = lostCount
            return added
        }
        let counts = exchange(&round.memory.protection.lostKeyCounts, with: [:])
        guard let table = try await round.table() else { return 0 }
        let lostCount = table.files.reduce(0) { $0 + (counts[$1.path] ?? 0) }
        try await addColumns(of: identity, isMasked: false)
        try await round.commit(TableChange(summary: [Self.lostKeysKey: "\(lostCount)"]))
        return lostCount
    }

    private func rewrite(
        _ file: DataFile, _ copy: any LocalFile, in table: IcebergTable, by change: @escaping (StoredRow) -> StoredRow
    ) async throws -> [DataFile] {
        var lines = LineChunks(in: round)
        try await round.scan(copy, of: table, columns: RowLayout(table.metadata.schema).allIDs) {
            lines.append(change($0).line)
        }
        var added: [DataFile] = []
        for chunk in try lines.files() {
            let written = try await round.tools.parquet.write(lines: chunk, schema: table.metadata.schema)
            added.append(try await round.upload(written, day: file.day, for: table))
        }
        try await round.commit(TableChange(added: added, removed: [file]), warrant: .sameRows)
        return added
    }
}

extension LakeCustody {
    var maskedRows: MaskedRows { MaskedRows(wasMasked: wasMasked, areMarked: marksMaskedRows == true) }
}
