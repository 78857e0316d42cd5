// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import Settings

extension Admin.ClusterInfoResponse {
    /// nil while the cluster has not told it.
    package var metadataLevel: Int32? { features.first { $0.name == MetadataFeature.levelName }?.finalizedLevel }

    /// False while the level is not known.
    package func supports(_ feature: MetadataFeature) -> Bool { metadataLevel ?? 0 >= feature.level }
}
