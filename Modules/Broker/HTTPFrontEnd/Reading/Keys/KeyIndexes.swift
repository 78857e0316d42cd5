// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import Synchronization
internal import Text
internal import Transport

/// A broker's indexes of keys, which share the memory of `myelin.http.key.index.bytes`.
final class KeyIndexes: Sendable {
    private struct Held {
        let index: KeyIndex
        var byteCount = 0
    }

    /// What an index counts beside its table, which also bounds the number of indexes.
    private static let baseByteCount = 256 << 10
    /// An index that was unused for this long gives way to another, and one that has failed is tried again after it.
    private static let restMilliseconds: Int64 = 60_000

    private let byteCountMax: Int
    private let topics: RecentTopics
    private let decoders: RecordDecoders
    private let held = Mutex<[TopicID: Held]>([:])

    init(byteCountMax: Int, topics: RecentTopics, decoders: RecordDecoders) {
        (self.byteCountMax, self.topics, self.decoders) = (byteCountMax, topics, decoders)
    }

    var byteCount: Int { held.withLock { $0.values.reduce(0) { $0 + $1.byteCount } } }

    /// The topic's index, which this call begins to build if there is none.
    func index(of view: TopicView, _ leaders: Leaders) -> KeyIndex {
        let (now, generation) = (leaders.loop.now, decoders.registry.generation)
        let (index, isNew) = held.withLock { held in
            if let known = held[view.topic.id]?.index {
                let isOutdated = !known.fits(view.terms) || known.mayLackSchemas(ofGeneration: generation, at: now)
                guard isOutdated || known.end?.status == 503 else { return (known, false) }
                known.stop(KeyIndex.outdated)
            }
            let index = KeyIndex(of: view.terms, at: now)
            held[index.topic] = Held(index: index)
            return (index, true)
        }
        index.noteUse(at: now)
        // The task ends when the index is idle or outdated, and when the broker closes the bells of `leaders`.
        if isNew { Task { await keep(index, leaders) } }
        return index
    }

    private func keep(_ index: KeyIndex, _ leaders: Leaders) async {
        do {
            try reserve(0, for: index, at: leaders.loop.now)
            try await index.follow(leaders, topics, decoders) { try reserve($0, for: index, at: leaders.loop.now) }
        } catch {
            index.stop(ReaderRefusal(error))
        }
        held.withLock { if $0[index.topic]?.index === index { $0[index.topic]?.byteCount = 0 } }
        // Each lookup would otherwise read the whole topic, only to fail in the same way.
        if index.end?.status != 503 { try? await Task.sleep(for: .milliseconds(Self.restMilliseconds)) }
        held.withLock { if $0[index.topic]?.index === index { $0[index.topic] = nil } }
    }

    private func reserve(_ tableByteCount: Int, for index: KeyIndex, at now: Instant) throws {
        try held.withLock { held in
            guard held[index.topic]?.index === index else { throw KeyIndex.outdated }
            held[index.topic]?.byteCount = Self.baseByteCount + tableByteCount
            var excess = held.values.reduce(-byteCountMax) { $0 + $1.byteCount }
            guard excess > 0 else { return }
            let idle = held.values.map { (held: $0, lastUse: $0.index.lastUse) }.filter {
                $0.held.index !== index && now.milliseconds(since: $0.lastUse) >= Self.restMilliseconds
            }
            for (other, _) in idle.sorted(by: { $0.lastUse < $1.lastUse }) where excess > 0 && other.byteCount > 0 {
                other.index.stop(KeyIndex.outdated)
                held[other.index.topic] = nil
                excess -= other.byteCount
            }
            guard excess > 0 else { return }
            held[index.topic]?.byteCount = 0
            throw ReaderRefusal(
                507,
                "The index of this topic's keys does not fit into the broker's \(Wording.bytes(Int64(byteCountMax))) "
                    + "for all such indexes. Have an operator raise \(BrokerSetting.httpKeyIndexBytes.name).")
        }
    }
}
