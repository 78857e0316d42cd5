// SPDX-License-Identifier: Apache-2.0

package import Metadata
internal import Primitives
internal import Settings

/// The cluster setting by which brokers, backups and snapshots know that there is a lake.
package enum LakeSetting {
    package static var name: String { BrokerSetting.lakeClusterIDs.name }

    /// The ids under which this cluster may have written tables; empty if it has never heard of a lake.
    package static func clusterIDs(in image: MetadataImage) -> [String] {
        [String].split(image.configValue(name, of: .brokerDefaults) ?? "")
    }

    /// A snapshot of an earlier release lacks the setting, and only its tables show that there is a lake.
    static func records(after restore: ClusterRestore, in image: MetadataImage) -> [MetadataRecord] {
        let hasTables = (image.copies() + image.formerCopies()).contains(where: \.isTable)
        guard hasTables, clusterIDs(in: image).isEmpty else { return [] }
        return [.configSet(.brokerDefaults, name: name, value: ClusterLife.clusterID(in: restore.source))]
    }
}
