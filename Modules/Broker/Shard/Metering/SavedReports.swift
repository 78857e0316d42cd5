// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
internal import Metering
internal import NodeRuntime
internal import Primitives
internal import StorageEngine

/// The file with the usage reports that a broker could not store before it stopped, as when a whole cluster stops.
enum SavedReports {
    private static let file = "usage.unsent"
    private static let temporary = file + ".tmp"

    static func save(_ reports: [SharedBytes], on shard: BrokerShard) {
        var writer = ByteWriter()
        writer.writeList(reports) { writer, report in
            writer.writeCount(report.count)
            writer.writeBytes(report)
        }
        do {
            let disk = shard.blockingDisk
            let opened = try disk.open(temporary, .createOrOpen)
            defer { disk.close(opened) }
            try disk.truncate(opened, to: 0)
            try disk.write([writer.shared], to: opened, at: 0)
            try disk.synchronize(opened)
            try disk.rename(temporary, to: file)
        } catch {
            shard.dataDirectory.noteIfFull(error)
            shard.logger.warning("\(file) cannot be used: \(error)")
        }
    }

    /// Reads the reports and removes the file.
    static func take(from shard: BrokerShard) -> [SharedBytes] {
        let disk = shard.disk
        guard disk.exists(file) else { return [] }
        do {
            let opened = try disk.open(file, .read)
            defer { disk.close(opened) }
            var reader = ByteReader(try disk.read(opened, at: 0, count: Int(try disk.size(of: opened))))
            try disk.remove(file)
            return try reader.readList { reader throws(DecodeError) in
                try reader.readBytes(count: try reader.readCount())
            }
        } catch {
            shard.logger.warning("\(file) cannot be used: \(error)")
            return []
        }
    }
}
