// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
internal import Primitives
public import WireProtocol

extension AdminClient {
    /// The report of every broker, controller and portal. A node that gives none is listed with an `error`.
    public func nodeReports() async throws(RPCError) -> [Admin.NodeReport] {
        try await nodeList().nodes
    }

    /// The same, with the lake workers.
    package func nodeList(includingHealth: Bool = false) async throws(RPCError) -> Admin.NodeListResponse {
        try await call(Admin.nodeList, .with { $0.includesHealth = includingHealth })
    }
}

extension Admin.NodeListResponse {
    package var processes: [Admin.NodeReport] { nodes + lakeWorkers }
}

extension Admin.ClusterInfoResponse {
    /// The controllers that are processes of their own, unlike that of a standalone node.
    package var separateControllers: [Admin.ControllerInfo] {
        let ofBrokers = brokers.flatMap(\.endpoints).filter { $0.listenerName == "RPC" }
        return controllers.filter { controller in
            !controller.endpoints.contains { own in ofBrokers.contains { ($0.host, $0.port) == (own.host, own.port) } }
        }
    }
}
