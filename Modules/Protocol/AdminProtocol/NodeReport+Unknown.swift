// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import WireProtocol

extension Admin.NodeReport {
    /// The names of the doctor's checks that read the reports. The client runs them.
    package static let (buildsCheck, certificatesCheck) = ("builds", "certificates")
    package static let processesCheck = "processes"
    /// Brokers run this one for themselves, because it is part of their health and names their largest topics.
    package static let diskCheck = "disk-space"
    package static let zonesCheck = "zones"
    package static let lakeCheck = "lake-store"
    package static let sandboxCheck = "sql-sandbox"
    /// Those that need `health`.
    package static let healthCheckNames = [processesCheck, diskCheck, zonesCheck, lakeCheck, sandboxCheck]
    package static let checkNames = [buildsCheck, certificatesCheck] + healthCheckNames

    /// Stands for a node that gave no report.
    package init(missing role: NodeRole, _ id: NodeID, because error: RPCError) {
        self.init()
        (self.role, nodeID, self.error) = (role, id, error)
    }

    /// `broker 2`, `portal p1.example.org:8080`. The plural stands for nodes that nobody could list.
    package var name: String {
        guard role == .portal else { return nodeID == .none ? "\(role)s" : "\(role) \(nodeID)" }
        guard !host.isEmpty else { return "portals" }
        let kind = isLakeWorker ? "lake-worker" : "portal"
        return port == 0 ? "\(kind) \(host)" : "\(kind) \(host.contains(":") ? "[\(host)]" : host):\(port)"
    }
}

extension Hello {
    /// The hello of a portal. A broker of 0.6.0 expects reports only from a portal that names its software.
    package static var portal: Hello {
        var hello = Hello.node(.none, role: .portal, clusterID: "", wants: .broker)
        hello.software = "myelin-portal"
        return hello
    }
}
