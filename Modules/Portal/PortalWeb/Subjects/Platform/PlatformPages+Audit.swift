// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

extension PlatformPages {
    var auditPages: [PageRoute] { [.get(PlatformPath.auditLog, showAudit)] }

    @Sendable private func showAudit(_ visit: Visit) async throws -> PageAnswer {
        var filters = Self.auditFilters(visit.values)
        var page: Page<AuditRecordView>? = Page(items: [], next: nil)
        do {
            page = try await service.platform.auditRecords(
                AuditQuery(visit.values.filled), in: visit.environment, before: Int(visit.values["before"]), atMost: 50,
                for: visit.account)
        } catch TenancyRefusal.invalid(let field, let message, _) where field != "environment" {
            for index in filters.indices where filters[index].name == field {
                filters[index].error = Words.sentence(message)
            }
        }
        guard let page else {
            let advice = EmptyState(
                .governance, "This cluster keeps no audit log",
                text: "Start its brokers with myelin.audit.enable=true.",
                action: PagePath.manual(mentionedIn: "docs/guides/audit.md").map { PageLink("Open the guide", $0) })
            return .page(try auditPage(visit, [advice]))
        }
        // A new search begins with the newest record.
        var filterValues = FormValues("")
        filterValues["environment"] = visit.values["environment"]
        let list = ListView(
            ListQuery(PlatformPath.auditLog, filterValues),
            columns: [.text("Time (UTC)"), .text("Actor"), .text("Action"), .text("Resource")],
            rows: page.items.map { $0.row(visit) }, filters: filters,
            empty: page.next == nil ? "No record matches." : "No record matches so far. There are older ones.")
        let older = page.next.map { next in
            let search = filters.reduce(PlatformPath.auditLog.inEnvironment(of: visit)) {
                $0.with($1.name, visit.values.filled($1.name))
            }
            return Callout("", link: PageLink("Older records", search.with("before", next)))
        }
        return .page(try auditPage(visit, [list, older]))
    }

    private func auditPage(_ visit: Visit, _ parts: [(any PageContent)?]) throws -> PageView {
        Place.audit.page([try environmentChoice(visit)] + parts)
    }

    private static func auditFilters(_ values: FormValues) -> [FormField] {
        let days = [("since", "From"), ("until", "Until")].map { name, label in
            FormField(name: name, label: label, value: values[name], input: "date")
        }
        let choices: [FormField] = [
            .choice("outcome", "Outcome", values["outcome"], [("", "any")] + AuditQuery.outcomes.map { ($0, $0) }),
            .choice("source", "Source", values["source"], [("", "anywhere"), ("portal", "in the portal")]),
        ]
        let texts: [FormField] = [
            .text("user", "User", values), .text("action", "Action", values),
            .text("resource", "Resource", values),
        ]
        return texts + choices + days
    }
}

extension AuditRecordView {
    fileprivate func row(_ visit: Visit) -> [TableView.Cell] {
        // The link names the account, so that it leaves out other accounts that had the address.
        let own = PlatformPath.auditLog.inEnvironment(of: visit).with("user", accountID ?? user)
        let account = accountCreatedAt.map { "account created \($0.text.dropLast().replacing("T", with: " "))" }
        let origin = [account, host.isEmpty ? nil : "from \(host)"].compactMap(\.self).joined(separator: ", ")
        let repeats = count > 1 ? [Tag("\(count) times")] : []
        return [
            .init(String(time.text.dropFirst(11).prefix(8)), note: String(time.text.prefix(10))),
            .init(
                user.isEmpty ? "unknown" : user, note: origin, href: user.isEmpty ? nil : own,
                tags: isFormerAccount ? [Tag(user.contains("@") ? "deleted account" : "former token")] : []),
            .init(action, note: detail, tags: (outcome == "done" ? [] : [Tag(outcome, .warning)]) + repeats),
            .init(resources.joined(separator: ", ")),
        ]
    }
}
