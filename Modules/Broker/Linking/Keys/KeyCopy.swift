// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import Metadata
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
internal import WireProtocol

/// The part of the schemas' duty that copies the wrapped keys. A rewrap keeps the former material, and it never removes
/// a key, so that a mistake at the source cannot destroy the last copy. It names the keys that only the standby still
/// has.
struct KeyCopy: Sendable {
    /// How old the result may get while the source tells of no change. Rights and this registry change unnoticed.
    private static let refreshMilliseconds: Int64 = 30_000

    /// What the result depends on besides the source's keys.
    private struct Terms: Equatable {
        let needs: Set<KeyNeed>
        let mirrorNames: [String: String]
    }

    private var dump = KeyDump()
    private var merge = KeyMerge()
    /// The mirrors' DEKs that the source does not have.
    private var leftovers: [DataEncryptionKey.ID] = []
    private var last: (terms: Terms, time: Instant)?
    private var fault: (any Error)?

    /// A fault is kept for `report`, because it says nothing about the schemas.
    ///
    /// - Parameter needs: Those of the source's schemas.
    mutating func run(
        for needs: Set<KeyNeed>, from source: RegistryClient, in round: inout LinkRound, on host: LinkHost
    ) async {
        let terms = Terms(needs: needs, mirrorNames: round.mirrorNames)
        let now = host.runtime.now
        do {
            if let last = last.take(), last.terms == terms, !round.isOnDemand,
                now.milliseconds(since: last.time) < Self.refreshMilliseconds, try await isCurrent(at: source)
            {
                self.last = last
                return
            }
            // These are read first, because `KeyBarrier` may copy a key that is newer than the source's dump.
            let own = try await Self.keysOfMirrors(in: round, on: host)
            dump = try await source.keyDump(for: needs, after: dump)
            let placement = SchemaPlacement(link: round.link)
            let keys = placement.placed(
                placement.originals(in: dump.keys, for: round.image), mirrorNames: terms.mirrorNames)
            merge = KeyMerge()
            if keys.count > 0 {
                let registry = try await host.registry().client(actingAs: round.client)
                merge = try await registry.import(keys, validateOnly: !round.applies, keepsDeletions: true)
            }
            let (wanted, withheld) = (KeyImage(keys), Set(dump.withheld.map { placement.keySubject($0).name }))
            leftovers = own.filter { wanted.dek($0) == nil && !withheld.contains($0.series.subject.name) }
            if round.applies { round.changedCount += merge.changeCount }
            (last, fault) = ((terms, now), nil)
        } catch {
            // A registry without any encryption need not have these routes.
            let isUnused = needs.isEmpty && dump.keys.count == 0 && error is RegistryRefusal
            (last, fault) = isUnused ? ((terms, now), nil) : (nil, error)
        }
    }

    private static func keysOfMirrors(in round: LinkRound, on host: LinkHost) async throws -> [DataEncryptionKey.ID] {
        guard round.image.topic(named: InternalTopic.encryptionKeys.name) != nil else { return [] }
        let names = Set(round.mirrors.map(\.topic.name))
        return try await host.registry().client(actingAs: round.client).keyDump(for: []).keys.deks.map(\.id)
            .filter { $0.series.subject.nameStart.map(names.contains) == true }
    }

    /// Makes the next run read the source.
    mutating func expire() { last = nil }

    /// Another registry tells of no change. `KeyBarrier` copies its new keys in the meantime.
    private func isCurrent(at source: RegistryClient) async throws -> Bool {
        dump.position == nil ? true : try await source.isCurrent(dump)
    }

    func report(in round: inout LinkRound) {
        if let fault {
            let reason = (fault as? RPCError)?.message ?? "\(fault)"
            round.fails("keys", "the keys for field encryption cannot be copied: \(reason)")
        }
        let placement = SchemaPlacement(link: round.link)
        round.checkedCount += dump.keys.count
        for subject in dump.withheld where placement.concernsMirrors(placement.subject(subject)) {
            round.lacks(
                "keys:\(subject)", "the link may not get the DEKs of subject '\(subject)', which its records need",
                remedy: "Allow the link's user to read that subject's keys at the source.")
        }
        for id in leftovers {
            round.notes(
                "key:\(id)", "only this cluster has the DEK \(id). Permanent deletions are not replicated",
                remedy: "If the source has deleted it on purpose, delete it permanently here too.")
        }
        for entry in merge.entries where entry.conflict != nil || !round.applies {
            let problem = "'\(entry.name)' is not as at the source. \(entry.conflict ?? "It has not been copied yet.")"
            if let subject = entry.subject, placement.concernsMirrors(subject) {
                let remedy = "If this registry has another key that no records need, delete that permanently."
                round.lacks(entry.name, problem, remedy: entry.conflict == nil ? "" : remedy)
            } else {
                round.notes(entry.name, problem)
            }
        }
    }
}

extension LinkRound {
    /// The names here of the mirrors and of the topics whose records they hold, by their names at the source. Empty
    /// without a prefix.
    var mirrorNames: [String: String] {
        guard !link.prefix.isEmpty else { return [:] }
        let graph = CopyGraph(of: image)
        let names = mirrors.flatMap { [$0.topic.name] + graph.recordOrigins(of: $0.topic.name) }
        return Dictionary(names.map { (String($0.trimmingPrefix(link.prefix)), $0) }.filter { $0 != $1 }) { $1 }
    }
}
