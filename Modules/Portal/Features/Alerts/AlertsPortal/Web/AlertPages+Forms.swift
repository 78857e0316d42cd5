// SPDX-License-Identifier: Apache-2.0

internal import AlertsModel
internal import PortalService
internal import PortalWeb
internal import Tenancy

// The forms that create, change and delete a rule.
extension AlertPages {
    var forms: [PageRoute] {
        [
            .get(AlertPath.new) { .page(PageView(try await newForm($0), at: .alerts)) },
            .post(AlertPath.new) { visit in
                try await submit(newForm(visit), at: .alerts) {
                    let address = try service.alerts.address(
                        visit.values["name"].lowercased(), of: visit.values["team"].lowercased(), in: visit.environment)
                    return .seeOther(
                        href(of: try await service.alerts.create(address, terms(visit), by: visit.account)), .saved)
                }
            },
            .post(AlertPath.page(":alert", of: ":team")) { visit in
                let view = try await service.alerts.show(address(visit), for: visit.account)
                return try await submit(editForm(of: view, visit).refilled(from: visit.values), at: .alerts) {
                    .seeOther(
                        href(of: try await service.alerts.edit(address(visit), terms(visit), by: visit.account)), .saved
                    )
                }
            },
            .post(AlertPath.delete(":alert", of: ":team")) { visit in
                try await service.alerts.delete(address(visit), by: visit.account)
                return .seeOther(AlertPath.list.with("environment", visit.environment), .deleted)
            },
        ]
    }

    func editForm(of view: AlertView, _ visit: Visit) async throws -> FormView {
        let terms = AlertEdit(
            measure: view.measure, target: view.target, threshold: view.threshold, duration: view.duration,
            webhook: view.webhook)
        return FormView(
            heading: "Change the rule", action: href(of: view), csrf: visit.session.csrfToken,
            groups: [FormView.Group(fields: try await fields(terms, teams: [view.tenant], visit))], submit: "Save",
            isPart: true)
    }

    private func newForm(_ visit: Visit) async throws -> FormView {
        let values = visit.values
        let own = try await service.home.overview(for: visit.account).memberships.filter { $0.role >= .developer }
            .map(\.tenant)
        let measure = AlertMeasure(rawValue: values["measure"])
        // Another page has named the measure and the target.
        let word = values["target"].split(separator: ".").last?.lowercased().filter {
            $0.isLetter || $0.isNumber || $0 == "-"
        }
        let name = measure.flatMap { measure in word.map { "\($0.prefix(40))-\(measure.rawValue)" } }
        var head: [FormField] = [
            own.isEmpty
                ? .name("team", "Team", values, help: "You need the role developer in it.")
                : .choice("team", "Team", values["team"], own.map { ($0, $0) }),
            FormField(
                name: "name", label: "Name of the rule", value: values.filled("name") ?? name ?? "",
                help: "For example billing-lag.", isName: true, autocomplete: "off"),
        ]
        if service.environments.count > 1 {
            let names = service.environments.map { ($0.name, $0.name) }
            head.append(.choice("environment", "Cluster", visit.environment ?? names[0].0, names))
        }
        let terms = AlertEdit(
            measure: measure, target: values["target"], threshold: values["threshold"], duration: values["duration"],
            webhook: values["webhook"])
        let rest = try await fields(terms, teams: values.filled("team").map { [$0] } ?? own, visit)
        return FormView(
            heading: "Create alert", intro: Self.intro, action: AlertPath.new, csrf: visit.session.csrfToken,
            groups: [FormView.Group(fields: head + rest)], submit: "Create alert", cancelHref: AlertPath.list)
    }

    private func fields(_ terms: AlertEdit, teams: [String], _ visit: Visit) async throws -> [FormField] {
        var webhooks: Set<String> = []
        for team in teams {
            // The decision refuses a team that the account is not in.
            let found = try? await service.webhooks.list(of: team, for: visit.account, as: .viewer)
            webhooks.formUnion(found?.webhooks.map(\.name) ?? [])
        }
        let measures = AlertMeasure.allCases
        let usual = measures.map { "\($0.usualThreshold) for \($0.label.lowercased())" }.joined(separator: ", ")
        return [
            .choice("measure", "Measure", terms.measure?.rawValue ?? "", measures.map { ($0.rawValue, $0.label) }),
            FormField(
                name: "target", label: "What it watches", value: terms.target ?? "",
                help: "The consumer group, the topic, the application, or the topic with the dead letters.",
                isName: true, autocomplete: "off"),
            FormField(
                name: "threshold", label: "Threshold", value: terms.threshold ?? "",
                help: "The rule fires above it. By default it is \(usual).", isOptional: true, isName: true),
            FormField(
                name: "duration", label: "Duration", value: terms.duration ?? "",
                help: "For how long the measure has to stay above it, such as 5m. By default the rule fires at once.",
                isOptional: true, isName: true),
            .choice(
                "webhook", "Destination", terms.webhook ?? "",
                help: "The alert is on the team’s Home page in any case.",
                [("", "The team’s people")] + webhooks.sorted().map { ($0, "Only the webhook \($0)") }),
        ]
    }

    /// A form sends all terms, so an empty field stands for the default.
    private func terms(_ visit: Visit) throws -> AlertEdit {
        let values = visit.values
        guard let measure = AlertMeasure(rawValue: values["measure"]) else {
            throw TenancyRefusal.invalid(field: "measure", "is not one of the measures", validValue: "")
        }
        return AlertEdit(
            measure: measure, target: values["target"], threshold: values.filled("threshold") ?? measure.usualThreshold,
            duration: values.filled("duration") ?? "0s", webhook: values["webhook"])
    }
}
