// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalService
internal import PortalWeb
internal import Tenancy

enum ConnectorPath {
    static let teams = PagePath("connectors")
    static func list(of team: String) -> PagePath { PagePath("teams", team, "connectors") }
    static func new(in team: String) -> PagePath { PagePath("teams", team, "new-connector") }
    static func capture(from product: DatabaseProduct, in team: String) -> PagePath {
        PagePath("teams", team, "from-\(product.rawValue)")
    }
    static func worker(of team: String) -> PagePath { PagePath("teams", team, "worker") }
    static func removeWorker(of team: String) -> PagePath { PagePath("teams", team, "worker", "remove") }
    static func page(_ name: String, of team: String) -> PagePath { PagePath("teams", team, "connectors", name) }

    /// A page or form below a connector's page. Without a connector, it is the address of the route.
    static func step(_ step: String, of name: String = ":connector", in team: String = ":team") -> PagePath {
        PagePath("teams", team, "connectors", name, step)
    }
}

extension PageView.Place {
    static let connectors = Self(
        "Connectors", ConnectorPath.teams,
        foundAs: "Connectors (Kafka Connect: CDC, sources, sinks)",
        "Capture PostgreSQL’s tables with Debezium, or deliver topics to a database.")
}

extension PageNotice {
    static let sentToWorker = Self(
        "sentToWorker", "The worker has accepted it. The state below follows within seconds.")
}
