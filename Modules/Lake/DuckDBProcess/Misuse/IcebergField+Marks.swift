// SPDX-License-Identifier: Apache-2.0

package import Iceberg
internal import Text

extension IcebergField {
    /// Whether its mark says more than that of an earlier state of the column, so that queries need another check.
    package func isMarked(beyond earlier: IcebergField) -> Bool {
        guard let mark else { return false }
        guard let kinds = mark.kinds else { return mark != earlier.mark }
        return !kinds.isSubset(of: earlier.mark?.kinds ?? [])
    }
}
