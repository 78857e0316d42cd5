// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy

/// The list of privacy requests, and the form of a new one.
struct PrivacyPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(PrivacyPath.list, showList),
            .get(PrivacyPath.new) { .page(PageView(try form($0), at: .privacy)) }, .post(PrivacyPath.new, open),
            .get(PrivacyPath.page(":privacy"), showRequest),
            .post(PrivacyPath.repeat(":privacy")) {
                .seeOther(PrivacyPath.page(try await service.privacy.repeat($0.part("privacy"), by: $0.account).id))
            },
            .post(PrivacyPath.close(":privacy")) {
                .seeOther(PrivacyPath.page(try await service.privacy.close($0.part("privacy"), by: $0.account).id))
            },
        ]
    }

    @Sendable private func showList(_ visit: Visit) async throws -> PageAnswer {
        let list = ListQuery(visit)
        let page = try await service.privacy.list(from: list.start, atMost: list.count, for: visit.account)
        let rows = page.items.map { item -> [TableView.Cell] in
            [
                .init(
                    item.reference.isEmpty ? item.id : item.reference, note: item.kind.words,
                    href: PrivacyPath.page(item.id)),
                .init(TimeText(item.requestedAt.timestamp).ago, note: "by \(item.requestedBy)"), item.dueCell,
                .init("", tags: [item.stateTag]),
                .init(item.foundCount.map { "\($0) of \(item.subjectCount)" } ?? "– of \(item.subjectCount)"),
            ]
        }
        let creation = PageLink("Create request", PrivacyPath.new, icon: .plus)
        var requests = ListView(
            list, columns: ["Request", "Created", "Due", "State"].map { .text($0) } + [.figure("People found")],
            rows: rows, hasMore: page.next != nil, empty: "")
        requests.emptyState = EmptyState(
            .lock, "No privacy requests yet",
            text: "A request finds, exports or erases a person’s records in all topics at once (GDPR).",
            action: creation)
        return .page(PrivacyTab.requests.page(action: creation, [requests]))
    }

    private func form(_ visit: Visit) throws -> FormView {
        try visit.account.checkHandlesPrivacy()
        let values = visit.values
        let kind = FormField.choice(
            "kind", "Request type", values["kind"],
            PrivacyRequest.Action.allCases.map { ($0.rawValue, $0.offer) })
        let terms: [FormField] = [
            .text(
                "reference", "Reference", values, help: "Such as a ticket. It is kept, so do not include personal data."
            ),
            FormField(
                name: "due", label: "Due", value: values["due"], help: "In one month, unless you choose a day.",
                input: "date", isOptional: true),
            .name("confirm", "To erase, type erase", values, help: "An erasure is permanent.", isOptional: true),
        ]
        return FormView(
            heading: "Create privacy request",
            intro:
                "It covers every topic of all teams and environments. The portal keeps only keyed hashes of the people.",
            action: PrivacyPath.new, csrf: visit.session.csrfToken,
            groups: [.init(fields: [kind] + SubjectFields.fields(values, as: "the topics name them") + terms)],
            submit: "Create request", cancelHref: PrivacyPath.list)
    }

    @Sendable private func open(_ visit: Visit) async throws -> PageAnswer {
        try await submit(try form(visit), at: .privacy) {
            let values = visit.values
            guard let kind = PrivacyRequest.Action(rawValue: values["kind"]) else {
                throw TenancyRefusal.invalid(field: "kind", "choose one", validValue: "")
            }
            let wish = PrivacyWish(
                kind: kind, subjects: try SubjectFields.read(values), reference: values.filled("reference"),
                due: try values.endOfDay("due").map { Moment($0) })
            if kind == .erase { try visit.requireConfirmation(of: "erase") }
            guard !visit.isPreview else {
                _ = try await service.privacy.check(wish, by: visit.account)
                return .seeOther(PrivacyPath.new)
            }
            return .seeOther(PrivacyPath.page(try await service.privacy.open(wish, by: visit.account).id))
        }
    }
}

extension PrivacyRequest.Action {
    var words: String { Words.capitalized(rawValue) }

    fileprivate var offer: String {
        switch self {
        case .find: "Find where the people have records"
        case .export: "Export their records"
        case .erase: "Erase records"
        }
    }
}

extension PrivacyItem {
    var stateTag: Tag {
        switch state {
        case .running: Tag("running")
        case .incomplete: Tag("incomplete", result == .failed ? .bad : .warning)
        case .done: Tag(isCertified ? "certified" : "done", .good)
        case .closed: Tag("closed incomplete", .warning)
        }
    }

    var dueCell: TableView.Cell {
        .init(Words.date(due.timestamp), note: isOverdue ? "overdue" : nil, isWarning: isOverdue)
    }
}
