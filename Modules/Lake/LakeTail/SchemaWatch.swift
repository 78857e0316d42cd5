// SPDX-License-Identifier: Apache-2.0

internal import LakeRows
internal import Primitives
internal import Synchronization
internal import WireProtocol

/// Finds out whether a later schema masks a field that the rows of a tail, or of its table, still have.
///
/// The portal makes a mask of a tag only under the topic's own subject, and never on a mirror. So the `TailEdition`
/// does not tell of the others.
package final class SchemaWatch: Sendable {
    private let source: TailSource
    /// Makes a writer without rows that knows the schemas and the masks of the tail's writer.
    private let makeWriter: @Sendable () -> TailWriter
    /// The last end of the registry that has brought no mask.
    private let passed: Mutex<TopicLook.RegistryEnd?>

    init(_ source: TailSource, at end: TopicLook.RegistryEnd?, makeWriter: @escaping @Sendable () -> TailWriter) {
        self.source = source
        self.makeWriter = makeWriter
        passed = Mutex(end)
    }

    /// It costs one call of a broker while the registry stays the same.
    ///
    /// - Throws: `TailRefusal.unreadable`, or what the brokers throw.
    package func hasNewMask() async throws -> Bool {
        let described = try await source.brokers.describeTopics([TopicLook.RegistryEnd.topic])
        let end = described.first.flatMap(TopicLook.RegistryEnd.init)
        if let end, passed.withLock({ $0 == end }) { return false }
        let writer = makeWriter()
        let known = Set(writer.masks + writer.rows.learnedMasks)
        do {
            try await writer.prepare(at: nil, source)
        } catch is TailWriter.Outdated {
            return true
        } catch TailRefusal.tableLacksMask {
            return true
        }
        guard known.isSuperset(of: writer.rows.learnedMasks) else { return true }
        passed.withLock { $0 = end }
        return false
    }
}
