// SPDX-License-Identifier: Apache-2.0

/// The sizes that govern one shard's journal. The simulator scales them down.
package struct JournalLimits: Sendable {
    /// The most that the ring grows to because many logs share it. A ring has at least four blocks.
    package var byteCount: Int64
    /// The most that the ring grows to because the files lag behind it.
    package var burstByteCount: Int64
    /// The size of a new ring.
    package var firstByteCount: Int64 = 32 << 20
    /// A file catches up by about this much at a time. More would hold up the journal's writes.
    package var stepByteCount: Int64 = 4 << 20
    /// A journal that writes less than this in one window of its `JournalLoad` leaves the disk time for the files.
    package var busyByteCount: Int64 = 2 << 20
    /// Smaller writes wait for the disk's latency and not for its bandwidth. A growing ring would only slow them down,
    /// because the first write of a block also changes the file system's metadata.
    package var busyWriteByteCount: Int64 = 48 << 10
    /// How many journals share the free space.
    package var shardCount = 1

    package init(byteCount: Int64) {
        self.byteCount = byteCount
        burstByteCount = byteCount
    }
}
