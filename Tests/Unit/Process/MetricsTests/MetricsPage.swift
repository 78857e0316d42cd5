// SPDX-License-Identifier: Apache-2.0

import Telemetry

/// The catalogue as `docs/reference/generated/metrics.md`.
enum MetricsPage {
    /// One table per kind of node, with a row per metric in the order of the catalogue.
    static var markdown: String {
        """
        # Metrics

        <!-- Generated from the tables of metrics by 'RECORD=1 make unit MODULE=Metrics'. Do not edit. -->

        `GET /metrics` on the admin port returns the Prometheus text format 0.0.4. Times are in seconds, and sizes in bytes.

        A metric has at most as many series as its row says. Further values are added up in one series whose labels are
        all `other`, except that an age reports the greatest. `myelin_metric_series_folded` shows when that happens.

        All histograms have these upper bounds, in seconds:
        \(boundsText).

        ## Every node

        \(table(of: MetricCatalogue.process))

        ## Brokers

        \(table(of: MetricCatalogue.broker))

        ## Controllers

        Only the active controller reports the metrics with labels and `myelin_controller_partitions_offline`, so the sum
        over all controllers is the cluster's value.

        \(table(of: MetricCatalogue.controller))

        ## Portals

        Tenants' costs and budgets go only to [trusted callers](../security.md).

        \(table(of: MetricCatalogue.portal))

        ## Lake workers

        Each table is reported by the [worker](../../guides/lake-workers.md) or standalone node that keeps it.

        \(table(of: MetricCatalogue.lake))
        \(lag)
        """
    }

    private static func table(of metrics: [Metric]) -> String {
        let rows = metrics.map { metric in
            let labels = metric.labels.map { "`\($0)`" }.joined(separator: ", ")
            let seriesCountMax = metric.labels.isEmpty ? 1 : metric.seriesCountMax
            let type = PrometheusText.typeName(metric.kind)
            return "| `\(metric.name)` | \(type) | \(labels) | \(seriesCountMax) | \(metric.help) |"
        }
        let head = ["| metric | type | labels | series at most | what it tells |", "|---|---|---|---|---|"]
        return (head + rows).joined(separator: "\n")
    }

    private static let lag = """

        ## Lag

        The metrics, `myelin group lag` and `myelin doctor` count alike. What a group has still to read in a partition begins
        with the **first unread record**: the first one at or after its committed offset, or after the log's start where that
        offset is removed. Transaction markers, records of aborted transactions and offsets that compaction has emptied are
        passed over.

        - **In records**: the offsets from the first unread record to the high watermark; 0 without one. Markers and emptied
          offsets between records count, so the true number may be smaller.
        - **In time**: the age of the first unread record by its timestamp; 0 without one, missing where it is not known.

        A group reads every partition of the topics that it has committed offsets for or that its members are assigned. Where it
        has committed nothing its lag is unknown, since `auto.offset.reset` of its consumers decides where it begins: these
        records are in `myelin_group_uncommitted_records`, and the total of `myelin group lag` names them apart.

        A broker exports the lag of its most active groups first, [up to a limit](../consumer-groups.md).

        """

    private static var boundsText: String {
        Metric.histogramBounds.map { String(Double($0) / 1e9) }.joined(separator: ", ")
    }
}
