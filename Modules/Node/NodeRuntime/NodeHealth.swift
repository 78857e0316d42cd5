// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import Glibc
internal import ObjectStorage
internal import Primitives
package import Settings
package import WireProtocol

extension Admin.NodeHealth {
    /// The facts that every role finds in the same way.
    package init(of role: NodeRole, _ settings: BrokerSettings, dataDirectory: String) {
        self.init()
        self.dataDirectory = dataDirectory
        disk = Admin.DiskSpace(at: dataDirectory)
        zone = settings[.rack] ?? ""
        requiresSandbox = settings.requiresSQLSandbox
        guard role != .controller, let url = role == .broker ? settings[.storeURL] : settings[.lakeURL] else { return }
        store = StoreLocation(url)?.description ?? ""
    }
}

extension Admin.DiskSpace {
    /// Nil if the file system of `path` does not report its size.
    package init?(at path: String) {
        var volume = statvfs()
        guard unsafe statvfs(path, &volume) == 0, volume.f_blocks > 0 else { return nil }
        self.init()
        let blockSize = Int64(clamping: volume.f_frsize)
        let usedCount = Int64(clamping: volume.f_blocks) - Int64(clamping: volume.f_bfree)
        freeByteCount = Int64(clamping: volume.f_bavail).clampedTimes(blockSize)
        usableByteCount = usedCount.clampedTimes(blockSize).clampedPlus(freeByteCount)
    }
}
