// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import AdminProtocol
internal import Iceberg
internal import LakeFiles
internal import LakeRows
internal import LakeTail
internal import MyelinClient
internal import NodeRuntime
internal import ObjectStorage
internal import Primitives
internal import Settings
internal import Tenancy

/// Copies the rows of the table that this one continues, a day at a time. It only reads that table's folder.
///
/// It copies all rows. `Divergence` then finds those whose records the failover or the restore has lost.
struct Inheritance {
    /// The `metadataFile` of a heritage of which the rows know no version, so that none is certain to be committed.
    static let unknownFile = ""

    private static let dayKey = TableLineage.inheritedDayKey
    /// The `versionName` of the table with which the copy began.
    private static let originKey = "myelin.forked-from"
    private static let gapCause = "left behind"

    private let round: TableRound

    init(_ round: TableRound) { self.round = round }

    func run() async throws {
        if let error = round.topic.partitions.lazy.compactMap(\.error).first { throw error }
        guard let heritage = round.head.custody.heritage, let source = try await source(heritage) else {
            // A standby with a lake of its own begins with what its topic has. So does the table of an aggregate, whose
            // topic has all its groups.
            let hasOtherLake = round.head.custody.heritage?.lakeURL != "\(round.tools.location)"
            let isAggregate = round.setting(TopicSetting.isAggregate.name)?.lowercased() == "true"
            guard hasOtherLake || isAggregate, round.head.metadataFile == nil else {
                throw ObjectStoreFault(.missing, "the folder of the table that this one continues is gone")
            }
            try await returnToOwnFolder()
            let gaps = round.topic.partitions.filter { $0.logStartOffset > .zero }.map {
                LakeHead.Gap(
                    partition: $0.partition.rawValue, from: 0, to: $0.logStartOffset.rawValue, cause: Self.gapCause,
                    at: round.wallClock)
            }
            return try await round.write {
                ($0.custody.heritage, $0.custody[owes: .history]) = (nil, false)
                $0.lostRows = nil
                $0.note(gaps)
            }
        }
        if round.head.metadataFile == nil {
            try await followForgottenFork(of: source, heritage)
            try await begin(after: source)
        }
        let (positions, end) = (try await round.positions(), round.now + TableRound.sliceDuration)
        let later = try await rows(of: source, after: positions)
        let lastDay = try await round.table()?.summary[Self.dayKey].flatMap { Int($0) } ?? .min
        for (day, files) in Dictionary(grouping: source.files, by: \.day).sorted(by: { $0.key < $1.key })
        where day > lastDay {
            guard let table = try await round.table() else { break }
            var (copies, origins) = ([Replacement](), Set(round.head.custody.origins ?? []))
            for file in files {
                let copy = try await round.download(file)
                copies += try await round.rewrite(copy, of: day, in: table, dropping: later)
                // The folder may have dead letters of origins that these rows have not heard of.
                try await round.scan(copy, of: table, columns: RowLayout(table.metadata.schema).ids(with: [.headers])) {
                    origins.formUnion(
                        $0.headerValues(named: DeadLetter.originHeaders).filter { TopicName.problem(of: $0) == nil })
                }
            }
            try await round.commit(TableChange(added: copies.map(\.file), summary: [Self.dayKey: "\(day)"])) { head in
                head.errorCount += Int64(copies.reduce(0) { $0 + $1.errorCount })
                if !origins.isEmpty { head.custody.origins = origins.sorted() }
            }
            guard round.now < end else { throw RoundEnd.unfinished }
        }
        try await round.commit(TableChange(summary: [Self.dayKey: ""])) {
            ($0.custody.heritage, $0.custody[owes: .history], $0.custody[owes: .replay]) = (nil, false, true)
        }
        throw RoundEnd.unfinished
    }

    /// Whether the table's own folder has a version, and more in it than a part of a copy.
    func hasWholeHistory() async throws -> Bool {
        let lake = round.tools.lake
        for file in try await lake.metadataFiles(inFolder: round.head.folder) {
            guard let table = try await lake.wholeTable(at: file.url) else { continue }
            return table.summary[Self.dayKey, default: ""].isEmpty
        }
        return false
    }

