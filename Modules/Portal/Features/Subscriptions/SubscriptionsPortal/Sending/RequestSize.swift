// SPDX-License-Identifier: Apache-2.0

/// How many records a request may have. It follows the receiver, which no team has to tune.
///
/// It begins with one record, also after each failure. So a record that the receiver does not take is soon alone in
/// its request, and all records before it are delivered.
package struct RequestSize: Sendable {
    package static let recordCountMax = 1_000
    /// The last record may exceed it. Most bodies then stay below the megabyte that nginx takes by default.
    package static let byteCountMax = 512 << 10

    package private(set) var recordCount = 1
    package private(set) var byteCount = byteCountMax

    package init() {}

    /// - Parameter share: How much of the deadline the receiver has needed.
    package mutating func noteSuccess(ofRecords count: Int, share: Double) {
        if share > 0.5 {
            recordCount = max(1, count / 2)
        } else if share < 0.2, count == recordCount {
            recordCount = min(2 * count, Self.recordCountMax)
        }
    }

    /// The portal has dropped a request, because its records became too old while it was being built.
    package mutating func noteSlowBuild() { recordCount = 1 }

    /// - Parameter status: Nil if the receiver has not answered.
    package mutating func noteFailure(ofRecords count: Int, bytes: Int, status: Int?) {
        recordCount = 1
        if status == 413, count > 1 { byteCount = min(byteCount, bytes) / 2 }
    }
}
