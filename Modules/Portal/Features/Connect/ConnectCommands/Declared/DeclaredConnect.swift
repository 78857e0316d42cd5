// SPDX-License-Identifier: Apache-2.0

package import CommandLineTool
import ConnectModel
import PortalAPI

/// The Kafka Connect workers and connectors that files declare.
package struct DeclaredConnect: DeclaredFeature {
    package static let sections = ["workers", "connectors"]
    package static let stage = DeclaredStage.afterAccess

    private(set) var workers: [Worker] = []
    private var connectors: [Connector] = []

    package init() {}

    package mutating func read(_ file: FileSections, noting failures: inout Failures) {
        workers += file.items("workers", noting: &failures, Worker.init)
        connectors += file.items("connectors", noting: &failures, Connector.init)
    }

    package var items: [DeclaredItem] {
        workers.map {
            DeclaredItem(
                subject: "worker of \($0.tenant)", name: "the worker of '\($0.tenant)'", tenant: $0.tenant,
                place: $0.place)
        }
            + connectors.map {
                DeclaredItem(
                    subject: "connector \($0.name)", name: "connector '\($0.name)'", tenant: $0.name.tenant,
                    place: $0.place)
            }
    }

    package static func known(of tenant: String, in environment: String, at portal: PortalSession) async throws
        -> KnownConnect
    {
        let query: KeyValuePairs<String, String?> = ["environment": environment]
        let worker = try await portal.find(PortalCall(ConnectorEndpoints.worker, tenant, query: query))
        let connectors = worker == nil ? [] : try await portal.list(ConnectorEndpoints.connectors, tenant, query: query)
        return KnownConnect(worker: worker, connectors: connectors.filter(\.isManaged))
    }

    package func changes(in comparison: Comparison, noting failures: inout Failures) -> [Change] {
        let connect = ConnectComparison(declared: self, core: comparison)
        return failures.each(of: workers, connect.change(of:)) + failures.each(of: connectors, connect.change(of:))
    }

    /// A connector needs its database and a running worker, which in turn needs a node that is ready.
    package mutating func skipAtStart() -> [String] {
        let skipped = connectors.map(\.name)
        connectors = []
        workers.removeAll { worker in skipped.contains { $0.tenant == worker.tenant } }
        return skipped.map { "\($0)" }
    }
}
