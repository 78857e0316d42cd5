// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import Metadata
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry

/// Names the records that a failover or a failback would leave without their keys.
struct KeyChecks {
    static let name = "keys"

    let link: Link
    let host: LinkHost

    /// Empty unless a schema of these mirrors encrypts. It does not ask the source.
    func ofFailover(of topics: [String]) async -> [Admin.LinkDutyReport] {
        guard let registry = host.process.registry, let schemas = registry.image else { return [] }
        let graph = CopyGraph(of: await host.cluster.image())
        @Sendable func origins(of topic: String) -> [String] {
            graph.recordOrigins(of: topic, schemas.keyNeeds.passesCiphertext)
        }
        let names = Set(topics + topics.flatMap(origins))
        // A subject that is named after no topic may be that of any.
        let needs = schemas.keyNeeds.filter { $0.series.subject.nameStart.map(names.contains) ?? true }
        guard !needs.isEmpty else { return [] }
        let report = await InventoryService(of: link, on: host).report(Self.name) { round in
            let keys = KeyImage(try await registry.client(actingAs: round.client).keyDump(for: []).keys)
            // `KeyBarrier` has copied the later versions of a DEK ahead of their records.
            for series in Set(needs.map(\.series)).sorted() {
                round.checkedCount += 1
                guard !keys.hasDEKs(of: series, origins: origins) else { continue }
                round.lacks(
                    "keys:\(series.subject)",
                    "subject '\(series.subject)' encrypts with KEK '\(series.kek)', and has no DEK here. Unless its "
                        + "rule rotates, its producers are refused, because the source may have made one",
                    remedy:
                        "Run 'myelin schema import REGISTRY_URL --only-keys', or add encrypt.dek.expiry.days to "
                        + "the rule."
                )
            }
        }
        return [report]
    }

    /// Compares the keys of the former source, which is this cluster, with its successor's. Nil if it has none.
    func ofFailback(to successors: [Successor], at source: any SourceCluster) async -> LinkPlan? {
        let image = await host.cluster.image()
        guard !successors.isEmpty, image.topic(named: InternalTopic.encryptionKeys.name) != nil else { return nil }
        let report = await InventoryService(of: link, on: host).report(Self.name) { round in
            let own = try await host.registry().client(actingAs: round.client).keyDump(for: []).keys
            let names = Dictionary(
                successors.compactMap { next in image.topic(next.topic).map { ($0.name, next.name) } }
            ) { $1 }
            let expected = own.placed { subject in
                guard let topic = subject.nameStart else { return [subject] }
                return names[topic].map { [subject.renamed(after: $0)] } ?? []
            }
            guard !expected.deks.isEmpty else { return }
            let theirs = try await source.schemaRegistry()?.keyDump(for: []).keys ?? KeySet()
            Self.compare(expected, with: KeyImage(theirs), in: &round)
        }
        guard report.checkedCount > 0 || !report.findings.isEmpty else { return nil }
        var inventory = LinkInventory(of: link, [report])
        inventory.coversParts = false
        return LinkPlan(inventory)
    }

    private static func compare(_ own: KeySet, with successor: KeyImage, in round: inout LinkRound) {
        round.checkedCount = own.deks.count
        for dek in own.deks {
            let name = KeyRecord.dek(dek).name
            guard let theirs = successor.dek(dek.id) else {
                round.lacks(
                    name,
                    "the successor lacks the DEK \(dek.id), or hides it from the link. Its consumers cannot read "
                        + "records that need it",
                    remedy: "Copy it there with 'myelin schema import REGISTRY_URL --only-keys'.")
                continue
            }
            guard !theirs.isSameKey(as: dek) else { continue }
            round.lacks(
                name,
                "each cluster has made its own DEK \(dek.id), and cannot read the records that the other has "
                    + "encrypted with that version",
                remedy: "Save both with 'myelin schema export'. See docs/guides/field-encryption.md.")
        }
    }
}
