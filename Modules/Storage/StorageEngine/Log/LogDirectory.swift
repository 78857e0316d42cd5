// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The data folder that holds one disk's partition folders. Tracks its contents and whether it accepts writes.
public struct LogDirectory: Sendable {
    public enum Health: Hashable, Sendable {
        case healthy
        /// The disk is full: appends are refused, but reads and deletions continue. Clears when space is freed.
        case full(DiskFault)
        /// A log is out of service, usually after a failed synchronize. Nothing more is written until the process
        /// restarts.
        case failed(DiskFault)
    }

    /// A partition folder found on disk.
    public struct Found: Hashable, Sendable {
        public let folder: String
        public let topicName: String
        /// The topic id comes from `partition.metadata`, the index from the folder's name.
        public let partition: PartitionID
    }

    /// The result of `scan`. Each list is sorted by folder name.
    public struct Contents: Sendable {
        public var partitions: [Found] = []
        /// Folders of deleted partitions that still have to be removed with `submitRemove`.
        public var leftovers: [String] = []
        /// Folders that belong to no partition and were set aside with their records. Only an operator removes them.
        public var strays: [String] = []
        /// Folders named like a partition whose metadata cannot be read. Those that were never durable are not
        /// reported.
        public var faults: [(folder: String, fault: OpenFault)] = []
    }

    public private(set) var health: Health = .healthy
    /// The size in bytes of each stray folder that was reported with `noteStray`.
    public private(set) var strays: [String: Int64] = [:]
    /// The size of the reserve file, which is deleted when the disk fills up so that metadata can still be written.
    public let reserveByteCount: Int64

    private static let reservePath = "space.reserve"
    private static let probePath = "space.probe"
    package static let deletedSuffix = "-delete"
    public static let straySuffix = ".stray"

    /// Creates the reserve file if needed. Without room for it and as much again, the directory starts as full.
    public init(reserveByteCount: Int64 = 8 << 20, on disk: any Disk) throws(DiskFault) {
        self.reserveByteCount = reserveByteCount
        if disk.exists(Self.probePath) { try disk.remove(Self.probePath) }
        do throws(DiskFault) { try takeReserve(on: disk) } catch {
            guard error.isOutOfSpace else { throw error }
            health = .full(error)
            try Self.releaseReserve(on: disk)
        }
    }

    /// Deletes the reserve file. A node does that before it writes anything at a start, and `init` restores the file.
    package static func releaseReserve(on disk: any Disk) throws(DiskFault) {
        if disk.exists(reservePath) { try disk.remove(reservePath) }
    }

    /// Folder of a partition: Kafka's `<topic>-<index>`.
    public static func folder(topicName: String, index: PartitionIndex) -> String { "\(topicName)-\(index)" }

    /// The longest file name that Linux file systems accept.
    private static let nameByteCountMax = 255

    /// The new name of a partition folder that is deleted or set aside. If it would be too long, the topic name is
    /// shortened; the partition index and topic id are kept, so the name is still unique.
    public static func setAside(_ folder: String, of topic: TopicID, as suffix: String) -> String {
        let end = ".\(topic)\(suffix)"
        let excess = folder.utf8.count + end.utf8.count - nameByteCountMax
        guard excess > 0, let (name, index) = partition(ofFolder: folder) else { return folder + end }
        return Self.folder(topicName: String(name.dropLast(excess)), index: index) + end
    }

    /// Topic name and index in a folder's name; nil for other folders.
    public static func partition(ofFolder folder: String) -> (topicName: String, index: PartitionIndex)? {
        guard let dash = folder.lastIndex(of: "-"), dash != folder.startIndex else { return nil }
        let digits = folder[folder.index(after: dash)...]
        guard let index = Int32(digits), index >= 0, String(index) == digits else { return nil }
        return (String(folder[..<dash]), PartitionIndex(index))
    }

