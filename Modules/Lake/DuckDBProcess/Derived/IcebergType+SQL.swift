// SPDX-License-Identifier: Apache-2.0
package import Iceberg

extension IcebergType {
    /// As a query writes it in a cast.
    package var sqlName: String { SQL.type(self).uppercased() }
}
