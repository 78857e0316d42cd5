// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import Tenancy

// The tab Access, which a topic shares with a product that has no other.
extension TopicPages {
    @Sendable func showTopicAccess(_ visit: Visit) async throws -> PageAnswer {
        try await accessPage(of: topicView(visit), visit)
    }

    func accessPage(of view: TopicView, _ visit: Visit) async throws -> PageAnswer {
        let topic = view.topic
        let open =
            if let product = view.asProduct {
                product.waiting
            } else {
                try await service.requests.openRequests(for: topic, seenBy: visit.account)
            }
        let isClosed = view.asProduct?.product.takesReaders == false && view.ownAccess.isEmpty
        let applications = try await service.applications.list(in: topic.environment, ofTenantsOf: visit.account)
            .filter { !$0.isBarred(from: .write, topic.name) }
            .filter { $0.tenant != topic.tenant }.map(\.user)
        let grants = view.role == nil ? view.ownAccess : view.access
        let back = href(TopicPath.access(to: topic.name), in: topic.environment)
        let firstApplication =
            view.role == nil && applications.isEmpty && !view.isRetiring && !isClosed
            ? RequestPages(self).firstApplicationPanel(in: topic.environment, returningTo: back) : nil
        let own = "The applications of \(topic.tenant) may read and write it."
        let rows =
            open.compactMap { $0.access?.cells(isGranted: false, in: view) }
            + grants.map { $0.cells(isGranted: true, in: view) }
        let table = TableView(
            columns: [.text("Application or person"), .text("Permission"), .text("Expires")], rows: rows)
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
            : isClosed
                ? Callout("A deprecated product gets no new readers.")
                : applications.isEmpty && view.role != nil ? nil : accessForm(view, applications: applications, visit)
        return topicPage(.access, of: view, visit, Stack([granted, form, firstApplication]))
    }

    @Sendable func askForAccess(_ visit: Visit) async throws -> PageAnswer {
        let values = visit.values
        let choice = values.filled("operation") ?? "read"
        guard ["read", "read-unmasked", "write"].contains(choice) else {
            throw TenancyRefusal.invalid(field: "operation", "has to be read or write", validValue: "")
        }
        let (operation, isMasked) = (
            TopicAccess.Operation(rawValue: choice) ?? .read, choice == "read-unmasked" ? false : nil
        )
        return try await RequestPages(self).answerRequest {
            if operation == .read, let product = values.filled("product") {
                return try await service.products.requestAccess(
                    toProduct: product, for: values.filled("application"), isMasked: isMasked,
                    purpose: values.oneLine("purpose"), expiresAt: values.endOfDay("expires"), by: visit.account)
            }
            return try await service.requests.requestAccess(
                to: try visit.part("topic"), for: values.filled("application"), operation,
                isMasked: isMasked, in: visit.environment,
                purpose: values.oneLine("purpose"), expiresAt: values.endOfDay("expires"), by: visit.account)
        }
    }

    private func accessForm(_ view: TopicView, applications: [String], _ visit: Visit) -> FormView {
        let values = visit.values
        var fields = FormField.request(among: applications, orPerson: view.role == nil, values)
        // The browser proposes the first.
        let reading =
            view.topic.maskedFields.isEmpty
            ? [("read", "Read records")]
            : [("read", "Read records, without the masked fields"), ("read-unmasked", "Read records in full")]
        let operations = reading + (view.mirror == nil ? [("write", "Write records")] : [])
        if !applications.isEmpty {
            fields.insert(.choice("operation", "Permission", values["operation"], operations), at: 1)
        }
        // A reader asks for the product. Once that is deprecated, a grant for the topic alone can still be extended.
        if let product = view.asProduct?.product,
            product.takesReaders || view.ownAccess.contains(where: { $0.product == product.name })
        {
            fields.append(.hidden("product", product.name))
        }
        var form = FormView(
            heading: view.ownAccess.contains { $0.expiresAt != nil || $0.isMasked && $0.person == nil }
                ? "Ask for more, or for a later date" : "Ask for access",
            intro: "The team that owns the topic decides, and reads what you write here.",
            action: href(TopicPath.access(to: view.topic.name), in: view.topic.environment),
            csrf: visit.session.csrfToken,
            groups: [.init(fields: fields)], submit: "Ask for access")
        form.isPart = true
        return form
    }
}

extension TopicAccess {
    fileprivate func cells(isGranted: Bool, in view: TopicView) -> [TableView.Cell] {
        let through = product == view.asProduct?.product.name ? nil : product
        return [
            .init(
                application.readerName, href: RequestPath.page(request),
                tags: isGranted ? [] : [Tag("waits for a decision", .warning)]),
            .init(operation.rawValue, note: through.map { "through the product \($0)" }, tags: readingTags),
            .init(expiresAt.map(Words.date) ?? "never"),
        ]
    }
}
