// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeFiles
internal import LakeTail
internal import ObjectStorage
internal import Primitives
internal import ServiceSettings
internal import Settings
internal import Synchronization
internal import Tenancy
internal import Text
internal import Transport

/// Gives queries their tables as local files. A folder's files are read in place, and a bucket's are copied to the
/// portal's disk, where the least recently used make room for others.
///
/// The copies are personal data too: `Job.tableCache` deletes them when their table may not be served as it was. They
/// have no names, so that a portal that is killed leaves none behind.
final class TableCache: Sendable {
    /// The files of a running query, which make no room for others.
    final class Loan: Sendable {
        fileprivate let isOver = Atomic(false)
        func end() { isOver.store(true, ordering: .relaxed) }
    }

    struct Trouble: Error {
        let cause: String
        init(_ cause: String) { self.cause = cause }
    }

    /// The files of a table, or the tail of a topic, between two erasures or new masks.
    enum Edition: Hashable {
        case files(FileEdition)
        case tail(TailEdition)

        init(_ entry: LakeEntry) { self = .files(FileEdition(entry)) }
    }

    struct FileEdition: Hashable {
        let topic, uuid: String
        let isCurrentState: Bool
        let purgeCount: Int
        let maskedFields, erasures: [String]

        init(_ entry: LakeEntry) {
            (topic, uuid, purgeCount) = (entry.topic.id, entry.head.id, entry.head.purgeCount)
            (maskedFields, erasures) = (entry.head.maskedFields, entry.head.erasures)
            isCurrentState = entry.isCurrentState
        }
    }

    /// The files of a table that one query needs.
    struct Selection {
        let entry: LakeEntry
        let schema: IcebergSchema
        private(set) var files: [DataFile] = []
        private(set) var skipped: [DataFile] = []

        init(from table: IcebergTable, of entry: LakeEntry, named name: TableName, by plan: QueryPlan) {
            self.entry = entry
            schema = table.metadata.schema
            for file in table.files {
                if plan.needs(file, of: name, schema: schema) { files.append(file) } else { skipped.append(file) }
            }
        }

        /// For files that the query needs whatever its plan is.
        init(entry: LakeEntry, schema: IcebergSchema, files: [DataFile]) {
            (self.entry, self.schema, self.files) = (entry, schema, files)
        }

        var byteCount: Int64 { files.reduce(0) { $0 + Int64($1.byteCount) } }
    }

    private struct Copy {
        let edition: FileEdition
        let file: DataFile
        var usedAt: Duration
        var loans: [Loan] = []
        /// Nil until it is fetched.
        var local: UnnamedFile?

        var runningLoans: [Loan] { loans.filter { !$0.isOver.load(ordering: .relaxed) } }
    }

    private struct Contents {
        /// By the file's URL.
        var copies: [String: Copy] = [:]
        /// The versions that were read last, so that a query reads only new manifests.
        var tables: [FileEdition: (table: IcebergTable, usedAt: Duration, basis: IcebergTable?)] = [:]
        /// Freeing a file takes time, so that happens outside the lock.
        var dropped: [Copy] = []

        mutating func drop(where isDropped: (Copy) -> Bool) {
            for (url, copy) in copies where isDropped(copy) {
                copies[url] = nil
                dropped.append(copy)
            }
        }
    }

    private static let advice =
        "Bound _timestamp of each table, as in WHERE _timestamp >= current_date - 7, or use Trino or Spark"
    private static let tableCountMax = 32
    /// Writes block, so they stay off the threads that serve pages.
    private static let disk = WorkLane(queueLength: 2_048, timeLimit: .seconds(3_600))
    private static let idleLife = Duration.seconds(3_600)

    /// They take up to a quarter of the room.
    let tails: Tails
    /// Lists of columns read tails without a query's turn, so they take turns among themselves.
    let columnLists = Turn()
    let names = TopicNames()
    let listed = ListedOrders()
    /// Those of the portal's process.
    let settings: BrokerSettings
    /// Where the portal's unnamed files take their room.
    let folder: String
    private let access: LakeAccess?
    private let contents = Mutex(Contents())

