// SPDX-License-Identifier: Apache-2.0

internal import BrokerPorts
package import Metadata
package import Primitives
package import WireProtocol

extension ErasureService {
    /// Adds the topics into which this cluster copies the records of the given ones, and the ends that are missing.
    package func scopes(from given: [ErasureScope]) async throws(RPCError) -> [ErasureScope] {
        let metadata = await cluster.metadata()
        let image = metadata.image
        var scopes = given.withCopies(in: image)
        for number in scopes.indices where scopes[number].ends.isEmpty {
            scopes[number].ends = try await logEnds(of: scopes[number], in: image)
            // A copy may have later records as soon as its origin may.
            if given.contains(where: \.needsTimestamps) { scopes[number].knownEnds = [] }
        }
        guard scopes.first?.id == given.first?.id else {
            throw RPCError(.notFound, "topic '\(given.first?.name ?? "")' was deleted a moment ago")
        }
        return scopes
    }

    /// For an order that runs again by itself. A scope that reaches no record adds no copies. No offset of an added
    /// copy is known to be earlier than the order.
    ///
    /// - Parameter endsOfCopy: How far an added copy is reached, given its present ends; nil leaves it out.
    package func scopes(
        repeating given: [ErasureScope], endsOfCopy: (ErasureScope) -> [Offset]?
    ) async throws(RPCError) -> [ErasureScope] {
        let (image, own) = (await cluster.image(), Set(given.map(\.id)))
        let reaching = given.filter { scope in scope.ends.contains { $0 > .zero } }
        let copies = Set(reaching.withCopies(in: image).map(\.id))
        return try await scopes(from: given).compactMap { scope -> ErasureScope? in
            guard !own.contains(scope.id) else { return scope }
            guard copies.contains(scope.id), let ends = endsOfCopy(scope) else { return nil }
            var copy = scope
            (copy.ends, copy.knownEnds) = (ends, [])
            return copy
        }
    }

    /// Lowers the ends to those of the logs, which a restore or an election may have cut. A mirror would otherwise wait
    /// for offsets that do not exist.
    package func clamped(_ scopes: [ErasureScope]) async throws(RPCError) -> [ErasureScope] {
        let image = await cluster.image()
        var scopes = scopes
        for number in scopes.indices {
            scopes[number].ends = zip(scopes[number].ends, try await logEnds(of: scopes[number], in: image)).map(min)
        }
        return scopes
    }

    /// They lie past the high watermarks, because a producer with `acks=1` has been told that its record is stored.
    func logEnds(of scope: ErasureScope, in image: MetadataImage) async throws(RPCError) -> [Offset] {
        let ids = image.topic(scope.id)?.partitionIDs ?? []
        var ends: [Offset] = []
        for answer in await cluster.ends(of: ids.map { TopicPartition(topic: scope.name, partition: $0.index) }) {
            ends.append(try answer.get().logEndOffset)
        }
        return ends
    }
}
