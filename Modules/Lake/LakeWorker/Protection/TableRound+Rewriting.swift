// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import DuckDBProcess
internal import Iceberg
internal import LakeFiles
internal import LakeRows
internal import LakeTail
internal import ObjectStorage
internal import Primitives
internal import Tenancy
internal import Text

/// A new data file, which no commit has taken yet.
struct Replacement {
    let file: DataFile
    let errorCount: Int
}

extension TableRound {
    /// After this time, a pass lets the worker's other tables have their rounds.
    static let sliceDuration = Duration.seconds(5)

    func setting(_ name: String) -> String? { topic.setting(name) }

    /// Visits every data file once, in as many rounds as that takes.
    ///
    /// - Parameters:
    ///   - purpose: If it changes, the pass begins anew.
    ///   - visit: Gets the file and a local copy, and returns the files that have replaced it.
    func pass(
        _ name: String, for purpose: String, _ visit: (DataFile, any LocalFile, IcebergTable) async throws -> [DataFile]
    ) async throws {
        if memory.protection.passes[name]?.purpose != purpose { memory.protection.passes[name] = (purpose, []) }
        let end = now + Self.sliceDuration
        for file in try await table()?.files ?? []
        where memory.protection.passes[name]?.done.contains(file.path) != true {
            guard let table = try await table() else { break }
            let replacements = try await visit(file, download(file), table)
            memory.protection.passes[name]?.done.formUnion(([file] + replacements).map(\.path))
            guard now < end else { throw RoundEnd.unfinished }
        }
        memory.protection.passes[name] = nil
    }

    func scan(_ copy: any LocalFile, of table: IcebergTable, columns: Set<Int>, _ read: @escaping (StoredRow) -> Void)
        async throws
    {
        // Proof: DuckDB's one thread calls it while the caller waits, and never afterwards.
        struct Reader: @unchecked Sendable { let read: (StoredRow) -> Void }
        let (reader, layout) = (Reader(read: read), RowLayout(table.metadata.schema))
        try await tools.parquet.scan([copy], schema: table.metadata.schema, columns: columns) {
            reader.read(StoredRow($0, in: layout))
        }
    }

    func rewrite(_ copy: any LocalFile, of day: Int, in table: IcebergTable, dropping rows: [RowRange]) async throws
        -> [Replacement]
    {
        let written = try await tools.parquet.rewrite([copy], schema: table.metadata.schema, dropping: rows)
        return try await replacement(written, day: day, in: table)
    }

    /// Empty for a file without rows.
    func replacement(_ written: NewFile, day: Int, in table: IcebergTable) async throws
        -> [Replacement]
    {
        guard written.recordCount > 0 else { return [] }
        let errors = OwnColumn.error.field(in: table.metadata.schema)?.id
        let soundCount = written.columns.first { $0.fieldID == errors }?.nullCount ?? written.recordCount
        let file = try await upload(written, day: day, for: table)
        return [Replacement(file: file, errorCount: written.recordCount - soundCount)]
    }

    /// Commits a version that no longer reaches a file, in any snapshot. The table is withheld until `purge`.
    func replace(
        _ file: DataFile, errorCount: Int, with new: [Replacement], warrant: Warrant, positions: TablePositions? = nil,
        head edit: (inout LakeHead) -> Void = { _ in }
    ) async throws -> [DataFile] {
        let change = TableChange(added: new.map(\.file), removed: [file], forgetsHistory: true)
        try await commit(change, warrant: warrant, positions: positions) { head in
            head.errorCount = max(0, head.errorCount + Int64(new.reduce(0) { $0 + $1.errorCount } - errorCount))
            head.custody[owes: .sweep] = true
            edit(&head)
        }
        return new.map(\.file)
    }

    /// Deletes all that the table does not reach, with its old versions in the bucket. While files may still
    /// arrive, it sets `awaitsUploads`, and a later round repeats it.
    @discardableResult
    func purge() async throws -> Remains? {
        guard head.metadataFile != nil else {
            // An overtaken worker may have left the files of a first commit. The new version ends any other.
            try await write { ($0.purgeCount, $0.custody.awaitsUploads) = ($0.purgeCount + 1, true) }
            let isEarly = try await expectsUploads()
            var names: [String] = []
            while case let page = try await tools.lake.store.list(head.folder, after: names.last), !page.isEmpty {
                names += page.map(\.name)
            }
            try await FolderCheck(self).require()
            // After this write, no successor can commit a file of the list.
            try await write { $0.purgeCount += 1 }
            let remains = try await Remains.after {
                for name in names { try await tools.lake.store.delete(name) }
                return try await tools.lake.deleteOldVersions(inFolder: head.folder)
            }
            try await write { ($0.custody.awaitsUploads, $0.custody[owes: .sweep]) = (isEarly ? true : nil, false) }
            return remains
        }
        // No commit that is under way can succeed after this one, and the sweep takes its files.
        // No pass has seen the rows that retention has left in earlier snapshots, so those snapshots go too.
        try await commit(TableChange(forgetsHistory: table()?.metadata.hasRemovedRows == true))
        let isEarly = try await expectsUploads()
        if !head.custody.lacksMasks { try? await publish() }
        try await sweep(now: true)
        let remains = try await Remains.after { try await tools.lake.deleteOldVersions(inFolder: head.folder) }
        try await write { head in
            if head.custody[owes: .sweep] { head.purgeCount += 1 }
            if head.custody[owes: .sweep] || remains == nil { head.custody.remains = remains?.reason }
            (head.custody.awaitsUploads, head.custody[owes: .sweep]) = (isEarly ? true : nil, false)
        }
        return remains
    }
}

/// Why a store may still have files that were deleted.
struct Remains {
    let reason: String
    let isCertain: Bool

    /// A lock can last for years, so it is reported and not waited for.
    static func after(_ deletion: () async throws -> String?) async throws -> Remains? {
        do {
            return try await deletion().map { Remains(reason: $0, isCertain: false) }
        } catch let fault as ObjectStoreFault where fault.kind == .refused {
            return Remains(reason: fault.reason, isCertain: true)
        }
    }
}