    /// A backup can be older than an earlier fork, which has all of the source's rows and has continued since. This
    /// ends the round if there is such a fork. If both folders have changed, the fork stays a former table.
    private func followForgottenFork(of source: IcebergTable, _ heritage: LakeCustody.Heritage) async throws {
        // A standby's rows are up to date, so it would only find the fork of a clone.
        guard round.head.custody.predecessors?.contains(where: { $0.folder == heritage.folder }) != true else { return }
        let lake = round.tools.lake
        var forks: [(heritage: LakeCustody.Heritage, updatedAt: Timestamp)] = []
        for folder in try await lake.namesakes(ofFolder: heritage.folder) {
            guard try await lake.newestSummary(inFolder: folder)?[Self.originKey] == source.versionName else {
                continue
            }
            var next = heritage
            next.folder = folder
            next.bypassedFolder = heritage.bypassedFolder ?? heritage.folder
            guard let fork = try await self.source(next), fork.summary[Self.dayKey, default: ""].isEmpty else {
                continue
            }
            next.metadataFile = try lake.name(of: fork.metadataPath)
            forks.append((next, fork.metadata.updatedAt))
        }
        guard let latest = forks.max(by: { $0.updatedAt < $1.updatedAt }) else { return }
        try await round.write { $0.custody.heritage = latest.heritage }
        round.tools.log.info("table \(round.entry.table.fullName) continues from the fork \(latest.heritage.folder)")
        throw RoundEnd.unfinished
    }

    /// After a failback from a cluster with another lake, the folder from before the failover has the history.
    private func returnToOwnFolder() async throws {
        let url = "\(round.tools.location)"
        guard var heritage = round.head.custody.heritage,
            let former = round.head.custody.predecessors?.last(where: { $0.lakeURL == url }),
            try await !round.tools.lake.metadataFiles(inFolder: former.folder).isEmpty
        else { return }
        // Its lake stays the other one, so that the table begins anew if this folder is just being deleted.
        heritage.folder = former.folder
        heritage.bypassedFolder = nil
        try await round.write { head in
            head.custody.heritage = heritage
            head.gaps.removeAll { $0.cause == Self.gapCause }
        }
        throw RoundEnd.unfinished
    }

    /// The newest version that has all its files. The rows may not know it, so nothing tells whether it was committed.
    /// If it was not, it still has only committed records, and each of them once.
    private func source(_ heritage: LakeCustody.Heritage) async throws -> IcebergTable? {
        let lake = round.tools.lake
        let files = try await lake.metadataFiles(inFolder: heritage.folder)
        guard let newest = files.first else { return nil }
        let known = files.first { $0.url == lake.url(of: heritage.metadataFile) }
        if let known, known.version == newest.version { return try await lake.table(at: known.url) }
        var whole: [IcebergTable] = []
        for file in files where file.version == newest.version {
            if let table = try await lake.wholeTable(at: file.url) { whole.append(table) }
        }
        func extent(of table: IcebergTable) -> (Int, Int64) {
            let positions = TablePositions(summary: table.summary) ?? TablePositions()
            return (positions.generation, positions.offsets.reduce(0) { $0.clampedPlus($1.rawValue) })
        }
        if let table = whole.max(by: { extent(of: $0) < extent(of: $1) }) { return table }
        let parent = try await lake.metadata(at: newest.url).log.last?.path
        if let url = parent ?? known?.url { return try await lake.table(at: url) }
        if heritage.metadataFile == Self.unknownFile, heritage == round.head.custody.heritage {
            if newest.version == 1 { try await beginWithoutHistory() }
            for file in files where file.version == newest.version - 1 {
                if let table = try await lake.wholeTable(at: file.url) { return table }
            }
        }
        return try await lake.table(at: newest.url)
    }

    /// The source's first commit has failed after the fork saw it, so there are no rows to continue.
    private func beginWithoutHistory() async throws {
        try await round.write { head in
            head.custody.noteCopied(below: [])
            head.custody.heritage = nil
            head.custody[owes: .fork] = true
        }
        throw RoundEnd.unfinished
    }

    private func positions(of source: IcebergTable) throws -> TablePositions {
        guard let positions = TablePositions(summary: source.summary) else {
            throw TablePause(cause: "files", reason: "The table's snapshot has no valid offsets. Rebuild the table.")
        }
        return positions
    }

