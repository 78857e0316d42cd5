// SPDX-License-Identifier: Apache-2.0

import Composition
import ControllerNode
import Primitives

/// A controller's Prometheus metrics, which docs/operations/alerts.md lists.
struct ControllerMetrics {
    let status: ControllerStatus
    let isReady: Bool
    let diskMechanism: String

    /// In the Prometheus text format 0.0.4.
    var text: String {
        let counters = status.counters
        return [
            gauge("active", status.isActive ? 1 : 0, "1 while this controller decides for the cluster."),
            gauge("ready", isReady ? 1 : 0, "1 while it knows the active one and has what that one committed."),
            gauge(
                "leader_id", status.leader.map { Int64($0.rawValue) } ?? -1, "Id of the active one; -1: none is known."),
            gauge("term", status.term.rawValue, "Term of the quorum, which an election raises."),
            gauge("next_offset", status.nextOffset.rawValue, "Offset that the next metadata record gets."),
            gauge("voters", Int64(status.voterCount), "Controllers that have a vote, running or not."),
            cluster("voter_lag_records", "Metadata records that a voter has not made durable.") { cluster in
                cluster.voters.map { ("{voter=\"\($0.id)\"}", "\($0.lagRecordCount)") }
            },
            cluster("voter_silence_seconds", "Time since a voter last answered the active one.") { cluster in
                cluster.voters.map { ("{voter=\"\($0.id)\"}", "\(Double($0.silentMilliseconds) / 1_000)") }
            },
            cluster("brokers", "Registered brokers, by state: active, or fenced and out of service.") { cluster in
                [
                    ("{state=\"active\"}", "\(cluster.unfencedBrokerCount)"),
                    ("{state=\"fenced\"}", "\(cluster.fencedBrokerCount)"),
                ]
            },
            cluster("partitions_offline", "Partitions of the cluster that nobody leads.") { cluster in
                [("", "\(cluster.offlinePartitionCount)")]
            },
            counter("commands", counters.commandCount, "Commands decided."),
            counter("refused_commands", counters.refusedCommandCount, "Commands refused."),
            counter("records", counters.recordCount, "Metadata records replayed."),
            counter("snapshots", counters.snapshotCount, "Snapshots written."),
            counter("snapshot_faults", counters.snapshotFaultCount, "Snapshots that could not be written."),
            counter("fenced_brokers", counters.fencedBrokerCount, "Brokers whose sessions ended."),
            NodeText.processMetrics(diskMechanism: diskMechanism),
        ].joined()
    }

    private func gauge(_ name: String, _ value: Int64, _ help: String) -> String {
        NodeText.metric("myelin_controller_\(name)", "gauge", help, [("", "\(value)")])
    }

    private func counter(_ name: String, _ value: Int, _ help: String) -> String {
        NodeText.metric("myelin_controller_\(name)_total", "counter", help, [("", "\(value)")])
    }

    /// A gauge that only the active controller reports, so that the sum over all controllers is the cluster's value.
    private func cluster(_ name: String, _ help: String, _ series: (ClusterStatus) -> [NodeText.Series]) -> String {
        NodeText.metric("myelin_controller_\(name)", "gauge", help, status.cluster.map(series) ?? [])
    }
}
