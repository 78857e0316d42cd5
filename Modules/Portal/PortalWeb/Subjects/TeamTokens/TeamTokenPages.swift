// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

struct TeamTokenPages: SubjectPages {
    /// A choice among the roles, which a portal of 0.6.0 refuses. It would ignore a checkbox, and create a full token.
    private static let sqlChoice = "sql"

    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(TeamTokenPath.list(of: ":team")) { try await showTokens($0) },
            .post(TeamTokenPath.list(of: ":team"), createToken),
            .post(TeamTokenPath.rotate(":token", of: ":team")) { visit in
                let (row, text) = try await service.teamTokens.rotate(
                    try visit.part("token"), of: try visit.part("team"), days: nil, by: visit.account)
                return try await showTokens(
                    visit, fresh: SecretView(lead: "The new secret of \(row.name)", secret: text))
            },
            .post(TeamTokenPath.revoke(":token", of: ":team")) { visit in
                let team = try visit.part("team")
                try await service.teamTokens.revoke(try visit.part("token"), of: team, by: visit.account)
                return .seeOther(TeamTokenPath.list(of: team), .removed)
            },
        ]
    }

    @Sendable private func createToken(_ visit: Visit) async throws -> PageAnswer {
        let role = TenantRole(rawValue: visit.values["role"])
        guard role != nil || visit.values["role"] == Self.sqlChoice else {
            throw TenancyRefusal.invalid(field: "role", "has to be one of the list", validValue: "")
        }
        guard let days = Int(visit.values["days"]) else {
            throw TenancyRefusal.invalid(field: "days", "has to be one of the list", validValue: "")
        }
        let (row, text) = try await service.teamTokens.create(
            visit.values["name"], of: try visit.part("team"), as: role, forSQL: role == nil, days: days,
            by: visit.account)
        return try await showTokens(visit, fresh: SecretView(lead: "The new token \(row.name)", secret: text))
    }

    private func showTokens(_ visit: Visit, fresh: SecretView? = nil) async throws -> PageAnswer {
        let team = try visit.part("team")
        let csrf = visit.session.csrfToken
        let tokens = try await service.teamTokens.list(of: team, for: visit.account)
        let table = TableView(
            columns: [
                .text("Token"), .text("Role"), .text("Created by"), .text("Last used"), .text("Secret"),
                .figure("Action"),
            ],
            rows: tokens.map { row(of: $0, csrf: csrf) })
        let roles = TenantRole.allCases.map { ($0.rawValue, $0.name) } + [(Self.sqlChoice, TeamToken.sqlRoleName)]
        let fields: [FormField] = [
            .name("name", "Name", FormValues(""), help: "For example ci."),
            .choice("role", "Role", TenantRole.developer.rawValue, roles),
            .tokenLife(daysMax: service.teamTokens.daysMax),
        ]
        let form = LineForm(csrf: csrf, href: TeamTokenPath.list(of: team), fields: fields, button: "Create token")
        let panel = Panel(
            "Team tokens",
            text: "A pipeline sets MYELIN_TOKEN to one of these, and acts for this team without a person’s account. "
                + "A token changes no members and decides no requests. It stops when its creator leaves. "
                + "A token for SQL only is a dashboard’s password: it can only query what this team may read, "
                + "and outlives its creator.",
            [fresh, table, form])
        let added = try await frame.additions(to: .teamTokens(team), visit).panels
        return .page(PageView(try await TenantPages(self).teamHead(team, visit), at: .teams, [panel] + added))
    }

    private func row(of token: TeamToken, csrf: String) -> [TableView.Cell] {
        func cell(_ label: String, _ href: PagePath) -> TableView.Cell {
            .init("", button: PostButton(csrf: csrf, label: label, href: href, subject: token.name, style: "link"))
        }
        return [
            .init(token.name, note: token.identity ?? "expires on \(Words.date(token.expiresAt))", tags: token.tags),
            .init(token.roleName), .init(token.createdBy), .init(token.credential.lastUse),
            token.identity == nil ? cell("Rotate", TeamTokenPath.rotate(token.name, of: token.tenant)) : .init("none"),
            cell("Revoke", TeamTokenPath.revoke(token.name, of: token.tenant)),
        ]
    }
}

extension TeamToken {
    fileprivate static let sqlRoleName = "SQL only"

    var roleName: String { isForSQL ? Self.sqlRoleName : role.name }
    var tags: [Tag] { isStopped ? [Tag("stopped", .bad)] : [] }
}