    /// The rows that the former cluster's workers have added since the copy began.
    private func rows(of source: IcebergTable, after copied: TablePositions) async throws -> [RowRange] {
        let present = try positions(of: source)
        guard present.generation == copied.generation, present.distance(to: copied.offsets) == 0,
            try await hasSameColumnIDs(as: source), try await hasSameMasking(as: source)
        else {
            // The source does not continue the version with which the copy began, so the copy begins anew.
            try await round.write { $0.custody[owes: .fork] = true }
            throw RoundEnd.unfinished
        }
        return (0..<present.count).compactMap { index in
            let end = index < copied.count ? copied[index].offset : .zero
            guard end < present[index].offset else { return nil }
            return RowRange(partition: index, offsets: end.rawValue...Int64.max, generation: copied.generation)
        }
    }

    /// The copy may have begun with a commit that has failed, and the next attempt may number its columns differently.
    /// The source may also have widened a column since.
    private func hasSameColumnIDs(as source: IcebergTable) async throws -> Bool {
        let names = Dictionary(source.metadata.schema.allFields.map { ($0.id, $0.name) }) { $1 }
        let own = try await round.table()?.metadata.schema.allFields ?? []
        return own.allSatisfy { names[$0.id] == $0.name }
    }

    /// The former cluster's workers may mask or refill the source between two rounds of the copy. The copy would then
    /// drop the rows' new hashes, and be wrong about the masks that they obey.
    private func hasSameMasking(as source: IcebergTable) async throws -> Bool {
        guard let own = try await round.table() else { return true }
        // A table gets these columns before its first file is masked, and lists the mask only after the last one.
        let hasSameHashes = [OwnColumn.keyHash, .subjectHashes].allSatisfy {
            $0.field(in: own.metadata.schema) == $0.field(in: source.metadata.schema)
        }
        let hasSameMasks = [IcebergTable.masksKey, IcebergTable.learnedMasksKey].allSatisfy {
            Set(own.masks(under: $0)) == Set(source.masks(under: $0))
        }
        return hasSameHashes && hasSameMasks && own.hasVisibleKeys == source.hasVisibleKeys
    }

    /// Commits an empty table with the source's columns, masks and offsets.
    private func begin(after source: IcebergTable) async throws {
        var positions = try positions(of: source)
        guard positions.count <= round.topic.partitions.count else {
            throw TablePause(cause: "topic", reason: "The topic has fewer partitions than its table. Add the others.")
        }
        // The epochs were those of another log.
        for (index, offset) in positions.offsets.enumerated() { positions.move(index, to: offset) }
        var summary = source.summary.filter { $0.key.hasPrefix("myelin.") }
        summary[Self.dayKey] = "\(Int.min)"
        summary[Self.originKey] = source.versionName
        if summary[Widening.versionKey] != nil { summary[Widening.versionKey] = source.isWidened ? "1" : "0" }
        let isMasked =
            [IcebergTable.masksKey, IcebergTable.learnedMasksKey].contains { summary[$0]?.isEmpty == false }
            || OwnColumn.subjectHashes.field(in: source.metadata.schema) != nil
        try await round.commit(TableChange(schema: source.metadata.schema, summary: summary), positions: positions) {
            $0.maskedFields = summary[IcebergTable.masksKey]?.split(separator: "\n").map(String.init) ?? []
            $0.lostRows = positions.lost.abridged
            $0.custody.noteCopied(below: positions.offsets, generation: positions.generation)
            TableProtection.noteCommit(in: &$0, isMasked: isMasked)
            // The source may have had masks of which these rows have never heard.
            if isMasked { $0.custody.masking.refill(from: []) }
            if source.hasVisibleKeys { $0.custody.masking.visibleKeys = .allowed }
        }
    }
}

extension IcebergTable {
    fileprivate var versionName: String { "\(metadata.uuid) \(metadata.version)" }
    fileprivate var hasVisibleKeys: Bool { summary[Intake.visibleKeysKey] == "true" }
}

extension LakeStore {
    /// Nil if a file that this version has added is missing. A worker that loses its commit deletes those.
    fileprivate func wholeTable(at url: String) async throws -> IcebergTable? {
        do {
            let table = try await table(at: url)
            for file in table.files where ObjectName.version(of: file.path) == table.metadata.version {
                _ = try await store.get(name(of: file.path), 0..<1)
            }
            return table
        } catch let fault as ObjectStoreFault where fault.kind == .missing {
            return nil
        }
    }
}
