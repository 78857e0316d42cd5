// SPDX-License-Identifier: Apache-2.0

import CShims
import Glibc
public import Primitives

/// A `Disk` backed by real files below a root directory.
///
/// Directory operations, writes and cached reads are direct system calls. Submitted operations go through io_uring, or
/// through a thread pool where io_uring is refused. `FileDisk.open` chooses.
/// - SeeAlso: docs/contributing/decisions/0003-disk-port.md
public final class FileDisk: Disk {
    /// The mechanism that runs submitted operations and, if it is not io_uring, the reason.
    public let choice: DiskChoice

    /// ext4 has large folios from Linux 6.16 on.
    public let folioByteCount: Int64? = SystemCalls.isKernel(atLeast: [6, 16]) ? 128 << 10 : nil

    /// A directory outside the root, by its absolute path, that this disk shows under a name. `list("")` omits it.
    package var mount: (name: String, path: String)?

    /// Whether the owner reads `completionDescriptor` before each `takeCompletions`, which then need not.
    package var isWatched = false

    private let root: OpenFile
    private let engine: any SubmissionEngine
    /// Removes and trims files on its own thread, as io_uring would. Freeing blocks takes milliseconds.
    private let remover: WorkerPool
    /// Synchronizes paths and ranges, which take three system calls each. io_uring would use threads too.
    private let pathWorkers: WorkerPool
    private let files: FileTable
    /// A second descriptor, opened for direct and synchronous writes, of each file that has had a durable write.
    private var directFiles: [FileID: OpenFile] = [:]
    private var lastID: Int32 = 0
    private var finished: [Finished] = []
    /// The operations that failed before they were submitted.
    private var refused: [DiskCompletion] = []
    /// The reads in flight, and the bytes that they ask for.
    private var readCount = 0
    private var readByteCount = 0
    /// What the system has been found to refuse so far.
    public private(set) var lacking: Set<DiskFeature> = []
    /// How to ask the page cache. Nil until the first file is opened.
    private var hints: CacheHints?

    /// A read that would take the bytes in flight above this limit fails with EAGAIN, unless it is the only one.
    public static let readByteCountMax = 256 << 20

    /// This many reads may be in flight although the descriptors are exhausted, so that writes cannot starve them.
    private static let readCountMin = 8

    /// The threads of `synchronize(all:)`, which only wait for the device.
    private static let bulkThreadCountMax = 32

    /// Freeing less is not worth a thread.
    private static let largeByteCount = 64 << 20

    init(root: OpenFile, choice: DiskChoice, engine: any SubmissionEngine) {
        self.root = root
        self.choice = choice
        files = FileTable(root: root)
        self.engine = engine
        remover = WorkerPool(threadCountMax: 1, signal: engine.signal)
        pathWorkers = WorkerPool(threadCountMax: Self.threadCountMax, signal: engine.signal)
    }

    public var mechanism: String { engine.mechanism }

    /// Sets how many of the files given to `allowParking` keep their descriptors. Without this, all active segments do.
    package func limitDescriptors(active activeCountMax: Int, closed closedCountMax: Int) {
        files.activeCountMax = max(1, activeCountMax)
        files.closedCountMax = max(1, closedCountMax)
    }

    // MARK: Names

    public func createDirectory(_ path: String) throws(DiskFault) {
        guard unsafe mkdirat(root.descriptor, checked(path), 0o700) == 0 else { throw fault(.createDirectory, path) }
    }

    public func list(_ directory: String) throws(DiskFault) -> [String] {
        try SystemCalls.list(checkedDirectory(directory), below: root.descriptor)
    }

    public func exists(_ path: String) -> Bool {
        // A file that cannot be checked may exist. Report it as present, so that opening it gives the real error.
        unsafe faccessat(root.descriptor, checked(path), F_OK, 0) == 0 || errno != ENOENT
    }

