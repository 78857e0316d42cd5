// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// The lines that replace one data file, in local files of the size of a slice.
struct LineChunks {
    private let parquet: any ParquetEngine
    private let byteCountMax: Int
    private var chunks: [Result<any LocalFile, any Error>] = []
    private var rest: [UInt8] = []

    init(in round: TableRound) {
        parquet = round.tools.parquet
        byteCountMax = round.memory.reading.sliceByteCount
    }

    mutating func append(_ line: JSONValue) { append(lines: SharedBytes(line.text + "\n")) }

    /// A scan cannot throw, so `files` reports a failure.
    mutating func append(lines: SharedBytes) {
        rest += lines.array
        guard rest.count >= byteCountMax else { return }
        let full = exchange(&rest, with: [])
        chunks.append(Result { [parquet] in try parquet.file(ofLines: full) })
    }

    func files() throws -> [any LocalFile] {
        try chunks.map { try $0.get() } + (rest.isEmpty ? [] : [parquet.file(ofLines: rest)])
    }
}
