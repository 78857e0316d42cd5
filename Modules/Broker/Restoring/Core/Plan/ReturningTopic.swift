// SPDX-License-Identifier: Apache-2.0

internal import Erasing
package import Metadata
package import Primitives
internal import Settings

/// A topic that comes back from the object store, and the orders that its records have missed.
package struct ReturningTopic {
    private let name: String
    /// The topics of which it holds records, each with whether those are only dead letters.
    private var origins: [String: Bool] = [:]
    /// Those of them from which an application has made its records, at any step.
    private var derivedFrom: Set<String> = []
    /// For an origin that was restored under another name, the names that its letters have.
    private var formerNames: [String: [String]] = [:]
    private let subject: ErasureSubject
    private let takesAnyLetters: Bool
    /// nil for a topic that lived until its cluster was lost.
    private var deletedAt: Timestamp?
    /// For another cluster's topic: the ids of the orders whose ends are known to be offsets of this very topic.
    private var exactIDs: Set<String>?

    /// - Parameters:
    ///   - name: The name that it had.
    ///   - configs: Its own settings.
    package init(_ name: String, configs: [String: String], in image: MetadataImage, deletedAt: Timestamp? = nil) {
        (self.name, self.deletedAt) = (name, deletedAt)
        let (graph, entries) = (CopyGraph(of: image), CopyOrigin.list(configs[CopyOrigin.settingName]))
        takesAnyLetters =
            entries.contains(.anyDeadLetters) || configs[TopicSetting.takesDeadLetters.name]?.lowercased() == "true"
        subject = Protection(settings: configs).subject
        var open = (entries + graph.edges(into: name).map(\.entry)).map {
            ($0.topic, $0.kind.isDeadLetters, $0.kind == .derived)
        }
        while let (origin, isLetters, isDerived) = open.popLast() {
            guard origin != name else { continue }
            let isNewlyDerived = isDerived && derivedFrom.insert(origin).inserted
            guard isNewlyDerived || origins[origin].map({ $0 && !isLetters }) ?? true else { continue }
            origins[origin] = isLetters && origins[origin] != false
            open += graph.edges(into: origin).map {
                ($0.origin, isLetters || $0.kind.isDeadLetters, isDerived || $0.kind == .derived)
            }
            for successor in graph.successors(of: origin) {
                if !CopyOrigin.isAlias(origin) { formerNames[successor, default: []].append(origin) }
                open.append((successor, isLetters, isDerived))
            }
        }
    }

    /// The orders for the topic or for one of its origins that had not finished when it left, each with one scope.
    /// A scope without ends reaches all records.
    package func missed(among erasures: [Erasure]) -> [ErasureOrder] {
        erasures.compactMap { erasure -> ErasureOrder? in
            guard erasure.progress.finishedAt ?? Timestamp(.max) >= deletedAt ?? Timestamp(.max),
                let scope = scope(in: erasure.order)
            else { return nil }
            var order = erasure.order
            order.scopes = [scope]
            return order
        }.withoutRepetitions
    }

    /// For a topic of a lost cluster: this cluster's orders that it has missed, however long ago they finished here.
    ///
    /// - Parameters:
    ///   - settled: The root ids of the orders that the lost cluster has finished, and the topic has not missed there.
    ///   - links: This cluster's links to the lost one. Their orders have the offsets of that cluster.
    ///   - id: The topic's in the lost cluster, if that is known.
    package func missed(
        among erasures: [Erasure], settled: Set<String>, links: [String], id: TopicID? = nil
    ) -> [ErasureOrder] {
        var topic = self
        topic.deletedAt = Timestamp(.min)
        // An order from the archive has no `origin`, but its id ends with the link's name.
        let linked = erasures.map(\.order).filter { order in links.contains { order.id.hasSuffix(".\($0)") } }
        let exact = linked.filter { order in
            order.scopes.contains { $0.name == name && (id == nil || $0.source == nil || $0.source?.id == id) }
        }
        topic.exactIDs = Set(exact.map(\.id))
        let roots = Set(exact.map(\.rootID))
        return topic.missed(
            among: erasures.filter { erasure in
                !settled.contains(erasure.order.rootID)
                    && (!roots.contains(erasure.order.rootID) || topic.exactIDs?.contains(erasure.order.id) == true)
            })
    }

    private func scope(in order: ErasureOrder) -> ErasureScope? {
        // If the topic was deleted before the order, all its records are earlier. If not, their timestamps decide.
        let known: [Offset]? = exactIDs == nil && deletedAt.map { $0 <= order.cutoff } == true ? nil : []
        if var own = order.scopes.first(where: { $0.name == name }) {
            guard deletedAt != nil else { return own }
            if exactIDs?.contains(order.id) != true {
                // The ends may be those of another topic of the name.
                (own.ends, own.knownEnds, own.erasedKeys) = ([], known, nil)
            } else if own.knownEnds != nil {
                // After a takeover, the lost cluster may have had a longer tail.
                own.ends = []
            }
            return own
        }
        let reached = order.scopes.filter { origins[$0.name] != nil }
        let whole = reached.first { origins[$0.name] == false }
        // The nearest origin of letters tells where they name people.
        let direct = reached.first { !derivedFrom.contains($0.name) }
        guard var scope = whole ?? direct ?? reached.first ?? (takesAnyLetters ? order.scopes.first : nil) else {
            return nil
        }
        if derivedFrom.contains(scope.name) {
            (scope.isDerived, scope.subjectField) = (true, subject == .unnamed ? nil : "\(subject)")
            scope.lettersOf = []
        }
        (scope.name, scope.ends, scope.knownEnds, scope.erasedKeys) = (name, [], known, nil)
        // A letter of a letter keeps the header that names the first topic.
        if whole == nil {
            let names = order.scopes.flatMap { $0.lettersOf.isEmpty ? [$0.name] : $0.lettersOf }
            scope.lettersOf = Set(names + names.flatMap { formerNames[$0] ?? [] }).sorted()
        }
        return scope
    }
}

extension RemoteTopic {
    /// Under another name the topic is a copy of its former self, so that later orders for that name reach it.
    mutating func noteFormerName(_ former: String) {
        guard former != name else { return }
        let entries = CopyOrigin.list(configs[CopyOrigin.settingName]) + [CopyOrigin(.archive, of: former)]
        let text = CopyOrigin.text(of: entries.filter { $0.topic != name })
        configs[CopyOrigin.settingName] = text
    }
}
