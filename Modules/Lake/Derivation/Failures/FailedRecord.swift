// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import RecordBatch

/// An input record for which the query has no result.
package struct FailedRecord: Sendable {
    package let origin: InputRecord
    /// One word, such as `ConversionError`.
    package let error: String
    /// It may quote this record, but no other record and no row of a lookup.
    package let reason: String

    package init(origin: InputRecord, error: String, reason: String) {
        self.origin = origin
        self.error = error
        self.reason = reason
    }

    /// The record as it was read, with the headers of a dead letter after its own.
    package func letter(from topic: String) -> Record {
        let facts: KeyValuePairs = [
            "topic": topic, "partition": "\(origin.partition)", "offset": "\(origin.record.offset.rawValue)",
            "error": error, "reason": reason,
        ]
        var letter = origin.record
        letter.headers += facts.map {
            RecordHeader(key: SharedBytes("myelin.dead.letter." + $0), value: SharedBytes($1))
        }
        return letter
    }
}
