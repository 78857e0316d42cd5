// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A file that a `Disk` has open. Ids are never reused within one disk object.
public struct FileID: Hashable, Sendable, Comparable {
    public let rawValue: Int32
    public init(_ rawValue: Int32) { self.rawValue = rawValue }
    public static func < (left: FileID, right: FileID) -> Bool { left.rawValue < right.rawValue }
}

/// Identifies a submitted operation. The caller chooses it, and the completion returns it.
public struct DiskTicket: Hashable, Sendable {
    public let rawValue: UInt64
    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// A failed operation on a path or file.
public struct DiskFault: Error, Hashable, Sendable {
    public enum Operation: Hashable, Sendable {
        case createDirectory, list, open, size, allocate, truncate, write, read, synchronize, rename, remove, lock
        case measureFreeSpace
    }

    public let operation: Operation
    /// The path, relative to the disk's root, for use in messages.
    public let target: String
    /// The system's error number. `ENOSPC` and `EDQUOT` mean that the disk is full.
    public let errno: Int32

    public init(_ operation: Operation, target: String, errno: Int32) {
        self.operation = operation
        self.target = target
        self.errno = errno
    }

    /// The fault of a read that the system reports as successful, but that does not give the stored bytes.
    package static func unreadable(_ target: String) -> DiskFault { DiskFault(.read, target: target, errno: 5) }

    /// Whether the disk is full. Nothing is damaged, and freeing space resolves it.
    public var isOutOfSpace: Bool { errno == 28 || errno == 122 }

    /// Tells the operator why a node does not start, if `isOutOfSpace`.
    package func fullDiskText(of folder: String) -> String {
        "the disk of \(folder) is full (\(operation) of \(target) failed with error \(errno)): free some space on it"
    }

    /// Whether reads in flight have used up their budget (`EAGAIN`). The caller can retry later.
    package var isTemporary: Bool { errno == 11 }
    /// The file or its folder does not exist (`ENOENT`).
    package var isAbsent: Bool { errno == 2 }
    /// The device failed (EIO).
    package var isUnreadable: Bool { errno == 5 }

    /// Whether the process (`EMFILE`) or the machine (`ENFILE`) has too many open files. The operation had no effect
    /// and can be retried.
    package var isOutOfDescriptors: Bool { errno == 24 || errno == 23 }
    /// Whether the operation failed only for lack of space, memory or file descriptors.
    var isShortage: Bool { isOutOfSpace || isTemporary || isOutOfDescriptors }
}

/// The result of a submitted operation.
public struct DiskCompletion: Sendable {
    public enum Outcome: Sendable {
        /// Everything written to the file before the call is on stable storage.
        case synchronized
        /// The result is shorter than requested only at the end of the file.
        case read(SharedBytes)
        case removed
        case failed(DiskFault)
    }

    public let ticket: DiskTicket
    public let outcome: Outcome

    public init(ticket: DiskTicket, outcome: Outcome) {
        self.ticket = ticket
        self.outcome = outcome
    }
}

public enum OpenMode: Sendable {
    /// Fails when the file is absent.
    case read
    /// Fails when the file is absent.
    case readWrite
    /// Creates the file; fails if it exists.
    case createNew
    /// Creates the file if it is absent.
    case createOrOpen
}

/// The storage engine's interface to the file system.
///
/// Each object is used by one thread. Paths are relative to the disk's root and use `/` as the separator. The empty
/// path means the root where a directory is expected; a path component that is empty, `.` or `..` traps. Directory
/// operations and the blocking `read` are for opening, rolling, recovery and control files. The data path uses `write`
/// (synchronous, into the page cache), `readIfCached`, `submitRead` and `submitSynchronize`. Collect completions with
/// `takeCompletions`; `completionDescriptor` (an eventfd) is readable while any are pending.
///
/// A created or renamed name is durable only after `synchronizeDirectory`. A file's bytes are durable only after a
/// synchronize that started after the write. Callers must never retry a failed synchronize: the unsynchronized bytes
/// may be lost even though a second call reports success.
/// - SeeAlso: docs/contributing/decisions/0003-disk-port.md
public protocol Disk: AnyObject {
    // Directory operations.
    /// Creates one directory. Throws EEXIST if the name is taken, ENOENT if the parent directory is absent.
    func createDirectory(_ path: String) throws(DiskFault)
    /// Names in a directory, sorted. Throws ENOENT when it is absent.
    func list(_ directory: String) throws(DiskFault) -> [String]
    func exists(_ path: String) -> Bool
    /// Atomically replaces `target`, which may exist.
    func rename(_ path: String, to target: String) throws(DiskFault)
    /// Removes a file or an empty directory.
    func remove(_ path: String) throws(DiskFault)
    /// Like `remove`, for a file that may be large. Its space may come back later, because freeing it can take seconds.
    func removeLarge(_ path: String) throws(DiskFault)
    func synchronizeDirectory(_ path: String) throws(DiskFault)
    /// Free bytes of the file system, as an unprivileged writer sees them.
    func freeByteCount() throws(DiskFault) -> Int64

