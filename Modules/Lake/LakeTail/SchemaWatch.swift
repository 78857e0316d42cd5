// SPDX-License-Identifier: Apache-2.0

internal import MaskedReading
internal import Primitives
internal import Synchronization
internal import WireProtocol

/// Finds out whether the registry has left the `SchemaBasis` of rows that a caller still holds.
///
/// The portal makes a mask only of a tag under the topic's own subject, and never on a mirror. So the `TailEdition`
/// does not tell of other changes.
package final class SchemaWatch: Sendable {
    private let brokers: any TailBrokers
    private let basis: SchemaBasis
    /// The last end of the registry at which the basis has held.
    private let passed: Mutex<TopicLook.RegistryEnd?>

    init(of basis: SchemaBasis, at end: TopicLook.RegistryEnd?, _ brokers: any TailBrokers) {
        self.basis = basis
        self.brokers = brokers
        passed = Mutex(end)
    }

    /// It costs one call of a broker while the registry stays the same.
    ///
    /// - Throws: `TailRefusal.unreadable`, or what the brokers throw.
    package func mayHaveNewMask() async throws -> Bool {
        let described = try await brokers.describeTopics([TopicLook.RegistryEnd.topic])
        let end = described.first.flatMap(TopicLook.RegistryEnd.init)
        if let end, passed.withLock({ $0 == end }) { return false }
        guard basis.holds(in: try await askRegistry(brokers.registry.latest)) else { return true }
        passed.withLock { $0 = end }
        return false
    }
}
