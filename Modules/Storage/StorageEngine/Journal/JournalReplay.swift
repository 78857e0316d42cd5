// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch

/// Copies the entries of journals into their segments, a window at a time, so that any journal fits in memory.
struct JournalReplay {
    private struct Target: Hashable {
        let folder: String
        let key: UInt64
        let segment: Offset
    }

    private struct OpenSegment {
        let file: FileID
        /// The file had nothing from here on. A read there would only fill the page cache with zeros.
        let endOfData: Int64
        /// Where the last restored batch ends, and the offset after it.
        var end: (position: Int64, offset: Offset)?
        /// How far the restored entries prove the log to have been durable.
        var durableOffset = Offset.zero
    }

    /// Large enough that a log among hundreds has several entries in it, which are then written together.
    private static let windowByteCount = 16 << 20

    private let disk: any Disk
    private let folders: Set<String>
    /// A file stays open until it is durable, because the kernel may forget the failed write-back of a closed one.
    private var segments: [Target: OpenSegment] = [:]
    private var unproven: [Target: UnprovenEntries] = [:]
    /// The keys of `unproven`, in a repeatable order.
    private var met: [Target] = []
    private(set) var restoredByteCount = 0

    init(into folders: [String], on disk: any Disk) {
        self.disk = disk
        self.folders = Set(folders)
    }

    mutating func restore(from journal: String) throws(DiskFault) {
        let file = try disk.open(journal, .read)
        defer { disk.close(file) }
        let size = Int(try disk.size(of: file))
        var position = 0
        while position < size {
            // The last record that begins in the window may reach beyond it.
            let count = min(size - position, Self.windowByteCount + Journal.recordByteCountMax)
            let bytes = try disk.read(file, at: Int64(position), count: count)
            guard bytes.count == count else { throw .unreadable(journal) }
            let (entries, end) = JournalRecord.entries(in: bytes, before: Self.windowByteCount)
            try restore(entries)
            position += end
        }
    }

    /// Restores what had to wait for all journals, and makes all segments durable.
    mutating func finish() throws(DiskFault) {
        for target in met {
            guard let held = unproven[target], !held.isEmpty, let file = try open(target)?.file else { continue }
            try restore(held.contiguous(in: file, on: disk), to: target)
        }
        try finishFiles()
    }

    /// Makes the open segments durable, and closes them.
    private mutating func finishFiles() throws(DiskFault) {
        let open = segments.values.sorted { $0.file < $1.file }
        for segment in open { try mark(segment) }
        try disk.synchronize(all: open.map(\.file))
        closeFiles()
    }

    mutating func closeFiles() {
        for file in segments.values.map(\.file).sorted() { disk.close(file) }
        segments = [:]
    }

    private mutating func restore(_ entries: [JournalEntry]) throws(DiskFault) {
        var targets: [Target] = []
        var byTarget: [Target: [JournalEntry]] = [:]
        for entry in entries {
            let target = Target(folder: entry.folder, key: entry.key, segment: entry.segment)
            if byTarget[target] == nil { targets.append(target) }
            byTarget[target, default: []].append(entry)
        }
        for target in targets {
            guard let own = byTarget[target], try open(target) != nil else { continue }
            if unproven[target] == nil { met.append(target) }
            try restore(unproven[target, default: UnprovenEntries()].admit(own), to: target)
        }
    }

    private mutating func restore(_ entries: [JournalEntry], to target: Target) throws(DiskFault) {
        guard !entries.isEmpty, var segment = segments[target] else { return }
        var first = 0
        for next in 1...entries.count where next == entries.count || entries[next].position != entries[next - 1].end {
            try restore(entries[first..<next], in: &segment)
            first = next
        }
        segments[target] = segment
    }

    /// Returns nil if the target's entries are void, or if retention has removed its segment.
    private mutating func open(_ target: Target) throws(DiskFault) -> OpenSegment? {
        if let segment = segments[target] { return segment }
        guard folders.contains(target.folder), disk.exists(target.folder + "/" + LogFiles.name(ofKey: target.key))
        else { return nil }
        let path = target.folder + "/" + LogFiles.name(target.segment, LogFiles.log)
        guard disk.exists(path) else { return nil }
        do throws(DiskFault) {
            let file = try disk.open(path, .readWrite)
            segments[target] = OpenSegment(file: file, endOfData: disk.endOfData(in: file, from: 0))
        } catch {
            guard error.isOutOfDescriptors, !segments.isEmpty else { throw error }
            try finishFiles()
        }
        return try open(target)
    }

    /// Writes neighbouring entries with one call, from the first that the file lacks.
    private mutating func restore(_ run: ArraySlice<JournalEntry>, in segment: inout OpenSegment) throws(DiskFault) {
        let (pieces, position) = (run.flatMap(\.pieces), run[run.startIndex].position)
        let count = pieces.reduce(0) { $0 + $1.count }
        // Writing may mend what cannot be read.
        let stored = position < segment.endOfData ? try? disk.read(segment.file, at: position, count: count) : nil
        var missing = pieces[...]
        var intactCount = 0
        while let stored, let piece = missing.first, piece.count <= stored.count - intactCount,
            piece == stored.slice(from: intactCount, count: piece.count)
        {
            intactCount += missing.removeFirst().count
        }
        guard let last = missing.last else { return }
        try disk.write(Array(missing), to: segment.file, at: position + Int64(intactCount))
        restoredByteCount += count - intactCount
        let end = position + Int64(count)
        if end > segment.end?.position ?? 0, let offset = Self.offset(after: last) { segment.end = (end, offset) }
        let proven = run.last { $0.basis == nil }?.pieces.last.flatMap(Self.offset(after:))
        segment.durableOffset = max(segment.durableOffset, proven ?? .zero, run.last?.basis?.offset ?? .zero)
    }

    private static func offset(after batches: SharedBytes) -> Offset? {
        var rest = batches
        while let header = try? BatchHeader(parsing: rest), (1...rest.count).contains(header.totalByteCount) {
            rest = rest.slice(from: header.totalByteCount, count: rest.count - header.totalByteCount)
            if rest.isEmpty, header.baseOffset < LogFiles.offsetMax { return header.nextOffset }
        }
        return nil
    }

    /// Restored batches overwrite the file's last mark. Without a new one, damage could pass for a torn write.
    private func mark(_ segment: OpenSegment) throws(DiskFault) {
        guard let end = segment.end else { return }
        let start = DurabilityMark.position(behind: end.position)
        let count = Int(start - end.position) + DurabilityMark.byteCount
        guard (try? disk.read(segment.file, at: end.position, count: count)) == DiskBlock.zeros(count: count)
        else { return }
        var writer = ByteWriter(capacity: DurabilityMark.byteCount)
        DurabilityMark(endOffset: end.offset, durableOffset: min(end.offset, segment.durableOffset)).write(to: &writer)
        try disk.write([writer.shared], to: segment.file, at: start)
    }
}
