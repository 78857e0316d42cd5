// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension PartitionLog {
    /// The error for a reader that found something other than the expected batch at `position`.
    mutating func refusal(at position: Int64, inSegment number: Int, on disk: any Disk) -> ReadRefusal {
        do throws(DiskFault) {
            return .damaged(try noteDamage(metAt: position, inSegment: number, on: disk))
        } catch { return .disk(error) }
    }

    /// Verifies a segment up to `position`, where a reader did not find the expected batch, and records any damage.
    /// Blocks on the disk.
    ///
    /// - Parameter place: The position of the suspect batch. Pass nil if `position` was reached by following headers: a
    ///   corrupt length or offset shows only after its batch, so the segment is then verified from its beginning.
    /// - Returns: The damage found. If the data is intact and only the lookup was wrong, an empty damage that is not
    ///   recorded.
    mutating func noteDamage(
        metAt position: Int64, from place: RecentPositions.Place? = nil, inSegment number: Int, on disk: any Disk
    ) throws(DiskFault) -> LogDamage {
        if number == segments.count - 1 { try flushBuffer(on: disk) }
        let segment = segments[number]
        var scrub = SegmentScrub(
            number, of: self, byteCount: segment.byteCount, nextOffset: segment.nextOffset, from: place)
        defer { scrub.close(on: disk) }
        do throws(DiskFault) {
            while !scrub.isDone, scrub.verifiedByteCount <= position {
                try scrub.verifyNext(byteCountMax: 1 << 20, on: disk)
            }
        } catch {
            // Keep the damage found before the unreadable sector.
            note(scrub)
            throw error
        }
        note(scrub)
        if let met = scrub.damages.last(where: { $0.position <= position }) { return met }
        recent.forgetAll()
        if segment.index != nil { try rebuildIndex(ofSegment: number, on: disk) }
        return LogDamage(
            segment: segment.baseOffset, position: position, byteCount: 0,
            offsets: segment.baseOffset..<segment.baseOffset, evidence: .noBatch)
    }

    /// Records damage unless it lies within known damage. Wider damage replaces any that it contains.
    mutating func note(_ damage: LogDamage) {
        guard !damages.contains(where: { $0.includes(damage) }) else { return }
        damages.removeAll { damage.includes($0) }
        damages.append(damage)
        if let number = segments.firstIndex(where: { $0.baseOffset == damage.segment }) {
            segments[number].verified.remove(damage.position..<damage.position + damage.byteCount)
        }
        damages.sort { ($0.segment, $0.position) < ($1.segment, $1.position) }
        // Cached positions after the damage may have been computed from a corrupt length.
        recent.forgetAll()
    }
}

extension LogDamage {
    fileprivate func includes(_ other: LogDamage) -> Bool {
        segment == other.segment && position <= other.position
            && position + byteCount >= other.position + other.byteCount
            && offsets.lowerBound <= other.offsets.lowerBound && offsets.upperBound >= other.offsets.upperBound
    }
}
