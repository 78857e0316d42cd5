// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Synchronization

/// The one list of all TLS material that the process has loaded. Every `TLSContext` enters itself, so a new listener or
/// client needs no code to be watched.
package final class TLSInventory: Sendable {
    package static let shared = TLSInventory()

    /// How long the material of a released context stays listed. Some clients, such as that of a link's token endpoint,
    /// load their files anew for each request.
    private static let lingering = Duration.seconds(3_600)

    private struct Entry {
        var material: [TLSMaterial]
        var releasedAt: ContinuousClock.Instant?
    }

    private struct State {
        var entries: [Ticket: Entry] = [:]
        var ticketCount = 0
        /// By the path of a certificate.
        var hosts: [String: Set<String>] = [:]
        /// By the path of the certificate that proves the process to be this node.
        var nodes: [String: (name: NodeName, settings: TLSSettings)] = [:]

        /// Forgets what was released long ago, and what has been loaded again since.
        mutating func prune(loaded: [TLSMaterial] = []) {
            for (ticket, entry) in entries {
                guard let releasedAt = entry.releasedAt else { continue }
                let rest = entry.material.filter { old in !loaded.contains { $0.replaces(old) } }
                let isGone = rest.isEmpty || .now - releasedAt > TLSInventory.lingering
                entries[ticket] = isGone ? nil : Entry(material: rest, releasedAt: releasedAt)
            }
        }
    }

    /// Names the entry of one context.
    struct Ticket: Hashable {
        fileprivate let number: Int
    }

    private let state = Mutex(State())

    /// Sorted by file, kind and subject. Of several items that agree in these, the one that ends first stands for all.
    package var material: [TLSMaterial] {
        let all = state.withLock { state in
            state.prune()
            return state.entries.values.flatMap(\.material)
        }
        let groups = Dictionary(grouping: all) { [$0.file, $0.kind.rawValue, $0.subject] }
        return groups.sorted { $0.key.lexicographicallyPrecedes($1.key) }.compactMap { _, alike in
            var first = alike.min { $0.endsAt < $1.endsAt }
            first?.refusal = alike.compactMap(\.refusal).min()
            first?.missingHosts = Set(alike.flatMap(\.missingHosts)).sorted()
            return first
        }
    }

    /// The material whose end an operator has to watch.
    ///
    /// SPIRE replaces its CA every day, and leaves expired ones in its bundle. They count only if none is valid.
    package var watchedMaterial: [TLSMaterial] {
        let (all, now) = (material, SteadyClock.systemTime)
        let renewed = all.filter { $0.rootName != nil && $0.rootName != $0.subject && now < $0.endsAt }
        return all.filter { item in
            item.refusal != nil || !renewed.contains { $0.file == item.file && $0.rootName == item.rootName }
        }
    }

    /// The hosts at which peers look for the certificate in `path`.
    func hosts(of path: String?) -> [String] {
        state.withLock { state in path.flatMap { state.hosts[$0] } ?? [] }.sorted()
    }

    func expect(_ host: String, in path: String) {
        state.withLock { _ = $0.hosts[path, default: []].insert(host) }
    }

    /// The node that the certificate in `path` has to prove, and the files by which its peers judge that.
    func node(of path: String?) -> (name: NodeName, settings: TLSSettings)? {
        state.withLock { state in path.flatMap { state.nodes[$0] } }
    }

    func expect(_ node: NodeName, by settings: TLSSettings) {
        if let path = settings.certificatePath { state.withLock { $0.nodes[path] = (node, settings) } }
    }

    func ticket() -> Ticket {
        state.withLock { state in
            state.ticketCount += 1
            return Ticket(number: state.ticketCount)
        }
    }

    func enter(_ material: [TLSMaterial], as ticket: Ticket) {
        state.withLock { state in
            state.prune(loaded: material)
            state.entries[ticket] = Entry(material: material)
        }
    }

    func release(_ ticket: Ticket) {
        state.withLock { $0.entries[ticket]?.releasedAt = .now }
    }
}

extension TLSMaterial {
    /// Inline texts share one name, so only the subject tells them apart.
    fileprivate func replaces(_ old: TLSMaterial) -> Bool {
        file == old.file && kind == old.kind && (subject == old.subject || !isInline)
    }
}
