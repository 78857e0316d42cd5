// SPDX-License-Identifier: Apache-2.0

import Foundation
package import NodeRuntime
import Primitives
package import Telemetry

extension ProcessMetrics {
    /// What a controller, a portal and a lake worker export besides their own metrics.
    package static func families(diskMechanism: String = "none", dataDirectory: String) -> [MetricFamily] {
        let process = ProcessMetrics(
            version: Version.build, commit: Version.commit, diskMechanism: diskMechanism,
            at: Timestamp(Int64(Date.now.timeIntervalSince1970 * 1_000)))
        return all.families(of: process) + [freeSpace].families(of: dataDirectory)
    }
}
