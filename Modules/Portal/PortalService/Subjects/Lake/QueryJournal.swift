// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import Glibc
internal import Tenancy

/// Keeps the usage of queries that is not stored yet beyond the end of the process, with a file for each batch and a
/// line of JSON for each `LakeUse`.
///
/// Nothing waits for the disk, so a line outlasts a crash of the portal, but not always one of its machine.
struct QueryJournal: Sendable {
    private static let suffix = "v1"

    private let folder: String

    init(in dataDirectory: String) { folder = dataDirectory + "/query-bills" }

    /// What earlier runs have left, each run's batches in their order. A line that a crash has cut off is left out.
    func read() -> [(batch: LakeUse.Batch, uses: [LakeUse])] {
        let batches = ((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []).compactMap { name in
            let parts = name.split(separator: ".").map(String.init)
            let number = parts.count == 3 && parts[2] == Self.suffix ? Int(parts[1]) : nil
            return number.map { LakeUse.Batch(run: parts[0], number: $0) }
        }
        return batches.sorted { $0.number < $1.number }.compactMap { batch in
            guard let lines = try? Data(contentsOf: URL(filePath: path(of: batch))) else { return nil }
            let decoder = JSONDecoder()
            let uses = lines.split(separator: UInt8(ascii: "\n")).map { try? decoder.decode(LakeUse.self, from: $0) }
            return (batch, uses.compactMap(\.self))
        }
    }

    /// Returns whether the file has the line. `Data.write` would wait for the disk.
    func append(_ use: LakeUse, to batch: LakeUse.Batch) -> Bool {
        guard let json = try? JSONEncoder().encode(use) else { return false }
        // The break comes first, so that a line which a full disk has cut off does not spoil the next one.
        let line = [UInt8(ascii: "\n")] + Array(json)
        unsafe mkdir(folder, 0o700)
        let file = unsafe open(path(of: batch), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
        guard file >= 0 else { return false }
        defer { close(file) }
        return unsafe write(file, line, line.count) == line.count
    }

    /// If a file stays, the next run finds that its batch is stored.
    func remove(_ batch: LakeUse.Batch) { unsafe unlink(path(of: batch)) }

    private func path(of batch: LakeUse.Batch) -> String { "\(folder)/\(batch.run).\(batch.number).\(Self.suffix)" }
}
