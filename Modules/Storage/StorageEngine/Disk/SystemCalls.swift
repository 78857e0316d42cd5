// SPDX-License-Identifier: Apache-2.0

import CShims
import Glibc
import Primitives

/// Blocking system calls that run to completion, retrying after a signal or a short count.
enum SystemCalls {
    static func isKernel(atLeast version: [Int]) -> Bool {
        var names = utsname()
        guard unsafe uname(&names) == 0 else { return false }
        let release = unsafe withUnsafeBytes(of: names.release) { unsafe String(decoding: $0, as: UTF8.self) }
        let numbers = release.split { !$0.isNumber }.compactMap { Int($0) }
        return !numbers.lexicographicallyPrecedes(version)
    }

    /// Whether an error number says that an optional call or flag is missing. EPERM comes from seccomp filters.
    static func isUnsupported(_ number: Int32) -> Bool {
        number == EOPNOTSUPP || number == ENOSYS || number == EINVAL || number == EPERM
    }

    /// Whether the error of a directory's fsync says that the file system has none, as some shared folders do.
    static func cannotSynchronize(_ number: Int32) -> Bool { number == EINVAL || number == EOPNOTSUPP }

    /// The kernel's IOV_MAX: more pieces than this in one call are refused.
    static let pieceCountMax = 1024
    /// No call writes across a multiple of this position. The kernel takes blocks of page cache as large as the write,
    /// and a virtual machine has often handed its larger free blocks back to the host, which makes them slow to touch.
    private static let writeByteCountMax: Int64 = 512 << 10

    static func write(_ pieces: [SharedBytes], to file: OpenFile, at start: Int64) throws(DiskFault) {
        var (rest, position) = (pieces[...], start)
        // How many bytes of `rest` are written.
        var done = 0
        while let first = rest.first {
            guard done < first.count else {
                done -= rest.removeFirst().count
                continue
            }
            let room = Int(writeByteCountMax - position % writeByteCountMax)
            let capacity = min(rest.count, pieceCountMax)
            let result = unsafe withUnsafeTemporaryAllocation(of: iovec.self, capacity: capacity) { vectors in
                let count = unsafe fill(vectors, from: rest.prefix(capacity), skipping: done, byteCountMax: room)
                // Safe: `pieces` owns what the vectors point at and outlives the call.
                return withExtendedLifetime(pieces) {
                    unsafe pwritev(file.descriptor, vectors.baseAddress, Int32(count), off_t(position))
                }
            }
            let written = try progress(result, .write, file)
            done += written
            position += Int64(written)
        }
    }

    /// Writes to a file that was opened for direct, synchronous writes.
    static func writeDurably(_ bytes: SharedBytes, to file: OpenFile, at position: Int64) throws(DiskFault) {
        do throws(DiskFault) { try write([bytes], to: file, at: position) } catch {
            guard maybeEndDirectWrites(to: file, after: error.errno) else { throw error }
            try write([bytes], to: file, at: position)
        }
    }

    /// A file system can accept O_DIRECT and then refuse the writes, because it wants larger blocks, say.
    ///
    /// - Returns: Whether the file's writes go through the page cache from now on, so that the caller can try again.
    static func maybeEndDirectWrites(to file: OpenFile, after number: Int32) -> Bool {
        (number == EINVAL || number == EOPNOTSUPP) && myelin_end_direct(file.descriptor) == 1
    }

    /// - Parameter skipped: How many bytes to leave out at the start of the first piece.
    /// - Returns: The number of vectors filled.
    private static func fill(
        _ vectors: UnsafeMutableBufferPointer<iovec>, from pieces: ArraySlice<SharedBytes>, skipping skipped: Int,
        byteCountMax: Int
    ) -> Int {
        var (count, skipped, room) = (0, skipped, byteCountMax)
        for piece in pieces where !piece.isEmpty && room > 0 {
            let length = min(piece.count - skipped, room)
            unsafe piece.withUnsafeBytes { bytes in
                let base = unsafe UnsafeMutableRawPointer(mutating: bytes.baseAddress?.advanced(by: skipped))
                unsafe vectors.initializeElement(at: count, to: iovec(iov_base: base, iov_len: length))
            }
            (count, skipped, room) = (count + 1, 0, room - length)
        }
        return count
    }

    /// Fills `buffer` from `position` on; fewer bytes only at the end of the file.
    static func read(_ file: OpenFile, at position: Int64, into buffer: ReadBuffer) throws(DiskFault) -> SharedBytes {
        var done = 0
        while done < buffer.count {
            let result = unsafe pread(file.descriptor, buffer.base + done, buffer.count - done, off_t(position) + done)
            if result == 0 { break }
            done += try progress(result, .read, file)
        }
        return buffer.shared(count: done)
    }

    static func truncate(_ file: OpenFile, to size: Int64) throws(DiskFault) {
        var result: Int32
        repeat { result = ftruncate(file.descriptor, off_t(size)) } while result < 0 && errno == EINTR
        guard result == 0 else { throw DiskFault(.truncate, target: file.path, errno: errno) }
    }

    /// A failed synchronize is never repeated, whatever the reason: the kernel may have dropped the bytes.
    static func synchronize(_ file: OpenFile) throws(DiskFault) {
        guard fdatasync(file.descriptor) == 0 else { throw synchronizeFault(file, errno: errno) }
    }