    public func rename(_ path: String, to target: String) throws(DiskFault) {
        files.willRemove(target)
        guard unsafe renameat(root.descriptor, checked(path), root.descriptor, checked(target)) == 0 else {
            throw fault(.rename, path)
        }
        files.didRename(path, to: target)
    }

    public func remove(_ path: String) throws(DiskFault) {
        files.willRemove(path)
        if unsafe unlinkat(root.descriptor, checked(path), 0) == 0 { return }
        guard errno == EISDIR else { throw fault(.remove, path) }
        guard unsafe unlinkat(root.descriptor, checked(path), AT_REMOVEDIR) == 0 else { throw fault(.remove, path) }
    }

    public func removeLarge(_ path: String) throws(DiskFault) {
        // The system frees the blocks when the last descriptor is closed.
        let descriptor = unsafe openat(root.descriptor, checked(path), O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return try remove(path) }
        // On a disk that is nearly full, the caller may need the space at once.
        var status = statvfs()
        let free = unsafe fstatvfs(descriptor, &status) == 0 ? Int(clamping: status.f_bavail &* status.f_frsize) : 0
        let isDeferred = min(free, lseek(descriptor, 0, SEEK_END)) > Self.largeByteCount
        defer { if isDeferred { SystemCalls.closeOnNewThread(descriptor) } else { _ = Glibc.close(descriptor) } }
        try remove(path)
    }

