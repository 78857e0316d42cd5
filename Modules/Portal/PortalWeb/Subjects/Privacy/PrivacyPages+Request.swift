// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text

// The page of one request.
extension PrivacyPages {
    @Sendable func showRequest(_ visit: Visit) async throws -> PageAnswer {
        let (id, list) = (try visit.part("privacy"), ListQuery(visit))
        let item = try await service.privacy.request(id, for: visit.account)
        let places = try await service.privacy.places(of: id, from: list.start, atMost: list.count, for: visit.account)
        let awaited = item.progress?.awaited ?? []
        let verdict = item.verdict?.inPlainWords.panel
        let parts: [(any PageContent)?] = [
            item.summary.map { Callout($0, item.isCertified && item.foundCount != 0 ? .good : .neutral) },
            standing(of: item), SubjectFields.warning(notFound: item.notFound, of: item.subjectCount),
            facts(of: item), awaited.isEmpty ? nil : Panel("Waiting for", awaited.map { Callout($0) }),
            // The verdict comes first only if it says what is left to do.
            item.result == .passed ? nil : verdict,
            panel(of: places.items, skippedCount: item.progress?.skippedTopicCount ?? 0),
            Pager(PrivacyPath.page(id), start: list.start, count: list.count, hasMore: places.next != nil),
            item.result == .passed ? verdict : nil,
        ]
        let source = item.state == .running ? PrivacyPath.page(id).with("from", list.start > 0 ? list.start : nil) : nil
        let head = PageHead(heading: "Privacy request \(item.reference.isEmpty ? item.id : item.reference)")
        let body = Refreshing(id: "privacy", from: source, everySeconds: 2, Stack(parts + actions(for: item, visit)))
        return .page(PageView(head, at: .privacy, [body]))
    }

    /// The one sentence that matters, and the download of an export.
    private func standing(of item: PrivacyItem) -> (any PageContent)? {
        let incomplete = Callout(
            "\(item.kind == .erase ? "Not certified" : "Incomplete"). The verdict below says what is left, and what to do.",
            item.result == .failed ? .bad : .warning)
        let download = item.exportEndsAt.map {
            Callout(
                "The records can be downloaded until \(Words.date($0.timestamp)). They are not masked, and each download "
                    + "is audited.", .sensitive,
                link: PageLink("Download the records", PrivacyPath.file("export", of: item.id)))
        }
        let parts: [(any PageContent)?] = [item.result.map { $0 != .passed } == true ? incomplete : nil, download]
        return parts.contains { $0 != nil } ? Stack(parts) : nil
    }

    private func facts(of item: PrivacyItem) -> Panel {
        let progress = item.progress.map {
            "\($0.finishedPlaceCount) of \(Wording.count($0.placeCount, "topic")) done"
        }
        var facts: [(String, TableView.Cell)] = [
            ("Kind", .init(item.kind.words)),
            ("State", .init("", note: item.state == .running ? progress : nil, tags: [item.stateTag])),
            (
                "People",
                .init(Wording.grouped(item.subjectCount), note: item.foundCount.map { "records found for \($0)" })
            ),
            ("Created", .init(TimeText(item.requestedAt.timestamp).exact, note: "by \(item.requestedBy)")),
            ("Due", item.dueCell),
        ]
        if let hash = item.reportHash { facts.append(("SHA-256", .init(hash, isCode: true, isCopyable: true))) }
        let report = item.reportHash.map { _ in
            PageLink(
                item.isCertified ? "Download the certificate" : "Download the report",
                PrivacyPath.file("report", of: item.id).with("format", "text"))
        }
        return Panel("Request", link: report, [Properties(facts)])
    }

    private func panel(of places: [PrivacyPlaceItem], skippedCount: Int) -> Panel {
        let headings = ["Topic", "How", "Result"] + (places.contains { $0.order != nil } ? ["Erasure"] : [])
        let rows = places.map { place -> [TableView.Cell] in
            let isOurs = service.environments.contains { $0.name == place.environment }
            let order = place.order.map { href(ErasurePath.page($0), in: place.environment) }
            return [
                .init(
                    place.tableOf ?? place.topic, note: place.tableOf == nil ? place.reason.words : "its Iceberg table",
                    href: isOurs ? href(TopicPath.page(place.tableOf ?? place.topic), in: place.environment) : nil,
                    tags: isOurs ? environmentTags(place.environment) : [Tag(place.environment)]),
                .init(Words.capitalized(place.method)),
                .init(
                    Words.capitalized(place.summary),
                    note: place.erasedRecords.flatMap { $0 > 0 ? "\(Wording.count($0, "record")) erased" : nil },
                    isWarning: !place.possible.isEmpty || place.isIncomplete == true),
                .init(order == nil ? "" : "Order", href: order),
            ]
        }
        let skipped = skippedCount == 0 ? "" : " Not looked at: \(Wording.count(skippedCount, "other topic"))."
        return Panel(
            title: "Topics and tables", text: "People are named by their position in the request’s list.\(skipped)",
            table: TableView(columns: headings.map { .text($0) }, rows: rows.map { Array($0.prefix(headings.count)) }))
    }

    private func actions(for item: PrivacyItem, _ visit: Visit) -> [(any PageContent)?] {
        guard [.running, .incomplete].contains(item.state) else { return [] }
        let csrf = visit.session.csrfToken
        let again = ActionView(
            csrf: csrf, does: "Repeat the request", consequence: "It looks at all topics again, for the same people.",
            button: "Repeat request", href: PrivacyPath.repeat(item.id))
        let close = ActionView(
            csrf: csrf, does: "Close the request",
            consequence: "It ends as it is, and cannot be repeated. Erasures that it has ordered continue.",
            button: "Close request", href: PrivacyPath.close(item.id), isDanger: true)
        return [item.state == .incomplete ? again : nil, close]
    }
}

extension VerdictView {
    private static let privacyTitles = [
        "environments": "All environments were searched", "topics": "The topics were read in full",
        "records": "All records could be decoded", "possible": "No match is uncertain",
        "sources": "No source is out of reach", "remains": "No record is left",
        "orders": "The brokers confirm the erasure", "subjects": "People found", "other-topics": "Other topics",
    ]

    /// The verdict of a privacy request for its page. The API and the report, whose hash is audited, keep their words.
    fileprivate var inPlainWords: VerdictView {
        var view = self
        for (index, check) in checks.enumerated() {
            view.checks[index].name = Self.privacyTitles[check.name] ?? check.name
            if check.name == "possible", check.result == .passed {
                view.checks[index].evidence = "the topics that were searched in all parts do not mention these people"
            }
        }
        for (index, part) in leftOut.enumerated() {
            view.leftOut[index].name = Self.privacyTitles[part.name] ?? part.name
        }
        return view
    }
}

extension PrivacyPlace.Reason {
    fileprivate var words: String {
        switch self {
        case .named: "names its people"
        case .copy: "a copy"
        case .personal: "personal data"
        case .derived: "derived, as lineage suggests"
        case .everywhere: "not marked as personal"
        }
    }
}
