// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import WireProtocol

/// What the doctor learns of the object store on a broker of a cluster that uses it.
struct TierFacts: Sendable {
    let status: Admin.TierStatusResponse
    let hazards: Result<[String], RPCError>
    let detour: RelayDetour?
}

extension Doctor {
    /// How long an upload may be due before it counts as behind.
    private static let uploadMillisecondsMax: Int64 = 600_000

    func objectStore() -> [Admin.Finding] {
        guard let detour = facts.tier?.detour else { return storeFaults() }
        return storeFaults() + [
            finding(
                .objectStore, .warning, "replication of \(broker)",
                "On \(broker), replication bypasses the object store, so records cross racks: \(detour.reason).",
                "No record is at risk. Fix the cause, and replication returns to the store by itself.",
                command: "myelin tier check")
        ]
    }

    private func storeFaults() -> [Admin.Finding] {
        if let error = facts.unusedStoreError {
            return [
                finding(
                    .objectStore, .error, broker, "On \(broker), \(error.message). No topic uses the store yet.",
                    "Fix myelin.store.url or the store's credentials before you tier a topic.",
                    command: "myelin tier check")
            ]
        }
        guard let tier = facts.tier, let state = tier.status.brokers.first else { return [] }
        let probed: RPCError? = if case .failure(let error) = tier.hazards { error } else { nil }
        guard let error = state.error ?? probed else {
            guard let refusal = state.owner.deletionRefusal else { return [] }
            let isReader = state.owner.standing == .reader
            let effect = isReader ? "New records stay on the local disk." : "Retention, purges and erasures wait."
            return [
                finding(
                    .objectStore, isReader ? .error : .warning, broker, "On \(broker), \(refusal.message). \(effect)",
                    refusal.remedy, command: "myelin tier status")
            ]
        }
        return [
            finding(
                .objectStore, .error, broker,
                "On \(broker), \(error.message). New records stay on the local disk, and older ones may not be readable.",
                "Fix the object store \(state.url) or its credentials, and uploads resume. Watch the disk meanwhile.",
                command: "myelin tier check")
        ]
    }

    func storeSetup() -> [Admin.Finding] {
        let hazards = ((try? facts.tier?.hazards.get()) ?? []).map {
            finding(
                .storeSetup, .warning, "object store", $0, "See docs/guides/tiered-storage.md.",
                command: "myelin tier check")
        }
        let brokers = facts.view.image.brokers().filter { !$0.isFenced }
        guard Set(brokers.map(\.store)).count > 1 else { return hazards }
        let stores = brokers.map { "broker \($0.id) has \($0.store ?? "none")" }.joined(separator: ", ")
        return hazards + [
            finding(
                .storeSetup, facts.view.image.hasTiers ? .critical : .warning, "object store",
                "The brokers have different object stores, but tiered storage needs the same on all: \(stores).",
                "Set the same myelin.store.url on every broker, and restart them.", command: "myelin tier check")
        ]
    }

    /// One finding for each topic whose uploads are behind, or whose uploads or reads fail.
    func tierUploads() -> [Admin.Finding] { partitionsAwaitingStore() + troubledUploads() }

    /// The metadata names a leader for these, so the check for offline partitions does not see them.
    private func partitionsAwaitingStore() -> [Admin.Finding] {
        let waiting = (facts.tier?.status.partitions ?? []).filter { $0.stableOffset == nil }
        return Dictionary(grouping: waiting, by: \.topic).sorted { $0.key < $1.key }.map { topic, rows in
            let count = rows.count == 1 ? "1 partition" : "\(rows.count) partitions"
            return finding(
                .tierUploads, .critical, "topic \(topic)",
                "Nothing can be read or written in \(count) of \(topic): \(broker) has lost records there, and cannot "
                    + "lead until it has read the object store.",
                "Fix the object store, or the broker's access to it.", command: "myelin tier check")
        }
    }

    private func troubledUploads() -> [Admin.Finding] {
        guard let status = facts.tier?.status, status.brokers.first?.error == nil else { return [] }
        guard status.brokers.first?.owner.standing != .reader else { return [] }
        let limit = facts.view.wallClock.advanced(byMilliseconds: -Self.uploadMillisecondsMax)
        let troubled = status.partitions.filter { $0.stableOffset != nil }.filter {
            $0.error != nil || $0.dueSince ?? limit < limit
        }
        return Dictionary(grouping: troubled, by: \.topic).sorted { $0.key < $1.key }.map { topic, rows in
            let fault = rows.sorted { $0.partition < $1.partition }.compactMap(\.error).first
            let pending = rows.reduce(0) { $0 + $1.pendingByteCount }
            let count = rows.count == 1 ? "1 partition" : "\(rows.count) partitions"
            let subject = "\(count) of \(topic) on \(broker)"
            let trouble =
                fault.map { "Tiered storage of \(subject) fails: \($0.message)." }
                ?? "Uploads of \(subject) are behind."
            let risk = " Up to \((pending >> 20) + 1) MiB cannot be freed, and a restore would lack them."
            return finding(
                .tierUploads, fault == nil ? .warning : .error, "topic \(topic)",
                pending > 0 ? trouble + risk : trouble,
                fault == nil
                    ? "Raise remote.log.manager.copy.max.bytes.per.second, or look at the store's speed."
                    : "See docs/guides/tiered-storage.md.", command: "myelin tier status \(topic)")
        }
    }
}
