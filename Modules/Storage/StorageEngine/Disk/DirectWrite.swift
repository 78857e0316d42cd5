// SPDX-License-Identifier: Apache-2.0

import Glibc
import Primitives
import Synchronization

/// A write past the page cache, which a worker carries out unless the file's owner withdraws it first.
///
/// It must never run beside a write to the file's page cache. Linux fails the file's next fsync if it finds a dirty
/// folio over the bytes of a direct write, and a folio can reach far beyond what was written to it.
final class DirectWrite: Sendable {
    /// Linux's `O_DIRECT`, which Glibc's module lacks.
    #if arch(arm64)
        private static let directFlag: Int32 = 0o200_000
    #else
        private static let directFlag: Int32 = 0o40_000
    #endif

    let file: OpenFile
    private let path: String
    private let root: OpenFile
    private let position: Int64
    private let bytes: Mutex<SharedBytes?>

    /// - Parameter path: The file's current path below `root`.
    init(_ bytes: SharedBytes, to file: OpenFile, at position: Int64, path: String, root: OpenFile) {
        self.bytes = Mutex(bytes)
        self.file = file
        self.position = position
        self.path = path
        self.root = root
    }

    /// Waits if the write has begun.
    func withdraw() { bytes.withLock { $0 = nil } }

    func perform() throws(DiskFault) {
        try bytes.withLock { wanted throws(DiskFault) in
            guard let bytes = wanted.take() else { throw DiskFault(.write, target: path, errno: ECANCELED) }
            try SystemCalls.writeDirectly(bytes, to: openedDirectly() ?? file, at: position)
        }
    }

    /// Nil if the file system has no direct writes, the process has no descriptor left, or the file has lost its name.
    private func openedDirectly() -> OpenFile? {
        let descriptor = unsafe openat(root.descriptor, path, O_WRONLY | O_CLOEXEC | Self.directFlag)
        guard descriptor >= 0 else { return nil }
        let direct = OpenFile(id: file.id, descriptor: descriptor, path: path)
        return direct.inode != nil && direct.inode == file.inode ? direct : nil
    }
}
