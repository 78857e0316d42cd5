// SPDX-License-Identifier: Apache-2.0

package import Telemetry

extension PortalStatus {
    package static let metrics: [ExportedMetric<Self>] = [
        Metric(
            "myelin_portal_ready", .gauge, help: "1 while the portal can read its rows and store changes."
        ).reading { $0.obstacle == nil ? 1 : 0 },
        Metric(
            "myelin_portal_waiting", .gauge,
            help: "Changes that the portal has accepted but not yet applied to their clusters."
        ).reading { $0.waitingCount },
        Metric(
            "myelin_portal_unattended_tables", .gauge, .one, ["environment"],
            help: "Iceberg tables that wait for a lake worker while none is live."
        ).readingSeries { status, series in
            for (environment, count) in status.unattendedTableCounts { series.add(count, environment) }
        },
        Metric(
            "myelin_portal_failing_flows", .gauge, .one, ["notice"], seriesCountMax: 10,
            help:
                "Connectors, subscriptions, derived topics and tables that have an open notice of a failure, by its type."
        ).readingSeries { status, series in
            for (notice, count) in status.failingFlowCounts { series.add(count, notice) }
        },
        Metric(
            "myelin_portal_connections", .gauge, .one, ["port"], seriesCountMax: 10,
            help: "Clients that have logged in at a port of the portal other than that of HTTP, such as `sql`."
        ).readingSeries { status, series in
            for (port, count) in status.connectionCounts { series.add(count, port) }
        },
    ]
}
