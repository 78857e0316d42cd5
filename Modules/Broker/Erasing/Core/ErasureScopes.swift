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
        let given = Dictionary(map { ($0.name, $0) }) { first, _ in first }
        let orderField = first { $0.isDerived != true }.map { "\(image.protection(of: $0.name).subject)" }
        func field(of reading: Reach.Reading) -> String? { reading.isDerived ? reading.field : orderField }
        // A letter of a letter keeps the header that names the first topic. A letter is read like that topic, so only
        // the origins that name people alike can share a scope.
        var origins: [String?: Set<String>] = [:]
        for (name, reading) in reached.readings {
            let names = reading.isWhole ? [name] : given[name]?.lettersOf ?? []
            origins[field(of: reading), default: []].formUnion(names.filter { !CopyOrigin.isAlias($0) })
        }
        return reached.names.compactMap { name in
            // An order that is repeated, or comes from a link's source, can name any topic.
            guard InternalTopic(rawValue: name) == nil, let topic = image.topic(named: name),
                let reading = reached.readings[name]
            else { return nil }
            // No list would stand for all records. A name that no letter has stands for none.
            let letters = origins[field(of: reading)].flatMap { $0.isEmpty ? nil : $0.sorted() } ?? [name]
            var scope = ErasureScope(
                name: name, id: topic.id, ends: given[name]?.ends ?? [], lettersOf: reading.isWhole ? [] : letters)
            (scope.subjectField, scope.isDerived) = (reading.field, reading.isDerived ? true : nil)
            (scope.knownEnds, scope.erasedKeys) = (given[name]?.knownEnds, given[name]?.erasedKeys)
            return scope
        }
    }
}

extension ErasureScope {
    /// Those of the topic's former names that a copy has as its origin, also a deleted one that can be restored.
    func formerNames(in image: MetadataImage) -> [String] {
        let graph = CopyGraph(of: image)
        let names = graph.formerNames(of: name)
        guard !names.isEmpty else { return [] }
        let deleted = image.retiredTiers().flatMap {
            CopyOrigin.list($0.retirement.remains?.configs[CopyOrigin.settingName])
        }
        let origins = Set(graph.formerEdges(of: name).map(\.origin) + deleted.map(\.topic))
        return names.filter(origins.contains)
    }
}

/// The topics that have records of some others, also by way of a topic that no longer exists.
private struct Reach {
    /// How an order reads a topic. `field` and `isDerived` are those of its `ErasureScope`.
    struct Reading {
        /// Whether all records count. If not, the topic holds the dead letters of any number of topics.
        var isWhole: Bool
        var isDerived: Bool
        var field: String?

        /// Of two ways to a topic, the one with the higher rank decides. A derived topic is never read by the order's
        /// field, and letters are read by a field if any of their origins has one.
        var rank: Int { isWhole ? (isDerived ? 3 : 2) : (isDerived && field == nil ? 0 : 1) }
    }

    /// The given ones first.
    private(set) var names: [String] = []
    private(set) var readings: [String: Reading] = [:]
    private let image: MetadataImage

    init(from scopes: [ErasureScope], in image: MetadataImage) {
        self.image = image
        let graph = CopyGraph(of: image)
        var open = scopes.map { (name: $0.name, reading: self.reading(ofGiven: $0)) }
        if let reading = open.first?.reading, reading.isWhole {
            open += scopes[0].formerNames(in: image).map { (name: $0, reading: reading) }
        }
        // The group that wrote a letter may be gone, so every topic that takes those of share groups is read. An
        // archive of unknown origin is not, because nothing in it tells whose records it has.
        var possible = scopes.prefix(1).flatMap { graph.edges(from: $0.name, downTo: .possible) }
            .filter { $0.evidence == .possible && $0.kind == .deadLetters }
        var next = 0
        while next < open.count {
            let (name, reading) = open[next]
            next += 1
            guard reading.rank > readings[name]?.rank ?? -1 else { continue }
            if readings.updateValue(reading, forKey: name) == nil { names.append(name) }
            // A cycle does not change how the order reads the topic that it names.
            let edges = (graph.edges(from: name) + possible).filter {
                $0.copy != scopes[0].name || !open[0].reading.isWhole
            }
            open += edges.map { (name: $0.copy, reading: self.reading(along: $0, from: reading)) }
            possible = []
        }
    }

    /// A repetition takes the subject that a derived topic has now. A mirror may have yet to get that of its source.
    private func reading(ofGiven scope: ErasureScope) -> Reading {
        var reading = Reading(
            isWhole: scope.lettersOf.isEmpty, isDerived: scope.isDerived == true, field: scope.subjectField)
        if reading.isWhole, reading.isDerived, image.mirror(scope.id)?.state != .mirroring {
            reading.field = subject(of: scope.name) ?? reading.field
        }
        return reading
    }

    private func reading(along edge: CopyGraph.Edge, from origin: Reading) -> Reading {
        // An application need not pass on the header that names a letter's topic.
        if edge.kind == .derived, !holdsOthersLetters(edge.copy) {
            return Reading(isWhole: true, isDerived: true, field: subject(of: edge.copy))
        }
        guard origin.isWhole, edge.kind != .derived, edge.kind != .headers,
            edge.kind != .deadLetters || isDedicated(edge.copy)
        else {
            // The setting of a shared dead-letter topic may come from any of its origins.
            return Reading(isWhole: false, isDerived: origin.isDerived, field: origin.isDerived ? origin.field : nil)
        }
        let inherited = origin.isDerived ? origin.field : nil
        return Reading(isWhole: true, isDerived: origin.isDerived, field: subject(of: edge.copy) ?? inherited)
    }

    private func subject(of name: String) -> String? {
        let own = image.protection(of: name).subject
        return own != .unnamed ? "\(own)" : nil
    }

    private func takesAnyLetters(_ copy: String) -> Bool {
        CopyGraph(of: image).isRecorded(.anyDeadLetters, in: copy)
            || image.configValue(TopicSetting.takesDeadLetters.name, of: .topic(copy))?.lowercased() == "true"
    }

    private func holdsOthersLetters(_ copy: String) -> Bool {
        takesAnyLetters(copy)
            || CopyGraph(of: image).edges(into: copy).contains {
                $0.kind == .deadLetters && readings[$0.origin] == nil && image.topic(named: $0.origin) != nil
            }
    }

    /// Whether only applications write letters there, which name no origin, and only those of whole topics that name
    /// people alike.
    private func isDedicated(_ copy: String) -> Bool {
        let graph = CopyGraph(of: image)
        // An alias only repeats the edge from its name.
        let edges = takesAnyLetters(copy) ? nil : graph.edges(into: copy).filter { !CopyOrigin.isAlias($0.origin) }
        guard let edges, Set(edges.compactMap { subject(of: $0.origin) }).count <= 1 else { return false }
        return edges.allSatisfy { readings[$0.origin]?.isWhole == true && !graph.isImplied($0.entry, in: copy) }
    }
}

extension Erasure {
    /// Whether the order may yet find keys whose earlier records have to go. A mirror that lags never gets the erased
    /// record, and so has to wait for these keys.
    func collectsKeys(of mirrored: [ErasureScope], in image: MetadataImage) -> Bool {
        progress.stage == .running && image.supports(.erasedKeys)
            && mirrored.contains { order.mayUncoverValues(in: $0) && image.isCompacted($0.name) }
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
