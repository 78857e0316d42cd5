// SPDX-License-Identifier: Apache-2.0

internal import Dispatch
internal import Glibc
public import Primitives
internal import Synchronization

/// Keeps each object as a file below one folder, which the brokers of a cluster must share.
public final class FolderStore: ObjectStore {
    /// A file has this ending until it is whole. One that a crash has left is listed, so that it is deleted as garbage.
    private static let unfinished = ".part"
    /// Holds an empty folder with a random name, which tells the store from whatever else turns up at its path.
    private static let marker = ".myelin-store"

    private let root: String
    /// The path of that folder, once this process has seen it.
    private let identity = Mutex<String?>(nil)
    /// The calls block, so they stay off the threads of Swift's tasks. Reads do not wait for a write's sync.
    private let reads = DispatchQueue(label: "store-reads", attributes: .concurrent)
    private let writes = DispatchQueue(label: "store-writes")

    /// The folder is made with the first object.
    public init(at root: String) { self.root = root }

    public func put(_ name: String, _ object: ChecksummedBytes) async throws(ObjectStoreFault) {
        let path = path(of: name)
        // Several processes may write the owner record at once, and it must not wait for the syncs of pieces.
        let isOwner = StoredObject.isOwnerRecord(name)
        let draft = path + (isOwner ? ".\(UInt64.random(in: 0 ... .max))" : "") + Self.unfinished
        try await run(on: isOwner ? reads : writes) { [self] () throws(ObjectStoreFault) in
            if identity.withLock({ $0 == nil }) {
                try Self.makeFolder("\(root)/\(Self.marker)/\(UInt64.random(in: 0 ... .max))")
            }
            try Self.makeFolder(Self.parent(of: path))
            do throws(ObjectStoreFault) {
                try Self.write(object.parts, to: draft)
                try Self.check(unsafe rename(draft, path), "renamed", path)
            } catch {
                unsafe unlink(draft)
                // Another broker may have removed the empty folder meanwhile.
                throw error.kind == .missing ? ObjectStoreFault(.away, error.reason) : error
            }
            try Self.synchronize(folder: Self.parent(of: path))
            try checkMarker()
        }
    }

    public func get(_ name: String, _ range: Range<Int>?) async throws(ObjectStoreFault) -> SharedBytes {
        let path = path(of: name)
        return try await run(on: reads) { () throws(ObjectStoreFault) in
            let file = try Self.check(unsafe open(path, O_RDONLY | O_CLOEXEC), "opened", path)
            defer { close(file) }
            let byteCount = try Self.check(lseek(file, 0, SEEK_END), "read", path)
            guard range != nil || byteCount <= StoredObject.wholeByteCountMax else {
                throw ObjectStoreFault(.refused, "\(path) has more than \(StoredObject.wholeByteCountMax) bytes")
            }
            return try Self.read(range ?? 0..<byteCount, of: file, at: path)
        }
    }

    public func list(_ prefix: String, after last: String?) async throws(ObjectStoreFault) -> [StoredObject] {
        try await run(on: reads) { [self] () throws(ObjectStoreFault) in
            var found: [StoredObject] = []
            // The folders above the prefix have an entry for every table or partition, so they are not read.
            let folder = prefix.split(separator: "/", omittingEmptySubsequences: false).dropLast()
                .prefix { !$0.isEmpty && !$0.hasPrefix(".") }.map { $0 + "/" }.joined()
            try collect(in: folder, prefix: prefix, after: last ?? "", into: &found)
            return found
        }
    }

    public func page(_ prefix: String, after last: String?) async throws(ObjectStoreFault) -> ObjectPage {
        let objects = try await list(prefix, after: last)
        return ObjectPage(objects, isLast: objects.count < StoredObject.pageCount)
    }

    public func delete(_ name: String) async throws(ObjectStoreFault) {
        let path = path(of: name)
        try await run(on: writes) { [self] () throws(ObjectStoreFault) in
            if unsafe unlink(path) != 0, errno != ENOENT { try Self.check(-1, "deleted", path) }
            var folder = Self.parent(of: path)
            while folder.count > root.count, unsafe rmdir(folder) == 0 { folder = Self.parent(of: folder) }
        }
    }

    /// A folder keeps no versions.
    public func oldVersions(_ prefix: String, after last: String?) -> VersionPage { .empty }
    public func delete(_ version: ObjectVersion) {}

    public func hazards() -> [String] { [] }

    private func path(of name: String) -> String {
        let parts = name.split(separator: "/", omittingEmptySubsequences: false)
        precondition(!parts.contains { ["", ".", ".."].contains($0) }, "'\(name)' is not the name of an object")
        return "\(root)/\(name)"
    }

    /// Adds the objects of `folder`, which is empty or ends with `/`, until the page is full.
    private func collect(
        in folder: String, prefix: String, after last: String, into found: inout [StoredObject]
    ) throws(ObjectStoreFault) {
        let names = try Self.entries(of: "\(root)/\(folder)").map { folder + $0 }
        for name in names.filter({ $0.hasPrefix(prefix) || prefix.hasPrefix($0) }).sorted(by: Self.precedes) {
            guard found.count < StoredObject.pageCount else { return }
            let follows = Self.precedes(last, name)
            var status = stat()
            if name.hasSuffix("/") {
                guard follows || last.hasPrefix(name) else { continue }
                try collect(in: name, prefix: prefix, after: last, into: &found)
            } else if name.hasPrefix(prefix), follows, unsafe stat("\(root)/\(name)", &status) == 0 {
                found.append(StoredObject(name: name, byteCount: status.st_size))
            }
        }
    }

