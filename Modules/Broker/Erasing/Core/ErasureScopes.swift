// SPDX-License-Identifier: Apache-2.0

internal import BrokerPorts
internal import ClusterSecurity
package import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

extension [ErasureScope] {
    /// These topics, and those into which this cluster copies their records. The added ones have no ends yet.
    package func withCopies(in image: MetadataImage) -> [ErasureScope] {
        let reached = Reach(from: self, in: CopyGraph(of: image))
        // A letter of a letter keeps the header that names the first topic.
        let origins = reached.whole.union(flatMap(\.lettersOf)).sorted()
        let given = Dictionary(map { ($0.name, $0) }) { first, _ in first }
        return reached.names.compactMap { name in
            // An order that is repeated, or comes from a link's source, can name any topic.
            guard InternalTopic(rawValue: name) == nil, let topic = image.topic(named: name) else { return nil }
            let letters = reached.whole.contains(name) ? [] : origins
            return ErasureScope(name: name, id: topic.id, ends: given[name]?.ends ?? [], lettersOf: letters)
        }
    }
}

/// The topics that have records of some others, also by way of a topic that no longer exists.
private struct Reach {
    /// The given ones first.
    private(set) var names: [String] = []
    /// Those whose records all count. The others hold the dead letters of any number of topics.
    private(set) var whole: Set<String> = []

    init(from scopes: [ErasureScope], in graph: CopyGraph) {
        var open = scopes.map { (name: $0.name, isWhole: $0.lettersOf.isEmpty) }
        // The group that wrote a letter may be gone, so every topic that takes those of share groups is read. An
        // archive of unknown origin is not, because nothing in it tells whose records it has.
        var possible = scopes.prefix(1).flatMap { graph.edges(from: $0.name, downTo: .possible) }
            .filter { $0.evidence == .possible && $0.kind == .deadLetters }
        var (seen, next) = (Set<String>(), 0)
        while next < open.count {
            let (name, isWhole) = open[next]
            next += 1
            let (isNew, isWidened) = (seen.insert(name).inserted, isWhole && whole.insert(name).inserted)
            if isNew { names.append(name) }
            guard isNew || isWidened else { continue }
            // An application need not pass on the header that names a letter's topic.
            open += (graph.edges(from: name) + possible).map {
                ($0.copy, $0.kind == .derived || isWhole && $0.kind != .deadLetters)
            }
            possible = []
        }
    }
}

extension Erasure {
    /// The topics that a link mirrors, unless it has confirmed the order.
    func scopes(
        awaiting link: String, of cluster: String, in image: MetadataImage, _ caller: any Caller
    ) throws(RPCError) -> [ErasureScope] {
        let mirrored = awaitedCopies(in: image).filter { $0.cluster == cluster && $0.link == link }.map(\.topic)
        let scopes = order.scopes.filter { mirrored.contains($0.id) }
        try caller.require(.read, topics: scopes.map(\.name))
        return scopes
    }
}
