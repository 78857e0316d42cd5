// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Text

/// The tab Copies.
struct RegionPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(RegionPath.copies(of: ":topic"), showCopies),
            .post(RegionPath.copies(of: ":topic")) { visit in
                let request = try await service.regions.requestCopy(
                    of: try visit.part("topic"), in: visit.environment, to: visit.values["region"],
                    purpose: visit.values.oneLine("purpose"), by: visit.account)
                return .seeOther(RequestPath.page(request.id), request.state == .open ? .asked : .approved)
            },
        ]
    }

    /// A topic's copies, for its overview; nil if it has none and is none.
    func copiesPanel(of view: TopicView, for account: Account) async throws -> Panel? {
        guard service.regions.concernsLinks(view) else { return nil }
        let found = try await service.regions.copies(of: view, for: account)
        guard let table = table(of: [found.own].compactMap(\.self) + found.copies) else { return nil }
        let link = PageLink(
            "More about its copies", href(RegionPath.copies(of: view.topic.name), in: view.topic.environment))
        return Panel(title: found.own == nil ? "Copies in other regions" : "This copy", table: table, link: link)
    }

    @Sendable private func showCopies(_ visit: Visit) async throws -> PageAnswer {
        let view = try await topicView(visit)
        let (topic, found) = (view.topic, try await service.regions.copies(of: view, for: visit.account))
        let own = found.own.map {
            Panel(
                title: "This copy", text: "It gets the records of its source, at the same offsets.",
                table: table(of: [$0]))
        }
        let text =
            found.copies.isEmpty
            ? "No copies yet. A copy has the same records at the same offsets, and serves readers nearby."
            : "Each has the same records at the same offsets. Other teams request access to a copy on its own page."
                + (view.role == .admin ? " To delete one, open its request." : "")
        let copies =
            own != nil && found.copies.isEmpty
            ? nil : Panel(title: "Copies in other regions", text: text, table: table(of: found.copies))
        let live = Refreshing(
            id: "copies", from: href(RegionPath.copies(of: topic.name), in: topic.environment), Stack([own, copies]))
        return TopicPages(self).topicPage(.copies, of: view, visit, Stack([live, offer(found, of: view, visit)]))
    }

    private func offer(_ found: TopicCopies, of view: TopicView, _ visit: Visit) -> (any PageContent)? {
        let topic = view.topic
        guard !found.offers.isEmpty else {
            if !found.barred.isEmpty {
                let places = found.barred.map(\.place).joined(separator: ", ")
                return Callout(
                    found.allowed == "*"
                        ? "Personal data needs a residency before it gets a copy in \(places)."
                        : "Its records must stay in \(found.allowed), which rules out a copy in \(places).")
            }
            guard found.own == nil, found.copies.isEmpty, !view.isRetiring, !topic.tenant.isEmpty else { return nil }
            return Callout("A copy needs a cluster link from \(topic.environment), which an operator can create.")
        }
        guard found.mayAsk else {
            let places = found.offers.map(\.place).joined(separator: ", ")
            return Callout("Developers of the teams that own or read the topic can ask for a copy in \(places).")
        }
        let fields: [FormField] = [
            .choice("region", "Region", visit.values["region"], found.offers.map { ($0.environment, $0.place) }),
            .long("purpose", "Purpose", visit.values, help: "For example: our shop there reads the orders."),
        ]
        let decider = view.role == .admin ? "It begins at once." : "The administrators of \(topic.tenant) decide."
        var form = FormView(
            heading: "Replicate it to another region",
            intro: "\(decider) The copy belongs to \(topic.tenant), which pays for the link’s traffic and the storage.",
            action: href(RegionPath.copies(of: topic.name), in: topic.environment), csrf: visit.session.csrfToken,
            groups: [.init(fields: fields)], submit: view.role == .admin ? "Create the copy" : "Ask for the copy")
        form.isPart = true
        return form
    }

    private func table(of copies: [CopyItem]) -> TableView? {
        let rows = copies.map { copy -> [TableView.Cell] in
            let exists = ![.asked, .starting].contains(copy.state)
            let page = copy.environment.flatMap { place in copy.topic.map { href(TopicPath.page($0), in: place) } }
            return [
                .init(
                    copy.environment ?? "Cluster \(copy.cluster ?? "")", note: copy.topic ?? "outside this portal",
                    href: exists ? page : nil),
                .init(copy.region.isEmpty ? "none named" : copy.region),
                .init(copy.state.words, note: copy.trouble, isWarning: copy.trouble != nil || copy.state == .stopped),
                .init(copy.lag, note: copy.lagRecords.flatMap { $0 > 0 ? Wording.count($0, "record") : nil }),
                .init(
                    copy.request == nil ? "the link \(copy.link)" : "a request",
                    href: copy.request.map { RequestPath.page($0) }
                ),
            ]
        }
        return TableView(columns: ["Where", "Region", "State", "Lag", "Made by"].map { .text($0) }, rows: rows)
    }
}

extension CopyState {
    fileprivate var words: String {
        switch self {
        case .asked: "Waits for a decision"
        case .starting: "Starting"
        case .copying: "Copying"
        case .paused: "Paused"
        case .stopped: "Stopped"
        case .takingOver: "Taking over"
        case .ending: "Ending"
        case .unknown: "Not known here"
        }
    }
}

extension CopyItem {
    fileprivate var lag: String {
        guard let lagMilliseconds else { return "–" }
        // A stopped link does not see what the source has got since.
        guard let lagRecords, lagRecords > 0 || state == .copying else { return "unknown" }
        if lagRecords == 0 { return "up to date" }
        return lagMilliseconds < 1_000
            ? "under a second behind" : "\(Wording.duration(milliseconds: lagMilliseconds)) behind"
    }
}
