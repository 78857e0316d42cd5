// SPDX-License-Identifier: Apache-2.0

package import BrokerPorts
package import ClusterControl
package import ClusterSecurity
package import Metadata
package import ObjectStorage
package import Primitives

/// The broker on which an `Eraser` works. A pass can take hours, so every call throws `CancellationError` as soon as
/// its task is cancelled, and throws nothing else.
package protocol ErasureHost: Sendable {
    var broker: LocalBroker { get }

    /// Has `wake` called whenever the metadata changes while an order is open, and at once if one is open now.
    func watchErasures(_ wake: @escaping @Sendable () -> Void) async

    func currentImage() async throws -> MetadataImage

    /// - Returns: Whether the controller has taken the fact.
    func report(_ fact: ReportErasure.Fact, about id: String) async throws -> Bool

    /// A pass for each topic of an order; nil while the broker cannot rewrite logs.
    func passes(of order: ErasureOrder) async throws -> [TopicID: any ErasurePass]?

    /// The topics of an order whose schemas have a field that is named after a subject. An inferred schema takes its
    /// names from the keys of JSON objects, which may be data.
    ///
    /// - Returns: Nil while the schemas cannot be read.
    func topicsWithSchemasThatNameSubjects(of order: ErasureOrder) async throws -> [String]?

    /// Replaces the journals, which have copies of old appends.
    ///
    /// - Returns: Why one of them is still the old one.
    func renewJournals() async throws -> String?

    /// Nil if the broker has none.
    func objectStore() async throws -> (any ObjectStore)?

    /// Whether any topic has replicated through the object store since this broker started.
    func hasSeenRelay() async throws -> Bool

    /// Waits for the lease of the object store.
    ///
    /// - Returns: Why the broker may not delete there.
    func awaitStoreLease() async throws -> String?

    /// Writes an order to `__erasures`.
    ///
    /// - Returns: Whether this broker leads the topic and every in-sync replica has the record.
    func archive(_ id: String, as document: String) async throws -> Bool

    /// Takes a snapshot of the cluster, if it takes any, so that a restore finds the orders that are open now.
    ///
    /// - Returns: Why the object store does not have one.
    func saveOrders() async throws -> String?

    /// Logs `notice`, and returns when the event is stored in the audit log.
    func announce(_ notice: String, _ event: AuditEvent) async throws

    /// - Parameter key: Warnings with the same key share a rate limit.
    func warn(_ message: String, limitedBy key: String) async throws
}

/// Removes the records of one order from the copies that a broker has of one topic. It throws as `ErasureHost` does.
package protocol ErasurePass: Sendable {
    /// Why the replica may yet get records of the order from elsewhere; nil if it has all that it will ever have.
    func reasonToWait(for partition: PartitionID) async throws -> String?

    func eraseReplica(of partition: PartitionID) async throws -> ErasureAttempt

    func eraseTier(of partition: PartitionID) async throws -> ErasureAttempt

    /// - Returns: nil if the store has none of the pieces that `eraseTier` has replaced, and else what to wait for.
    func awaitReplacedPieces(of partition: PartitionID) async throws -> String?

    /// - Returns: nil if the broker has no stray folder of the topic.
    func eraseStrays() async throws -> ErasureAttempt?
}
