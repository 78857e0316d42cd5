// SPDX-License-Identifier: Apache-2.0

package import Metadata
internal import Primitives
internal import Settings

extension Erasure {
    /// Whether a lake worker has yet to search the lake for tables that this cluster does not know.
    ///
    /// Every order waits for a search of its own, because nothing tells a start from a backup from a restart. The
    /// search follows the brokers' work, so a table that begins after it has no erased record.
    /// - SeeAlso: docs/decisions/0040-erasure.md
    package func awaitsLakeSearch(in image: MetadataImage) -> Bool {
        progress.stage == .awaitingMirrors && !image.lakeClusterIDs.isEmpty
            && !progress.confirmations.contains(where: \.isLakeSearch)
    }
}

extension ErasureProgress.Confirmation {
    /// The search is stored as the confirmation of a table whose name has no uuid.
    package var isLakeSearch: Bool { isTable && link == "lake" }
}

extension MetadataImage {
    package static var lakeSettingName: String { BrokerKey<[String]>.lakeClusterIDs.name }

    /// The ids under which this cluster may have written tables; empty if it has never heard of a lake.
    package var lakeClusterIDs: [String] {
        allowsFitness ? [String].split(configValue(Self.lakeSettingName, of: .brokerDefaults) ?? "") : []
    }

    /// What a cluster stores before it opens, if the snapshot is of an earlier release and only its tables show a lake.
    func records(notingLakeOf lostLife: String) -> [MetadataRecord] {
        guard lakeClusterIDs.isEmpty, (copies() + formerCopies()).contains(where: \.isTable) else { return [] }
        return [.configSet(.brokerDefaults, name: Self.lakeSettingName, value: ClusterLife.clusterID(in: lostLife))]
    }
}
