// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

// From nothing to the first event: a team, a topic and a program's key, in one form.
extension PortalPages {
    var homePages: [PageRoute] {
        [
            .get(.home, showHome),
            .get(.start) { visit in
                var form = try await startForm(visit)
                form.summary = StartPlan.nothingYet
                return .page(PageView(form, at: .home))
            },
            .post(.start, start),
        ]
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
            heading: "To your first event", intro: "Three names are all it takes.", action: .start,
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
        let outlook = try await service.outlook(of: plan, in: environment.name, for: visit.account)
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
            let settings = try await service.createApplication(
                plan.application, of: plan.team, in: environment.name, by: visit.account)
            return try await keyPage(settings, "Ready for your first event", awaiting: plan.topicName)
        }
    }
}

extension StartPlan {
    fileprivate static let nothingYet = "Nothing is created before you send this."

    fileprivate init(_ values: FormValues) {
        var topic = TopicPlan(name: values["topic"])
        topic.description = values["description"]
        self.init(team: values["team"], application: values["application"], topic: topic)
    }

    fileprivate var summary: String {
        "Creates the topic \(topicName), and the program \(team).\(application), which may write and read "
            + "everything that begins with \(team)."
    }
}
