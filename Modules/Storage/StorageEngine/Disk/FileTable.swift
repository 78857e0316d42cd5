// SPDX-License-Identifier: Apache-2.0

import Glibc

/// The files that a `FileDisk` has open.
///
/// A *parkable* file keeps its id without a descriptor, and is opened again by its path when it is used. A *pinned*
/// file is not parked.
/// - SeeAlso: docs/contributing/internals/recovery.md
final class FileTable {
    final class Entry {
        /// Nil while the file is parked.
        fileprivate(set) var file: OpenFile?
        /// Whether the file has changed since its last synchronize began, or that one failed. That pins the file,
        /// because the kernel may forget a failed write-back of a file that nobody has open.
        fileprivate var isDirty = false
        fileprivate(set) var isSynchronizing = false
        /// The reads in flight. They keep the descriptor open, so parking would not free it.
        fileprivate var readCount = 0
        /// The table's `useCount` at the latest use.
        fileprivate(set) var lastUse = 0
        /// The index in its `ParkingPool`, while it is in one.
        var place = 0
        fileprivate let id: FileID
        /// The role and the current path of a parkable file; nil for any other.
        fileprivate var role: SegmentRole?
        fileprivate var path: String?
        /// As of the time of parking.
        fileprivate var inode: ino_t = 0

        fileprivate init(_ file: OpenFile) {
            self.file = file
            id = file.id
        }

        fileprivate var isPinned: Bool { isDirty || isSynchronizing || readCount > 0 }
    }

    /// Parking takes three system calls, so this many files take about a millisecond.
    private static let idleCountMax = 256

    /// How many closed segments keep their descriptors for their next reader.
    var closedCountMax = 8
    /// How many descriptors the active segments and all pinned files have together. If nil, no active one is parked.
    var activeCountMax: Int?

    private let root: OpenFile
    private var entries: [FileID: Entry] = [:]
    /// The parkable files by directory, and then by path.
    private var parkable: [String: [String: [Entry]]] = [:]
    /// Each parkable file that has a descriptor is either in the pool of its role or counted as pinned.
    private var active = ParkingPool()
    private var closed = ParkingPool()
    private var pinnedCount = 0
    private var useCount = 0
    /// The `useCount` at the end of the latest pass of `parkIdle`. A file that has not been used since is idle.
    private var idleUse = 0

    init(root: OpenFile) { self.root = root }

    subscript(id: FileID) -> Entry {
        guard let entry = entries[id] else { preconditionFailure("file \(id.rawValue) is not open") }
        return entry
    }

    func add(_ file: OpenFile) {
        let entry = Entry(file)
        entry.lastUse = useCount
        entries[file.id] = entry
    }

    func close(_ id: FileID) {
        let entry = self[id]
        // A later trim could cut what is written after the file has been opened again.
        entry.file?.endTrim()
        forbidParking(entry)
        entries[id] = nil
    }

    // MARK: Pins

    var pressure: DescriptorPressure {
        guard let countMax = activeCountMax, pinnedCount >= countMax - countMax / 8 else { return .low }
        return pinnedCount < countMax ? .high : .exhausted
    }

    func setDirty(_ entry: Entry, _ isDirty: Bool) {
        if entry.isDirty != isDirty { change(entry) { entry.isDirty = isDirty } }
    }

    /// This does not count as a use, because an idle file is synchronized in order to park it.
    func beginSynchronize(_ entry: Entry) throws(DiskFault) -> OpenFile {
        precondition(!entry.isSynchronizing, "two synchronizes of file \(entry.id.rawValue) in flight")
        let file = if let file = entry.file { file } else { try reopen(entry) }
        change(entry) { (entry.isSynchronizing, entry.isDirty) = (true, false) }
        return file
    }

    /// The file may have been closed meanwhile.
    func synchronizeEnded(_ id: FileID, _ outcome: DiskCompletion.Outcome) {
        guard let entry = entries[id] else { return }
        change(entry) {
            entry.isSynchronizing = false
            if case .failed = outcome { entry.isDirty = true }
        }
        guard let role = entry.role else { return }
        if !entry.isPinned, entry.lastUse <= idleUse { park(entry) } else { makeRoom(for: 0, as: role) }
    }

    func readBegan(_ entry: Entry) { change(entry) { entry.readCount += 1 } }

    /// The file may have been closed meanwhile.
    func readEnded(_ id: FileID) {
        guard let entry = entries[id] else { return }
        change(entry) { entry.readCount -= 1 }
        if let role = entry.role { makeRoom(for: 0, as: role) }
    }

    /// Runs `body`, and moves the entry to where its new state belongs.
    private func change(_ entry: Entry, _ body: () -> Void) {
        if let role = entry.role, entry.file != nil {
            if entry.isPinned { pinnedCount -= 1 } else { withPool(role) { $0.remove(entry) } }
        }
        body()
        if let role = entry.role, entry.file != nil {
            if entry.isPinned { pinnedCount += 1 } else { withPool(role) { $0.insert(entry) } }
        }
    }

    private func withPool<Value>(_ role: SegmentRole, _ body: (inout ParkingPool) -> Value) -> Value {
        role == .active ? body(&active) : body(&closed)
    }

    // MARK: Opening

    /// Linux's `O_NOATIME`, which Glibc's module lacks.
    private static let noAccessTime: Int32 = 0o1_000_000

