// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Iceberg
internal import LakeFiles
internal import LakeRows
internal import LakeTail
internal import MyelinClient
internal import ObjectStorage
internal import Primitives
internal import Tenancy
internal import WireProtocol

/// Finds the rows of a former table that the next one has not copied, and that are neither in the topic nor in the
/// present table. It only reads.
///
/// A fork copies all rows, so there are such rows only if the folder was out of its reach, or was written after it.
struct SoleRows {
    /// A takeover gives the same offset to another record, so the timestamp tells them apart.
    private struct Mark: Hashable {
        let partition: Int
        let offset, time: Int64
    }

    /// Bounds the memory. With more rows that the topic lacks, the folder stays.
    private static let markCountMax = 1_000_000

    private let former: LakeCustody.Predecessor
    private let round: TableRound

    /// - Parameter round: Of the present table.
    init(of former: LakeCustody.Predecessor, round: TableRound) {
        self.former = former
        self.round = round
    }

    func count() async throws -> Int {
        var sole: Set<Mark> = []
        var days: Set<Int> = []
        var seen: Set<String> = []
        for table in try await latestVersions() where !isCopied(table) {
            for file in table.files where seen.insert(file.path).inserted {
                let uncopied = try await marks(in: file, of: table) {
                    !former.isCopied($0.offset, of: $0.partition, generation: $0.generation)
                }
                let absent = try await absentFromTopic(uncopied)
                if !absent.isEmpty { days.insert(file.day) }
                sole.formUnion(absent)
                guard sole.count <= Self.markCountMax else { return sole.count }
            }
        }
        guard !sole.isEmpty, round.head.custody.lakeURL == former.lakeURL, let present = try await round.table() else {
            return sole.count
        }
        for file in present.files where days.contains(file.day) {
            sole.subtract(try await marks(in: file, of: present) { _ in true })
        }
        return sole.count
    }

    /// No row tells any more whether the newest was committed, so the one before it counts too.
    private func latestVersions() async throws -> [IcebergTable] {
        let files = try await round.tools.lake.metadataFiles(inFolder: former.folder)
        var tables: [IcebergTable] = []
        for file in files where file.version + 1 >= files[0].version {
            tables.append(try await round.tools.lake.table(at: file.url, reusing: tables.last))
        }
        return tables
    }

    private func isCopied(_ table: IcebergTable) -> Bool {
        guard let ends = TablePositions(summary: table.summary), ends.count > 0 else { return false }
        return (0..<ends.count).allSatisfy {
            former.isCopied(Offset(ends[$0].offset.rawValue - 1), of: $0, generation: ends.generation)
        }
    }

    private func marks(in file: DataFile, of table: IcebergTable, where isWanted: @escaping (StoredRow) -> Bool)
        async throws -> [Mark]
    {
        var marks: [Mark] = []
        do {
            try await round.scan(round.download(file), of: table, columns: RowLayout(table.metadata.schema).ids()) {
                guard isWanted($0) else { return }
                marks.append(Mark(partition: $0.partition, offset: $0.offset.rawValue, time: $0.timestamp.rawValue))
            }
        } catch let fault as ObjectStoreFault where fault.kind == .missing {
            // A worker that loses its commit deletes its data files.
        }
        return marks
    }

    /// A record in a gap of the present table counts as absent, because the topic will not keep it.
    private func absentFromTopic(_ marks: [Mark]) async throws -> [Mark] {
        var absent: [Mark] = []
        for (index, own) in Dictionary(grouping: marks, by: \.partition).sorted(by: { $0.key < $1.key }) {
            guard round.topic.partitions.indices.contains(index) else { return marks }
            let log = round.topic.partitions[index]
            if let error = log.error { throw error }
            let gapEnds = round.head.gaps.filter { Int($0.partition) == index && !$0.isCompacted }.map(\.to)
            let start = gapEnds.reduce(log.logStartOffset.rawValue, max)
            let wanted = own.map(\.offset).filter { start <= $0 && $0 < log.lastStableOffset.rawValue }
            let present = try await round.offsets(among: wanted, of: index)
            absent += own.filter { present[$0.offset]?.rawValue != $0.time }
        }
        return absent
    }
}
