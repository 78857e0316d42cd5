// SPDX-License-Identifier: Apache-2.0

/// A period for which the portal keeps a cluster's figures.
package enum HistoryPeriod: String, Choice {
    case hour = "1h"
    case day = "24h"
    case week = "7d"
    case month = "30d"

    package var milliseconds: Int64 {
        switch self {
        case .hour: 3_600_000
        case .day: 86_400_000
        case .week: 7 * 86_400_000
        case .month: 30 * 86_400_000
        }
    }
}

/// The figures of a cluster now and over a period.
package struct ClusterFigures: APIBody {
    package var latest: ClusterSample
    /// Ascending, one for each step of the period, with the means of that step.
    package var samples: [ClusterSample]

    package init(latest: ClusterSample, samples: [ClusterSample]) {
        self.latest = latest
        self.samples = samples
    }

    package static let example = ClusterFigures(latest: .example, samples: [.example])
}

/// A figure is absent if it was not measured.
package struct ClusterSample: APIBody {
    package var time: Moment
    /// Record batches from producers and to consumers, internal topics included and replication not.
    package var bytesInPerSecond, bytesOutPerSecond: Double?
    /// Also absent if there was no Produce request.
    package var produceP50Milliseconds, produceP99Milliseconds: Double?
    package var partitionCount, inSyncPartitionCount: Double?
    /// With all replicas.
    package var storedBytes: Double?
    /// The disk usage of the fullest broker.
    package var diskUsedPercent: Double?
    /// The longest lag of a consumer group that is not abandoned.
    package var worstLagMilliseconds: Double?

    package init(time: Moment) { self.time = time }

    package static let example = {
        var sample = ClusterSample(time: .example)
        sample.bytesInPerSecond = 720_000
        sample.bytesOutPerSecond = 1_900_000
        sample.produceP50Milliseconds = 3.2
        sample.produceP99Milliseconds = 12.5
        sample.partitionCount = 240
        sample.inSyncPartitionCount = 240
        sample.storedBytes = 1e9
        sample.diskUsedPercent = 52
        sample.worstLagMilliseconds = 1_500
        return sample
    }()
}