    /// Lists partition folders without opening their logs. One that cannot be read does not hide the others.
    public func scan(on disk: any Disk) throws(DiskFault) -> Contents {
        var contents = Contents()
        for name in try disk.list("") {
            if name.hasSuffix(Self.deletedSuffix) {
                contents.leftovers.append(name)
            } else if name.hasSuffix(Self.straySuffix) {
                contents.strays.append(name)
            } else if let (topicName, index) = Self.partition(ofFolder: name) {
                read(name, topicName, index, into: &contents, on: disk)
            }
        }
        return contents
    }

    /// Records a stray folder and its size.
    public mutating func noteStray(_ folder: String, on disk: any Disk) {
        let names = (try? disk.list(folder)) ?? []
        strays[folder] = names.reduce(0) { $0 + LogFiles.byteCount(of: folder + "/" + $1, on: disk) }
    }

    /// The id of the topic whose records are in `folder`; nil if the folder is absent or does not say. The checkpoint
    /// has a checksum, so it takes precedence over `partition.metadata`.
    public static func topic(in folder: String, on disk: any Disk) -> TopicID? {
        if let bytes = try? LogFiles.read(folder + "/" + LogFiles.checkpoint, on: disk),
            let checkpoint = try? LogCheckpoint(decoding: bytes)
        {
            return checkpoint.partition.topic
        }
        let bytes = try? LogFiles.read(folder + "/" + LogFiles.partitionMetadata, on: disk)
        return bytes.flatMap { try? PartitionMetadata.decode($0) }
    }

    private func read(
        _ folder: String, _ topicName: String, _ index: PartitionIndex, into contents: inout Contents, on disk: any Disk
    ) {
        let bytes: SharedBytes?
        do throws(DiskFault) {
            bytes = try LogFiles.read(folder + "/" + LogFiles.partitionMetadata, on: disk)
            // A crash before the first synchronize leaves this, and opening the log deals with it.
            if PartitionMetadata.isUnfinished(bytes), try !disk.list(folder).contains(LogFiles.checkpoint) { return }
        } catch { return contents.faults.append((folder, .disk(error))) }
        do throws(DecodeError) {
            let topic = try PartitionMetadata.decode(bytes ?? .empty)
            contents.partitions.append(
                Found(folder: folder, topicName: topicName, partition: PartitionID(topic: topic, index: index)))
        } catch {
            contents.faults.append((folder, .unreadable(file: LogFiles.partitionMetadata, error)))
        }
    }

    /// Updates `health` after a fault in one of this directory's logs.
    ///
    /// Running out of space marks the directory full and deletes the reserve. A failed log marks it failed until the
    /// next restart, whatever the cause. Any other fault affects only its own operation.
    public mutating func note(_ fault: LogFault, on disk: any Disk) throws(DiskFault) {
        if case .failed = health { return }
        switch fault {
        case .failed(let fault): health = .failed(fault)
        case .disk(let fault) where fault.isOutOfSpace && health == .healthy:
            health = .full(fault)
            try Self.releaseReserve(on: disk)
        case .disk, .closed: break
        }
    }

    /// If the directory is full, checks the free space and becomes healthy again once there is twice the reserve's
    /// size.
    ///
    /// - Returns: Whether appends may go on.
    public mutating func checkSpace(on disk: any Disk) throws(DiskFault) -> Bool {
        switch health {
        case .healthy: return true
        case .failed: return false
        case .full:
            guard try disk.freeByteCount() >= 2 * reserveByteCount else { return false }
            do throws(DiskFault) { try takeReserve(on: disk) } catch {
                guard error.isOutOfSpace else { throw error }
                return false
            }
            health = .healthy
            return true
        }
    }

    /// Creates the reserve file, if that leaves as much free again.
    private func takeReserve(on disk: any Disk) throws(DiskFault) {
        // The free space of a file system says nothing of quotas and inodes, so only taking it is proof.
        defer { try? disk.remove(Self.probePath) }
        for path in [Self.probePath, Self.reservePath] {
            let file = try disk.open(path, .createOrOpen)
            defer { disk.close(file) }
            try disk.allocate(file, size: reserveByteCount)
        }
    }
}
