// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
package import RecordBatch

extension [BatchBuilder] {
    /// Adds a record to the batches that a transaction writes to one partition.
    ///
    /// - Parameter byteCountMax: Of a batch before compression, unless one record is larger.
    package mutating func append(_ record: Record, byteCountMax: Int) {
        if last?.hasRoom(for: record, below: byteCountMax) != true {
            append(BatchBuilder(codec: .lz4, isTransactional: true))
        }
        self[count - 1].append(record)
    }
}
