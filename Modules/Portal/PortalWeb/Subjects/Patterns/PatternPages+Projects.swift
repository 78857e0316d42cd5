// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Text

// The use of a pattern, in three steps: the form, the plan, and the key with the download.
extension PatternPages {
    var projectPages: [PageRoute] {
        [
            .get(PatternPath.use(":pattern")) { visit in
                let form = try await projectForm(visit)
                guard form.groups.isEmpty else { return .page(PageView(form, at: .patterns)) }
                let advice = EmptyState(
                    .team, "A project belongs to a team", text: "You are not a developer of any team yet.",
                    action: PageLink("Create or join a team", TenantPath.list))
                return .page(PageView(PageHead(heading: form.heading), at: .patterns, [advice]))
            },
            .post(PatternPath.use(":pattern")) { visit in
                try await submit(projectForm(visit), at: .patterns) {
                    var from: [String: String] = [:]
                    for role in try await service.patterns.pattern(visit.part("pattern")).pattern.roles {
                        from[role.name] = visit.values.filled(role.field)
                    }
                    let asked = NewProject(
                        name: visit.values["name"], environment: visit.environment, from: from,
                        purpose: visit.values["purpose"], masked: visit.values.filled("unmasked") == nil ? nil : false)
                    let plan = try await service.patterns.plan(
                        asked, of: visit.values["team"], from: visit.part("pattern"), by: visit.account)
                    guard visit.values.filled("planned") != nil, !visit.isPreview else { return planPage(plan, visit) }
                    return try await resultPage(plan, service.patterns.create(plan, by: visit.account))
                }
            },
        ]
    }

    /// It has no fields for an account that is not a developer of any team.
    private func projectForm(_ visit: Visit) async throws -> FormView {
        let pattern = try await service.patterns.pattern(visit.part("pattern")).pattern
        let teams = try await service.home.overview(for: visit.account).memberships.filter { $0.role >= .developer }
        var fields: [FormField] = [
            .choice("team", "Team", visit.values["team"], teams.map { ($0.tenant, $0.tenant) }),
            .name(
                "name", "Name of the project", visit.values,
                help: "For example orders. Its topics and its application are named after it."),
        ]
        if service.environments.count > 1 {
            let names = service.environments.map { ($0.name, $0.name) }
            fields.append(.choice("environment", "Cluster", visit.environment ?? names[0].0, names))
        }
        return FormView(
            heading: "Use “\(pattern.title)”", intro: "You see the plan before anything is created.",
            action: PatternPath.use(pattern.name), csrf: visit.session.csrfToken,
            groups: teams.isEmpty && visit.values.filled("team") == nil
                ? [] : [.init(fields: fields)] + sourceGroups(of: pattern, visit),
            submit: "Show the plan", cancelHref: PatternPath.page(pattern.name))
    }

    private func sourceGroups(of pattern: Pattern, _ visit: Visit) -> [FormView.Group] {
        guard !pattern.roles.isEmpty else { return [] }
        var fields: [FormField] = pattern.roles.map { role in
            .name(
                role.field, "Topic or product for the \(role.name)", visit.values,
                help: "The project \(role.access.rawValue)s it. For example shop.orders.", isOptional: true)
        }
        fields.append(
            .text(
                "purpose", "Purpose", visit.values,
                help: "Needed for another team’s topic. That team decides on the access."))
        if pattern.roles.contains(where: { $0.access == .read }) {
            fields.append(
                .checkbox("unmasked", "Ask for the masked fields too", isOn: visit.values.filled("unmasked") != nil))
        }
        let explanation = "Leave this empty to try the pattern with made-up records in new topics."
        return [.init(title: "Start from existing data", explanation: explanation, fields: fields)]
    }

