// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import Primitives

/// The rows of a tail: Parquet files, and lines that are too few for another file.
struct TailBuffer {
    /// Each query parses the open lines, and each new file costs a process and restarts the sessions that read it.
    static let openByteCountMax = 1 << 20
    /// While many records are read.
    static let pendingByteCountMax = 16 << 20
    private static let fileCountMax = 32

    private(set) var files: [WrittenFile] = []
    var lines: [UInt8] = [] {
        didSet { shared = nil }
    }
    private var shared: SharedBytes?
    var (recordCount, errorCount, readByteCount) = (0, 0, 0)
    var rowTimes: [String: Int64] = [:]

    var fileByteCount: Int { files.reduce(0) { $0 + $1.byteCount } }

    mutating func openLines() -> SharedBytes? {
        if shared == nil, !lines.isEmpty { shared = SharedBytes(lines) }
        return shared
    }

    /// Moves the lines into a file. If that fails, it has the same rows as before.
    mutating func seal(as schema: IcebergSchema, by parquet: ParquetFiles) async throws {
        let file = try await parquet.write(lines: parquet.file(of: lines), schema: schema)
        guard files.reduce(file.recordCount, { $0 + $1.recordCount }) == recordCount else {
            throw DuckDBFault.failed("it has written another number of rows than the tail has records")
        }
        files.append(file)
        lines = []
        guard files.count > Self.fileCountMax else { return }
        let smallest = files.indices.sorted { files[$0].byteCount < files[$1].byteCount }.prefix(Self.fileCountMax / 2)
        let merged = try await parquet.rewrite(smallest.sorted().map { files[$0].content }, schema: schema)
        files = files.indices.filter { !smallest.contains($0) }.map { files[$0] } + [merged]
    }
}