    // Files.
    func open(_ path: String, _ mode: OpenMode) throws(DiskFault) -> FileID
    /// Invalidates the id at once. Operations in flight on the file still finish.
    func close(_ file: FileID)
    /// Lets the disk close the descriptor of a segment whenever its writes are durable. The id stays valid, also when
    /// this disk renames the file or its directory, but any operation on it may then fail as `open` does.
    ///
    /// Call it again when the role changes.
    /// - Parameter path: The file's current path. The file must be open for writing.
    func allowParking(_ file: FileID, at path: String, as role: SegmentRole)
    /// Keeps the descriptor until the next synchronize, for a file with writes of an earlier process.
    func assumeDirty(_ file: FileID)
    /// Takes a short step of a pass, which parks the files that have not been used since the previous pass.
    ///
    /// - Returns: Whether the pass has ended.
    func parkIdleFiles() -> Bool
    var descriptorPressure: DescriptorPressure { get }
    func size(of file: FileID) throws(DiskFault) -> Int64
    /// Like `freeByteCount()`, for the file system that has `file`.
    func freeByteCount(beside file: FileID) throws(DiskFault) -> Int64
    /// A number that a renamed file keeps and a copy does not; nil if the file system has no lasting one.
    func identity(of file: FileID) throws(DiskFault) -> UInt64?
    /// A position from which on the file has only zeros, at or after `start`; `.max` if the disk cannot tell.
    func endOfData(in file: FileID, from start: Int64) -> Int64
    /// Reserves space so that the file is at least `size` bytes long; the new bytes read as zeros.
    func allocate(_ file: FileID, size: Int64) throws(DiskFault)
    /// Truncates or zero-extends the file to `size` bytes and releases any space reserved beyond that.
    func truncate(_ file: FileID, to size: Int64) throws(DiskFault)
    /// Like `truncate`, for reserved space that nobody reads. It does not wait for the device, which may be told of
    /// every freed block. Whatever needs the file's size or changes the file comes after it.
    func trim(_ file: FileID, to size: Int64) throws(DiskFault)

    /// Writes all `pieces` consecutively at `position`, in a single system call where possible.
    ///
    /// A fault leaves the bytes from `position` on undefined; nothing before `position` is touched.
    func write(_ pieces: [SharedBytes], to file: FileID, at position: Int64) throws(DiskFault)
    /// Up to `count` bytes, blocking; fewer only at the end of the file.
    func read(_ file: FileID, at position: Int64, count: Int) throws(DiskFault) -> SharedBytes
    /// Like `read`, but returns nil instead of waiting for the device. May return fewer bytes than requested.
    ///
    /// Nil is a hint that may never change, so a caller that repeats the call must use a `WarmedDisk`.
    func readIfCached(_ file: FileID, at position: Int64, count: Int) throws(DiskFault) -> SharedBytes?
    /// Like `readIfCached`, for bytes that the caller wrote a moment ago. They are taken to be cached on a file system
    /// that lacks `RWF_NOWAIT`, such as overlayfs.
    func readJustWritten(_ file: FileID, at position: Int64, count: Int) throws(DiskFault) -> SharedBytes?
    /// Blocks until all written data is on stable storage. For control files; the data path uses `submitSynchronize`.
    func synchronize(_ file: FileID) throws(DiskFault)
    /// Like `synchronize` for each file, but at the same time, so that many files share one flush of the device.
    ///
    /// - Precondition: no synchronize of these files is in flight.
    func synchronize(all files: [FileID]) throws(DiskFault)

