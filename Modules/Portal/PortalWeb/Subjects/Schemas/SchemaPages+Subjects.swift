// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import SchemaRegistry
internal import Tenancy
internal import Transport

// The list of all subjects that the viewer may read, and the page of each.
extension SchemaPages {
    @Sendable func showSubjects(_ visit: Visit) async throws -> PageAnswer {
        let environment = try service.environment(visit.environment).name
        let search = visit.values["search"]
        let last = visit.values.filled("after").map { SubjectName($0) }
        // The filter's form keeps the other parameters of the address, but a new search begins at the first page.
        let query = ListQuery(SchemaPath.list, FormValues(""))
        let catalogue = try await SubjectCatalogue(
            of: service.schemas.registry(in: environment, for: visit.account), matching: search, after: last,
            atMost: query.count)

        let isEmpty = catalogue.entries.isEmpty && search.isEmpty && last == nil
        var filters: [FormField] = isEmpty ? [] : [.text("search", "Subject or topic", visit.values)]
        if service.environments.count > 1 {
            filters.append(
                .choice("environment", "Environment", environment, service.environments.map { ($0.name, $0.name) }))
        }
        var list = ListView(
            query,
            columns: [
                .text("Subject"), .text("Format"), .figure("Version"), .text("Compatibility"), .text("Topic"),
                .text("Team"), .figure("Registered"),
            ], rows: catalogue.entries.map { cells($0, in: environment) }, filters: filters,
            empty: "No subject that you may read has such a name.")
        list.isDense = true
        if isEmpty {
            list.emptyState = EmptyState(
                .schema, "No schemas yet",
                text: "Add one on the tab Schema of a topic, or let a serializer register it. Avro, JSON Schema and "
                    + "Protobuf work.", action: PageLink("Go to the topics", TopicPath.list))
        }
        let first = href(SchemaPath.list, in: environment).with("search", visit.values.filled("search"))
        let next = catalogue.hasMore ? first.with("after", catalogue.entries.last?.latest.subject) : nil
        let pager = Pager(first: last == nil ? nil : first, next: next)
        return .page(PageView(PageHead(heading: "Schemas"), at: .schemas, [list, pager]))
    }

    @Sendable func showSubject(_ visit: Visit) async throws -> PageAnswer {
        let step = try visit.part("subject")
        let subject = SubjectName(step.percentDecoded ?? step)
        guard !subject.isContext else { throw TenancyRefusal.notFound("subject", name: subject.rawValue) }
        let registry = try service.schemas.registry(in: visit.environment, for: visit.account)
        let environment = registry.environment.name
        let state = try await registry.state(of: subject)
        guard !state.versions.isEmpty else { throw TenancyRefusal.notFound("subject", name: subject.rawValue) }
        let topic = try await registry.topic(of: subject)
        let path = href(SchemaPath.subject(subject), in: environment)
        var page = SchemaPage(subject, level: state.level, at: path, visit)
        try await addVersions(state.versions, to: &page, of: topic, from: registry, visit)

        var head = PageHead(
            heading: subject.rawValue, tags: environmentTags(environment), note: "It belongs to no topic")
        if let topic {
            head.tags = TopicPages(self).tags(topic, isRetiring: false)
            head.note = topic.tenant.isEmpty ? "No owner" : "Team \(topic.tenant)"
            let part = RecordPart.allCases.first { $0.subject(of: topic.name) == subject }
            head.buttons = [PageLink(topic.name, part.map { href($0, of: topic) } ?? href(topic), icon: .topic)]
            let view = try await service.topics.entry(of: topic.name, in: environment, for: visit.account)
            if let part { offerChanges(of: part, in: view, on: &page) }
        }
        return .page(PageView(head, at: .schemas, [page]))
    }

    private func cells(_ entry: SubjectEntry, in environment: String) -> [TableView.Cell] {
        let latest = entry.latest
        let tags = entry.topic.map { Tag.restrictions(of: [$0]) } ?? []
        return [
            .init(latest.subject.rawValue, href: href(SchemaPath.subject(latest.subject), in: environment), tags: tags),
            .init(latest.definition.format.label), .init("\(latest.number)"), .init(entry.level.rawValue),
            entry.topic.map { .init($0.name, href: href($0)) } ?? .init("–"),
            .init(entry.tenant.flatMap { $0.isEmpty ? nil : $0 } ?? "–"),
            .init(time: latest.timestamp == .none ? nil : latest.timestamp),
        ]
    }
}
