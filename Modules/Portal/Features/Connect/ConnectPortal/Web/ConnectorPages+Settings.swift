// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Tenancy

// The choice of a plug-in, and the form with all its settings.
extension ConnectorPages {
    var settingsPages: [PageRoute] {
        [
            .get(ConnectorPath.new(in: ":team")) { try await showSettings(nil, $0) },
            .post(ConnectorPath.new(in: ":team")) { try await save(nil, $0) },
            .get(ConnectorPath.step("settings")) { try await showSettings(connector($0), $0) },
            .post(ConnectorPath.step("settings")) { try await save(connector($0), $0) },
        ]
    }

    private func showSettings(_ earlier: Connector?, _ visit: Visit) async throws -> PageAnswer {
        try await withWorker(earlier == nil ? "Create connector" : "Settings", visit) { team in
            if earlier == nil, visit.values.filled("plugin") == nil { return try await plugins(of: team, visit) }
            return PageView(try await settingsForm(earlier, earlier?.config ?? [:], team, visit), at: .connectors)
        }
    }

    private func plugins(of team: TeamConnectors, _ visit: Visit) async throws -> PageView {
        let plugins = try await service.connectors.plugins(of: team.tenant, in: team.environment, for: visit.account)
        func panel(_ title: String, _ direction: Connector.Direction) -> Panel {
            let rows: [[TableView.Cell]] = plugins.filter { $0.type == direction }.map {
                let form = href(visit.path, in: team.environment).with("plugin", $0.className)
                return [
                    .init(PluginForm.title(of: $0.className), note: $0.className, href: form), .init($0.version ?? ""),
                ]
            }
            return Panel(
                title: title, text: rows.isEmpty ? "The worker has none." : nil,
                table: TableView(["Plug-in", "Version"], rows: rows))
        }
        let head = PageHead(
            heading: "Create connector", intro: "Choose one of the worker’s plug-ins. Its operator can install others.")
        return PageView(
            head, at: .connectors, [panel("Sinks: out of topics", .sink), panel("Sources: into topics", .source)])
    }

    private func save(_ earlier: Connector?, _ visit: Visit) async throws -> PageAnswer {
        let team = try await team(visit)
        let values = visit.values
        let name = earlier?.name ?? values["name"]
        var (config, badLine) = PluginForm.config(in: values)
        config[ConnectorPolicy.classSetting] = earlier?.className ?? values["plugin"]
        if visit.isPreview {
            return .page(
                PageView(try await settingsForm(earlier, config, team, visit).refilled(from: values), at: .connectors))
        }
        let request = ConnectorRequest(
            config: config, format: ConnectorFormat(rawValue: values["format"]),
            keyFormat: ConnectorFormat(rawValue: values["keyFormat"]),
            masked: values.filled("unmasked") == nil ? nil : false, purpose: values.filled("purpose"),
            accept: values[ConnectorLoss.field].split(whereSeparator: ", ".contains).map(String.init))
        do {
            if earlier == nil { try team.requireUnused(name) }
            if let badLine {
                throw TenancyRefusal.invalid(
                    field: "more", "line \(badLine) was not like name=value: type it again", validValue: "")
            }
            let entry = try await service.connectors.put(
                request, as: name, of: team.tenant, in: team.environment, by: visit.account)
            return .seeOther(href(of: entry), .sentToWorker)
        } catch let refusal as TenancyRefusal {
            RequestTrail.note { $0.refusal = refusal }
            // The refusal has only the first error. It is shown alone if the validation is refused as well.
            let checked = try? await service.connectors.validate(
                request, as: name, of: team.tenant, in: team.environment, by: visit.account)
            let fields = checked?.fields.filter { $0.name != ConnectorLoss.field }
            var form = try await settingsForm(earlier, config, checked: fields ?? [], team, visit)
            if case .invalid(let setting, let reason, _) = refusal, !form.has(setting) {
                form.problem = "'\(setting)' \(reason)"
            } else {
                form.note(refusal)
            }
            form.problem = Words.sentence(form.problem ?? "A field below is wrong") + " Type any new secrets again."
            return .page(PageView(form, at: .connectors))
        }
    }

    private func settingsForm(
        _ earlier: Connector?, _ config: [String: String], checked: [ConnectorField] = [], _ team: TeamConnectors,
        _ visit: Visit
    ) async throws -> FormView {
        // Without settings, the plug-in has no database to wait for.
        let blank = try await service.connectors.validate(
            ConnectorRequest(config: [ConnectorPolicy.classSetting: earlier?.className ?? visit.values["plugin"]]),
            as: "new-connector", of: team.tenant, in: team.environment, by: visit.account)
        let plugin = PluginForm(blank, checked: checked, config: config, keptSecrets: earlier?.secretNames ?? [])
        let name = FormField.name(
            "name", "Name of the connector", visit.values, help: "It gets an application of this name.")
        var groups = [FormView.Group(fields: (earlier == nil ? [name] : []) + plugin.mainFields)]
        if blank.plugin.type == .sink {
            groups.append(
                .init(
                    title: "Topics of other teams",
                    explanation: "The sink asks their owners for access, and starts when it has it.",
                    fields: [
                        .text("purpose", "Purpose", visit.values),
                        .checkbox("unmasked", "Ask for the masked fields too", isOn: false),
                    ]))
        }
        let automatic = blank.plugin.type == .sink ? "as the topics have it" : "as the topic has it, or Avro"
        let formats =
            (earlier == nil ? [("", automatic)] : []) + ConnectorFormat.allCases.map { ($0.rawValue, $0.rawValue) }
        var more = FormField.long(
            "more", "Additional settings", FormValues(""),
            help: "One name=value on each line. An empty value removes a setting.", isOptional: true)
        more.isCode = true
        more.mayHoldSecret = true
        let losses = FormField(
            name: ConnectorLoss.field, label: "Accepted losses", help: "Only if a refusal or a warning has named one.",
            isOptional: true, autocomplete: "off")
        groups.append(
            .init(fields: [
                .choice("format", "Format of the values", earlier?.format.rawValue ?? "", formats),
                .choice("keyFormat", "Format of the keys", earlier?.keyFormat.rawValue ?? "", formats), more, losses,
            ]))
        return FormView(
            heading: earlier.map { "Settings of \($0.name)" } ?? "New \(PluginForm.title(of: blank.plugin.className))",
            intro:
                "The portal sets the connector’s key, converters and dead letters. Only the worker keeps its secrets.",
            action: href(visit.path, in: team.environment).with(
                "plugin", earlier == nil ? blank.plugin.className : nil),
            csrf: visit.session.csrfToken, groups: groups + plugin.foldedGroups,
            submit: earlier == nil ? "Check and start" : "Check and save", cancelHref: href(of: team))
    }
}