    /// Linux implements `msync` as an `fdatasync` of the mapped range, however its pages were written. Unlike
    /// `sync_file_range`, that includes the metadata and the device's cache. The mapping is never touched.
    static func synchronize(_ range: Range<Int64>, of file: OpenFile) throws(DiskFault) {
        let start = range.lowerBound - range.lowerBound % Int64(sysconf(Int32(_SC_PAGESIZE)))
        let count = Int(range.upperBound - start)
        let address = unsafe mmap(nil, count, PROT_READ | PROT_WRITE, MAP_SHARED, file.descriptor, off_t(start))
        guard unsafe address != MAP_FAILED else { return try synchronize(file) }
        defer { _ = unsafe munmap(address, count) }
        guard unsafe msync(address, count, MS_SYNC) == 0 else { throw synchronizeFault(file, errno: errno) }
    }

    static func freeByteCount(beside file: OpenFile) throws(DiskFault) -> Int64 {
        var status = statvfs()
        guard unsafe fstatvfs(file.descriptor, &status) == 0 else {
            throw DiskFault(.measureFreeSpace, target: file.path, errno: errno)
        }
        return Int64(clamping: status.f_bavail) * Int64(clamping: status.f_frsize)
    }

    /// Reserved space that is neither written nor cached counts as a hole.
    static func endOfData(in file: OpenFile, from start: Int64) -> Int64? {
        // Swift imports neither SEEK_DATA nor SEEK_HOLE.
        let seekData: Int32 = 3
        let seekHole: Int32 = 4
        var end = off_t(start)
        while case let data = lseek(file.descriptor, end, seekData), data >= 0 {
            let hole = lseek(file.descriptor, data, seekHole)
            guard hole > end else { return nil }
            end = hole
        }
        return errno == ENXIO ? Int64(end) : nil
    }

    /// The inode's number and generation. A file system without generations may renumber its inodes at each mount.
    static func identity(of file: OpenFile) -> UInt64? {
        // FS_IOC_GETVERSION, which Swift cannot import.
        let request: UInt = 0x8008_7601
        var generation: UInt64 = 0
        var status = stat()
        guard unsafe ioctl(file.descriptor, request, &generation) == 0, unsafe fstat(file.descriptor, &status) == 0
        else { return nil }
        return (generation << 32) ^ UInt64(status.st_ino)
    }

    /// Synchronizes a file or a directory by its name.
    static func synchronize(_ path: String, below root: Int32) throws(DiskFault) {
        let descriptor = unsafe openat(root, path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw DiskFault(.open, target: path, errno: errno) }
        defer { _ = close(descriptor) }
        guard fsync(descriptor) != 0 else { return }
        let number = errno
        var status = stat()
        guard cannotSynchronize(number), unsafe fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFDIR
        else { throw DiskFault(.synchronize, target: path, errno: number) }
    }

    /// Evicts the file's pages from the page cache after a failed synchronize. The kernel marks them clean although
    /// they were not written, so the next reader would trust data that is not on disk.
    static func synchronizeFault(_ file: OpenFile, errno: Int32) -> DiskFault {
        _ = posix_fadvise(file.descriptor, 0, 0, POSIX_FADV_DONTNEED)
        return DiskFault(.synchronize, target: file.path, errno: errno)
    }

    /// The thread outlives the disk, unlike the work of a pool. If none can be started, this one closes the descriptor.
    static func closeOnNewThread(_ descriptor: Int32) {
        var thread = pthread_t()
        let result = unsafe pthread_create(
            &thread, nil,
            { argument in
                _ = close(Int32(Int(bitPattern: argument)))
                return nil
            }, UnsafeMutableRawPointer(bitPattern: Int(descriptor)))
        _ = result == 0 ? pthread_detach(thread) : close(descriptor)
    }

    /// Removes a file, or a directory with all that is in it.
    static func removeTree(_ path: String, below root: Int32) throws(DiskFault) {
        if unsafe unlinkat(root, path, 0) == 0 { return }
        guard errno == EISDIR else { throw DiskFault(.remove, target: path, errno: errno) }
        for name in try list(path, below: root) { try removeTree(path + "/" + name, below: root) }
        guard unsafe unlinkat(root, path, AT_REMOVEDIR) == 0 else {
            throw DiskFault(.remove, target: path, errno: errno)
        }
    }

    /// Names in a directory, sorted.
    static func list(_ path: String, below root: Int32) throws(DiskFault) -> [String] {
        let descriptor = unsafe openat(root, path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0, let stream = unsafe fdopendir(descriptor) else {
            let fault = DiskFault(.list, target: path, errno: errno)
            if descriptor >= 0 { _ = close(descriptor) }
            throw fault
        }
        defer { _ = unsafe closedir(stream) }
        var names: [String] = []
        errno = 0
        while let entry = unsafe readdir(stream) {
            let name = unsafe withUnsafeBytes(of: &entry.pointee.d_name) { bytes in
                unsafe String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
            }
            if name != "." && name != ".." { names.append(name) }
        }
        guard errno == 0 else { throw DiskFault(.list, target: path, errno: errno) }
        return names.sorted()
    }

    /// The number of bytes that a call transferred; 0 if it was interrupted and must be retried.
    private static func progress(
        _ result: Int, _ operation: DiskFault.Operation, _ file: OpenFile
    ) throws(DiskFault) -> Int {
        if result > 0 { return result }
        if result < 0 && errno == EINTR { return 0 }
        // A write that transfers nothing and reports no error would be retried forever, so treat it as EIO.
        throw DiskFault(operation, target: file.path, errno: result == 0 ? EIO : errno)
    }
}
