// SPDX-License-Identifier: Apache-2.0
import DuckDBProcess
import Foundation
import Iceberg
import Synchronization
import TestDuckDB
import Text

/// A folder of Parquet files, and the DuckDB that `infra/local/duckdb` has installed.
final class Fixture {
    static let limits = QueryLimits(
        timeoutMilliseconds: 120_000, memoryBytes: 128 << 20, threadCount: 1, rowCountMax: 100, byteCountMax: 1 << 20)

    let duckDB: DuckDB
    let files: ParquetFiles
    /// Its name has what SQL, patterns and Hive's partitions give a meaning to.
    let folder = FileManager.default.temporaryDirectory.path + "/myelin-\(UUID())/it's [a] day=1"

    init() throws {
        duckDB = try DuckDB(setting: installedDuckDB)
        files = ParquetFiles(duckDB, in: folder, memoryBytes: 256 << 20, timeoutMilliseconds: 120_000)
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(at: URL(filePath: folder).deletingLastPathComponent()) }

    func path(_ name: String) -> String { "\(folder)/\(name)" }

    func write(_ schema: IcebergSchema, _ lines: String...) async throws -> WrittenFile {
        try await files.write(lines: UnnamedFile(Array(lines.joined(separator: "\n").utf8), in: folder), schema: schema)
    }

    /// Writes a file with a name, as a lake in a folder has them.
    func write(_ name: String, _ schema: IcebergSchema, _ lines: String...) async throws {
        let file = try await write(schema, lines.joined(separator: "\n")).content
        try withExtendedLifetime(file) {
            try Data(contentsOf: URL(filePath: file.path)).write(to: URL(filePath: path(name)))
        }
    }

    func scan(_ file: WrittenFile, _ schema: IcebergSchema, columns: Set<Int>? = nil) async throws -> [String] {
        let lines = Mutex<[String]>([])
        try await files.scan([file.content], schema: schema, columns: columns ?? Set(schema.fields.map(\.id))) { row in
            lines.withLock { $0.append(row.text) }
        }
        return lines.withLock { $0 }
    }
}

extension Query {
    /// In a session of its own.
    convenience init(checking text: String, by duckDB: DuckDB, limits: QueryLimits) async throws(DuckDBFault) {
        let session = QuerySession(duckDB, scratchFolder: FileManager.default.temporaryDirectory.path)
        try await self.init(checking: text, in: session, limits: limits)
    }
}

func field(_ id: Int, _ name: String, _ type: IcebergType) -> IcebergField {
    IcebergField(id: id, name: name, type: type)
}
