// SPDX-License-Identifier: Apache-2.0

import AdminFrontEnd
import ControllerNode
import LakeWorker
import NodeRuntime
import Portal
import PortalService
import Telemetry

/// The metrics of all kinds of node.
enum MetricCatalogue {
    static let process = ProcessMetrics.all.map(\.metric)
    static let broker = BrokerMetrics.all.filter { metric in !process.contains { $0.name == metric.name } }
    static let controller = ControllerMetrics.all.map(\.metric)
    static let portal = PortalStatus.metrics.map(\.metric) + CostMetrics.all.map(\.metric)
    static let lake = LakeMetrics.all.map(\.metric)
    static let all = process + broker + controller + portal + lake
}
