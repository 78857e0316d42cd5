// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy
internal import Text

struct GroupPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] { groupListPages + groupPages + replayPages + deadLetterPages }

    /// The lists of consumer groups: an account's own, and those of a topic.
    private var groupListPages: [PageRoute] {
        [.get(GroupPath.list, showGroups), .get(GroupPath.consumers(of: ":topic"), showConsumers)]
    }

    private static let overviewGroupCount = 5
    private static let columns: [TableView.Column] = [
        .text("Consumer group", sortKey: "name"), .text("State"), .figure("Lag", sortKey: "lag"),
        .figure("Time lag", sortKey: "behind"), .figure("Records/s"), .figure("Members", sortKey: "members"),
    ]

    /// The groups with their state and lag, the one that is furthest behind first; nil if there are none.
    func groupsTable(_ groups: [SeenGroup]) -> TableView? {
        let sorted = groups.sorted { $0.status.lagMilliseconds > $1.status.lagMilliseconds }
        return TableView(columns: Self.columns, rows: sorted.map { row(of: $0) })
    }

    /// The groups with the most lag, for a topic's overview; nil if the viewer may not see its consumers.
    func consumersPanel(of view: TopicView, for account: Account) async throws -> Panel? {
        guard TopicTab.consumers.isOffered(in: view, of: service) else { return nil }
        let topic = view.topic
        try await service.groups.refreshGroups(in: topic.environment)
        let groups = try await service.groups.list(ofTopic: topic.name, in: topic.environment, for: account)
            .sorted { $0.status.lagMilliseconds > $1.status.lagMilliseconds }
        let rows = groups.prefix(Self.overviewGroupCount).map { row(of: $0, naming: false) }
        let all = PageLink("All groups", href(GroupPath.consumers(of: topic.name), in: topic.environment))
        return Panel(
            "Consumer groups", TableView(columns: Array(Self.columns.prefix(3)), rows: rows),
            empty: Self.noReaders(of: view), link: all)
    }

    private static func noReaders(of view: TopicView) -> String {
        "\(view.role == nil ? "No consumer group of your teams" : "No consumer group") reads this topic."
    }

    @Sendable private func showGroups(_ visit: Visit) async throws -> PageAnswer {
        try await service.groups.refreshGroups(in: visit.environment)
        let groups = try await service.groups.list(in: visit.environment, for: visit.account)
        let environments = service.environments.map(\.name)
        let choice = FormField.choice(
            "environment", "Environment", visit.environment ?? "", environments.map { ($0, $0) })
        let head = PageHead(heading: "Consumer groups", note: Wording.count(groups.count, "group"))
        let list = list(
            of: groups, visit, filters: environments.count > 1 ? [choice] : [],
            empty: "Your teams have no consumer group yet. One appears as soon as an application reads with a "
                + "group.id that begins with its team’s name and a dot.")
        let abridged: Callout? =
            try await service.groups.areListsAbridged(in: visit.environment)
            ? Callout("The cluster has so many groups without members that only the most active are listed.", .warning)
            : nil
        return .page(PageView(head, at: .groups, [Self.staleWarning(groups.map(\.status)), abridged, list]))
    }

    @Sendable private func showConsumers(_ visit: Visit) async throws -> PageAnswer {
        let view = try await topicView(visit)
        let topic = view.topic
        try await service.groups.refreshGroups(in: topic.environment)
        let groups = try await service.groups.list(ofTopic: topic.name, in: topic.environment, for: visit.account)
        let list = list(of: groups, visit, topic: topic.name, empty: Self.noReaders(of: view))
        let letters = try await deadLetterPanel(of: topic.tenant, about: [topic.name], in: topic.environment, visit)
        let lags = groups.map(\.status).compactMap { group in
            group.topics.first { $0.name == topic.name }.map { (name: group.name, topic: $0) }
        }
        let path = href(GroupPath.consumers(of: topic.name), in: topic.environment)
        let chart = lags.isEmpty ? nil : Panel(lagOf: lags, at: path, visit)
        return TopicPages(self).topicPage(
            .consumers, of: view, visit, Stack([Self.staleWarning(groups.map(\.status)), list, chart, letters]))
    }

    /// - Parameter topic: The topic whose page has the list.
    private func list(
        of groups: [SeenGroup], _ visit: Visit, topic: String? = nil, filters: [FormField] = [], empty: String
    ) -> ListView {
        let query = ListQuery(visit, sortedBy: "-behind")
        let (search, isBehindOnly) = (visit.values["name"].lowercased(), visit.values.filled("attention") != nil)
        let matches = groups.filter { seen in
            let group = seen.status
            let names = [group.name] + group.topics.map(\.name)
            return (search.isEmpty || names.contains { $0.lowercased().contains(search) })
                && (!isBehindOnly || group.cause.needsAttention)
        }
        // The groups come sorted by name, which also settles ties.
        let ranks = matches.enumerated().map { place, group -> (rank: Int64, group: SeenGroup) in
            switch query.sortKey {
            case "members": (Int64(group.status.members.count), group)
            case "lag": (group.status.lag, group)
            case "behind": (group.status.lagMilliseconds, group)
            default: (Int64(place), group)
            }
        }
        let sorted = ranks.sorted { query.isDescending ? $0.rank > $1.rank : $0.rank < $1.rank }
        // A topic seldom has so many groups that a filter helps.
        let hasFilters = groups.count > (topic == nil ? 0 : Self.overviewGroupCount) || isBehindOnly || !search.isEmpty
        let own: [FormField] = [
            .name("name", topic == nil ? "Group or topic" : "Group", visit.values, help: ""),
            .checkbox("attention", "Only those that need attention", isOn: isBehindOnly),
        ]
        var list = ListView(
            query, columns: Self.columns, rows: query.page(of: sorted).map { row(of: $0.group, naming: topic == nil) },
            total: sorted.count, filters: filters + (hasFilters ? own : []),
            empty: groups.isEmpty ? empty : "No consumer group matches.")
        list.isDense = true
        return list
    }

    private func row(of seen: SeenGroup, naming namesTopics: Bool = true) -> [TableView.Cell] {
        let group = seen.status
        let (topics, cause) = (group.topics.map(\.name), group.cause)
        let others = topics.count > 2 ? " and \(topics.count - 2) more" : ""
        let reads = namesTopics && !topics.isEmpty ? "reads \(topics.prefix(2).joined(separator: ", "))\(others)" : nil
        return [
            .init(group.name, note: reads, href: href(GroupPath.page(group.name), in: group.environment)),
            .init("", tags: [group.tag] + (group.kind == .share ? [Tag("share group")] : [])),
            .init(cause == .unknown ? "–" : Wording.grouped(group.lag)),
            .init(group.behind ?? (cause == .unknown ? "–" : "< 1 second"), isWarning: cause.needsAttention),
            .init(recordsPerSecond: group.presentRates?.read), .init("\(group.members.count)"),
        ]
    }

    static func staleWarning(_ groups: [GroupStatus]) -> Callout? {
        groups.filter(\.isStale).map(\.seenAt).min().map {
            Callout("The cluster does not answer, so these figures are from \(TimeText($0).exact).", .warning)
        }
    }
}

extension GroupStatus {
    var tag: Tag { Tag(cause.label, tone) }

    var tone: Tone { isStalled ? .bad : cause.needsAttention ? .warning : cause == .upToDate ? .good : .neutral }

    /// The age of the oldest unread record; nil if it is under a second.
    var behind: String? { lagMilliseconds < 1_000 ? nil : Wording.duration(milliseconds: lagMilliseconds) }

    /// `4 hours behind, stopped`
    var lagWords: String {
        guard cause != .upToDate, cause != .behind, let behind else { return cause.label }
        return "\(behind) behind, \(cause.label)"
    }
}
