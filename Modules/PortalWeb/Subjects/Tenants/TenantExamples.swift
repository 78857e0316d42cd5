// SPDX-License-Identifier: Apache-2.0

extension TeamsView {
    static let examples = [
        TeamsView(
            teams: [HomeView.Team(team: "payments", summary: "You may look")], actions: [.example],
            problem: "The group is in use."),
        TeamsView(
            teams: []),
    ]
}

extension TeamView {
    static let examples = [
        TeamView(
            csrf: "CSRF", team: "payments", about: "Cost centre 4711.", topicsHref: .topics.with("team", "payments"),
            costsHref: .costs(of: "payments"), membersHref: .members(of: "payments"),
            webhooksHref: .webhooks(of: "payments"),
            members: [
                Person(
                    email: "bob@example.com", role: "developer", isRemovable: true, mark: "invited",
                    linkHref: .invitationLink("payments"))
            ],
            invitation: [.example],
            webhooks: Webhooks(
                fresh: "whsec_x7Kq",
                hooks: [Hook(url: "https://example.com/hooks", hookHref: .removeWebhook(of: "payments", "fJ2b"))],
                newHook: .example), actions: [.example], problem: "The team needs an administrator.")
    ]
}
