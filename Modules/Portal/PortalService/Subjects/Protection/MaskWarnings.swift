// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import PortalAPI
internal import Settings
internal import Tenancy

// Masks that nobody has typed in need the same warning as those that are set directly.

extension PromotionPreview {
    package var maskWarning: String? { changes.contains { $0.field == "maskedFields" } ? MaskWarning.text : nil }
}

extension SchemaReview {
    /// The notice about a schema, followed by the warning if the schema brings masks.
    func addingMaskWarning(to text: String) -> String {
        MaskWarning.text(for: marked.maskedFields).map { "\(text) \($0)" } ?? text
    }
}
