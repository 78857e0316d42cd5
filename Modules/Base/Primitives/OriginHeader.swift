// SPDX-License-Identifier: Apache-2.0

/// The headers in which a dead letter names the topic that it comes from.
public enum OriginHeader {
    /// Those of Myelin, Kafka Connect, Kafka Streams, Spring and share groups.
    public static let names = [
        "myelin.dead.letter.topic", "__connect.errors.topic", "__streams.errors.topic", "kafka_dlt-original-topic",
        "__dlq.errors.topic",
    ]
    private static let keys = names.map { SharedBytes($0) }

    public static func matches(_ name: SharedBytes) -> Bool { keys.contains(name) }

    /// A test for the produce path, which every one of the names passes: it has one of three lengths, and ends in
    /// `opic`.
    ///
    /// - Parameter lastFourBytes: In little-endian order. It is only evaluated for a name of more than four bytes.
    @inlinable @inline(__always)
    public static func mayMatch(byteCount: Int, lastFourBytes: @autoclosure () -> UInt32) -> Bool {
        (byteCount == 18 || byteCount == 22 || byteCount == 24) && lastFourBytes() == 0x6369_706f
    }
}
