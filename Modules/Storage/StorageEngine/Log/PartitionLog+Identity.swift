// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch

extension PartitionLog {
    /// Checks that the folder belongs to this partition, or creates it.
    ///
    /// A new folder becomes durable only with its first record (`makeNamesDurable`). The cluster metadata knows which
    /// partitions exist, so losing the folder in an earlier crash loses nothing that was acknowledged.
    mutating func identify(isKnownOwner: Bool, on disk: any Disk) throws(OpenFault) {
        let metadata: SharedBytes?
        do throws(DiskFault) {
            if !disk.exists(folder) { try disk.createDirectory(folder) }
            metadata = try LogFiles.read(path(LogFiles.partitionMetadata), on: disk)
            let names = try disk.list(folder)
            if PartitionMetadata.isUnfinished(metadata), !names.contains(LogFiles.checkpoint) {
                // A crash before the first synchronize leaves such a folder, also of an older topic with this name. So
                // does an operator who deletes the file, and then the records were acknowledged.
                if try !holdsBatch(among: names, on: disk) {
                    for name in names where LogFiles.areOfLog(name) { try disk.remove(path(name)) }
                } else if !isKnownOwner {
                    try setFolderAside(on: disk)
                }
                return try writeOwner(on: disk)
            }
        } catch { throw .disk(error) }
        do throws(OpenFault) { try checkOwner(metadata) } catch {
            // Fall back on the checkpoint, which also names the partition and has a checksum.
            let isOurs: Bool
            do throws(DiskFault) {
                isOurs = try readCheckpoint(on: disk) != nil
                if isOurs { try writeOwner(on: disk) }
            } catch { throw .disk(error) }
            guard isOurs else { throw error }
        }
    }

    private func checkOwner(_ metadata: SharedBytes?) throws(OpenFault) {
        let topic: TopicID
        do throws(DecodeError) { topic = try PartitionMetadata.decode(metadata ?? .empty) } catch {
            throw .unreadable(file: LogFiles.partitionMetadata, error)
        }
        guard topic == partition.topic else { throw .foreignPartition(expected: partition, found: topic) }
    }

    private func writeOwner(on disk: any Disk) throws(DiskFault) {
        try LogFiles.overwrite(
            path(LogFiles.partitionMetadata), with: PartitionMetadata.encode(partition.topic), on: disk)
    }

    private func holdsBatch(among names: [String], on disk: any Disk) throws(DiskFault) -> Bool {
        for name in names {
            guard let base = LogFiles.offset(in: name, LogFiles.log) else { continue }
            let file = try disk.open(path(name), .read)
            defer { disk.close(file) }
            var scanner = SegmentScanner(file, base: base, byteCount: try disk.size(of: file))
            if try scanner.nextBatch(after: -1, from: base, epoch: .none, on: disk) != nil { return true }
        }
        return false
    }

    /// Makes the folder a stray, and creates an empty one. Its topic is unknown, so a counter takes the place of the id.
    private mutating func setFolderAside(on disk: any Disk) throws(DiskFault) {
        var number: UInt64 = 0
        var target: String
        repeat {
            number += 1
            target = LogDirectory.setAside(folder, of: TopicID(high: 0, low: number), as: LogDirectory.straySuffix)
        } while disk.exists(target)
        try disk.rename(folder, to: target)
        recovery.strayFolder = target
        try disk.createDirectory(folder)
    }
}