    /// - Parameter access: Nil for a portal without a lake, which reads only topics.
    init(_ access: LakeAccess?, settings: BrokerSettings, dataDirectory: String) {
        self.access = access
        self.settings = settings
        folder = Self.folder(in: dataDirectory)
        tails = Tails(recordCountMax: settings[.sqlTailRecordCountMax], fileByteCountMax: settings[.sqlCacheBytes] / 4)
    }

    static func folder(in dataDirectory: String) -> String { dataDirectory + "/sql-cache" }

    /// The folder in which a query finds the table's files, with a slash at its end; nil if it gets copies.
    func folder(of entry: LakeEntry) -> String? {
        if case .folder(let root)? = access?.location { "\(root)/\(entry.head.folder)" } else { nil }
    }

    func lend(_ tables: [Selection], for loan: Loan, at now: Duration) async throws -> [LocalTable] {
        let access = try LakeAccess.require(access)
        for table in tables {
            // The portal's grant is for the table's folder, whatever a manifest in the bucket says.
            let names = try table.files.map { try access.files.name(of: $0.path) }
            guard names.allSatisfy({ $0.hasPrefix(table.entry.head.folder) }) else {
                throw Trouble("table '\(table.entry.table.fullName)' lists a file outside its folder")
            }
        }
        if case .folder(let root) = access.location {
            return try tables.map { table in
                let paths = try table.files.map { "\(root)/\(try access.files.name(of: $0.path))" }
                return LocalTable(
                    schema: table.schema, files: paths, in: folder(of: table.entry), skipped: table.skipped)
            }
        }
        let wanted = tables.flatMap { table in
            table.files.map { Copy(edition: FileEdition(table.entry), file: $0, usedAt: now) }
        }
        let copies = try reserve(wanted, for: loan)
        freeDropped()
        let local = try await fetch(copies.values.filter { $0.local == nil })
            .merging(copies.compactMapValues(\.local)) { $1 }
        return tables.map {
            LocalTable(schema: $0.schema, copies: $0.files.compactMap { local[$0.path] }, skipped: $0.skipped)
        }
    }

    func table(of entry: LakeEntry, at now: Duration) async throws -> IcebergTable {
        let access = try LakeAccess.require(access)
        let (edition, url) = (FileEdition(entry), access.files.url(of: entry.head.metadataFile ?? ""))
        let table = try await access.files.table(at: url, reusing: contents.withLock { $0.tables[edition]?.table })
        try entry.requireMigrated(table.metadata.schema)
        contents.withLock { contents in
            contents.tables[edition] = (table, now, contents.tables[edition]?.basis)
            if contents.tables.count > Self.tableCountMax,
                let oldest = contents.tables.min(by: { $0.value.usedAt < $1.value.usedAt })
            {
                contents.tables[oldest.key] = nil
            }
        }
        return table
    }

    /// The basis of a current state that is served.
    func basis(of entry: LakeEntry) async throws -> IcebergTable {
        let (files, edition) = (try LakeAccess.require(access).files, FileEdition(entry))
        let url = files.url(of: entry.head.current?.basisFile ?? "")
        let basis = try await files.table(at: url, reusing: contents.withLock { $0.tables[edition]?.basis })
        contents.withLock { $0.tables[edition]?.basis = basis }
        return basis
    }

