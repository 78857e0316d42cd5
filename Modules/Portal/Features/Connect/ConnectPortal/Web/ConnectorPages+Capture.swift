// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Tenancy

// From PostgreSQL and From MySQL: the short form, and the way from each table to a SQL answer.
extension ConnectorPages {
    var capturePages: [PageRoute] {
        let new = DatabaseProduct.allCases.flatMap { product -> [PageRoute] in
            [
                .get(ConnectorPath.capture(from: product, in: ":team")) { try await showCapture(product, nil, $0) },
                .post(ConnectorPath.capture(from: product, in: ":team")) { try await capture(product, nil, $0) },
            ]
        }
        let existing: [PageRoute] = [
            .get(ConnectorPath.step("database")) { visit in
                let earlier = try await connector(visit)
                return try await showCapture(earlier.product ?? .postgresql, earlier, visit)
            },
            .post(ConnectorPath.step("database")) { visit in
                let earlier = try await connector(visit)
                return try await capture(earlier.product ?? .postgresql, earlier, visit)
            },
        ]
        return new + existing
    }

    func tablesPanel(_ tables: [CapturedTable], in environment: String, csrf: String) -> Panel {
        let rows: [[TableView.Cell]] = tables.map { table in
            let details = href(LakePath.table(of: table.topic), in: environment)
            let state: TableView.Cell
            switch table.stage {
            case .awaitsTopic: return [.init(table.name), .init("no row yet")]
            case .topicOnly: state = service.lake.access == nil ? .init("–") : .init("switched off", href: details)
            case .filling: state = .init("being filled", href: details)
            case .troubled(let reason):
                state = .init("not ready", note: Words.sentence(reason), href: details, isWarning: true)
            case .ready(let name):
                let query = href(SQLPath.page, in: environment).with("query", "SELECT * FROM \(name.sqlName) LIMIT 100")
                state = .init("", button: PostButton(csrf: csrf, label: "Query", href: query, subject: name))
            }
            return [
                .init(table.name, note: table.topic, href: href(TopicPath.page(table.topic), in: environment)), state,
            ]
        }
        let waiting =
            "A topic appears with its table’s first row. If the connector runs and none comes, the table is empty or its name is spelled differently."
        return Panel(
            title: "Tables", text: tables.contains { $0.stage == .awaitsTopic } ? waiting : nil,
            table: TableView(columns: [.text("Table and topic"), .text("Current state")], rows: rows))
    }

    private func showCapture(_ product: DatabaseProduct, _ earlier: Connector?, _ visit: Visit) async throws
        -> PageAnswer
    {
        try await withWorker("From \(product.title)", visit) {
            PageView(try await captureForm(product, earlier, $0, visit), at: .connectors)
        }
    }

    private func capture(_ product: DatabaseProduct, _ earlier: Connector?, _ visit: Visit) async throws -> PageAnswer {
        let team = try await team(visit)
        let values = visit.values
        let form = try await captureForm(product, earlier, team, visit)
        if visit.isPreview { return .page(PageView(form.refilled(from: values), at: .connectors)) }
        return try await submit(form, at: .connectors) {
            if earlier == nil { try team.requireUnused(values["name"]) }
            var request = CaptureRequest(
                host: values["host"], database: values["database"], user: values["user"],
                password: values.filled("password"), tables: DatabaseSource.tables(in: values["tables"]))
            request.wholeRows = values.filled("wholeRows") != nil
            request.current = values.filled("current") != nil
            request.ca = values["ca"]
            request.unverified = values.filled("unverified") != nil
            let entry = try await service.captures.put(
                request, from: product, as: earlier?.name ?? values["name"], of: team.tenant, in: team.environment,
                by: visit.account)
            return .seeOther(href(of: entry), .sentToWorker)
        }
    }

    private func captureForm(_ product: DatabaseProduct, _ earlier: Connector?, _ team: TeamConnectors, _ visit: Visit)
        async throws -> FormView
    {
        var values = FormValues("")
        var keepsState = true
        let source = earlier.flatMap { DatabaseSource($0) }
        if let earlier, let source {
            values["host"] = "\(source.host):\(source.port)"
            values["database"] = source.database
            values["user"] = source.user
            values["tables"] = source.tables.joined(separator: ", ")
            values["ca"] = product.ca(in: earlier.config) ?? ""
            keepsState = try await !service.captures.tables(of: earlier).contains { $0.stage == .topicOnly }
        }
        // People paste a whole connection string here.
        values["host"] = visit.values.filled("host").map { ConnectorSecrets().scrubbed($0) } ?? values["host"]
        var host = FormField.name(
            "host", "Host", values, help: "As the worker reaches it, such as db.example.com:\(product.port).")
        host.mayHoldSecret = true
        let isPostgres = product == .postgresql
        var fields: [FormField] = [
            host, .name("database", "Database", values, help: ""),
            .name(
                "user", "User", values,
                help:
                    "It needs \(isPostgres ? "REPLICATION" : "SELECT on the tables"). If it lacks another permission, the portal shows the SQL that grants it."
            ),
            .secret(
                "password", "Password",
                help: earlier == nil ? "Only the worker keeps it." : "Leave it empty to keep it.",
                isOptional: earlier != nil),
            .name(
                "tables", "Tables", values,
                help: "As the database spells them, such as customers, \(isPostgres ? "sales." : "")orders."),
        ]
        if isPostgres {
            let help =
                "Sets REPLICA IDENTITY FULL, which locks each table briefly and makes the log larger. A table without a primary key always gets it, because PostgreSQL would refuse its updates and deletes."
            fields.append(.checkbox("wholeRows", "Log whole rows", isOn: source?.logsWholeRows ?? true, help: help))
            var ca = FormField.long(
                "ca", "CA certificate", values, help: "In PEM, if the server has a private CA.", isOptional: true)
            (ca.isCode, ca.rowCount) = (true, 2)
            fields.append(ca)
        }
        fields.append(
            .checkbox(
                "unverified", "Connect unverified", isOn: product.skipsVerification(in: earlier?.config ?? [:]),
                help:
                    "Accepts any certificate, and a server without TLS. Others on the network could then read the rows."
            ))
        let needs =
            isPostgres
            ? "The server needs wal_level=logical."
            : "The server needs a binary log, and blocks writes briefly at the start."
        if earlier == nil {
            fields.insert(
                .name(
                    "name", "Name of the connector", values, help: "With crm, its topics begin with \(team.tenant).crm."
                ), at: 0)
        }
        if service.lake.access != nil {
            fields.append(.checkbox("current", "Keep each table’s current state for SQL", isOn: keepsState))
        }
        return FormView(
            heading: "From \(product.title)",
            intro:
                "Each table gets a topic with its rows, and then with every change. \(needs)",
            action: href(visit.path, in: team.environment), csrf: visit.session.csrfToken,
            groups: [.init(fields: fields)],
            submit: earlier == nil ? "Check and start" : "Check and save", cancelHref: href(of: team))
    }
}
