// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

extension PlatformPages {
    var driftPages: [PageRoute] {
        [.get(PlatformPath.accessRules, showDrift), .post(PlatformPath.repairRules(of: ":team"), repairRules)]
    }

    @Sendable private func showDrift(_ visit: Visit) async throws -> PageAnswer {
        let list = try await survey("drift", visit) {
            guard let drift = try await service.platform.accessDrift(in: visit.environment, for: visit.account) else {
                return nil
            }
            let (query, rows) = (ListQuery(visit), drift.value.flatMap { $0.rows(visit) })
            var list = ListView(
                query, columns: [.text("Application"), .text("Difference"), .text("Rule")], rows: query.page(of: rows),
                total: rows.count, empty: "")
            list.emptyState = EmptyState(
                .check, "No drift", text: "Every application has exactly the ACLs that it should have.")
            return list
        }
        let remark = Callout(
            "The portal derives each application’s ACLs from its team and its grants, and repairs drift within "
                + "seconds. ACLs that operators have added stay."
        )
        return .page(Place.accessRules.page([try environmentChoice(visit), list, remark]))
    }

    @Sendable private func repairRules(_ visit: Visit) async throws -> PageAnswer {
        _ = try await service.tenants.accessRules(
            of: visit.part("team"), in: visit.environment, repairs: true, for: visit.account)
        return .seeOther(PlatformPath.accessRules.inEnvironment(of: visit), .saved)
    }
}

extension ApplicationRulesView {
    /// One for each rule that differs or was repaired.
    fileprivate func rows(_ visit: Visit) -> [[TableView.Cell]] {
        typealias Cell = TableView.Cell
        let team = AccessScope.team(ofApplicationOrRole: application)
        let repair = PostButton(
            csrf: visit.session.csrfToken, label: "Repair now",
            href: PlatformPath.repairRules(of: team).inEnvironment(of: visit),
            subject: application)
        let when = lastRepair.map { TimeText($0.repairedAt.timestamp).ago }
        let log = PlatformPath.auditLog.inEnvironment(of: visit).with("user", application)
        let differences: [(Cell, [String])] = [
            (Cell("Missing", isWarning: true, button: repair), missing),
            (Cell("Surplus", isWarning: true, button: repair), surplus),
            (Cell("Waiting", note: "for a higher metadata level"), unsupported), (Cell("Added by an operator"), extra),
            (Cell("Restored", note: when, href: log), lastRepair?.added ?? []),
            (Cell("Removed", note: when, href: log), lastRepair?.removed ?? []),
        ]
        let name = Cell(application, href: ApplicationPath.page(application).inEnvironment(of: visit))
        return differences.flatMap { difference, rules in rules.map { [name, difference, Cell($0)] } }
    }
}
