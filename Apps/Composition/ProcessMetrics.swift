// SPDX-License-Identifier: Apache-2.0

package import Telemetry

extension MetricSet {
    /// The values of `MetricCatalogue.process`, for a controller or a portal.
    package static func ofProcess(diskMechanism: String) -> MetricSet {
        var set = MetricSet()
        ProcessNumbers.read(into: &set)
        // As in brokers, the commit is not known.
        set.add(1, to: MetricCatalogue.buildInfo, Version.number, "unknown", diskMechanism)
        return set
    }
}
