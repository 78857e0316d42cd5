// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy

// The form for a new product, and the tab Settings.
extension ProductPages {
    /// A team with more topics types the names of the others.
    private static let offeredTopicCount = 40

    @Sendable func showNewProduct(_ visit: Visit) async throws -> PageAnswer {
        let teams = try await service.home.overview(for: visit.account).memberships.filter { $0.role >= .developer }
        let isPlain = teams.count == 1 && service.environments.count == 1
        guard let team = visit.values.filled("team") ?? (isPlain ? teams.first?.tenant : nil) else {
            return .page(
                PageView(PageHead(heading: "Create product"), at: .products, [teamChoice(teams.map(\.tenant))]))
        }
        _ = try await service.tenants.tenant(team, for: visit.account, as: .developer)
        let environment = try service.environment(visit.environment).name
        let name = FormField.name("name", "Name", visit.values, help: "For example orders. It becomes \(team).orders.")
        let form = FormView(
            heading: "Create product", intro: "It begins as a draft, which only the team \(team) sees.",
            action: href(ProductPath.new.with("team", team), in: environment), csrf: visit.session.csrfToken,
            groups: [
                .init(title: "Product", fields: [name] + descriptionFields(visit.values)),
                try await topicGroup(of: team, in: environment, chosen: [visit.values["topic"]], visit),
            ], submit: "Create the draft", cancelHref: ProductPath.list)
        return .page(PageView(form, at: .products))
    }

    @Sendable func createProduct(_ visit: Visit) async throws -> PageAnswer {
        let product = try await service.products.create(
            visit.values["name"], of: visit.values["team"], in: visit.environment, visit.values.productEdit,
            by: visit.account)
        return .seeOther(ProductPath.page(product.name))
    }

    @Sendable func showProductSettings(_ visit: Visit) async throws -> PageAnswer {
        let details = try await service.products.details(ofProduct: visit.part("product"), for: visit.account)
        let product = details.product
        guard product.state != .retired else { return .seeOther(ProductPath.page(product.name)) }
        guard details.mayEdit else {
            throw TenancyRefusal.forbidden(needs: "the role 'developer' in tenant '\(product.tenant)'")
        }
        var values = FormValues("")
        (values["description"], values["domain"]) = (product.description, product.domain)
        values["tags"] = product.tags.joined(separator: ", ")
        let people = try await service.tenants.members(of: product.tenant, for: visit.account)
            .flatMap { $0.standing == .group ? $0.accounts : $0.standing == .invited || $0.isDisabled ? [] : [$0.name] }
        let hasOwner = details.ownerName != nil
        let owner = FormField.choice(
            "owner", "Owner", hasOwner ? product.owner : "",
            help: "Is responsible for it, and is notified if it loses a factor.",
            (hasOwner ? [] : [("", "Nobody of the team")]) + Set(people).sorted().map { ($0, $0) })
        values["noticeDays"] = "\(product.noticeDays)"
        let notice = FormField.text(
            "noticeDays", "Notice period in days", values,
            help: "How long before they lose something its readers are told.",
            isOptional: false)
        var groups = [
            FormView.Group(title: "Product", fields: descriptionFields(values) + [owner, notice]),
            try await topicGroup(of: product.tenant, in: product.environment, chosen: product.topics, visit),
        ]
        if !details.requests.isEmpty {
            let label = "They may also read the confidential or personal topics that I add"
            groups.append(
                .init(
                    title: "It has readers",
                    explanation:
                        "They get each topic that an administrator adds, and notice of each that is taken out.",
                    fields: [.checkbox("sharesRestricted", label, isOn: false)]))
        }
        let form = FormView(
            heading: "", action: ProductTab.settings.path(of: product.name), csrf: visit.session.csrfToken,
            groups: groups, submit: "Save",
            isPart: true)
        return productPage(.settings, of: details, Stack([form, try await endings(details, visit)], as: .two))
    }

    @Sendable func editProduct(_ visit: Visit) async throws -> PageAnswer {
        var edit = visit.values.productEdit
        if let days = visit.values.filled("noticeDays") {
            // The product's own check names the range.
            edit.noticeDays = Int(days.prefix { $0 != " " }) ?? -1
        }
        let product = try await service.products.update(visit.part("product"), edit, by: visit.account)
        return .seeOther(ProductPath.page(product.name), .saved)
    }

    @Sendable func deprecateProduct(_ visit: Visit) async throws -> PageAnswer {
        guard let end = try visit.values.endOfDay("until") else {
            throw TenancyRefusal.invalid(field: "until", "is missing", validValue: "")
        }
        let product = try await service.products.deprecate(
            visit.part("product"), until: end, successor: visit.values.filled("successor"), by: visit.account)
        return .seeOther(ProductPath.page(product.name), .saved)
    }

