// SPDX-License-Identifier: Apache-2.0

internal import BrokerPorts
internal import ClusterControl
internal import ClusterSecurity
package import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

extension [ErasureScope] {
    /// These topics, and those into which this cluster copies their records. The added ones have no ends yet.
    package func withCopies(in image: MetadataImage) -> [ErasureScope] {
        let reached = Reach(from: self, in: image)
        // A letter of a letter keeps the header that names the first topic.
        let origins = reached.whole.union(flatMap(\.lettersOf)).sorted()
        let given = Dictionary(map { ($0.name, $0) }) { first, _ in first }
        return reached.names.compactMap { name in
            // An order that is repeated, or comes from a link's source, can name any topic.
            guard InternalTopic(rawValue: name) == nil, let topic = image.topic(named: name) else { return nil }
            let letters = reached.whole.contains(name) ? [] : origins
            var scope = ErasureScope(name: name, id: topic.id, ends: given[name]?.ends ?? [], lettersOf: letters)
            scope.subjectField = given[name]?.subjectField
            // The setting of a shared dead-letter topic may come from any of its origins.
            let own = image.protection(of: name).subject
            if image.allowsProtection, given[name] == nil, letters.isEmpty, own != .unnamed {
                scope.subjectField = "\(own)"
            }
            return scope
        }
    }
}

/// The topics that have records of some others, also by way of a topic that no longer exists.
private struct Reach {
    /// The given ones first.
    private(set) var names: [String] = []
    /// Those whose records all count. The others hold the dead letters of any number of topics.
    private(set) var whole: Set<String> = []

    init(from scopes: [ErasureScope], in image: MetadataImage) {
        let graph = CopyGraph(of: image)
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
                (
                    $0.copy,
                    $0.kind == .derived
                        || isWhole && ($0.kind != .deadLetters || Self.isDedicated($0.copy, to: whole, in: image))
                )
            }
            possible = []
        }
    }

    /// Whether only applications write letters there, which name no origin, and only those of these topics.
    private static func isDedicated(_ copy: String, to origins: Set<String>, in image: MetadataImage) -> Bool {
        let graph = CopyGraph(of: image)
        return !graph.entries(of: copy).contains(.anyDeadLetters)
            && image.configValue(TopicKey<Bool>.takesDeadLetters.name, of: .topic(copy))?.lowercased() != "true"
            && graph.edges(into: copy).allSatisfy {
                origins.contains($0.origin) && !graph.isImplied($0.entry, in: copy)
            }
    }
}

extension Erasure {
    /// The subjects for a link's target; nil while it is not yet known whether that can run the order.
    ///
    /// A target that cannot decode gets a raw order if raw bytes have matched all records here. Else it gets the order
    /// as it is, and refuses it.
    func subjects(forTargetThatDecodes decodes: Bool) -> HashedSubjects? {
        guard let subjects = order.subjects, subjects.decodes, !decodes, !progress.hasDecodedMatch else {
            return order.subjects
        }
        if case .field = ErasureSubject.read(order.subjectField) { return subjects }
        return progress.stage == .running
            ? nil : HashedSubjects(key: subjects.key, hashes: Set(subjects.hashes).sorted())
    }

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
