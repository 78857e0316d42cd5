// SPDX-License-Identifier: Apache-2.0

internal import HTTPCalls
internal import PortalService
internal import PortalWeb
internal import ServiceSettings
internal import Settings
internal import Tenancy
internal import Transport

/// Shows how SQL tools connect to this portal.
struct ConnectionPages: SubjectPages {
    private static let path = PagePath("sql", "connect")
    private static let title = "Connect a tool"

    let frame: PageFrame

    var routes: [PageRoute] { [.get(Self.path, show)] }

    func additions(to page: CorePage, _ visit: Visit) async throws -> PageAdditions {
        guard case .sql(let environment) = page, service[PostgresServices.self].port.place != nil else {
            return PageAdditions()
        }
        return PageAdditions(buttons: [PageLink(Self.title, href(Self.path, in: environment), icon: .connector)])
    }

    @Sendable private func show(_ visit: Visit) async throws -> PageAnswer {
        let environment = try service.environment(visit.environment).name
        guard let place = service[PostgresServices.self].port.place else {
            return .seeOther(href(SQLPath.page, in: environment), nil)
        }
        let teams = try await service.tenants.list(of: visit.account).map(\.name)
        let team = teams.first { $0 == visit.query["team"] } ?? teams.first
        let server = NetworkAddress(host: host(of: place, visit), port: place.address.port)
        let person = ToolSettings(
            server: server, usesTLS: place.offersTLS, database: environment, user: visit.account.email)
        var dashboard = person
        dashboard.user = team ?? person.user

        var head = PageHead(heading: Self.title, tags: environmentTags(environment))
        head.intro = "SQL tools connect as to PostgreSQL. They only read, and the dialect is DuckDB’s."
        let page = href(Self.path, in: environment)
        let choices = teams.map { PageLink($0, page.with("team", $0), isCurrent: $0 == team) }
        let parts: [(any PageContent)?] = [
            connection(person), tool("psql", "It asks for your token, or reads it from PGPASSWORD.", person.psql),
            tool("Python", "psycopg reads your token from PGPASSWORD.", person.python),
            tool("JDBC", "Use PostgreSQL’s driver, with your token as the password.", person.jdbc),
            team.map { dashboardToken(of: $0, choices: choices) },
            tool("Grafana", "Provision this data source, with the token in MYELIN_TOKEN.", dashboard.grafana),
            tool("Superset", "Connect a PostgreSQL database with this URI, and replace TOKEN.", dashboard.superset),
            place.offersTLS ? try authority() : nil,
        ]
        return .page(PageView(head, at: .sql, parts))
    }

    private func host(of place: SQLPort.Place, _ visit: Visit) -> String {
        // Without TLS, the port admits only clients on its own machine.
        guard place.offersTLS else { return place.address.isLoopback ? place.address.host : "127.0.0.1" }
        return service.settings[.portalSQLHost] ?? HTTPLocation(visit.origin)?.server.host ?? place.address.host
    }

    private func connection(_ settings: ToolSettings) -> Panel {
        func value(_ text: String) -> TableView.Cell { .init(text, isCode: true, isCopyable: true) }
        let properties = Properties([
            ("Host", value(settings.server.host)), ("Port", value("\(settings.server.port)")),
            ("Database", value(settings.database)), ("User", value(settings.user)),
            ("Password", .init("A token from your account page", note: "Read-only is enough.", href: AccountPath.page)),
            ("sslmode", value(settings.sslMode)),
        ])
        let limit = Callout("This portal has no certificate, so only tools on its own machine can connect.", .warning)
        return Panel(
            "Connection", link: PageLink("Manual", .manual(file: "guides/sql-tools.html")),
            [settings.usesTLS ? nil : limit, properties])
    }

    private func tool(_ name: String, _ text: String, _ code: String) -> Panel {
        Panel(name, text: text, [CodeBlock(code)])
    }

    private func dashboardToken(of team: String, choices: [PageLink]) -> Panel {
        Panel(
            "A token for dashboards",
            text: "A dashboard logs in as a team, so that it outlives its author. An administrator of the team "
                + "creates its token, which can only query what the team may read.",
            [
                choices.count > 1 ? Links(choices) : nil,
                CodeBlock("myelin tenant token create \(team) dashboards --sql"),
            ])
    }

    private func authority() throws -> Panel {
        let file = ToolSettings.authorityFile
        guard let certificates = try service.environments[0].clientAuthorities() else {
            return Panel("Certificate", text: "Save the CA of the portal’s certificate as \(file).", [])
        }
        return Panel(
            "Certificate",
            text: "Save the cluster’s CA as \(file). If the portal has a certificate from another CA, such as a "
                + "public one, save that CA instead.",
            [CodeBlock(certificates)])
    }
}