    private func teamChoice(_ teams: [String]) -> Panel {
        let rows: [[TableView.Cell]] = teams.flatMap { team in
            service.environments.map {
                let target = href(ProductPath.new.with("team", team), in: $0.name)
                return [.init(team, href: target, tags: environmentTags($0.name))]
            }
        }
        return Panel(
            "Team", TableView(["Team"], rows: rows),
            empty: "A product belongs to a team, and you are a developer in none.",
            link: teams.isEmpty ? PageLink("Find your team", TenantPath.list) : nil)
    }

    private func descriptionFields(_ values: FormValues) -> [FormField] {
        [
            .long(
                "description", "Description", values, help: "What would a colleague from another team do with it?",
                isOptional: true),
            .text("domain", "Domain", values, help: "The part of the business, such as Sales or Logistics."),
            .text("tags", "Tags", values, help: "With commas between them."),
        ]
    }

    private func topicGroup(of team: String, in environment: String, chosen: [String], _ visit: Visit) async throws
        -> FormView.Group
    {
        var query = TopicQuery()
        (query.tenant, query.environment) = (team, environment)
        let (found, total) = try await service.topics.catalogue(
            query, atMost: Self.offeredTopicCount, for: visit.account)
        let offered = found.items.filter { !$0.isRetiring }.map(\.topic)
        var fields = Set(offered.map(\.name) + chosen.filter { !$0.isEmpty }).sorted().map { name in
            let topic = offered.first { $0.name == name }
            let mark = topic.flatMap { $0.classification.isRestricted ? " (\($0.classification.tag))" : nil } ?? ""
            return FormField.checkbox(
                FormValues.topicPrefix + name, name + mark, isOn: chosen.contains(name), help: topic?.description ?? "")
        }
        if total > Self.offeredTopicCount {
            fields.append(.name("topics", "Further topics", FormValues(""), help: "With commas.", isOptional: true))
        }
        let explanation = fields.isEmpty ? "The team has no topics yet. You can add them later." : nil
        return FormView.Group(title: "Topics", explanation: explanation, fields: fields)
    }

    private func endings(_ details: ProductDetails, _ visit: Visit) async throws -> Panel {
        let (product, csrf) = (details.product, visit.session.csrfToken)
        guard product.state != .draft else {
            let deletion = ActionView(
                csrf: csrf, does: "Delete the draft", consequence: "Its topics stay as they are.",
                button: "Delete \(product.name)", href: ProductPath.page(product.name, "delete"), isDanger: true)
            return Panel("If it is not needed", [deletion])
        }
        guard details.answersForIt else {
            return Panel(title: "When it ends", text: "Its owner and the team’s administrators can end it.")
        }
        var values = FormValues("")
        values["until"] = product.endsAt.map { String(Moment($0).text.prefix(10)) } ?? ""
        values["successor"] = details.successor?.name ?? ""
        var until = FormField.text("until", "Last day", values, isOptional: false)
        until.input = "date"
        let isDeprecated = product.state == .deprecated
        let deprecation = ActionView(
            csrf: csrf, does: isDeprecated ? "Change its end or its successor" : "Deprecate it",
            consequence:
                "Each team that reads it is notified, and it gets no new readers. After the last day it is retired.",
            button: isDeprecated ? "Save and notify its readers" : "Deprecate",
            href: ProductPath.page(product.name, "deprecate"),
            fields: [until, .name("successor", "Successor", values, help: "A published product.", isOptional: true)])
        let continuation = ActionView(
            csrf: csrf, does: "Undo the deprecation", consequence: "It is published again, without an end.",
            button: "Keep it", href: ProductPath.page(product.name, "publish"))
        let readers = try await service.terms.dependants(
            details.readers.filter { $0.request != nil }.map(\.application), in: product.environment)
        let predecessors = try await service.products.predecessors(of: product)
        let retirement = ActionView(
            csrf: csrf, does: readers.isEmpty ? "Retire it now" : "Retire it",
            consequence: "All access to the product ends, and it cannot be published again. Its topics stay."
                + (readers.isEmpty ? "" : " This proposes it: you then announce it to the readers."),
            button: "Retire \(product.name)", href: ProductPath.page(product.name, "retire"), isDanger: true,
            affected: TopicPages.shortened(
                readers.map { "\($0.text) loses its access." } + predecessors.map { "\($0.name) loses its successor." }),
            fields: [.confirmation(of: product.name)])
        return Panel("When it ends", [deprecation, isDeprecated ? continuation : nil, retirement])
    }
}

extension FormValues {
    /// Begins the name of each topic's checkbox.
    fileprivate static let topicPrefix = "topic-"

    fileprivate var productEdit: ProductEdit {
        var edit = ProductEdit()
        (edit.description, edit.domain, edit.owner) = (self["description"], self["domain"], filled("owner"))
        edit.tags = self["tags"].split { ",;".contains($0) }.map(String.init)
        let ticked = filledFields.filter { $0.name.hasPrefix(Self.topicPrefix) }.map {
            $0.name.dropFirst(Self.topicPrefix.count)
        }
        edit.topics = (ticked + self["topics"].split { ",;".contains($0) || $0.isWhitespace }).map(String.init)
        edit.sharesRestricted = filled("sharesRestricted") != nil
        return edit
    }
}
