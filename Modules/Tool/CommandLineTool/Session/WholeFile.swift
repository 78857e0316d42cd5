// SPDX-License-Identifier: Apache-2.0

package import Foundation

/// Writes files atomically.
package enum WholeFile {
    /// - Parameter mode: The permissions, which apply from the first byte. By default only the owner can read the file.
    package static func write(_ text: String, to path: String, mode: mode_t = 0o600) throws {
        try write(Array(text.utf8), to: path, mode: mode)
    }

    package static func write(_ bytes: [UInt8], to path: String, mode: mode_t = 0o600) throws {
        let temporary = "\(path).\(getpid())"
        do {
            let folder = parentFolder(of: path)
            if !folder.isEmpty {
                try FileManager.default.createDirectory(
                    atPath: folder, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
            }
            let descriptor = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
            guard descriptor >= 0 else { throw Failure(systemText(errno)) }
            let file = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
            try file.write(contentsOf: Data(bytes))
            try file.synchronize()
            try file.close()
            guard rename(temporary, path) == 0 else { throw Failure(systemText(errno)) }
            try syncNames(in: folder.isEmpty ? "." : folder)
        } catch {
            unlink(temporary)
            throw Failure("\(path) cannot be written: \((error as? Failure)?.message ?? reason(error))")
        }
    }

    /// A key's only other copy may be deleted next. A folder that cannot be read or synced at all is accepted.
    private static func syncNames(in folder: String) throws {
        let descriptor = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { return }
        defer { close(descriptor) }
        guard fsync(descriptor) == 0 || errno == EINVAL else { throw Failure(systemText(errno)) }
    }
}