    // Submitted operations.
    /// - Precondition: at most one synchronize of a file is in flight.
    func submitSynchronize(_ file: FileID, ticket: DiskTicket)
    /// A synchronize that need not cover bytes outside `range`. Its fault may still be about any byte of the file.
    func submitSynchronize(_ file: FileID, range: Range<Int64>, ticket: DiskTicket)
    /// Synchronizes the files and directories at `paths` in order, and then `file`. It stops at the first fault.
    ///
    /// The paths are opened off this thread. If the fault is of `.open`, that path was not synchronized at all, so the
    /// caller may try again.
    /// - Precondition: at most one synchronize of `file` is in flight.
    func submitSynchronize(paths: [String], then file: FileID?, ticket: DiskTicket)
    /// Writes `pieces` and makes them durable, which completes as `.synchronized`. It counts as a synchronize of the
    /// file, and bypasses the page cache where it can.
    /// - Precondition: `position` and the total size are multiples of 4,096.
    func submitDurableWrite(
        _ pieces: [SharedBytes], to file: FileID, at position: Int64, ticket: DiskTicket
    ) throws(DiskFault)
    /// An asynchronous `read`. Fails with EAGAIN if the reads in flight use up the disk's memory or descriptors.
    func submitRead(_ file: FileID, at position: Int64, count: Int, ticket: DiskTicket)
    /// Removes a file, or a directory with all that is in it, off this thread. Fails with ENOENT when it is absent.
    func submitRemove(_ path: String, ticket: DiskTicket)
    /// Hands submissions to the system; called once at the end of a round of work.
    func flushSubmissions()
    func takeCompletions(into completions: inout [DiskCompletion])

    // For the network layer.
    /// Readable while completions are pending; nil on a disk without descriptors.
    var completionDescriptor: Int32? { get }
    /// The file's descriptor, for `sendfile`; nil on a disk that cannot do that. Valid until `close`, or
    /// until the next call that is not about this file.
    func descriptor(of file: FileID) -> Int32?
    /// Whether the whole range is in the page cache; false if the disk cannot tell.
    func isCached(_ file: FileID, at position: Int64, count: Int) -> Bool
    /// The size that small appends should be padded to, or nil if that gains nothing.
    ///
    /// Linux makes a folio of the page cache as large as the write that creates it. Later writes, synchronizes and
    /// reads all cost by the folio.
    var folioByteCount: Int64? { get }
    /// Which mechanism this is, for logs and metrics: `io_uring`, `threads`, `simulated`.
    var mechanism: String { get }
}

extension Disk {
    public func submitDurableWrite(
        _ pieces: [SharedBytes], to file: FileID, at position: Int64, ticket: DiskTicket
    ) throws(DiskFault) {
        try write(pieces, to: file, at: position)
        submitSynchronize(file, range: position..<pieces.reduce(position) { $0 + Int64($1.count) }, ticket: ticket)
    }
}

enum DiskBlock {
    /// The alignment of position, size and memory that direct writes need on all common devices.
    static let byteCount = 4096

    private static let zeros = SharedBytes([UInt8](repeating: 0, count: 256 << 10))

    /// Padding for a write, of at most 256 KiB.
    static func zeros(count: Int) -> SharedBytes { zeros.slice(from: 0, count: count) }
}

extension Disk {
    public func allowParking(_ file: FileID, at path: String, as role: SegmentRole) {}
    public func assumeDirty(_ file: FileID) {}
    public func synchronize(all files: [FileID]) throws(DiskFault) { for file in files { try synchronize(file) } }
    public func parkIdleFiles() -> Bool { true }
    public var descriptorPressure: DescriptorPressure { .low }
    public func removeLarge(_ path: String) throws(DiskFault) { try remove(path) }
    public func freeByteCount(beside file: FileID) throws(DiskFault) -> Int64 { try freeByteCount() }
    public func identity(of file: FileID) throws(DiskFault) -> UInt64? { nil }
    public func endOfData(in file: FileID, from start: Int64) -> Int64 { .max }

    public func submitSynchronize(_ file: FileID, range: Range<Int64>, ticket: DiskTicket) {
        submitSynchronize(file, ticket: ticket)
    }

    public func trim(_ file: FileID, to size: Int64) throws(DiskFault) { try truncate(file, to: size) }

    public func readJustWritten(_ file: FileID, at position: Int64, count: Int) throws(DiskFault) -> SharedBytes? {
        try readIfCached(file, at: position, count: count)
    }
}
