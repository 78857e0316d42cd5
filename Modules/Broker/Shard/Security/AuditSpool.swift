// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import FoundationEssentials
internal import Primitives
internal import StorageEngine

/// A sealed audit record, with its place in its writer's chain.
struct AuditRecord {
    let bytes: SharedBytes
    let link: AuditLink
}

/// The file with the audit records that `__audit` has not acknowledged, so that they outlast the process.
///
/// Its first line has the version, and each further line one record. It exists only while records wait.
struct AuditSpool {
    static let file = "audit.spool"
    private static let temporary = file + ".tmp"
    private static let header = SharedBytes(Array("myelin-audit-spool 1\n".utf8))
    private static let newline = UInt8(ascii: "\n")

    /// Where the last whole line ends; 0 without a file.
    private(set) var byteCount: Int64 = 0
    /// Whether the file would outlast a power loss.
    private(set) var isDurable = false

    /// Reads what an earlier run has left. A line that a crash has torn is left out.
    ///
    /// - Parameter head: The last record that `__audit` is known to have.
    mutating func recover(from disk: any Disk, after head: AuditLink?) throws(DiskFault) -> [AuditRecord] {
        guard disk.exists(Self.file) else { return [] }
        let opened = try disk.open(Self.file, .read)
        defer { disk.close(opened) }
        let bytes = try disk.read(opened, at: 0, count: Int(try disk.size(of: opened))).array
        let lines = bytes.prefix(upTo: bytes.lastIndex(of: Self.newline).map { $0 + 1 } ?? 0)
        (byteCount, isDurable) = (Int64(lines.count), true)
        let records = lines.split(separator: Self.newline).compactMap { AuditRecord(line: Array($0)) }
        let stored = records.lastIndex { $0.link.writer == head?.writer && $0.link.sequence <= head?.sequence ?? -1 }
        return Array(records[(stored.map { $0 + 1 } ?? 0)...])
    }

    /// - Parameter durably: Whether to block until the whole file is on stable storage.
    mutating func append(_ records: some Sequence<AuditRecord>, durably: Bool, on disk: any Disk) throws(DiskFault) {
        byteCount = try Self.write(records, to: Self.file, at: byteCount, durably: durably, on: disk)
        guard durably, !isDurable else { return }
        try disk.synchronizeDirectory("")
        isDurable = true
    }

    /// Drops the acknowledged records from a file that has had no occasion to be removed.
    mutating func replace(with records: some Sequence<AuditRecord>, on disk: any Disk) throws(DiskFault) {
        let end = try Self.write(records, to: Self.temporary, at: 0, durably: true, on: disk)
        try disk.rename(Self.temporary, to: Self.file)
        (byteCount, isDurable) = (end, false)
        try append([], durably: true, on: disk)
    }

    mutating func remove(from disk: any Disk) throws(DiskFault) {
        if disk.exists(Self.file) { try disk.remove(Self.file) }
        (byteCount, isDurable) = (0, false)
    }

    /// - Returns: Where the file ends.
    private static func write(
        _ records: some Sequence<AuditRecord>, to path: String, at position: Int64, durably: Bool, on disk: any Disk
    ) throws(DiskFault) -> Int64 {
        var lines = ByteWriter()
        if position == 0 { lines.writeBytes(header) }
        for record in records {
            lines.writeBytes(record.bytes)
            lines.writeUInt8(newline)
        }
        let (bytes, opened) = (lines.shared, try disk.open(path, .createOrOpen))
        defer { disk.close(opened) }
        try disk.truncate(opened, to: position)
        if !bytes.isEmpty { try disk.write([bytes], to: opened, at: position) }
        if durably { try disk.synchronize(opened) }
        return position + Int64(bytes.count)
    }
}

extension AuditRecord {
    /// Nil unless the line is a sealed entry. One that was altered is sent on, so that a verification reports it.
    fileprivate init?(line: [UInt8]) {
        guard let seal = AuditSeal.read(line), let entry = try? JSONDecoder().decode(AuditEntry.self, from: Data(line))
        else { return nil }
        let link = AuditLink(writer: entry.writer, sequence: entry.metadata.sequence, hash: seal.stated)
        self.init(bytes: SharedBytes(line), link: link)
    }
}
