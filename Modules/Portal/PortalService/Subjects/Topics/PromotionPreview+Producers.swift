// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Tenancy

extension PromotionPreview {
    /// Nil unless the promotion makes its target replicate through the store.
    package var producerWarning: String? {
        changes.contains { ReplicationVia.isStore($0.field, $0.to) } ? ReplicationVia.storeCaution : nil
    }
}
