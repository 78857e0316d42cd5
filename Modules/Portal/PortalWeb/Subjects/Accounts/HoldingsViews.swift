// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import Tenancy

// What an account has, for its holder's page and for that of the platform's administrators.
extension Account {
    var tags: [Tag] {
        let all: [(Bool, Tag)] = [
            (isDisabled, Tag("disabled", .bad)), (isPlatformAdmin, Tag("platform administrator")),
            (isCostViewer == true, Tag("cost viewer")), (isPrivacyOfficer == true, Tag("privacy officer")),
            (isLinked, Tag("SSO")), (directoryGroups != nil, Tag("managed by the directory")),
            (provedAt == nil, Tag("email not verified")), (unknownGroupsCause != nil, Tag("groups unknown", .warning)),
        ]
        return all.filter(\.0).map(\.1)
    }
}

extension AccessToken {
    /// The stored time is exact only to the hour.
    var lastUse: String {
        guard let lastUsedAt else { return "never" }
        return isNews(useAt: .now) ? TimeText(lastUsedAt).ago : "within the hour"
    }
}

extension Holdings {
    var teamsTable: TableView? {
        let rows: [[TableView.Cell]] = seats.map { seat in
            let member = seat.member
            return [
                .init(member.tenant, href: TenantPath.page(member.tenant)),
                .init(
                    member.role.name, note: member.byGroup.map { "through the group \($0.group)" },
                    tags: seat.isLastAdministrator ? [Tag("only administrator", .warning)] : []),
            ]
        }
        return TableView(columns: [.text("Team"), .text("Role")], rows: rows)
    }

    func tokensTable(csrf: String, revokingAt href: (String) -> PagePath) -> TableView? {
        let rows: [[TableView.Cell]] = tokens.sorted { $0.createdAt > $1.createdAt }.map { token in
            let label = token.label.isEmpty ? "Created on \(Words.date(token.createdAt))" : token.label
            let revoke = PostButton(csrf: csrf, label: "Revoke", href: href(token.id), subject: label, style: "link")
            let end = token.expiresAt.map(Words.date) ?? "never"
            return [
                .init(label, tags: token.isReadOnly == true ? [Tag("read-only")] : []), .init(end),
                .init(token.lastUse), .init("", button: revoke),
            ]
        }
        return TableView(
            columns: [.text("Token"), .text("Expires"), .text("Last used"), .figure("Action")], rows: rows)
    }

    /// Nil if the holder has created no team's token that still exists.
    var teamTokensPanel: Panel? {
        guard !teamTokens.isEmpty else { return nil }
        let rows: [[TableView.Cell]] = teamTokens.map {
            [
                .init($0.id, href: TeamTokenPath.list(of: $0.tenant), tags: $0.tags), .init($0.roleName),
                .init(Words.date($0.expiresAt)),
            ]
        }
        return Panel(
            "Team tokens that this person was shown",
            text: "They stop when the person leaves, until another administrator of the team rotates them. "
                + "A token for SQL only keeps working, so rotate it then.",
            [TableView(["Token", "Role", "Expires"], rows: rows)])
    }

    func deletion(csrf: String, href: PagePath) -> ActionView {
        ActionView(
            csrf: csrf, does: "Delete the account",
            consequence:
                "Its tokens, roles and invitations are revoked permanently. What it created stays with its teams.",
            button: "Delete account", href: href, isDanger: true,
            affected: orphanedTenants.map { "\($0) needs another administrator first." },
            fields: [.confirmation(of: account.email)])
    }
}

extension Panel {
    /// A section with a table, or with the sentence `empty` if there is none.
    package init(_ title: String, text: String? = nil, _ table: TableView?, empty: String, link: PageLink? = nil) {
        self.init(title: title, text: table == nil ? empty : text, table: table, link: link)
    }
}
