// SPDX-License-Identifier: Apache-2.0

package import Primitives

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

// MARK: Missing files

// Somebody may delete a log's files while it is open. The log would not notice for as long as it has a descriptor or
// nobody reads it.

extension PartitionLog {
    /// Whether the file of the active segment is gone, alone or with the folder. The log must then be opened again.
    package func lacksActiveFile(on disk: any Disk) -> Bool {
        state == .open && isGone(segments[segments.count - 1], on: disk)
    }

    /// Records closed segments whose files are gone as damage, just as recovery would.
    ///
    /// - Returns: The `start` for the next call, which is 0 after the last segment.
    package mutating func noteMissingSegments(
        from start: Offset, countMax: Int, at now: Timestamp, on disk: any Disk
    ) -> Offset {
        guard state == .open else { return .zero }
        let rest = segments.indices.dropLast().drop { segments[$0].baseOffset < start }
        let next = rest.dropFirst(countMax).first.map { segments[$0].baseOffset } ?? .zero
        for number in rest.prefix(countMax).reversed() {
            let segment = segments[number]
            guard segment.isDurable, segment.nextOffset > max(logStartOffset, segment.baseOffset),
                isGone(segment, on: disk)
            else { continue }
            forgetMissingSegment(number, at: now, on: disk)
        }
        return next
    }

    /// Closes the files without writing anything, so that recovery can find out what is left of them.
    package mutating func abandon(on disk: any Disk) {
        if state != .closed { closeFiles(on: disk) }
        state = .closed
    }

    /// `exists` is also false when the disk fails or denies access, which proves nothing.
    private func isGone(_ segment: Segment, on disk: any Disk) -> Bool {
        let path = path(segment, LogFiles.log)
        guard !disk.exists(path) else { return false }
        do throws(DiskFault) { disk.close(try disk.open(path, .read)) } catch { return error.isAbsent }
        return false
    }

    private mutating func forgetMissingSegment(_ number: Int, at now: Timestamp, on disk: any Disk) {
        closeIndexFiles(ofSegment: number, on: disk)
        closeAbortedFile(ofSegment: number, on: disk)
        let segment = segments.remove(at: number)
        // Readers may still use the descriptor, so it is closed like that of a segment that retention has removed.
        if let file = segment.file {
            let path = path(segment, LogFiles.log) + LogFiles.deleted
            removedFiles.append(RemovedFile(path: path, since: now, file: file))
        }
        loadedIndexes.removeAll { $0 == segment.baseOffset }
        revision += 1
        note(
            LogDamage(
                segment: segment.baseOffset, position: 0, byteCount: segment.byteCount,
                offsets: segment.baseOffset..<segment.nextOffset, evidence: .missing))
    }
}
