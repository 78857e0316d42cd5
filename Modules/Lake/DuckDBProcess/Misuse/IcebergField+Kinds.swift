// SPDX-License-Identifier: Apache-2.0

package import Iceberg
internal import Text

extension IcebergField {
    /// Whether it has `mixedKinds` that an earlier state of the column lacks, so that queries need another check.
    package func hasKinds(beyond earlier: IcebergField) -> Bool {
        mixedKinds?.isSubset(of: earlier.mixedKinds ?? []) == false
    }
}