    /// Returns the copies by their files' URLs.
    private func reserve(_ wanted: [Copy], for loan: Loan) throws -> [String: Copy] {
        let (capacity, need) = (settings[.sqlCacheBytes], wanted.reduce(0) { $0 + $1.file.byteCount })
        guard need <= capacity else {
            let rule =
                "needs \(need >> 20) MiB of files, and this portal has room for \(capacity >> 20) MiB "
                + "(myelin.sql.cache.bytes). \(Self.advice)"
            throw TenancyRefusal.invalid(field: "query", rule, validValue: "")
        }
        let countMax = UnnamedFile.countMax
        guard wanted.count <= countMax else {
            let rule =
                "needs \(wanted.count) files, and this portal has room for \(countMax) "
                + "(a quarter of its limit of open files). \(Self.advice)"
            throw TenancyRefusal.invalid(field: "query", rule, validValue: "")
        }
        let tailByteCount = tails.fileByteCount
        return try contents.withLock { contents in
            var (all, lent) = (contents.copies, [String: Copy]())
            for new in wanted {
                var copy = all[new.file.path] ?? new
                copy.usedAt = new.usedAt
                copy.loans = copy.runningLoans + [loan]
                (all[new.file.path], lent[new.file.path]) = (copy, copy)
            }
            var (excess, evicted) = (all.values.reduce(-capacity) { $0 + $1.file.byteCount }, Set<String>())
            var isFull: Bool { excess > 0 || all.count - evicted.count > countMax }
            for copy in all.values.filter(\.runningLoans.isEmpty).sorted(by: { $0.usedAt < $1.usedAt })
            where isFull || excess + tailByteCount > 0 {
                excess -= copy.file.byteCount
                evicted.insert(copy.file.path)
            }
            guard !isFull else { throw Trouble("other queries fill the portal's cache (myelin.sql.cache.bytes)") }
            contents.copies = all
            contents.drop { evicted.contains($0.file.path) }
            return lent
        }
    }

    /// Has up to eight files in memory, or fewer once they come to 32 MiB.
    private func fetch(_ copies: [Copy]) async throws -> [String: UnnamedFile] {
        try await withThrowingTaskGroup(of: (DataFile, UnnamedFile).self) { group in
            var (count, byteCount, fetched) = (0, 0, [String: UnnamedFile]())
            for copy in copies {
                while count >= 8 || byteCount >= 32 << 20, let (file, local) = try await group.next() {
                    (count, byteCount, fetched[file.path]) = (count - 1, byteCount - file.byteCount, local)
                }
                (count, byteCount) = (count + 1, byteCount + copy.file.byteCount)
                group.addTask { [self] in
                    let bytes = try await LakeAccess.require(access).files.read(copy.file)
                    let local = try await Self.disk.run(within: .record) { _ in
                        try UnnamedFile(bytes, in: self.folder)
                    }
                    // A copy that was dropped on its way lasts only as long as its query.
                    contents.withLock { $0.copies[copy.file.path]?.local = local }
                    return (copy.file, local)
                }
            }
            for try await (file, local) in group { fetched[file.path] = local }
            return fetched
        }
    }

    /// Whether `review` has nothing to look at.
    var isEmpty: Bool {
        tails.isEmpty && contents.withLock { $0.copies.isEmpty && $0.tables.isEmpty && $0.dropped.isEmpty }
    }

    private func freeDropped() { _ = contents.withLock { exchange(&$0.dropped, with: []) } }

    /// - Parameter look: The table of a topic's row, if it may be served.
    func review(at now: Duration, _ look: (String) async -> LakeEntry?) async {
        for edition in contents.withLock({ Set($0.copies.values.map(\.edition)).union($0.tables.keys) }) {
            let entry = await look(edition.topic)
            let isOver = (edition.isCurrentState ? entry?.currentState : entry).map(FileEdition.init) != edition
            // The portal may be in another region than the lake, so it keeps such a table only for a query.
            let life = entry?.topic.residency == nil ? Self.idleLife : .zero
            contents.withLock { contents in
                if isOver { contents.tables[edition] = nil }
                contents.drop {
                    $0.edition == edition && (isOver || $0.runningLoans.isEmpty && $0.usedAt + life <= now)
                }
            }
        }
        freeDropped()
    }
}