    private func planPage(_ plan: ProjectPlan, _ visit: Visit) -> PageAnswer {
        let (project, address) = (plan.project, PatternPath.use(plan.project.pattern.name))
        var chosen = [("team", project.tenant), ("name", project.name), ("environment", project.environment)]
        for name in project.pattern.roles.map(\.field) + ["purpose", "unmasked"] {
            if let value = visit.values.filled(name) { chosen.append((name, value)) }
        }
        let form = LineForm(
            csrf: visit.session.csrfToken, href: address,
            // Each plan has its own value, so that a later plan with the same names does not count as a double click.
            fields: (chosen + [("planned", Secret.random(count: 12))]).map(FormField.hidden),
            button: plan.steps.contains(where: \.isNew) ? "Create it and show the key" : "Go to the download")
        let head = PageHead(
            heading: "The plan for \(project.fullName)", tags: environmentTags(project.environment),
            buttons: [PageLink("Change the choices", chosen.reduce(address) { $0.with($1.0, $1.1) })],
            intro: "It keeps to the cluster’s policies and to your team’s quota. Nothing has been created yet.")
        return .page(
            PageView(head, at: .patterns, [Panel(project.pattern.title, [stepsTable(of: plan), form])]))
    }

    private func resultPage(_ plan: ProjectPlan, _ outcome: ProjectOutcome) async throws -> PageAnswer {
        let (project, keys) = (plan.project, outcome.keys)
        let head = PageHead(
            heading: "\(project.fullName) \(outcome.waiting.isEmpty ? "is ready" : "waits for access")",
            tags: environmentTags(project.environment),
            mainAction: PageLink("Download the project", PatternPath.archive(of: project)),
            intro: "The download has the cluster’s addresses and no secret, so it can go into your repository.")
        var parts: [(any PageContent)?] = keys.map {
            SecretView(lead: "The key of \($0.application.user)", secret: $0.clientConfig["sasl.password"] ?? "")
        }
        if keys.isEmpty { parts = [Callout("Its key stays as it is. If it is lost, give the application a new one.")] }
        for request in outcome.waiting {
            parts.append(
                Callout(
                    "Its programs can run once your request for \(request.access?.target ?? "") is approved.", .warning,
                    link: PageLink("See the request", RequestPath.page(request.id))))
        }
        let files = try await service.patterns.pattern(project.pattern.name).files
        let readme = project.texts(of: files)[PatternFiles.readme] ?? ""
        let run = Panel("Unpack it, and follow its README", [Prose(readme, below: 2)])
        parts.append(Stack([run, Panel("Resources", [partsTable(of: project)])], as: .two))
        return .page(PageView(head, at: .patterns, parts))
    }

    private func stepsTable(of plan: ProjectPlan) -> TableView? {
        let rows: [[TableView.Cell]] = plan.steps.map { step in
            let changes = step.changes.isEmpty ? step.note : step.changes.joined(separator: "; ")
            let purpose = TableView.Cell(
                step.isNew ? plan.purpose(of: step) : "Exists, and stays as it is", note: changes)
            return [.init(step.name, isCode: true), .init(step.kind.rawValue), purpose]
        }
        return TableView(columns: [.text("Name"), .text("Kind"), .text("What for")], rows: rows)
    }

    private func partsTable(of project: Project) -> TableView? {
        let topics: [[TableView.Cell]] = project.topics.map {
            [
                .init($0.name, href: href(TopicPath.page($0.name), in: project.environment), isCode: true),
                .init("topic"),
            ]
        }
        let applications: [[TableView.Cell]] = project.pattern.applications.map { project.resource($0.name) }.map {
            [
                .init($0, href: href(ApplicationPath.page($0), in: project.environment), isCode: true),
                .init("application"),
            ]
        }
        return TableView(["Name", "Kind"], rows: topics + applications)
    }
}

extension ProjectPlan {
    fileprivate func purpose(of step: ProjectStep) -> String {
        switch step.kind {
        case .topic:
            guard let topic = topics.first(where: { $0.name == step.name }) else { return "" }
            let size = topic.partitionCount == 0 ? "" : Wording.count(topic.partitionCount, "partition")
            return [topic.description, size].filter { !$0.isEmpty }.joined(separator: " · ")
        case .schema: return "Says which fields the records have"
        case .application: return "The project logs in under this name"
        case .key: return "Its password, which you see once"
        case .access: return "A request for access"
        }
    }
}
