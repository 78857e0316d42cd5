// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text

struct TopicPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(TopicPath.list, showTopics),
            .get(TopicPath.new, showNewTopic),
            .post(TopicPath.new, createTopic),
            .get(TopicPath.page(":topic"), showTopic),
            .get(TopicPath.arrival(at: ":topic")) { .part(try await arrival(at: $0.part("topic"), $0)) },
            .get(TopicPath.partitions(of: ":topic"), showPartitions),
            .get(TopicPath.connect(to: ":topic"), showConnection),
            .get(TopicPath.edit(":topic"), showTopicSettings),
            .post(TopicPath.edit(":topic"), editTopic),
            .post(TopicPath.delete(":topic")) { visit in
                let name = try visit.part("topic")
                try visit.requireConfirmation(of: name)
                try await service.topics.delete(name, in: visit.environment, by: visit.account)
                return .seeOther(TopicPath.list, .deleted)
            },
            .post(TopicPath.owner(of: ":topic")) { visit in
                let topic = try await service.topics.adopt(
                    try visit.part("topic"), of: visit.values["team"], in: visit.environment, by: visit.account)
                return .seeOther(href(topic), .saved)
            },
            .post(TopicPath.workers(of: ":topic"), assignWorkers),
            .post(TopicPath.open(":topic"), openTopic),
            .get(TopicPath.access(to: ":topic"), showTopicAccess),
            .post(TopicPath.access(to: ":topic"), askForAccess),
            .get(TopicPath.promotion(of: ":topic"), showPromotion),
            .post(TopicPath.promotion(of: ":topic"), promoteTopic),
        ]
    }

    @Sendable private func showTopics(_ visit: Visit) async throws -> PageAnswer {
        let (values, list) = (visit.values, ListQuery(visit))
        var query = TopicQuery()
        (query.search, query.tenant, query.environment) = (values["search"], values.filled("team"), visit.environment)
        (query.classification, query.isMine) = (try values.classification("tag"), values.filled("mine") != nil)
        (query.order, query.isDescending) = (TopicOrder(rawValue: list.sortKey), list.isDescending)
        query.ranksPresentRate = true
        let (found, total) = try await service.topics.catalogue(
            query, from: list.start, atMost: list.count, for: visit.account)

        let isFiltered = ["search", "team", "environment", "tag", "mine"].contains { values.filled($0) != nil }
        var table = ListView(
            list,
            columns: [
                .text("Topic", sortKey: "name"), .text("Team"), .figure("Partitions"),
                .figure(TopicActivity.rateCaption, sortKey: "rate"), .figure("Size", sortKey: "size"),
                .figure("Consumers"),
                .figure("Last record", sortKey: "written"),
            ], rows: found.items.map(cells), total: total,
            filters: total == 0 && !isFiltered ? [] : topicFilters(values),
            empty: "No topic matches. The search finds words of names, descriptions, schema fields and tags.")
        table.isDense = true
        if total == 0, !isFiltered {
            table.emptyState = EmptyState(
                .topic, "No topics yet", text: "A topic holds records of one kind, such as every paid order.")
        }
        let head = PageHead(
            heading: query.tenant.map { "Topics of \($0)" } ?? "Topics",
            note: Wording.count(Int64(total), "topic") + (isFiltered ? " found" : ""),
            buttons: [PageLink("Idle resources", RetirementPath.idle), PageLink("Deleted", TierPath.deletedTopics)],
            mainAction: PageLink("Create topic", TopicPath.new, icon: .plus))
        return .page(PageView(head, at: .topics, [table]))
    }

    private func topicFilters(_ values: FormValues) -> [FormField] {
        let tags = OwnedTopic.Classification.allCases.map { ($0.rawValue, $0.tag) }
        var filters: [FormField] = [
            .text("search", "Name, field or tag", values), .name("team", "Team", values, help: ""),
            .choice("tag", "Tag", values["tag"], [("", "Any")] + tags),
        ]
        if service.environments.count > 1 {
            let names = service.environments.map { ($0.name, $0.name) }
            filters.append(.choice("environment", "Environment", values["environment"], [("", "Any")] + names))
        }
        return filters + [.checkbox("mine", "Only mine", isOn: values.filled("mine") != nil)]
    }

    private func cells(_ entry: CatalogueEntry) -> [TableView.Cell] {
        let (topic, activity) = (entry.topic, entry.activity)
        var notes = entry.matchedFields.isEmpty ? [] : ["has \(entry.matchedFields.prefix(5).joined(separator: ", "))"]
        if let name = entry.product?.name, name != topic.name { notes.append("offered as \(name)") }
        if !topic.description.isEmpty { notes.append(topic.description) }
        var tags = entry.product.map { [Tag("Product", .good, icon: .product)] + $0.stateTags } ?? []
        tags += self.tags(topic, isRetiring: entry.isRetiring)
        if let health = try? service.environment(topic.environment).health.impairment(of: topic.name) {
            tags.append(health.offlineCount > 0 ? Tag("Offline partitions", .bad) : Tag("Under-replicated", .warning))
        }
        return [
            .init(
                topic.name, note: notes.isEmpty ? nil : notes.joined(separator: " · "), href: href(topic), tags: tags),
            .init(topic.tenant.isEmpty ? "No owner" : topic.tenant),
            .init(activity?.partitionCount.map { "\($0)" } ?? "–"), .init(rateOf: activity),
            .init(
                activity?.size.map(Wording.decimalBytes) ?? "–",
                tags: activity?.tieredByteCount == nil ? [] : [Tag("Tiered")]),
            .init(activity.map { "\($0.readerCount)" } ?? "–"), .init(lastWriteOf: activity),
        ]
    }
}

extension TopicActivity {
    static let rateCaption = "Records/s"

    /// How long ago the last record was written. Brokers report once a minute, so seconds would mislead.
    var lastWrite: String? {
        guard let writtenAt else { return nil }
        // The next report takes a few seconds to arrive.
        return Timestamp.now < writtenAt.advanced(byMilliseconds: 65_000) ? "< 1 minute ago" : TimeText(writtenAt).ago
    }
}

extension TableView.Cell {
    init(lastWriteOf activity: TopicActivity?) {
        self.init(activity?.lastWrite.map { String($0.trimmingPrefix("on ")) } ?? "–")
    }

    /// For a column with the caption `TopicActivity.rateCaption`.
    init(rateOf activity: TopicActivity?) { self.init(recordsPerSecond: activity?.recordsPerSecond) }

    /// `3 hours ago`, or a date without "on".
    init(time: Timestamp?) { self.init(time.map { String(TimeText($0).ago.trimmingPrefix("on ")) } ?? "–") }
}
