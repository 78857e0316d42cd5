// SPDX-License-Identifier: Apache-2.0
import Glibc
public import Primitives

/// Bytes on the local disk that no folder lists. The kernel frees them with this object or with the process, however
/// that ends.
public final class UnnamedFile: Sendable {
    /// Each takes a descriptor, of which the process needs most for its connections and logs.
    public static var countMax: Int { sysconf(Int32(_SC_OPEN_MAX)) / 4 }

    private let descriptor: Int32

    /// A child that may use this path inherits the descriptor. The path is another file's once this object is gone.
    public var path: String { "/proc/self/fd/\(descriptor)" }

    /// - Parameter folder: Chooses the disk. It is created if its parent exists.
    public init(in folder: String) throws(DuckDBFault) {
        let name = "\(folder)/\(UInt64.random(in: 0 ... .max))"
        unsafe mkdir(folder, 0o700)
        let file = unsafe open(name, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw .couldNotStart("\(folder): \(errorText(errno))") }
        descriptor = file
        guard unsafe unlink(name) == 0 else { throw .couldNotStart("\(folder): \(errorText(errno))") }
    }

    public convenience init(_ bytes: SharedBytes, in folder: String) throws(DuckDBFault) {
        try self.init(in: folder)
        guard unsafe bytes.withUnsafeBytes({ unsafe write($0) }) else { throw fault }
    }

    /// Makes no copy in memory, since a slice's lines are a large part of what a worker may use.
    public convenience init(_ bytes: [UInt8], in folder: String) throws(DuckDBFault) {
        try self.init(in: folder)
        guard unsafe bytes.withUnsafeBytes({ unsafe write($0) }) else { throw fault }
    }

    deinit { close(descriptor) }

    /// The file is not emptied first, because ext4 would then write it to the disk when the next reader closes it.
    func replace(with bytes: SharedBytes) throws(DuckDBFault) {
        guard unsafe bytes.withUnsafeBytes({ unsafe write($0) }), ftruncate(descriptor, bytes.count) == 0 else {
            throw fault
        }
    }

    public func read() throws(DuckDBFault) -> SharedBytes {
        let count = lseek(descriptor, 0, SEEK_END)
        guard count >= 0 else { throw fault }
        return try read(at: 0, count: count)
    }

    func write(_ bytes: SharedBytes, at offset: Int) throws(DuckDBFault) {
        guard unsafe bytes.withUnsafeBytes({ unsafe write($0, at: offset) }) else { throw fault }
    }

    func read(at offset: Int, count: Int) throws(DuckDBFault) -> SharedBytes {
        var isWhole = false
        let bytes = unsafe SharedBytes(count: count) { isWhole = unsafe fill($0, from: offset) }
        guard isWhole else { throw fault }
        return bytes
    }

    private var fault: DuckDBFault { .couldNotStart("a temporary file in the data folder: \(errorText(errno))") }

    private func write(_ buffer: UnsafeRawBufferPointer, at offset: Int = 0) -> Bool {
        let count = buffer.count
        return Self.transfer(count) {
            unsafe pwrite(descriptor, buffer.baseAddress?.advanced(by: $0), count - $0, offset + $0)
        }
    }

    private func fill(_ buffer: UnsafeMutableRawBufferPointer, from offset: Int) -> Bool {
        let count = buffer.count
        return Self.transfer(count) {
            unsafe pread(descriptor, buffer.baseAddress?.advanced(by: $0), count - $0, offset + $0)
        }
    }

    /// Repeats a system call, which gets the number of bytes that are done, until all are.
    private static func transfer(_ count: Int, by call: (Int) -> Int) -> Bool {
        var done = 0
        while done < count {
            let moved = call(done)
            guard moved > 0 || moved < 0 && errno == EINTR else { return false }
            done += max(moved, 0)
        }
        return true
    }
}
