// SPDX-License-Identifier: Apache-2.0

internal import ServiceSettings
package import Settings

extension BrokerSettings {
    /// The SQL port if the operator has named one.
    package var chosenSQLPort: Int? {
        let isGiven = allSources(of: BrokerSetting.portalSQLPort.name).contains { $0.origin != .builtIn }
        return isGiven && self[.portalSQLPort] > 0 ? self[.portalSQLPort] : nil
    }
}
