// SPDX-License-Identifier: Apache-2.0

import CShims
import Glibc

/// Why a directory could not be locked.
public enum DirectoryLockRefusal: Error, Hashable, Sendable {
    /// Another process holds the lock. `processID` is the id that it wrote to the file, or nil if it has not done so
    /// yet or its disk is full.
    case held(processID: Int32?)
    case failed(DiskFault)
}

/// Keeps other processes out of a data folder. The lock is released on deinit, or by the system when the process dies.
///
/// It is a flock(2) on the file `.lock`. The file is never removed, because two processes could then lock two different
/// files of the same name.
public final class DirectoryLock: Sendable {
    /// The file's name within the locked directory.
    public static let fileName = ".lock"

    /// How long to wait for a holder that is exiting. A killed process keeps its files until its disk I/O completes.
    private static let endingMilliseconds = 30_000
    /// How long to wait for a holder that looks alive, since a process that was just killed may still look that way.
    private static let livingMilliseconds = 500
    private static let pauseMilliseconds = 20

    private let file: OpenFile

    /// Locks `directory`, a file system path, and writes this process's id to the lock file. Waits if the holder is
    /// exiting.
    public init(_ directory: String) throws(DirectoryLockRefusal) {
        let path = directory + "/" + Self.fileName
        let descriptor = unsafe open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw .failed(DiskFault(.lock, target: path, errno: errno)) }
        file = OpenFile(id: FileID(0), descriptor: descriptor, path: path)
        var result = myelin_lock_exclusively(descriptor)
        var waitedMilliseconds = 0
        while result == -EWOULDBLOCK {
            let holder = Self.processID(in: descriptor)
            let isEnding = holder.map(Self.isEnding) ?? false
            let waitMillisecondsMax = isEnding ? Self.endingMilliseconds : Self.livingMilliseconds
            guard waitedMilliseconds < waitMillisecondsMax else { throw .held(processID: holder) }
            usleep(UInt32(Self.pauseMilliseconds) * 1_000)
            waitedMilliseconds += Self.pauseMilliseconds
            result = myelin_lock_exclusively(descriptor)
        }
        guard result == 0 else { throw .failed(DiskFault(.lock, target: path, errno: -result)) }
        let text = Array("\(getpid())\n".utf8)
        guard ftruncate(descriptor, 0) != 0 || (unsafe pwrite(descriptor, text, text.count, 0)) < 0 else { return }
        let fault = DiskFault(.lock, target: path, errno: errno)
        // The lock holds without the id.
        guard fault.isOutOfSpace else { throw .failed(fault) }
    }

    /// Whether a process has exited or is only waiting for its last threads, in which case its main thread is a zombie.
    private static func isEnding(_ process: Int32) -> Bool {
        let descriptor = unsafe open("/proc/\(process)/stat", O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return errno == ENOENT }
        defer { _ = close(descriptor) }
        var text = [UInt8](repeating: 0, count: 256)
        let count = unsafe read(descriptor, &text, text.count)
        guard count > 0 else { return true }
        // The state follows the name, which is in parentheses and may hold any byte.
        guard let name = text[..<count].lastIndex(of: UInt8(ascii: ")")), name + 2 < count else { return false }
        return [UInt8(ascii: "Z"), UInt8(ascii: "X")].contains(text[name + 2])
    }

    private static func processID(in descriptor: Int32) -> Int32? {
        var digits = [UInt8](repeating: 0, count: 16)
        let count = unsafe pread(descriptor, &digits, digits.count, 0)
        guard count > 0 else { return nil }
        return Int32(String(decoding: digits[..<count].prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self))
    }
}
