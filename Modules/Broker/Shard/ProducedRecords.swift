// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
package import Primitives
internal import RecordBatch
internal import Synchronization

/// What all partitions of a produce request have in common. It is a class, so that they share it without a copy.
package final class ProduceTerms: Sendable {
    let acks: RequiredAcks?
    /// How long the client waits for acknowledgement by all replicas.
    let timeoutMilliseconds: Int64
    /// Whether the client may give up and retry during a wait for the object store.
    let isImpatient: Bool
    /// Whether a broker writes these records as dead letters. They never become dead letters again, which could loop.
    let isDeadLetter: Bool
    let transactionalID: String?
    /// The version of the Produce request.
    let version: Int16
    /// The producer, whose rights count for dead letters; nil where access is not controlled.
    package let client: ClientIdentity?
    /// The name of the producer's user; empty while usage is not counted.
    let principal: String
    /// The producer's quota of processing time, which schema validation is charged to.
    let requestRate: SharedRate?
    private let validationTime = Atomic<Int64>(0)
    /// How the records have reached this broker; `.within` if another broker has metered that.
    let crossing: RackCrossing

    package init(
        acks: RequiredAcks?, timeoutMilliseconds: Int64, isImpatient: Bool = false, transactionalID: String? = nil,
        version: Int16 = 0, client: ClientIdentity?, principal: String, requestRate: SharedRate? = nil,
        crossing: RackCrossing = .within, isDeadLetter: Bool = false
    ) {
        self.acks = acks
        self.timeoutMilliseconds = timeoutMilliseconds
        self.isImpatient = isImpatient
        self.transactionalID = transactionalID
        self.version = version
        self.client = client
        self.principal = principal
        self.requestRate = requestRate
        self.crossing = crossing
        self.isDeadLetter = isDeadLetter
    }

    /// The time that schema validation has taken. The quota of a forwarded batch is on another broker, which is told.
    var validationNanoseconds: Int64 { validationTime.load(ordering: .relaxed) }

    func chargeValidation(nanoseconds: Double, at now: Instant) {
        requestRate?.use(nanoseconds, at: now)
        validationTime.add(Int64(nanoseconds), ordering: .relaxed)
    }
}

/// The records of one partition of a produce request.
package struct ProducedRecords: Sendable {
    package let resolved: ResolvedPartition
    let bytes: SharedBytes
    /// The append is refused unless the partition ends at this offset. Nil accepts any end.
    let expectedEnd: Offset?
    let terms: ProduceTerms

    package init(
        _ bytes: SharedBytes?, to resolved: ResolvedPartition, expectedEnd: Offset? = nil, _ terms: ProduceTerms
    ) {
        self.resolved = resolved
        self.bytes = bytes ?? .empty
        self.expectedEnd = expectedEnd
        self.terms = terms
    }

    /// Whether the batch must not wait for the object store, because a retry is likely and would be stored again.
    package var isUrgent: Bool { terms.isImpatient && (try? BatchHeader(parsing: bytes))?.hasProducer == false }
}
