// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text

/// The tab Clients of a cluster, and the panels of applications and topics.
struct ClientPages: SubjectPages {
    private typealias Cell = TableView.Cell

    private static let troubleCountMax = 5
    /// A panel leads to the whole list for more.
    private static let panelRowCountMax = 10
    private static let topicCountMax = 3

    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(ClientPath.ofCluster) { visit in
                try visit.account.checkIsPlatformAdmin()
                return try await ClusterPages(self).page(at: .clients, visit, [list(visit)])
            },
            .get(ClientPath.own) { visit in
                .page(PageView(PageHead(heading: "Clients"), at: .applications, [try await list(visit)]))
            },
        ]
    }

    private func list(_ visit: Visit) async throws -> any PageContent {
        let (query, environment) = (visit.query, try service.environment(visit.environment).name)
        let only = query.filled("only")
        let filter = ClientFilter(
            team: query.filled("team"), user: query.filled("user"), topic: query.filled("topic"),
            isRefused: only == "refused", isThrottled: only == "throttled")
        let list = try await service.clients.listIfAnswered(
            filter, in: environment, within: .question, for: visit.account)
        let all = href(visit.path, in: environment)
        let path = all.with("team", filter.team).with("user", filter.user).with("topic", filter.topic)
        let choices = [("All", nil), ("Refused", "refused"), ("Throttled", "throttled")].map {
            (label, value: String?) in
            PageLink(label, path.with("only", value), isCurrent: value == only)
        }
        let names = [filter.team, filter.user, filter.topic].compactMap(\.self)
        var panel = Panel(
            names.isEmpty ? "Clients" : "Clients of \(names.joined(separator: ", "))",
            link: names.isEmpty ? nil : PageLink("All clients", all),
            gaps(of: list) + [
                table(list.clients, in: environment, narrowing: all)
                    ?? (list.gaps.isEmpty ? Callout("No such client has been seen in the last 15 minutes.") : nil)
            ])
        panel.note = "rates of the last minute"
        return Refreshing(
            id: "clients", from: visit.address, everySeconds: 10, Stack([Switch("Show", choices), panel]))
    }

    // MARK: Panels

    /// Nil if the brokers know of no client.
    func panel(_ list: ClientList, of filter: ClientFilter, in environment: String, _ visit: Visit) -> Panel? {
        guard !list.clients.isEmpty || !list.gaps.isEmpty else { return nil }
        let troubles = ClientTrouble.all(of: list.clients, at: service.clock.now).prefix(Self.troubleCountMax)
            .map { $0.explained(in: environment, to: visit.account, by: self) }
        let whole = href(visit.account.isPlatformAdmin ? ClientPath.ofCluster : ClientPath.own, in: environment)
        let isPartial = filter.topic != nil && !visit.account.isPlatformAdmin
        var panel = Panel(
            isPartial ? "Your teams’ clients" : "Clients",
            link: list.clients.count > Self.panelRowCountMax
                ? PageLink("All \(list.clients.count)", whole.with("user", filter.user).with("topic", filter.topic))
                : nil,
            gaps(of: list) + [
                troubles.isEmpty ? nil : AttentionList(troubles),
                table(
                    Array(list.clients.prefix(Self.panelRowCountMax)), in: environment, showsUsers: filter.user == nil),
            ])
        (panel.sectionID, panel.note) = ("clients", "rates of the last minute")
        return panel
    }

    func panel(of topic: OwnedTopic, _ visit: Visit) async throws -> Panel? {
        let filter = ClientFilter(topic: topic.name)
        let list = try await service.clients.listIfAnswered(filter, in: topic.environment, for: visit.account)
        return panel(list, of: filter, in: topic.environment, visit)
    }

    private func gaps(of list: ClientList) -> [(any PageContent)?] {
        list.gaps.map { Callout(Words.sentence($0), .warning) }
    }

    // MARK: The table

    /// - Parameter list: The page that a click on a user narrows to that user.
    private func table(
        _ clients: [ClientView], in environment: String, showsUsers: Bool = true, narrowing list: PagePath? = nil
    ) -> (any PageContent)? {
        let rows = clients.map { client -> [Cell] in
            let user = Cell(
                client.user, href: (list ?? href(ClientPath.own, in: environment)).with("user", client.user))
            let software = client.software.isEmpty ? nil : client.software
            let connections =
                client.connections > 0
                ? Wording.count(client.connections, "connection") : "seen \(TimeText(client.lastSeenAt.timestamp).ago)"
            return (showsUsers ? [user] : []) + [
                Cell(client.clientId.isEmpty ? "–" : client.clientId, note: software, isCode: true),
                Cell(
                    client.address,
                    note: "\(client.protocol == "kafka" ? "Kafka" : client.protocol.uppercased()), \(connections)"),
                traffic(client.writtenBytesPerSecond, client.writtenTopics),
                traffic(client.readBytesPerSecond, client.readTopics),
                state(of: client, in: environment),
            ]
        }
        let columns: [TableView.Column] = [
            .text("Client id"), .text("Address"), .text("Writes"), .text("Reads"), .text("State"),
        ]
        return TableView(columns: (showsUsers ? [.text("User")] : []) + columns, rows: rows)
    }

    private func traffic(_ rate: Double, _ topics: [String]) -> Cell {
        guard rate > 0 || !topics.isEmpty else { return Cell("–") }
        let more = topics.count > Self.topicCountMax ? " and more" : ""
        return Cell(
            "\(Wording.decimalBytes(Int64(rate.rounded(.up))))/s",
            note: topics.prefix(Self.topicCountMax).joined(separator: ", ") + more)
    }

    private func state(of client: ClientView, in environment: String) -> Cell {
        var (tags, notes) = ([Tag](), [String]())
        if let refusal = client.refusal {
            let tone: Tone = client.isRefused(at: service.clock.now) ? .bad : .neutral
            tags.append(
                Tag(client.isLoginFailed ? "Login failed" : refusal.isGranted ? "Granted since" : "Refused", tone))
            notes.append("\(Words.sentence(refusal.text)) \(refusal.tally)")
        }
        if let throttle = client.throttle {
            tags.append(Tag("Throttled", .warning))
            notes.append(Words.sentence(throttle.text))
        }
        guard !tags.isEmpty else {
            return Cell("", tags: [client.connections > 0 ? Tag("Connected", .good) : Tag("Not connected")])
        }
        let request = requestLink(for: client, in: environment)
        return Cell(request?.label ?? "", note: notes.joined(separator: " "), href: request?.href, tags: tags)
    }

    func requestLink(for client: ClientView, in environment: String) -> PageLink? {
        guard let refusal = client.refusal, refusal.isRequestable == true else { return nil }
        let form = href(TopicPath.access(to: refusal.resource), in: environment)
        return PageLink(
            "Request access", form.with("application", client.user).with("operation", client.missingGrant?.rawValue))
    }
}

extension ClientRefusalView {
    /// How often and when, as a sentence.
    var tally: String {
        count == 1
            ? "That was \(TimeText(at.timestamp).ago)."
            : "That was \(TimeText(at.timestamp).ago), and is the last of \(Wording.count(count, "refusal"))."
    }
}
