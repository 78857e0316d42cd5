// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
internal import Primitives
internal import Settings

/// The dynamic settings of a voter's fitness, parsed once for each image.
struct FitnessSettings {
    /// The end of the image that they were read from.
    let imageEnd: Offset
    let isEnabled: Bool
    let slowDiskMilliseconds: Int64
    let quietMilliseconds: Int64

    init(of controller: QuorumController) {
        let settings = controller.settings.overlaid(by: controller.image, for: controller.broker)
        imageEnd = controller.nextOffset
        isEnabled = controller.image.metadataLevel != 0 && settings[.fitnessEnabled]
        slowDiskMilliseconds = Int64(settings[.slowDiskMilliseconds])
        quietMilliseconds = Int64(settings[.fitnessQuietMilliseconds])
    }
}
