// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch

/// The records that one step of an aggregate writes. A nil value is a tombstone.
package struct GroupChanges: Sendable {
    package typealias Change = (key: SharedBytes, value: SharedBytes?)

    /// For the state topic.
    package var states: [Change] = []
    /// For the output.
    package var rows: [Change] = []

    package init() {}

    package static func batches(
        of changes: [Change], at time: Timestamp, byteCountMax: Int, headers: (SharedBytes) -> [RecordHeader]
    ) -> [BatchBuilder] {
        var batches: [BatchBuilder] = []
        for (key, value) in changes {
            let record = Record(timestamp: time, key: key, value: value, headers: headers(key))
            batches.append(record, byteCountMax: byteCountMax)
        }
        return batches
    }
}
