// SPDX-License-Identifier: Apache-2.0

/// What the pages, the API and the tool say when a mask is set, because some renamings leave no trace in the records.
///
/// - SeeAlso: docs/reference/masking.md
package enum MaskWarning {
    package static let text =
        "A renamed field can escape its mask, so mask its former names too, and mask a new name before you rename it. "
        + "A mask hides values, but not the names that a registered schema lists."

    /// nil without masks.
    package static func text(for maskedFields: [String]?) -> String? { maskedFields?.isEmpty == false ? text : nil }
}