    public func synchronizeDirectory(_ path: String) throws(DiskFault) {
        let descriptor = unsafe openat(root.descriptor, checkedDirectory(path), O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { throw fault(.synchronize, path) }
        defer { _ = Glibc.close(descriptor) }
        guard fsync(descriptor) != 0 else { return }
        guard SystemCalls.cannotSynchronize(errno) else { throw fault(.synchronize, path) }
        lacking.insert(.directorySynchronize)
    }

    public func freeByteCount() throws(DiskFault) -> Int64 { try SystemCalls.freeByteCount(beside: root) }

    // MARK: Files

    public func open(_ path: String, _ mode: OpenMode) throws(DiskFault) -> FileID {
        let flags =
            switch mode {
            case .read: O_RDONLY
            case .readWrite: O_RDWR
            case .createNew: O_RDWR | O_CREAT | O_EXCL
            case .createOrOpen: O_RDWR | O_CREAT
            }
        precondition(lastID < .max, "file ids have run out")
        lastID += 1
        let id = FileID(lastID)
        let file = try files.open(checked(path), flags: flags, as: id)
        // The system lets a directory be opened for reading and only fails the reads, so reject it here.
        var status = stat()
        guard unsafe fstat(file.descriptor, &status) == 0 else { throw fault(.open, path) }
        guard status.st_mode & S_IFMT != S_IFDIR else { throw DiskFault(.open, target: path, errno: EISDIR) }
        if hints == nil, let found = DiskFeature.lacking(forReading: file, byteCount: Int64(status.st_size)) {
            lacking.formUnion(found)
            hints = CacheHints(lacking: found)
        }
        files.add(file)
        return id
    }

    public func close(_ file: FileID) {
        files.close(file)
        directFiles[file] = nil
    }

    public func allowParking(_ file: FileID, at path: String, as role: SegmentRole) {
        files.allowParking(files[file], at: checked(path), as: role)
    }

    public func assumeDirty(_ file: FileID) { files.setDirty(files[file], true) }

    public func parkIdleFiles() -> Bool { files.parkIdle() }

    public var descriptorPressure: DescriptorPressure { files.pressure }

    public func size(of file: FileID) throws(DiskFault) -> Int64 {
        let file = try trimmed(file)
        var status = stat()
        guard unsafe fstat(file.descriptor, &status) == 0 else { throw fault(.size, file.path) }
        return Int64(status.st_size)
    }

    public func freeByteCount(beside file: FileID) throws(DiskFault) -> Int64 {
        try SystemCalls.freeByteCount(beside: opened(file))
    }

    public func identity(of file: FileID) throws(DiskFault) -> UInt64? { SystemCalls.identity(of: try opened(file)) }

    public func endOfData(in file: FileID, from start: Int64) -> Int64 {
        (try? SystemCalls.endOfData(in: opened(file), from: start)) ?? .max
    }

    public func allocate(_ file: FileID, size target: Int64) throws(DiskFault) {
        let before = try size(of: file)
        let file = try opened(file)
        guard target > before else { return }
        var result: Int32
        repeat { result = myelin_allocate(file.descriptor, before, target - before) } while result == -EINTR
        if SystemCalls.isUnsupported(-result) {
            lacking.insert(.allocation)
            result = ftruncate(file.descriptor, off_t(target)) == 0 ? 0 : -errno
        }
        guard result < 0 else { return }
        // If space ran out halfway, the file system keeps the partial reservation and the longer file. Undo both.
        _ = ftruncate(file.descriptor, off_t(before))
        throw DiskFault(.allocate, target: file.path, errno: -result)
    }

    public func truncate(_ file: FileID, to size: Int64) throws(DiskFault) {
        // Even a truncate that changes nothing has ext4 write the file's last page, or flush the file when it closes.
        guard try self.size(of: file) != size else { return }
        try SystemCalls.truncate(opened(file), to: size)
    }

    public func trim(_ file: FileID, to size: Int64) throws(DiskFault) {
        let file = try trimmed(file)
        file.beginTrim(to: size)
        remover.submit(Submission(ticket: DiskTicket(0), work: .trim(file)))
    }

    public func write(_ pieces: [SharedBytes], to file: FileID, at position: Int64) throws(DiskFault) {
        try SystemCalls.write(pieces, to: trimmed(file, toWrite: true), at: position)
    }

    public func read(_ file: FileID, at position: Int64, count: Int) throws(DiskFault) -> SharedBytes {
        try SystemCalls.read(opened(file), at: position, into: ReadBuffer(count: count))
    }

    public func readIfCached(_ file: FileID, at position: Int64, count: Int) throws(DiskFault) -> SharedBytes? {
        try readWithoutWaiting(opened(file), at: position, count: count, isLikelyCached: false)
    }

    public func readJustWritten(_ file: FileID, at position: Int64, count: Int) throws(DiskFault) -> SharedBytes? {
        try readWithoutWaiting(opened(file), at: position, count: count, isLikelyCached: true)
    }

    private func readWithoutWaiting(
        _ file: OpenFile, at position: Int64, count: Int, isLikelyCached: Bool
    ) throws(DiskFault) -> SharedBytes? {
        if hints?.readsWithoutWaiting != false {
            let buffer = ReadBuffer(count: count)
            let result = unsafe myelin_read_nowait(file.descriptor, buffer.base, count, position)
            switch Int32(clamping: -result) {
            case ...0: return buffer.shared(count: Int(result))
            case EAGAIN, EINTR: return nil
            // A partition's folder can be on another file system than the file that was probed.
            case let number where SystemCalls.isUnsupported(number): break
            case let number: throw DiskFault(.read, target: file.path, errno: number)
            }
        }
        guard isLikelyCached || CacheHints.isResident(file, at: position, count: count) else { return nil }
        return try SystemCalls.read(file, at: position, into: ReadBuffer(count: count))
    }

    public func synchronize(_ file: FileID) throws(DiskFault) {
        if files[file].isSynchronizing { try awaitSynchronize(of: file) }
        try SystemCalls.synchronize(trimmed(file))
        files.setDirty(files[file], false)
    }

    public func synchronize(all ids: [FileID]) throws(DiskFault) {
        let opened = try ids.map { id throws(DiskFault) in try trimmed(id) }
        let workers = WorkerPool(threadCountMax: Self.bulkThreadCountMax, signal: engine.signal)
        for file in opened { workers.submit(Submission(ticket: DiskTicket(0), work: .synchronize(file))) }
        var done: [Finished] = []
        while done.count < opened.count {
            engine.signal.wait()
            engine.signal.clear()
            workers.takeFinished(into: &done)
        }
        // The disk's owner may have completions to collect.
        engine.signal.set()
        for one in done { if case .failed(let fault) = one.outcome { throw fault } }
        for id in ids { files.setDirty(files[id], false) }
    }

    /// Waits for the synchronize in flight. The kernel reports a failed write-back only once, so a second, concurrent
    /// synchronize could wrongly succeed.
    private func awaitSynchronize(of file: FileID) throws(DiskFault) {
        engine.flush()
        while true {
            // Clear the signal first, so that any operation finishing from now on sets it again.
            engine.signal.clear()
            engine.takeFinished(into: &finished)
            pathWorkers.takeFinished(into: &finished)
            if let done = finished.first(where: { $0.submission.synchronizes(file) }) {
                // Set the signal again, because the disk's owner has yet to collect these completions.
                engine.signal.set()
                if case .failed(let fault) = done.outcome, fault.operation != .open { throw fault }
                return
            }
            engine.signal.wait()
        }
    }

    // MARK: Submitted operations

    public func submitSynchronize(_ file: FileID, ticket: DiskTicket) {
        do throws(DiskFault) {
            engine.submit(Submission(ticket: ticket, work: .synchronize(try beginSynchronize(of: file))))
        } catch { refuse(ticket, error) }
    }

    public func submitSynchronize(_ file: FileID, range: Range<Int64>, ticket: DiskTicket) {
        do throws(DiskFault) {
            let opened = try beginSynchronize(of: file)
            // The other bytes still need this descriptor, which would report their loss.
            files.setDirty(files[file], true)
            pathWorkers.submit(Submission(ticket: ticket, work: .synchronizeRange(opened, range)))
        } catch { refuse(ticket, error) }
    }

    public func submitSynchronize(paths: [String], then file: FileID?, ticket: DiskTicket) {
        var last: OpenFile?
        do throws(DiskFault) {
            if let file { last = try beginSynchronize(of: file) }
        } catch { return refuse(ticket, error) }
        let work = Submission.Work.synchronizePaths(paths.map(checkedDirectory), root: root, then: last)
        pathWorkers.submit(Submission(ticket: ticket, work: work))
    }

    private func beginSynchronize(of id: FileID) throws(DiskFault) -> OpenFile { try files.beginSynchronize(files[id]) }

    private func refuse(_ ticket: DiskTicket, _ fault: DiskFault) {
        refused.append(DiskCompletion(ticket: ticket, outcome: .failed(fault)))
        engine.signal.set()
    }

    public func submitDurableWrite(
        _ pieces: [SharedBytes], to file: FileID, at position: Int64, ticket: DiskTicket
    ) throws(DiskFault) {
        let direct = try openedDirectly(trimmed(file))
        _ = try beginSynchronize(of: file)
        let bytes = ReadBuffer.joined(pieces, alignment: DiskBlock.byteCount)
        engine.submit(Submission(ticket: ticket, work: .durableWrite(direct, position: position, bytes: bytes)))
    }

    private func openedDirectly(_ file: OpenFile) throws(DiskFault) -> OpenFile {
        if let direct = directFiles[file.id] { return direct }
        let descriptor = unsafe myelin_open_direct(root.descriptor, file.path)
        guard descriptor >= 0 else { throw DiskFault(.open, target: file.path, errno: -descriptor) }
        let direct = OpenFile(id: file.id, descriptor: descriptor, path: file.path)
        directFiles[file.id] = direct
        return direct
    }

    /// Writes a block of zeros as a durable write would, and waits for it.
    func tryDirectWrite(_ file: FileID) throws(DiskFault) {
        let direct = try openedDirectly(opened(file))
        let block = ReadBuffer.joined([DiskBlock.zeros(count: DiskBlock.byteCount)], alignment: DiskBlock.byteCount)
        try SystemCalls.writeDurably(block, to: direct, at: 0)
        if myelin_end_direct(direct.descriptor) == 0 { lacking.insert(.directWrites) }
    }

    public func submitRead(_ file: FileID, at position: Int64, count: Int, ticket: DiskTicket) {
        do throws(DiskFault) {
            let entry = files[file]
            let file = try files.opened(entry)
            guard readByteCount == 0 || count <= Self.readByteCountMax - readByteCount,
                readCount < Self.readCountMin || files.pressure != .exhausted
            else { throw DiskFault(.read, target: file.path, errno: EAGAIN) }
            readByteCount += count
            readCount += 1
            files.readBegan(entry)
            let buffer = ReadBuffer(count: count)
            engine.submit(Submission(ticket: ticket, work: .read(file, position: position, buffer: buffer)))
        } catch { refuse(ticket, error) }
    }

    public func submitRemove(_ path: String, ticket: DiskTicket) {
        files.willRemove(path)
        remover.submit(Submission(ticket: ticket, work: .remove(checked(path), root: root)))
    }

    public func flushSubmissions() { engine.flush() }

    public func takeCompletions(into completions: inout [DiskCompletion]) {
        // Clear the signal first, so that any operation finishing from now on sets it again.
        if !isWatched { engine.signal.clear() }
        engine.takeFinished(into: &finished)
        remover.takeFinished(into: &finished)
        pathWorkers.takeFinished(into: &finished)
        if !refused.isEmpty {
            completions += refused
            refused = []
        }
        for one in finished {
            switch one.submission.work {
            case .synchronize(let file), .synchronizeRange(let file, _), .durableWrite(let file, _, _):
                files.synchronizeEnded(file.id, one.outcome)
            case .synchronizePaths(_, _, let file): if let file { files.synchronizeEnded(file.id, one.outcome) }
            case .read(let file, _, let buffer):
                readByteCount -= buffer.count
                readCount -= 1
                files.readEnded(file.id)
            case .remove: break
            // Nobody waits for it. The next operation on the file meets its fault.
            case .trim: continue
            }
            completions.append(DiskCompletion(ticket: one.submission.ticket, outcome: one.outcome))
        }
        finished.removeAll(keepingCapacity: true)
    }

    // MARK: For the edge

    public var completionDescriptor: Int32? { engine.signal.descriptor }

    public func descriptor(of file: FileID) -> Int32? {
        hints?.sendsFiles == true ? (try? opened(file))?.descriptor : nil
    }

    public func isCached(_ file: FileID, at position: Int64, count: Int) -> Bool {
        guard let file = try? opened(file) else { return false }
        return count == 0 || hints?.isCached(file, at: position, count: count) == true
    }

    // MARK: Checks

    private func opened(_ file: FileID) throws(DiskFault) -> OpenFile { try files.opened(files[file]) }

    /// For the operations that a pending trim must come before.
    private func trimmed(_ id: FileID, toWrite: Bool = false) throws(DiskFault) -> OpenFile {
        let entry = files[id]
        let file = try files.opened(entry)
        if toWrite { files.setDirty(entry, true) }
        try file.finishTrim()
        return file
    }

    private func fault(_ operation: DiskFault.Operation, _ path: String) -> DiskFault {
        DiskFault(operation, target: path, errno: errno)
    }

    /// Converts a directory path for system calls, where the root (our empty path) is `.`.
    private func checkedDirectory(_ path: String) -> String { path.isEmpty ? "." : checked(path) }

    private func checked(_ path: String) -> String {
        DiskPath.check(path)
        guard let mount, path.prefix(while: { $0 != "/" }) == mount.name else { return path }
        // System calls ignore the root's descriptor for an absolute path.
        return mount.path + path.dropFirst(mount.name.count)
    }
}
