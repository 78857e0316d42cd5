// SPDX-License-Identifier: Apache-2.0

package import Text

/// Records that are stored as they are, like those of a Kafka producer. Keys and values are in base64.
package struct NewBatch: APIBody {
    package struct Record: Codable, Sendable {
        package var key, value: String?
        package var headers: [Header]?
        /// Absent: the key's hash decides, as in Kafka's Java client.
        package var partition: Int32?
        /// Absent: now.
        package var timestampMilliseconds: Int64?

        package init(key: String?, value: String?, headers: [Header]?, partition: Int32?, timestampMilliseconds: Int64?)
        {
            (self.key, self.value, self.headers, self.partition) = (key, value, headers, partition)
            self.timestampMilliseconds = timestampMilliseconds
        }
    }

    package struct Header: Codable, Sendable {
        package var name: String
        package var value: String?

        package init(name: String, value: String?) { (self.name, self.value) = (name, value) }
    }

    /// The limit of the body. It has room for one record of the brokers' default limit, 1 MiB.
    package static let byteCountMax = 2 << 20
    package static let recordCountMax = 10_000

    package var records: [Record]

    package init(records: [Record]) { self.records = records }

    package static let example = NewBatch(records: [
        Record(
            key: "NDcxMQ==", value: "eyJhbW91bnQiOiAxMn0=", headers: [Header(name: "trace", value: "N2YzYQ==")],
            partition: 0, timestampMilliseconds: 1_772_366_400_000)
    ])
    package static let rules: [String: JSONValue] = ["records": ["maxItems": .number("\(recordCountMax)")]]
}

/// What became of a `NewBatch`. Each record that no failure lists is stored.
package struct SentBatch: APIBody {
    /// Other producers may have written between the two offsets.
    package struct Span: Codable, Sendable {
        package var partition: Int32
        package var firstOffset, lastOffset: Int64

        package init(partition: Int32, firstOffset: Int64, lastOffset: Int64) {
            (self.partition, self.firstOffset, self.lastOffset) = (partition, firstOffset, lastOffset)
        }
    }

    package struct Failure: Codable, Sendable {
        /// Indexes in the request's `records`.
        package var records: [Int]
        package var message: String
        /// Kafka's name of the error. If it is absent, the cluster did not answer, and may have stored the records.
        package var code: String?
        /// Why these records are invalid; absent for records that were only refused together with invalid ones.
        package var invalid: String?

        package init(records: [Int], message: String, code: String?, invalid: String?) {
            (self.records, self.message, self.code, self.invalid) = (records, message, code, invalid)
        }
    }

    /// The size of the batches that were stored.
    package var sizeBytes: Int64
    package var partitions: [Span]
    package var failures: [Failure]

    package init(sizeBytes: Int64, partitions: [Span], failures: [Failure]) {
        (self.sizeBytes, self.partitions, self.failures) = (sizeBytes, partitions, failures)
    }

    package static let example = SentBatch(
        sizeBytes: 98, partitions: [Span(partition: 0, firstOffset: 41, lastOffset: 41)],
        failures: [
            Failure(
                records: [1], message: "payments.orders-1: INVALID_RECORD", code: "INVALID_RECORD",
                invalid: "the value names no schema")
        ])
}