    /// If the process is out of descriptors, it parks files and tries once more.
    func open(_ path: String, flags: Int32, as id: FileID) throws(DiskFault) -> OpenFile {
        // Without O_NOATIME, a read after a write updates the inode. Only the file's owner may ask for it.
        var optional = Self.noAccessTime
        var hasParked = false
        while true {
            let descriptor = unsafe openat(root.descriptor, path, flags | optional | O_CLOEXEC, 0o600)
            guard descriptor < 0 else { return OpenFile(id: id, descriptor: descriptor, path: path) }
            let fault = DiskFault(.open, target: path, errno: errno)
            if fault.errno == EPERM, optional != 0 {
                optional = 0
            } else if fault.isOutOfDescriptors, !hasParked {
                parkForShortage()
                hasParked = true
            } else if fault.errno != EINTR {
                throw fault
            }
        }
    }

    func opened(_ entry: Entry) throws(DiskFault) -> OpenFile {
        useCount += 1
        entry.lastUse = useCount
        if let file = entry.file { return file }
        return try reopen(entry)
    }

    private func reopen(_ entry: Entry) throws(DiskFault) -> OpenFile {
        guard let path = entry.path, let role = entry.role else {
            throw DiskFault(.open, target: "a removed file", errno: ENOENT)
        }
        makeRoom(for: 1, as: role)
        let file = try open(path, flags: O_RDWR, as: entry.id)
        guard inode(of: file) == entry.inode else { throw DiskFault(.open, target: path, errno: ESTALE) }
        change(entry) { entry.file = file }
        return file
    }

    // MARK: Parking

    func allowParking(_ entry: Entry, at path: String, as role: SegmentRole) {
        guard role == .closed || activeCountMax != nil else { return }
        let isNew = entry.path == nil
        if isNew {
            guard entry.file != nil else { return }
            name(entry, path)
        }
        change(entry) { entry.role = role }
        // A log that has just been opened is idle until a client asks for it.
        if isNew, role == .active, !entry.isPinned { park(entry) } else { makeRoom(for: 0, as: role) }
    }

    /// - Returns: Whether the pass has ended.
    func parkIdle() -> Bool {
        var idle: [Entry] = []
        for entry in [closed.entries, active.entries].joined() where entry.lastUse <= idleUse {
            idle.append(entry)
            if idle.count == Self.idleCountMax { break }
        }
        for entry in idle { park(entry) }
        guard idle.count < Self.idleCountMax else { return false }
        idleUse = useCount
        return true
    }

    private func makeRoom(for count: Int, as role: SegmentRole) {
        let countMax = role == .closed ? closedCountMax : (activeCountMax ?? .max) - pinnedCount
        while let entry = withPool(role, { $0.count + count > countMax ? $0.nextToPark() : nil }) { park(entry) }
    }

    /// Gives up only one active segment. If the limit has been lowered, none of them could be opened again.
    private func parkForShortage() {
        while let entry = closed.nextToPark() { park(entry) }
        if let entry = active.nextToPark() { park(entry) }
    }

    private func park(_ entry: Entry) {
        precondition(!entry.isPinned, "file \(entry.id.rawValue) is parked while it is pinned")
        guard let file = entry.file, let path = entry.path else { return }
        // If another process has taken the name away, the descriptor is the only way to the bytes.
        var named = stat()
        guard unsafe fstatat(root.descriptor, path, &named, 0) == 0, named.st_ino == inode(of: file) else {
            return forbidParking(entry)
        }
        file.endTrim()
        entry.inode = named.st_ino
        change(entry) { entry.file = nil }
    }

    private func inode(of file: OpenFile) -> ino_t? {
        var status = stat()
        return unsafe fstat(file.descriptor, &status) == 0 ? status.st_ino : nil
    }

    // MARK: Names

    /// A file that loses its name stays readable only through a descriptor, so it gets one for good. If none is free,
    /// the removal still goes ahead, and later reads of the removed file fail.
    func willRemove(_ path: String) {
        guard !parkable.isEmpty else { return }
        for entry in entries(at: path) {
            _ = try? opened(entry)
            forbidParking(entry)
        }
    }

    func didRename(_ path: String, to target: String) {
        guard !parkable.isEmpty else { return }
        for entry in entries(at: path) { name(entry, entry.path.map { target + $0.dropFirst(path.count) }) }
    }

    /// The parkable files that have this path, or lie directly in this directory.
    private func entries(at path: String) -> [Entry] {
        if let inside = parkable[path] { return inside.values.flatMap { $0 } }
        return parkable[Self.directory(of: path)]?[path] ?? []
    }

    private func forbidParking(_ entry: Entry) {
        guard entry.path != nil else { return }
        name(entry, nil)
        change(entry) { entry.role = nil }
    }

    private func name(_ entry: Entry, _ path: String?) {
        if let old = entry.path {
            let directory = Self.directory(of: old)
            let others = (parkable[directory]?[old] ?? []).filter { $0 !== entry }
            parkable[directory]?[old] = others.isEmpty ? nil : others
            if parkable[directory]?.isEmpty == true { parkable[directory] = nil }
        }
        entry.path = path
        if let path { parkable[Self.directory(of: path), default: [:]][path, default: []].append(entry) }
    }

    private static func directory(of path: String) -> String {
        String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)])
    }
}
