// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Erases from a stray folder, which no shard has open. Its other records stay, because they may be the last copy.
package struct StrayErasure: Sendable {
    package enum Fault: Error, Sendable {
        case opening(OpenFault)
        case log(LogFault)
        case pass(CompactionFault)
        /// A file that may hold records and is no part of the log.
        case leftover(String)
    }

    package let folder: String
    /// Of the segments that are done.
    package private(set) var erasedCount: Int64 = 0
    package private(set) var scannedCount: Int64 = 0
    package private(set) var unreadCount: Int64 = 0
    /// Read and written so far.
    package private(set) var byteCount: Int64 = 0

    private let partition: PartitionID
    // These never change. Swift takes the reading of a constant for an access to the whole value, `log` included.
    private var rule: ErasureRule
    private var now: Timestamp
    private var log: PartitionLog?
    private var erasure: LogErasure?
    private var pass: SegmentErasure?
    /// The result of `pass`, which the next step swaps in.
    private var rewritten: CleanedSegment?

    /// Returns nil unless `folder` is a stray of a topic of this name. It may be one of an earlier topic of the name.
    ///
    /// - Parameter rule: Its end is ignored, because a stray's offsets need not be those of the topic.
    package init?(_ folder: String, ofTopic name: String, _ rule: ErasureRule, at now: Timestamp) {
        guard let partition = LogDirectory.partition(setAsideIn: folder, as: LogDirectory.straySuffix, ofTopic: name)
        else { return nil }
        var rule = rule
        rule.end = Offset(.max)
        (self.folder, self.partition, self.rule, self.now) = (folder, partition, rule, now)
    }

    /// What the next step removes for good; nil if it removes nothing.
    package var pendingRemoval: CompactionCounts? { rewritten == nil ? nil : pass?.counts }

    /// Does a bounded part of the work, blocking on the disk. After a fault the caller must abandon the erasure.
    ///
    /// - Returns: Whether the erasure has finished.
    package mutating func step(on disk: any Disk) throws(Fault) -> Bool {
        guard let erasure else {
            try open(on: disk)
            return false
        }
        if let segment = rewritten.take() {
            try swap(in: segment, on: disk)
            return false
        }
        let progress: SegmentErasure.Progress?
        do throws(CompactionFault) {
            if pass == nil { pass = try log?.nextPass(of: erasure, on: disk) }
            let before = pass?.counts.byteCount ?? 0
            progress = try pass?.step(on: disk)
            byteCount += (pass?.counts.byteCount ?? 0) - before
        } catch { throw .pass(error) }
        switch progress {
        case .working: break
        case .unchanged: endPass()
        case .rewritten(let segment): rewritten = segment
        case nil: try close(on: disk)
        }
        return progress == nil
    }

    package mutating func abandon(on disk: any Disk) {
        pass?.abandon(on: disk)
        if let segment = rewritten.take() { log?.removeCleaned(segment, on: disk) }
        log.take()?.closeFiles(on: disk)
    }

    private mutating func open(on disk: any Disk) throws(Fault) {
        do throws(OpenFault) {
            log = try PartitionLog(
                opening: folder, of: partition, configuration: LogConfiguration(), isKnownOwner: true, at: now, on: disk
            )
        } catch { throw .opening(error) }
        do throws(LogFault) { erasure = try log?.beginErasure(rule, at: now, on: disk) } catch { throw .log(error) }
    }

    private mutating func swap(in segment: CleanedSegment, on disk: any Disk) throws(Fault) {
        let isReplaced: Bool?
        do throws(LogFault) { isReplaced = try log?.replace(with: segment, at: now, on: disk) } catch {
            throw .log(error)
        }
        guard isReplaced == true else {
            throw .leftover(folder + "/" + LogFiles.name(segment.baseOffset, LogFiles.log))
        }
        endPass()
    }

    private mutating func endPass() {
        guard let done = pass.take() else { preconditionFailure("a pass over \(folder) ends that has not begun") }
        erasedCount += done.counts.removedRecordCount
        scannedCount += done.counts.readRecordCount
        unreadCount += done.counts.unreadRecordCount
        erasure?.next = done.offsets.upperBound
    }

    private mutating func close(on disk: any Disk) throws(Fault) {
        guard var log = log.take() else { preconditionFailure("\(folder) is closed twice") }
        do throws(LogFault) { try log.close(on: disk, isWhole: false) } catch { throw .log(error) }
        let leftovers: [String]
        do throws(DiskFault) {
            for removed in log.removedFiles where disk.exists(removed.path) { try disk.remove(removed.path) }
            try disk.synchronizeDirectory(folder)
            leftovers = try log.leftovers(on: disk)
        } catch { throw .log(.disk(error)) }
        if let first = leftovers.first { throw .leftover(first) }
    }
}

extension CompactionCounts {
    package var byteCount: Int64 { readByteCount + writtenByteCount }
}

extension LogDirectory {
    /// Whether `folder` is what remains of a deleted partition of a topic of this name.
    package static func isDeleted(_ folder: String, ofTopic name: String) -> Bool {
        partition(setAsideIn: folder, as: deletedSuffix, ofTopic: name) != nil
    }

    /// The reverse of `setAside`, which may have shortened the name.
    fileprivate static func partition(setAsideIn folder: String, as suffix: String, ofTopic name: String)
        -> PartitionID?
    {
        let stem = folder.dropLast(suffix.count)
        guard folder.hasSuffix(suffix), let dot = stem.lastIndex(of: "."),
            let topic = TopicID(String(stem[stem.index(after: dot)...])),
            let index = partition(ofFolder: String(stem[..<dot]))?.index,
            setAside(Self.folder(topicName: name, index: index), of: topic, as: suffix) == folder
        else { return nil }
        return PartitionID(topic: topic, index: index)
    }
}
