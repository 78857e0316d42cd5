// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch

// What becomes of a partition's folder that names no topic.

extension LogDirectory {
    /// Whether any segment in the folder has an intact batch.
    static func holdsBatch(_ folder: String, on disk: any Disk) throws(DiskFault) -> Bool {
        for name in try disk.list(folder) {
            guard let base = LogFiles.offset(in: name, LogFiles.log) else { continue }
            let file = try disk.open(folder + "/" + name, .read)
            defer { disk.close(file) }
            var scanner = SegmentScanner(file, base: base, byteCount: try disk.size(of: file))
            if try scanner.nextBatch(after: -1, from: base, epoch: .none, on: disk) != nil { return true }
        }
        return false
    }

    /// Makes the folder a stray, and returns its new name. A counter takes the place of the unknown topic id.
    static func setAsideUnowned(_ folder: String, on disk: any Disk) throws(DiskFault) -> String {
        var number: UInt64 = 0
        var target: String
        repeat {
            number += 1
            target = setAside(folder, of: TopicID(high: 0, low: number), as: straySuffix)
        } while disk.exists(target)
        try disk.rename(folder, to: target)
        return target
    }
}
