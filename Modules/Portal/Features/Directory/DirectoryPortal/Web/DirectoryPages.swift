// SPDX-License-Identifier: Apache-2.0

internal import DirectoryModel
internal import PortalService
internal import PortalWeb
internal import Tenancy
internal import Transport

extension PageView.Place {
    static let directory = Self(
        "Directory", DirectoryPages.path, for: .administrators,
        once: [.fact { service, _ in service.directory.tokenFile != nil }, .row(DirectoryUser.self)],
        foundAs: "Directory (SCIM)", "Let your identity provider create and disable accounts.")
}

/// Shows the platform's administrators what SCIM has provisioned.
struct DirectoryPages: SubjectPages {
    static let path = PagePath("directory")
    private static let rollbackPath = PagePath("directory", "rollback")

    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(Self.path, show),
            .post(Self.rollbackPath) { visit in
                try await service.directory.reportRollback(by: visit.account)
                return .seeOther(Self.path, .saved)
            },
        ]
    }

    @Sendable private func show(_ visit: Visit) async throws -> PageAnswer {
        let query = ListQuery(visit)
        let overview = try await service.directory.overview(
            groupsFrom: query.start, atMost: query.count, for: visit.account)
        let isOn = service.directory.tokenFile != nil
        let setup =
            isOn
            ? Callout("Your identity provider provisions accounts and groups at \(visit.origin)\(SCIMServer.root)/.")
            : Callout(
                "SCIM is off. Set myelin.portal.scim.token.file to let your identity provider create and disable accounts.",
                overview.userCount > 0 ? .bad : nil)
        guard isOn || overview.userCount > 0 else { return .page(Place.directory.page([setup])) }
        let tiles = Tiles([
            Fact(fact: "Managed accounts", figure: "\(overview.userCount)"),
            Fact(fact: "Groups", figure: "\(overview.groupCount)"),
            Fact(fact: "Other enabled accounts", figure: "\(overview.unmanagedCount)"),
        ])
        let warning = overview.warning.map { Callout($0, .bad) }
        let rollback = overview.userCount > 0 ? rollbackPanel(csrf: visit.session.csrfToken) : nil
        return .page(
            Place.directory.page([warning, setup, tiles, groups(overview, query), unmanaged(overview), rollback]))
    }

    private func rollbackPanel(csrf: String) -> Panel {
        let rollback = ActionView(
            csrf: csrf, does: "Report a rollback of all disks",
            consequence: "All managed accounts, yours too, and their memberships then wait for the identity provider. "
                + "Restart provisioning there.",
            button: "Report a rollback", href: Self.rollbackPath, isDanger: true)
        let text =
            "A rollback loses deactivations. The portal notices it, unless the disks of all brokers and portals were "
            + "reset to snapshots together."
        return Panel("Rollback", text: text, [rollback])
    }

    private func groups(_ overview: DirectoryOverview, _ query: ListQuery) -> Panel {
        let rows: [[TableView.Cell]] = overview.groups.map {
            [
                .init($0.group.displayName),
                .init($0.group.names.map { "group:\($0)" }.joined(separator: " or "), isCode: true),
                .init("\($0.memberCount)"),
                .init("\($0.teamCount)"),
            ]
        }
        let list = ListView(
            query, columns: [.text("Group"), .text("Names in teams"), .figure("Members"), .figure("Teams")], rows: rows,
            total: overview.groupCount, empty: "The directory has sent no group.")
        return Panel("Groups", [list])
    }

    private func unmanaged(_ overview: DirectoryOverview) -> Panel {
        let rows: [[TableView.Cell]] = overview.unmanaged.map {
            [.init($0.name, href: PagePath("accounts", $0.email.formEncoded)), .init($0.email)]
        }
        let admins =
            overview.awaitsAdministrator
            ? " Platform administrators can act until the directory has sent one who can sign in." : ""
        let limit = rows.count < overview.unmanagedCount ? " These are the first \(rows.count)." : ""
        return Panel(
            "Other enabled accounts",
            text: "The directory has not sent these people, so it cannot disable them. The portal refuses them, unless "
                + "myelin.portal.scim.exempt names them.\(admins)\(limit)",
            TableView(columns: [.text("Name"), .text("Email")], rows: rows),
            empty: "The directory manages every enabled account.")
    }
}
