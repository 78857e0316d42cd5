// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text

// The tab Access.
extension ProductPages {
    @Sendable func showProductAccess(_ visit: Visit) async throws -> PageAnswer {
        let details = try await service.products.details(ofProduct: visit.part("product"), for: visit.account)
        if let topic = details.soleTopic { return try await TopicPages(self).accessPage(of: topic, visit) }
        let waiting: [[TableView.Cell]] = details.requests.filter { $0.state == .open }.map {
            let tags = [Tag("waits for a decision", .warning)]
            return [
                .init($0.application?.readerName ?? "", href: RequestPath.page($0.id), tags: tags),
                .init("the product", tags: $0.access?.readingTags ?? []), .init("–"),
            ]
        }
        let requests = Dictionary(details.requests.map { ($0.id, $0) }) { $1 }
        let readers: [[TableView.Cell]] = details.readers.map { reader in
            let request = reader.request.flatMap { requests[$0] }
            return [
                .init(reader.application.readerName, href: request.map { RequestPath.page($0.id) }),
                .init(
                    reader.access(to: details.product, until: request?.access?.expiresAt),
                    tags: reader.mayRead ? [.reading(isMasked: reader.isMasked)] : []), .init(reader.lastRead),
            ]
        }
        let table = TableView(
            columns: [.text("Application or person"), .text("Access"), .text("Last read")], rows: waiting + readers)
        let known =
            details.role == nil
            ? table.map { Panel("Your teams’ access", [$0]) }
            : Panel("Consumers", table, empty: "No other team has asked, and nobody has read it in 30 days.")
        return productPage(.access, of: details, Stack([known, try await accessForm(details, visit)]))
    }

    @Sendable func askForProduct(_ visit: Visit) async throws -> PageAnswer {
        let values = visit.values
        return try await RequestPages(self).answerRequest {
            try await service.products.requestAccess(
                toProduct: visit.part("product"), for: values.filled("application"),
                isMasked: values.isMasked(),
                purpose: values.oneLine("purpose"),
                expiresAt: values.endOfDay("expires"), by: visit.account)
        }
    }

    /// Who has yet to leave a deprecated product; nil if the account sees no reader.
    func movePanel(_ details: ProductDetails) -> Panel? {
        guard details.product.state == .deprecated, details.role != nil || !details.readers.isEmpty else { return nil }
        let now = Timestamp.now
        let rows: [[TableView.Cell]] = ProductReader.Move.allCases.flatMap { move in
            details.readers.filter { $0.move(at: now) == move }.map {
                [
                    .init($0.application.readerName, tags: [move.tag]),
                    $0.tenant.person == nil ? .init($0.tenant, href: TenantPath.page($0.tenant)) : .init("–"),
                    .init($0.lastRead),
                ]
            }
        }
        let staying = details.readers.count { $0.move(at: now) != .moved }
        return Panel(
            "Consumers that have not moved yet",
            text: "\(staying) of \(Wording.count(rows.count, "application")). "
                + "A team keeps its notice until its applications have moved.",
            TableView(columns: [.text("Application"), .text("Team"), .text("Last read")], rows: rows),
            empty: "Nobody has access to it, and nobody has read it in the last 30 days.")
    }

    private func accessForm(_ details: ProductDetails, _ visit: Visit) async throws -> (any PageContent)? {
        let product = details.product
        let path = ProductTab.access.path(of: product.name)
        let granted = Set(details.requests.filter { $0.state == .approved }.compactMap(\.application))
        let applications = try await service.applications.list(in: product.environment, ofTenantsOf: visit.account)
            .filter { $0.sender == nil }
            .filter { $0.tenant != product.tenant && (product.takesReaders || granted.contains($0.user)) }
        let isForPerson = details.role == nil && (product.takesReaders || granted.contains(visit.account.party))
        if applications.isEmpty, !isForPerson {
            guard product.state == .published else { return Callout("Only a published product gets new readers.") }
            guard product.takesReaders else { return Callout("It has no topics, so there is nothing to read.") }
            return Callout("The applications of \(product.tenant) need not ask.")
        }
        var fields = FormField.request(among: applications.map(\.user), orPerson: isForPerson, visit.values)
        if !applications.isEmpty, details.topics.contains(where: { !$0.topic.maskedFields.isEmpty }) {
            let help = "Its topics have masked fields. Ask for them only if the application needs their values."
            fields.insert(
                .masking("Masking", isMasked: visit.values["masked"] != "false", help: help), at: 1)
        }
        let form = FormView(
            heading: granted.isEmpty ? "Ask for access" : "Ask for another application, or for a later date",
            intro: "The team \(product.tenant) decides once for all topics of the product, also for later ones.",
            action: path, csrf: visit.session.csrfToken,
            groups: [.init(fields: fields)],
            submit: "Ask for access", isPart: true)
        guard applications.isEmpty, product.takesReaders else { return form }
        return Stack([form, RequestPages(self).firstApplicationPanel(in: product.environment, returningTo: path)])
    }
}

extension ProductReader {
    fileprivate var lastRead: String {
        readAt.map { TimeText($0).ago } ?? (tenant.person == nil ? "not in 30 days" : "–")
    }

    fileprivate func access(to product: Product, until end: Timestamp?) -> String {
        if request != nil { return end.map { "the product, until \(Words.date($0))" } ?? "the product" }
        return tenant == product.tenant ? "as its own team" : mayRead ? "single topics" : "has ended"
    }
}

extension ProductReader.Move {
    fileprivate var tag: Tag {
        switch self {
        case .notMoved: Tag("has not moved", .warning)
        case .readsBoth: Tag("is moving")
        case .moved: Tag("has left", .good)
        }
    }
}
