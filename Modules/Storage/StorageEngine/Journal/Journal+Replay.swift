// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension Journal {
    static let suffix = ".journal"
    /// The name carries the version of the format.
    static let currentSuffix = ".v1" + suffix

    static func path(ofShard shard: Int, isOnVolume: Bool) -> String {
        (isOnVolume ? JournalVolume.folder + "/" : "") + "shard-\(shard)\(currentSuffix)"
    }

    /// Puts back what a power cut took from the segments, makes them durable, and deletes the journals. Call this
    /// before any log of the folder is opened. A crash in the middle does no harm, because the next call starts over.
    ///
    /// The order of the entries does not matter. A log removes its key before it changes stored bytes, so every entry
    /// with a valid key holds the bytes that belong at its position.
    /// - Returns: The number of bytes that were missing.
    /// - Throws: ENOTSUP for a journal of a newer format, which may hold acknowledged records.
    package static func replay(on disk: any Disk) throws(DiskFault) -> Int {
        let names = try disk.list("")
        let journals = names.filter { $0.hasSuffix(suffix) }
        guard !journals.isEmpty else { return 0 }
        let restoredByteCount = try restore(names, from: journals, on: disk)
        for journal in journals { try disk.remove(journal) }
        try disk.synchronizeDirectory("")
        return restoredByteCount
    }

    /// Like `replay`, for the journals at these paths, which stay.
    static func restore(_ folders: [String], from journals: [String], on disk: any Disk) throws(DiskFault) -> Int {
        var restoredByteCount = 0
        for journal in journals {
            guard journal.hasSuffix(currentSuffix) else { throw DiskFault(.open, target: journal, errno: 95) }
            let entries = JournalRecord.entries(in: try LogFiles.read(journal, on: disk) ?? .empty)
            let byFolder = Dictionary(grouping: entries, by: \.folder)
            for folder in folders {
                guard let entries = byFolder[folder] else { continue }
                restoredByteCount += try restore(entries, in: folder, on: disk)
            }
        }
        return restoredByteCount
    }

    private static func restore(
        _ entries: [JournalEntry], in folder: String, on disk: any Disk
    ) throws(DiskFault) -> Int {
        let keys = Set(entries.map(\.key)).filter { disk.exists(folder + "/" + LogFiles.name(ofKey: $0)) }
        let bySegment = Dictionary(grouping: entries.filter { keys.contains($0.key) }, by: \.segment)
        var restoredByteCount = 0
        for (segment, entries) in bySegment.sorted(by: { $0.key < $1.key }) {
            let path = folder + "/" + LogFiles.name(segment, LogFiles.log)
            // Retention may have removed the segment.
            guard disk.exists(path) else { continue }
            let file = try disk.open(path, .readWrite)
            defer { disk.close(file) }
            // After `kill -9` the page cache still has everything, and nothing needs to be written.
            for entry in entries
            where (try? [disk.read(file, at: entry.position, count: entry.byteCount)]) != entry.pieces {
                try disk.write(entry.pieces, to: file, at: entry.position)
                restoredByteCount += entry.byteCount
            }
            try disk.synchronize(file)
        }
        return restoredByteCount
    }
}
