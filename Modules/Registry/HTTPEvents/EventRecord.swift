// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import RecordBatch

/// A record that is ready to be produced.
public struct EventRecord: Sendable {
    public var record: Record
    /// Nil unless the sender chose the partition.
    public var partition: Int32?
    /// For the report of the REST Proxy API.
    var keyEncoding: ProxyEncoding?
    var valueEncoding: ProxyEncoding?

    public init(record: Record, partition: Int32? = nil) {
        self.record = record
        self.partition = partition
    }

    var byteCount: Int {
        var count = (record.key?.count ?? 0) + (record.value?.count ?? 0)
        for header in record.headers { count += header.key.count + (header.value?.count ?? 0) }
        return count
    }
}

/// Where and when a record was stored.
public struct StoredEvent: Hashable, Sendable {
    public var partition: Int32
    public var offset: Int64
    public var timestamp: Timestamp

    public init(partition: Int32, offset: Int64, timestamp: Timestamp) {
        self.partition = partition
        self.offset = offset
        self.timestamp = timestamp
    }
}
