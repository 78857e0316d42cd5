// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Tenancy

// A team's worker, which only the platform's administrators register.
extension ConnectorPages {
    var workerPages: [PageRoute] {
        [
            .get(ConnectorPath.worker(of: ":team"), showWorker),
            .post(ConnectorPath.worker(of: ":team")) { visit in
                let values = visit.values
                let registration = WorkerRegistration(
                    url: values["url"], user: values.filled("user"), password: values.filled("password"),
                    ca: values.filled("ca"), application: values.filled("application"), region: values.filled("region"),
                    bootstrapServers: values.filled("bootstrapServers"), registryUrl: values.filled("registryUrl"),
                    accept: ConnectorLoss.keys.names(in: values))
                let entry = try await service.connectors.register(
                    registration, for: visit.part("team"), in: visit.environment, by: visit.account)
                guard entry.warnings.isEmpty else {
                    return .seeOther(href(visit.path, in: entry.worker.environment), .saved)
                }
                return .seeOther(href(of: try await team(visit)), .saved)
            },
            .post(ConnectorPath.removeWorker(of: ":team")) { visit in
                try await service.connectors.unregisterWorker(
                    of: visit.part("team"), in: visit.environment, by: visit.account)
                return .seeOther(href(of: try await team(visit)), .removed)
            },
        ]
    }

    @Sendable private func showWorker(_ visit: Visit) async throws -> PageAnswer {
        let team = try await team(visit)
        let head = PageHead(heading: "Worker of \(team.tenant)", tags: environmentTags(team.environment))
        let form = visit.account.isPlatformAdmin ? workerForm(team, visit) : nil
        guard let entry = team.worker else {
            return .page(PageView(head, at: .connectors, [form, form == nil ? obstacle(of: team, visit) : nil]))
        }
        let facts = Properties([
            ("State", .init("", note: entry.cause, tags: [entry.state.tag])),
            ("Address", .init(entry.worker.url, isCode: true)), ("Region", .init(entry.worker.region ?? "none")),
            ("Registered", .init(Words.date(entry.worker.registeredAt), note: entry.worker.registeredBy)),
        ])
        let removal = ActionView(
            csrf: visit.session.csrfToken, does: "Remove the registration",
            consequence: "The portal forgets the worker, which keeps running. Delete the team’s connectors first.",
            button: "Remove worker", href: href(ConnectorPath.removeWorker(of: team.tenant), in: team.environment),
            isDanger: true)
        let warnings = entry.warnings.isEmpty ? nil : Callout(entry.warnings.joined(separator: " "), .warning)
        return .page(
            PageView(
                head, at: .connectors, [Panel("Kafka Connect", [facts, warnings, form == nil ? nil : removal]), form]))
    }

    private func workerForm(_ team: TeamConnectors, _ visit: Visit) -> FormView {
        let worker = team.worker?.worker
        func field(_ name: String, _ label: String, _ value: String?, _ help: String) -> FormField {
            FormField(
                name: name, label: label, value: value ?? "", help: help, isOptional: name != "url", isName: true,
                autocomplete: "off")
        }
        var ca = field("ca", "CA certificates", worker?.ca, "In PEM, if the REST port has a private CA.")
        ca.input = nil
        ca.isLong = true
        ca.isCode = true
        let elsewhere = "Only if the worker reaches the cluster at another address than applications do."
        let fields = [
            field("url", "REST URL", worker?.url, "For example https://connect.example.com:8083."),
            field("user", "User", worker?.user, "For HTTP Basic."),
            .secret(
                "password", "Password", help: "An empty field keeps it while address and user stay.", isOptional: true),
            ca,
            field(
                "application", "Application", worker?.application, "Only platform administrators then get its keys."
            ),
            field("region", "Region", worker?.region, "Without one, its sinks get no topic that has a residency."),
            field("bootstrapServers", "Bootstrap servers", worker?.bootstrapServers, elsewhere),
            field("registryUrl", "Schema registry", worker?.registryURL, elsewhere),
        ]
        return FormView(
            heading: "Registration", action: href(visit.path, in: team.environment), csrf: visit.session.csrfToken,
            groups: [.init(fields: fields + (worker == nil ? [] : [ConnectorLoss.keys.checkbox]))], submit: "Save",
            cancelHref: href(of: team), isPart: true)
    }
}
