// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

// The list of cost centres, for the platform's administrators. Forms name a code in a field, because it is free text.
extension TenantPages {
    var costCentrePages: [PageRoute] {
        [
            .get(TenantPath.costCentres, showCostCentres),
            .post(TenantPath.costCentres) { visit in
                _ = try await service.tenants.setCostCentre(
                    visit.values["code"], name: visit.values.filled("name"),
                    state: CostCentre.State(rawValue: visit.values["state"]), by: visit.account)
                return .seeOther(TenantPath.costCentres, .saved)
            },
            .post(TenantPath.removeCostCentre) { visit in
                try await service.tenants.deleteCostCentre(visit.values["code"], by: visit.account)
                return .seeOther(TenantPath.costCentres, .removed)
            },
        ]
    }

    /// A choice if the list has open cost centres, and otherwise free text.
    ///
    /// - Parameter value: It stays on offer even if the list does not have it.
    func costCentreField(_ value: String) async throws -> FormField {
        let help = "The team’s costs are booked there."
        let open = try await service.tenants.costCentres().filter { $0.state == .open }
        guard !open.isEmpty else {
            return FormField(name: "costCentre", label: "Cost centre", value: value, help: help, isOptional: true)
        }
        let chosen = open.first { $0.id == CostCentre.id(of: value) }?.code
        let kept = chosen == nil && !value.isEmpty ? [(value, "\(value) (no longer on offer)")] : []
        let offered = open.map { ($0.code, $0.name.isEmpty ? $0.code : "\($0.code): \($0.name)") }
        return .choice("costCentre", "Cost centre", chosen ?? value, help: help, [("", "None yet")] + kept + offered)
    }

    @Sendable private func showCostCentres(_ visit: Visit) async throws -> PageAnswer {
        let (query, csrf) = (ListQuery(visit), visit.session.csrfToken)
        let words = visit.values["search"].lowercased()
        let uses = try await service.tenants.costCentreUses(for: visit.account).filter {
            words.isEmpty || "\($0.code) \($0.listed?.name ?? "")".lowercased().contains(words)
        }
        let list = ListView(
            query, columns: [.text("Code"), .text("Name"), .text("Teams"), .figure("Action")],
            rows: query.page(of: uses).map { $0.cells(csrf: csrf) }, total: uses.count,
            filters: [.text("search", "Code or name", visit.values)], empty: "No cost centres found.")
        let fields: [FormField] = [
            .name("code", "Code", FormValues(""), help: "For example CC-100. Letter case does not matter."),
            .text("name", "Name", FormValues("")),
        ]
        let addition = Panel(
            "Create or rename a cost centre",
            text: "Once the list has an open cost centre, teams choose from it. They keep what they have named before.",
            [LineForm(csrf: csrf, href: TenantPath.costCentres, fields: fields, button: "Save")])
        return .page(Place.costCentres.page([list, addition]))
    }
}

extension CostCentreUse {
    fileprivate func cells(csrf: String) -> [TableView.Cell] {
        let names =
            tenants.prefix(5).joined(separator: ", ") + (tenants.count > 5 ? " and \(tenants.count - 5) more" : "")
        let teams = TableView.Cell(tenants.isEmpty ? "none" : names)
        guard !code.isEmpty else { return [.init("No cost centre", isWarning: true), .init(""), teams, .init("")] }
        let (label, href, tags): (String, PagePath, [Tag]) =
            switch listed?.state {
            case nil: ("Add to the list", TenantPath.costCentres, [Tag("not on the list", .warning)])
            case _ where tenants.isEmpty:
                ("Remove", TenantPath.removeCostCentre, listed?.state == .closed ? [Tag("closed")] : [])
            case .open: ("Close", TenantPath.costCentres.with("state", "closed"), [])
            case .closed: ("Open", TenantPath.costCentres.with("state", "open"), [Tag("closed")])
            }
        let button = PostButton(csrf: csrf, label: label, href: href.with("code", code), subject: code, style: "link")
        return [.init(code, tags: tags), .init(listed?.name ?? ""), teams, .init("", button: button)]
    }
}
