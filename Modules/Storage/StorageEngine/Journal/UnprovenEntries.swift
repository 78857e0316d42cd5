// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch

/// Holds back the entries of one segment that a replay would perhaps write behind a hole.
///
/// An entry with a `basis` can outlive the bytes before it. Nothing of it was acknowledged as durable in that case, but
/// recovery would take the hole for damage.
struct UnprovenEntries {
    /// The segment's bytes before this position were durable, in its file or in a journal.
    private var provenPosition: Int64 = 0
    private var held: [JournalEntry] = []

    var isEmpty: Bool { held.isEmpty }

    /// Takes further entries in any order, and returns those that are now known to have no hole before them.
    mutating func admit(_ entries: [JournalEntry]) -> [JournalEntry] {
        for entry in entries { provenPosition = max(provenPosition, entry.basis?.position ?? entry.end) }
        let proven = (held + entries).filter { $0.position <= provenPosition }
        held.removeAll { $0.position <= provenPosition }
        for var entry in entries where entry.position > provenPosition {
            // The pieces would keep a whole window of the journal in memory.
            entry.pieces = entry.pieces.map(\.copied)
            held.append(entry)
        }
        return proven
    }

    /// The held entries up to the first hole, in order. Call this when `file` has all entries that `admit` returned.
    func contiguous(in file: FileID, on disk: any Disk) throws(DiskFault) -> [JournalEntry] {
        guard let base = held.first?.segment else { return [] }
        var scanner = SegmentScanner(file, base: base, byteCount: try disk.size(of: file))
        var (found, end) = ([JournalEntry](), provenPosition)
        for entry in held.sorted(by: { $0.position < $1.position }) {
            while end < entry.position {
                do throws(DiskFault) {
                    guard let header = try scanner.intactBatch(at: end, on: disk) else { return found }
                    end += Int64(header.totalByteCount)
                } catch {
                    // What cannot be read is no hole. Recovery reports it as damage.
                    end = entry.position
                }
            }
            found.append(entry)
            end = max(end, entry.end)
        }
        return found
    }
}
