// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Text

/// The tab Erasure, the list of all orders, and the page of one.
struct ErasurePages: SubjectPages {
    private static let columns: [TableView.Column] = [
        .text("Order"), .text("Topic"), .text("Ordered"), .text("State"), .figure("People"),
    ]

    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(ErasurePath.page(of: ":topic"), showTopicErasure),
            .post(ErasurePath.page(of: ":topic"), setErasureSubject),
            .get(ErasurePath.list, showErasures), .post(ErasurePath.list, erase),
            .get(ErasurePath.page(":erasure"), showErasure),
        ]
    }

    @Sendable private func showTopicErasure(_ visit: Visit) async throws -> PageAnswer {
        let view = try await service.topics.topic(
            try visit.part("topic"), in: visit.environment, readers: false, for: visit.account)
        let topic = view.topic
        guard view.role != nil else { throw TenancyRefusal.forbidden(needs: "a role in tenant '\(topic.tenant)'") }
        let orders = try await service.erasure.list(ofTopic: topic.name, in: topic.environment, for: visit.account)
        let list = TableView(columns: Self.columns, rows: orders.items.map(row)).map {
            Panel(title: "Orders", table: $0, link: PageLink("All erasures of your teams", ErasurePath.list))
        }
        return TopicPages(self).topicPage(.erasure, of: view, visit, Stack([list, ordering(view, visit)]))
    }

    /// The form that orders an erasure, or what stands in its way.
    private func ordering(_ view: TopicView, _ visit: Visit) -> any PageContent {
        let topic = view.topic
        if view.followsSource, let mirror = view.mirror, let environment = mirror.sourceEnvironment {
            let link = PageLink("Go to the source", href(ErasurePath.page(of: mirror.sourceTopic), in: environment))
            return Callout("An erasure is ordered at the source, and its link passes it on to this copy.", link: link)
        }
        guard let live = view.live else { return Callout("The cluster does not answer now.", .warning) }
        let subject = live.settings[ErasureService.erasureSetting] ?? ""
        if subject.isEmpty {
            guard view.mayEdit, view.mirror == nil else {
                return Callout(
                    "Records cannot be erased until \(ErasureService.erasureSetting) says where they name people.")
            }
            return subjectForm(topic, visit)
        }
        guard view.role == .admin else { return Callout("The team’s administrators can erase people’s records.") }
        let people = SubjectFields.fields(visit.values, as: "in a record’s \(subject.replacing(":", with: " "))")
        let fields: [FormField] = [
            .text(
                "reference", "Reference", visit.values,
                help: "For the certificate, such as a ticket. Do not include personal data."),
            .confirmation(of: topic.name),
        ]
        var form = FormView(
            heading: "Erase people’s records",
            intro:
                "GDPR erasure is permanent. It covers the topic, its dead letters, archives, tiered storage and copies. The "
                + "teams that use it are notified. An order reads the topic twice, so collect a week’s requests.",
            action: href(ErasurePath.list, in: topic.environment), csrf: visit.session.csrfToken,
            groups: [.init(fields: [.hidden("topic", topic.name)] + people + fields)], submit: "Erase records")
        form.isPart = true
        return form
    }

    private func subjectForm(_ topic: OwnedTopic, _ visit: Visit) -> FormView {
        let fields: [FormField] = [
            .choice(
                "place", "Location", visit.values["place"],
                [("key", "In the key"), ("header", "In a header"), ("field", "In a field")]),
            .name("header", "Name of the header", visit.values, help: "Such as customer-id.", isOptional: true),
            .name("field", "Path of the field", visit.values, help: "Such as customer.id.", isOptional: true),
        ]
        var form = FormView(
            heading: "Data subject identifier",
            intro: "Say this once, and the team’s administrators can erase people’s records, also the old ones.",
            action: href(ErasurePath.page(of: topic.name), in: topic.environment), csrf: visit.session.csrfToken,
            groups: [.init(fields: fields)], submit: "Save")
        form.isPart = true
        return form
    }

    @Sendable private func setErasureSubject(_ visit: Visit) async throws -> PageAnswer {
        var edit = TopicEdit()
        edit.settings[ErasureService.erasureSetting] = "key"
        for place in ["header", "field"] {
            let name = visit.values.filled(place)
            guard (visit.values["place"] == place) == (name != nil) else {
                let rule = name == nil ? "name the \(place)" : "choose “In a \(place)” above, or leave this empty"
                throw TenancyRefusal.invalid(field: place, rule, validValue: "")
            }
            if let name { edit.settings[ErasureService.erasureSetting] = "\(place):\(name)" }
        }
        let topic = try await service.topics.update(visit.part("topic"), in: visit.environment, edit, by: visit.account)
        return .seeOther(href(ErasurePath.page(of: topic.name), in: topic.environment), .saved)
    }

    @Sendable private func erase(_ visit: Visit) async throws -> PageAnswer {
        let values = visit.values
        let subjects = try SubjectFields.read(values)
        try visit.requireConfirmation(of: values["topic"])
        let wish = ErasureWish(topic: values["topic"], subjects: subjects, reference: values.filled("reference"))
        guard !visit.isPreview else {
            _ = try await service.erasure.preview(wish, in: visit.environment, by: visit.account)
            return .seeOther(ErasurePath.page(of: wish.topic).with("environment", visit.environment))
        }
        let item = try await service.erasure.erase(wish, in: visit.environment, by: visit.account)
        return .seeOther(href(ErasurePath.page(item.id), in: item.environment))
    }

    @Sendable private func showErasures(_ visit: Visit) async throws -> PageAnswer {
        let list = ListQuery(visit)
        let page = try await service.erasure.list(from: list.start, atMost: list.count, for: visit.account)
        var orders = ListView(
            list, columns: Self.columns, rows: page.items.map(row), hasMore: page.next != nil, empty: "")
        orders.emptyState = EmptyState(
            .trash, "No erasures yet", text: "To erase a person’s records from one topic, open its Erasure page.",
            action: PageLink("Find a topic", TopicPath.list))
        if visit.account.handlesPrivacy { return .page(PrivacyTab.erasures.page([orders])) }
        let head = PageHead(heading: "Erasures", note: "Of your teams’ topics, including deleted ones")
        return .page(PageView(head, at: .topics, [orders]))
    }

    @Sendable private func showErasure(_ visit: Visit) async throws -> PageAnswer {
        let (item, certificate) = try await service.erasure.erasure(
            visit.part("erasure"), in: visit.environment, for: visit.account)
        // The tab is for the topic's team.
        let topic =
            visit.account.isPrivacyOfficer == true ? TopicPath.page(item.topic) : ErasurePath.page(of: item.topic)
        let facts = Properties([
            ("Topic", .init(item.topic, href: href(topic, in: item.environment))),
            (
                "People",
                .init(Wording.grouped(item.subjectCount), note: item.foundCount.map { "records found for \($0)" })
            ),
            ("Ordered", .init(TimeText(item.orderedAt.timestamp).exact, note: "by \(item.orderedBy)")),
            ("Reference", .init(item.reference.isEmpty ? "none" : item.reference)),
            ("State", .init(item.standing, note: item.stage.meaning, isWarning: item.needsAttention)),
            (
                "Records erased",
                .init(Wording.grouped(item.erasedRecords), note: "each replica and copy counts its own")
            ),
        ])
        // An order from below metadata level 12 knows only how many records it has erased.
        let nobody = certificate != nil && item.erasedRecords == 0 ? Array(0..<item.subjectCount) : nil
        let doubt = SubjectFields.warning(notFound: item.notFound ?? nobody, of: item.subjectCount)
        var parts: [(any PageContent)?] = [doubt, Panel("Order", [facts]), item.verdict?.panel]
        parts.append(item.sinks.map(SinkPages.panel))
        if !item.awaited.isEmpty { parts.append(Panel("Waiting for", item.awaited.map { Callout($0) })) }
        if let certificate {
            let file = PagePath("api", "v1", "erasures", item.id, "certificate").with("format", "text")
            parts.append(
                Panel(
                    "Certificate",
                    link: PageLink("Download the certificate", href(file, in: item.environment)),
                    [
                        Properties([("SHA-256", .init(certificate.hash, isCode: true, isCopyable: true))]),
                        CodeBlock(certificate.certificate),
                    ]))
        }
        let source = item.stage.isFinal ? nil : href(ErasurePath.page(item.id), in: item.environment)
        let head = PageHead(heading: "Erasure \(item.id)", tags: environmentTags(item.environment))
        return .page(
            PageView(head, at: .topics, [Refreshing(id: "erasure", from: source, everySeconds: 2, Stack(parts))]))
    }

    private func row(of item: ErasureItem) -> [TableView.Cell] {
        [
            .init(
                item.id, note: item.reference.isEmpty ? nil : item.reference,
                href: href(ErasurePath.page(item.id), in: item.environment)),
            .init(item.topic, tags: environmentTags(item.environment)),
            .init(TimeText(item.orderedAt.timestamp).ago, note: "by \(item.orderedBy)"),
            .init(item.standing, note: item.awaited.first, isWarning: item.needsAttention),
            .init(Wording.grouped(item.subjectCount)),
        ]
    }
}

extension ErasureItem {
    fileprivate var needsAttention: Bool { stage.isFinal && result != .passed }

    fileprivate var standing: String { stage == .certified && result != .passed ? "Ended, not verified" : stage.words }
}

extension ErasureStage {
    fileprivate var words: String {
        switch self {
        case .erasing: "Erasing"
        case .scanning: "Checking"
        case .awaitingMirrors: "Waiting for copies"
        case .recording: "Certifying"
        case .certified: "Certified"
        case .unknown: "Unknown"
        case .lost: "Lost"
        case .failed: "Ended, data remains"
        }
    }

    fileprivate var meaning: String? {
        switch self {
        case .erasing: "step 1 of 4: consumers no longer get the records, and the brokers remove them"
        case .scanning: "step 2 of 4: the brokers read everything again, and must find nothing"
        case .awaitingMirrors: "step 3 of 4: the clusters with copies do the same"
        case .recording: "step 4 of 4: the cluster writes the certificate"
        case .certified, .failed, .unknown: nil
        case .lost: "the cluster no longer knows this order, so order the erasure again"
        }
    }
}
