// SPDX-License-Identifier: Apache-2.0

import Glibc

/// A reference-counted file descriptor. An operation in flight keeps its file open even after `Disk.close`.
final class OpenFile: Sendable {
    let id: FileID
    let descriptor: Int32
    /// The path at the time of opening, for use in messages. A rename does not update it.
    let path: String

    init(id: FileID, descriptor: Int32, path: String) {
        self.id = id
        self.descriptor = descriptor
        self.path = path
    }

    deinit { _ = Glibc.close(descriptor) }
}
