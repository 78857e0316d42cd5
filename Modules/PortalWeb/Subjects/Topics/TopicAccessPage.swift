// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy

// The tab Access.
extension PortalPages {
    @Sendable func showTopicAccess(_ visit: Visit) async throws -> PageAnswer {
        let view = try await service.entry(of: try visit.part("topic"), in: visit.environment, for: visit.account)
        let topic = view.topic
        let open = try await service.openRequests(for: topic, seenBy: visit.account)
        let applications = try await service.applications(in: topic.environment, ofTenantsOf: visit.account)
            .filter { $0.tenant != topic.tenant }.map(\.user)
        let grants = view.role == nil ? view.ownAccess : view.access
        if view.role == nil, applications.isEmpty, !view.isRetiring {
            let back = href(.access(to: topic.name), in: topic.environment)
            let link = PageLink(
                "Make an application, and come back", href(.newApplication, in: topic.environment).with("next", back))
            let text = "Access is given to an application, which logs in with a key of its own. You have none yet."
            return topicPage(.access, of: view, visit, Panel("Ask for access", text: text, link: link, []))
        }
        let own = "The applications of \(topic.tenant) may read and write it."
        let rows = open.compactMap { $0.access?.cells(isGranted: false) } + grants.map { $0.cells(isGranted: true) }
        let table = TableView(columns: [.text("Application"), .text("May"), .text("Until")], rows: rows)
        let granted =
            view.role == nil
            ? table.map { Panel("Your teams’ access", [$0]) }
            : Panel(
                "Other teams with access",
                text: (topic.tenant.isEmpty ? "" : "\(own) ") + (table == nil ? "No other team has asked." : ""),
                [table])
        let form: (any PageContent)? =
            view.isRetiring
            ? Callout("The topic is being retired, so nobody gets new access to it.")
            : applications.isEmpty ? nil : accessForm(view, applications: applications, visit)
        return topicPage(.access, of: view, visit, Stack([granted, form]))
    }

    @Sendable func askForAccess(_ visit: Visit) async throws -> PageAnswer {
        let values = visit.values
        // A date alone means the end of that day.
        let expiry = try values.filled("expires").map { day in
            guard let end = Moment(day) else {
                throw TenancyRefusal.invalid(field: "expires", "is not a date", validValue: "")
            }
            return end.timestamp
        }
        guard let operation = TopicAccess.Operation(rawValue: values.filled("operation") ?? "read") else {
            throw TenancyRefusal.invalid(field: "operation", "has to be read or write", validValue: "")
        }
        do {
            let request = try await service.requestAccess(
                to: try visit.part("topic"), for: values["application"], operation, in: visit.environment,
                purpose: values.oneLine("purpose"), expiresAt: expiry, by: visit.account)
            return .seeOther(.request(request.id), request.state == .open ? .asked : .approved)
        } catch TenancyRefusal.alreadyExists(let what, _) {
            let message =
                what == "access"
                ? "it has this access already, for at least as long. To extend it, ask for a later date or for none"
                : "its earlier request still waits for a decision"
            throw TenancyRefusal.invalid(field: "application", message, validValue: "")
        }
    }

    private func accessForm(_ view: TopicView, applications: [String], _ visit: Visit) -> FormView {
        let values = visit.values
        var until = FormField.text("expires", "Until", values, help: "Empty: until somebody ends it.")
        until.input = "date"
        let fields: [FormField] = [
            .choice("application", "For which application?", values["application"], applications.map { ($0, $0) }),
            .choice(
                "operation", "What is it to do?", values["operation"],
                [("read", "Read records"), ("write", "Write records")]),
            .long("purpose", "What for?", values, help: "For example: parcels are sent as soon as an order is paid."),
            until,
        ]
        var form = FormView(
            heading: view.ownAccess.contains { $0.expiresAt != nil }
                ? "Ask for more, or for a later date" : "Ask for access",
            intro: "The team that owns the topic decides, and reads what you write here.",
            action: href(.access(to: view.topic.name), in: view.topic.environment), csrf: visit.session.csrfToken,
            groups: [.init(fields: fields)], submit: "Ask for access")
        form.isPart = true
        return form
    }
}

extension TopicAccess {
    fileprivate func cells(isGranted: Bool) -> [TableView.Cell] {
        [
            .init(application, href: .request(request), tags: isGranted ? [] : [Tag("waits for a decision", .warning)]),
            .init(operation.rawValue), .init(expiresAt.map(Words.date) ?? "somebody ends it"),
        ]
    }
}