    private func run<Value: Sendable>(
        on queue: DispatchQueue, _ work: @escaping @Sendable () throws(ObjectStoreFault) -> Value
    ) async throws(ObjectStoreFault) -> Value {
        let checked: @Sendable () throws(ObjectStoreFault) -> Value = { [self] () throws(ObjectStoreFault) in
            try checkMarker()
            return try work()
        }
        let result: Result<Value, ObjectStoreFault> = await withCheckedContinuation { caller in
            queue.async { caller.resume(returning: Result(catching: checked)) }
        }
        return try result.get()
    }

    /// A store that was there is never begun again, because its objects would be hidden when the real one is back. Nor
    /// does another take its place, because the broker's lease is for the first.
    private func checkMarker() throws(ObjectStoreFault) {
        let marker = "\(root)/\(Self.marker)"
        guard let known = identity.withLock({ $0 }) else {
            guard let first = try Self.entries(of: marker + "/").min() else { return }
            return identity.withLock { $0 = $0 ?? "\(marker)/\(first)" }
        }
        guard unsafe access(known, F_OK) != 0 else { return }
        throw ObjectStoreFault(
            .away,
            unsafe access(marker, F_OK) == 0
                ? "\(root) is not the store that this broker has used: put that back, or restart the broker"
                : "\(marker) has vanished: is the folder's file system mounted?")
    }
}

// MARK: System calls

extension FolderStore {
    /// With a `/` after each folder.
    private static func entries(of path: String) throws(ObjectStoreFault) -> [String] {
        guard let folder = unsafe opendir(path) else {
            if errno != ENOENT { try check(-1, "listed", path) }
            return []
        }
        defer { unsafe closedir(folder) }
        var names: [String] = []
        while let entry = unsafe readdir(folder) {
            let name = unsafe withUnsafePointer(to: &entry.pointee.d_name.0) { unsafe String(cString: $0) }
            var status = stat()
            guard name != ".", name != ".." else { continue }
            let type = Int(unsafe entry.pointee.d_type)
            // Some file systems do not give the type with the name.
            if type == DT_UNKNOWN { unsafe lstat(path + name, &status) }
            names.append(type == DT_DIR || status.st_mode & S_IFMT == S_IFDIR ? name + "/" : name)
        }
        return names
    }

    private static func precedes(_ name: String, _ other: String) -> Bool { unsafe strcmp(name, other) < 0 }

    private static func read(_ range: Range<Int>, of file: Int32, at path: String) throws(ObjectStoreFault)
        -> SharedBytes
    {
        var (done, count) = (0, 1)
        let bytes = unsafe SharedBytes(count: range.count) { target in
            while done < range.count, count > 0 {
                count = unsafe pread(
                    file, target.baseAddress?.advanced(by: done), range.count - done, range.lowerBound + done)
                done += max(0, count)
            }
        }
        guard try check(count, "read", path) > 0 else {
            throw ObjectStoreFault(.missing, "\(path) ends before byte \(range.lowerBound + done)")
        }
        return bytes
    }

    private static func write(_ parts: [SharedBytes], to path: String) throws(ObjectStoreFault) {
        let file = try check(unsafe open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o640), "created", path)
        defer { close(file) }
        for var rest in parts {
            while !rest.isEmpty {
                let count = unsafe rest.withUnsafeBytes { unsafe Glibc.write(file, $0.baseAddress, $0.count) }
                rest = rest.slice(from: try check(count, "written", path), count: rest.count - count)
            }
        }
        try check(fdatasync(file), "made durable", path)
    }

    private static func makeFolder(_ path: String) throws(ObjectStoreFault) {
        guard !path.isEmpty, unsafe access(path, F_OK) != 0 else { return }
        try makeFolder(parent(of: path))
        if unsafe mkdir(path, 0o750) != 0, errno != EEXIST { try check(-1, "created", path) }
        try synchronize(folder: parent(of: path) + "/")
    }

    private static func synchronize(folder path: String) throws(ObjectStoreFault) {
        let folder = try check(unsafe open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC), "opened", path)
        defer { close(folder) }
        try check(fsync(folder), "made durable", path)
    }

    private static func parent(of path: String) -> String {
        String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)])
    }

    /// Turns the -1 of a system call into a fault.
    @discardableResult
    private static func check<Number: SignedInteger>(
        _ result: Number, _ verb: String, _ path: String
    ) throws(ObjectStoreFault) -> Number {
        guard result < 0 else { return result }
        let code = errno
        let kind: ObjectStoreFault.Kind =
            switch code {
            case ENOENT: .missing
            case ENOSPC, EDQUOT: .full
            case EACCES, EPERM, EROFS: .refused
            default: .away
            }
        throw ObjectStoreFault(kind, "\(path) cannot be \(verb): \(unsafe String(cString: strerror(code)))")
    }
}
