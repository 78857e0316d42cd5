// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeFiles
internal import Primitives
internal import ServiceSettings
internal import Settings
internal import Tenancy

/// The committed version of a lookup table that a query may use.
package struct LookupVersion: Equatable, Sendable {
    /// A table between two erasures or new masks. Rows of an earlier edition must not reach the output.
    struct Edition: Equatable {
        let uuid: String
        let purgeCount: Int
        let maskedFields, erasures: [String]
    }

    let name: TableName
    let folder, metadataFile, basisFile: String
    let edition: Edition
    /// Why its table does not advance, as sentences for the team.
    let trouble: String?
    /// By partition of its topic, the offset before which it has all records, and the one that the next slice needs.
    /// `LookupWait` sets both.
    var offsets: [Int64] = [], neededOffsets: [Int64] = []

    /// - Throws: `DerivedTrouble` if the table holds the query back.
    init(of source: DerivedSource, in environment: String, _ rows: IndexedRows, _ tools: WorkerTools) throws {
        let subject = "The lookup table \(source.table)"
        let history = try rows.lake.entry(OwnedTopic.id(environment, source.topic))
        guard let entry = history?.currentState else {
            throw DerivedTrouble(
                .obstacle, "\(subject) is switched off. Ask the owner of '\(source.topic)' to keep it.")
        }
        if let reason = try rows.lake.reasonToWithhold(entry, inRegion: tools.settings.regionOfLake) {
            throw DerivedTrouble(.hold, "\(subject) is withheld: \(reason).")
        }
        let head = entry.head
        guard let file = head.metadataFile, let basis = head.current?.basisFile, entry.completeUntil != nil else {
            throw DerivedTrouble(.hold, "\(subject) is still being computed.")
        }
        name = source.tableName
        folder = head.folder
        metadataFile = file
        basisFile = basis
        trouble = head.current?.trouble ?? history?.head.reason
        edition = Edition(
            uuid: head.id, purgeCount: head.purgeCount, maskedFields: head.maskedFields, erasures: head.erasures)
    }

    func reaches(_ ends: [Int64]) -> Bool {
        ends.indices.allSatisfy { ends[$0] <= ($0 < offsets.count ? offsets[$0] : 0) }
    }
}

/// Local copies of the lookup tables of one query. They have no names, so a worker that is killed leaves none behind.
struct LookupFiles: Sendable {
    /// Each new version makes DuckDB load all lookups again, so one that no slice needs is passed over for this long.
    private static let lifeMin = Duration.seconds(5)

    let versions: [LookupVersion]
    private(set) var tables: [TableName: LocalTable] = [:]
    /// By the URL of the original.
    private var copies: [String: UnnamedFile] = [:]
    private let fetchedAt: Instant

    init(_ versions: [LookupVersion], reusing earlier: LookupFiles?, in folder: String, _ tools: WorkerTools)
        async throws
    {
        let lake = tools.lake
        var byteCount = 0
        for version in versions {
            let table = try await lake.table(at: lake.url(of: version.metadataFile))
            if let problem = table.metadata.schema.overflowProblem {
                throw DerivedTrouble(.hold, "The lookup table \(version.name) is withheld: \(problem).")
            }
            byteCount += table.files.reduce(0) { $0 + $1.byteCount }
            guard byteCount <= tools.settings[.sqlCacheBytes], copies.count + table.files.count <= UnnamedFile.countMax
            else {
                throw DerivedTrouble(.query, "The lookup tables have too many files, or exceed myelin.sql.cache.bytes.")
            }
            for file in table.files {
                // The team's grant is for the table's folder, whatever a manifest in the bucket says.
                guard try lake.name(of: file.path).hasPrefix(version.folder) else {
                    throw DerivedTrouble(.obstacle, "The lookup table \(version.name) lists a file outside its folder.")
                }
                copies[file.path] = earlier?.copies[file.path]
                if copies[file.path] == nil { copies[file.path] = try UnnamedFile(await lake.read(file), in: folder) }
            }
            let own = table.files.compactMap { [copies] in copies[$0.path] }
            tables[version.name] = LocalTable(schema: table.metadata.schema, copies: own)
        }
        self.versions = versions
        fetchedAt = tools.now
    }

    func hasEditions(of latest: [LookupVersion]) -> Bool { versions.map(\.edition) == latest.map(\.edition) }

    func mayStand(for latest: [LookupVersion], at now: Instant) -> Bool {
        hasEditions(of: latest)
            && zip(versions, latest).allSatisfy {
                $0.metadataFile == $1.metadataFile || $0.reaches($1.neededOffsets) && now < fetchedAt + Self.lifeMin
            }
    }
}

extension DerivedSource {
    var tableName: TableName {
        let namespace = table.prefix { $0 != "." }
        return TableName(namespace: String(namespace), name: String(table.dropFirst(namespace.count + 1)))
    }
}
