// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import Shard
internal import Transport

/// Gets librdkafka past batches whose records were compacted, erased, withheld or sent to dead letters.
///
/// librdkafka takes a response without a record for a cut-off one and doubles its fetch size. From 1 GiB on it reports
/// MSG_SIZE_TOO_LARGE to the application. It does neither if the response has a control batch, so it gets the marker of
/// a transaction that never was. Other clients get the batches as Kafka sends them, since a mirror stores what it gets.
enum EmptyBatches {
    /// Bounds what one fetch reads of a file to a megabyte. The client gets the rest with its next fetch.
    private static let batchCountMax = 16_384
    /// No cluster counts its producers so far.
    private static let producer = ProducerID(.max)

    /// Whether a client is built on librdkafka, by the name and version that it has sent (KIP-511).
    static func areMistaken(by software: (name: String, version: String)) -> Bool {
        software.name.hasPrefix("confluent-kafka") || software.name.contains("rdkafka")
            || software.version.contains("rdkafka")
    }

    /// If the read has only empty batches, puts one marker at their last offset in their place.
    static func replace(in read: inout PartitionRead) {
        // An empty batch is only a header, so the size rules out nearly all reads.
        let (size, byteCount) = (BatchHeader.byteCount, read.records.byteCount)
        guard byteCount % size == 0, lastHeader(ofEmpty: size, in: read.records) != nil,
            let last = lastHeader(ofEmpty: min(byteCount, size * batchCountMax), in: read.records)
        else { return }
        let marker = BatchBuilder.endTransaction(
            .committed, producerID: producer, producerEpoch: ProducerEpoch(0), coordinatorEpoch: 0,
            timestamp: Timestamp(0), baseOffset: last.lastOffset, leaderEpoch: last.partitionLeaderEpoch)
        (read.records, read.nextOffset) = (.bytes(marker.bytes), last.nextOffset)
        read.withheld = read.withheld.filter { $0.lowerBound < last.nextOffset }
    }

    /// Nil unless the first `byteCount` bytes are empty batches.
    private static func lastHeader(ofEmpty byteCount: Int, in records: FetchedRecords) -> BatchHeader? {
        // A read gives a range of a file only if that is in the page cache.
        let bytes: SharedBytes? =
            switch records {
            case .none: nil
            case .bytes(let bytes): bytes
            case .file(let file): file.lease.bytes(at: file.position, count: byteCount)
            }
        guard let bytes else { return nil }
        var last: BatchHeader?
        for position in stride(from: 0, to: byteCount, by: BatchHeader.byteCount) {
            last = try? BatchHeader(parsing: bytes, at: position)
            guard last?.totalByteCount == BatchHeader.byteCount else { return nil }
        }
        return last
    }
}
