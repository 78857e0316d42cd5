// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import Glibc
internal import Metadata
internal import NodeRuntime
internal import Primitives

extension FolderMark {
    /// Asks the kernel about the folder's `meta.properties`, which is written once.
    ///
    /// No program can give a new file a chosen inode or time of change. What cannot be read is random, so the folder
    /// then never passes for the original.
    init(ofFolder path: String, using entropy: inout Entropy) {
        var file = stat()
        if unsafe stat("\(path)/\(DataFolderIdentity.file)", &file) != 0 { file.st_ino = .init(entropy.next()) }
        let boot = (try? String(contentsOfFile: "/proc/sys/kernel/random/boot_id", encoding: .utf8))
        // The time of change also tells a copy that has got the same inode by chance.
        let mount = "\(boot ?? "\(entropy.next())") \(file.st_dev) \(file.st_ctim.tv_sec) \(file.st_ctim.tv_nsec)"
        self.init(files: Int64(truncatingIfNeeded: file.st_ino), mount: Int64(CRC32C.checksum(of: Array(mount.utf8))))
    }
}
