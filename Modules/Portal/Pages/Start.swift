// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Tenancy

// From nothing to the first event: a team, a topic and a program's key, in one form.
extension PortalPages {
    func addStart(to routes: SignedInRoutes) {
        routes.get("start") { visit in
            var form = try await startForm(visit)
            form.summary = StartPlan.nothingYet
            return .page(PageView(form, at: .home))
        }
        routes.post("start", start)
    }

    private func startForm(_ visit: Visit) async throws -> FormView {
        let teams = try await service.tenants(of: visit.account).map(\.name)
        var team = FormField.name("team", "Name of your team", visit.values, help: "For example payments.")
        if let first = teams.first {
            if team.value.isEmpty { team.value = first }
            team.help = "A new name, or one of yours: \(teams.prefix(5).joined(separator: ", "))."
        }
        let topic = FormField.name("topic", "Name of the topic", visit.values, help: "For example orders.")
        let application = FormField.name(
            "application", "Name of the program", visit.values, help: "For example billing.")
        return FormView(
            heading: "To your first event", intro: "Three names are all it takes.", action: "/start",
            csrf: visit.session.csrfToken,
            groups: [
                .init(
                    title: "Your team", number: 1,
                    explanation: "Topics and programs belong to it. Their names begin with its name.", fields: [team]),
                .init(
                    title: "What you tell others", number: 2,
                    explanation: "A topic holds events of one kind, such as every paid order.",
                    fields: [
                        topic,
                        .text("description", "What is in it?", visit.values, help: "Others find the topic by this."),
                    ]),
                .init(
                    title: "The program that writes", number: 3,
                    explanation: "It gets a key of its own, and logs in with that.", fields: [application]),
            ], isLive: true, submit: "Create all three")
    }

    @Sendable private func start(_ visit: Visit) async throws -> PageAnswer {
        var form = try await startForm(visit)
        let plan = StartPlan(visit.values)
        let environment = try service.environment(visit.environment)
        let outlook = try await service.store.read { rows in
            try plan.outlook(in: rows, environment: environment.name, for: visit.account)
        }
        var isClean = outlook.refusals.isEmpty
        // A preview shows no errors for fields that are still empty.
        for (field, refusal) in outlook.refusals where !visit.isPreview || visit.values.filled(field) != nil {
            form.note(refusal, subject: field)
        }
        if isClean, let topic = outlook.topic {
            for violation in try await environment.violations(of: topic) {
                form.note(violation.advice, at: "topic")
                isClean = false
            }
        }
        form.summary = isClean ? plan.summary : StartPlan.nothingYet
        guard isClean, !visit.isPreview else { return .page(PageView(form, at: .home)) }
        return try await submit(form, at: .home, subject: "application") {
            if outlook.makesTeam { _ = try await service.createTenant(plan.team, by: visit.account) }
            if outlook.topic != nil {
                _ = try await service.createTopic(plan.topic, of: plan.team, in: environment.name, by: visit.account)
            }
            let (application, config) = try await service.createApplication(
                plan.application, of: plan.team, in: environment.name, by: visit.account)
            return try await keyPage(
                for: application, config, "Ready for your first event", awaiting: plan.topicName)
        }
    }
}

/// What the form asks for.
private struct StartPlan: Sendable {
    let team, application: String
    let topic: TopicPlan

    init(_ values: FormValues) {
        (team, application) = (values["team"], values["application"])
        var topic = TopicPlan(name: values["topic"])
        topic.description = values["description"]
        self.topic = topic
    }

    var topicName: String { topic.name.hasPrefix("\(team).") ? topic.name : "\(team).\(topic.name)" }

    static let nothingYet = "Nothing is created before you send this."

    var summary: String {
        "Creates the topic \(topicName), and the program \(team).\(application), which may write and read "
            + "everything that begins with \(team)."
    }

    struct Outlook: Sendable {
        /// By the field that they are about.
        var refusals: [String: TenancyRefusal] = [:]
        var makesTeam = false
        /// The topic that would be created; nil if the team has it already.
        var topic: OwnedTopic?
    }

    /// Simulates creating the team, the topic and the application, in that order, and stores nothing.
    func outlook(in rows: StoredRows, environment: String, for account: Account) throws -> Outlook {
        var draft = Draft(rows, at: .now)
        var outlook = Outlook()
        outlook.makesTeam = try rows.find(Tenant.self, team) == nil || rows.role(of: account, in: team) == nil
        if outlook.makesTeam {
            outlook.refusals["team"] = try refusal { _ = try draft.createTenant(team, by: account) }
        }
        guard outlook.refusals.isEmpty else { return outlook }
        if try rows.find(OwnedTopic.self, OwnedTopic.id(environment, topicName))?.tenant != team {
            outlook.refusals["topic"] = try refusal {
                outlook.topic = try draft.createTopic(topic, of: team, in: environment, by: account)
            }
        }
        outlook.refusals["application"] = try refusal {
            _ = try draft.createApplication(application, of: team, in: environment, by: account)
        }
        return outlook
    }

    private func refusal(_ decide: () throws -> Void) throws -> TenancyRefusal? {
        do {
            try decide()
            return nil
        } catch let refusal as TenancyRefusal {
            return refusal
        }
    }
}
