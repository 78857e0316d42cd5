// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text

/// The tab Terms of a product.
struct TermsPages: SubjectPages {
    private static let entryCount = 20

    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(TermsPath.terms(of: ":product"), showTerms),
            .post(TermsPath.terms(of: ":product")) { visit in
                let product = try visit.part("product")
                try await service.termsChanges.accept(
                    termsOf: product, reason: visit.values["reason"], by: visit.account)
                return .seeOther(TermsPath.terms(of: product), .saved)
            },
            .post(TermsPath.change(":change", of: ":product", "announce")) { visit in
                let product = try visit.part("product")
                try await service.termsChanges.announce(
                    visit.part("change"), of: product, reason: visit.values["reason"],
                    isEarly: visit.values.filled("now") != nil, by: visit.account)
                return .seeOther(TermsPath.terms(of: product), .saved)
            },
            .post(TermsPath.change(":change", of: ":product", "withdraw")) { visit in
                let product = try visit.part("product")
                try await service.termsChanges.withdraw(visit.part("change"), of: product, by: visit.account)
                return .seeOther(TermsPath.terms(of: product), .removed)
            },
            .get(TermsPath.handover(from: ":team"), showHandover),
            .post(TermsPath.handover(from: ":team"), handOver),
        ]
    }

    @Sendable private func showTerms(_ visit: Visit) async throws -> PageAnswer {
        let (name, start, csrf) = (try visit.part("product"), ListQuery(visit).start, visit.session.csrfToken)
        async let product = service.products.details(ofProduct: name, for: visit.account)
        let details = try await service.terms.details(ofProduct: name, for: visit.account)
        let history = try await service.terms.history(
            ofProduct: name, from: start, atMost: Self.entryCount, isReviewed: true, for: visit.account)
        let pager = Pager(TermsPath.terms(of: name), start: start, count: Self.entryCount, hasMore: history.next != nil)
        var parts: [(any PageContent)?] = [
            details.isCurrent
                ? nil
                : Callout(
                    "It is unknown whether the terms hold: the cluster cannot be asked, or a topic is being changed.",
                    .warning),
            breaches(details, csrf: csrf),
        ]
        parts += details.changes.map { panel(for: $0, details, csrf: csrf) }
        if let terms = details.terms {
            let events = TableView(columns: [.text("When"), .text("What")], rows: history.items.map(cells))
            parts.append(
                Stack([promises(terms, of: details.product), Panel("History", [events, pager])], as: .columns))
        } else {
            parts.append(Callout("A draft promises nothing. It gets its first terms when it is published."))
        }
        return ProductPages(self).productPage(.terms, of: try await product, Stack(parts))
    }

    private func breaches(_ details: TermsDetails, csrf: String) -> Panel? {
        guard let breaches = details.terms?.breaches, !breaches.isEmpty else { return nil }
        let acceptance = ActionView(
            csrf: csrf, does: "Adopt these terms",
            consequence: "Its readers are told. It stays a breach until their notice period is over.",
            button: "Announce terms", href: TermsPath.terms(of: details.product.name),
            affected: TopicPages.shortened(details.dependants.map(\.text)), fields: [reason("accept")])
        let callouts: [(any PageContent)?] = breaches.map { Callout($0.breachSentence, .bad) }
        return Panel(
            "It breaks its terms",
            text: "This was changed outside the portal. The breach ends when it is changed back.",
            callouts + [details.answersForIt ? acceptance : nil])
    }

    private func panel(for pending: TermsDetails.Change, _ details: TermsDetails, csrf: String) -> Panel {
        let (change, product) = (pending.change, details.product.name)
        let readers: [[TableView.Cell]] = pending.dependants.map { dependant in
            let useCases = dependant.useCases.map { "\($0.name) (\($0.stage.rawValue))" }.joined(separator: ", ")
            return [.init(dependant.application.readerName), .init(useCases.isEmpty ? "none declared" : useCases)]
        }
        var parts: [(any PageContent)?] = pending.losses.map { Callout($0.sentence, .warning) }
        parts += [
            pending.schema.map(CodeBlock.init),
            TableView(columns: [.text("Who loses it"), .text("Use cases")], rows: readers),
        ]
        let announcement = TermsPath.change(change.id, of: product, "announce")
        if change.dueAt == nil, pending.mayAnnounce {
            parts.append(
                ActionView(
                    csrf: csrf, does: "Announce the change",
                    consequence: "The readers are told now, and the portal makes the change in "
                        + "\(Wording.count(Int64(pending.noticeDays), "day")).",
                    button: "Notify readers", href: announcement, fields: [reason(change.id)]))
        }
        if details.role == .admin {
            parts.append(
                ActionView(
                    csrf: csrf, does: "Apply the change now",
                    consequence:
                        "For an emergency. The readers are told, and the history says that they had no notice.",
                    button: "Apply now", href: announcement, isDanger: true,
                    fields: [.hidden("now", "yes"), reason("now-\(change.id)", isOptional: false)]))
        }
        if pending.mayWithdraw {
            parts.append(
                ActionView(
                    csrf: csrf, does: "Withdraw the change", consequence: "The terms stay as they are.",
                    button: "Withdraw change",
                    href: TermsPath.change(change.id, of: product, "withdraw")))
        }
        let proposal =
            "\(change.proposedBy) has asked for this. It is not made, and the readers know nothing of it until the "
            + "product’s owner or an administrator announces it."
        return Panel(
            change.dueAt.map { "It changes on \(Words.date($0))" } ?? "A change is proposed",
            text: change.dueAt == nil ? proposal : change.schedule, parts)
    }

    private func reason(_ form: String, isOptional: Bool = true) -> FormField {
        var field = FormField.text(
            "reason", "Reason", FormValues(""), help: "The readers see it.", isOptional: isOptional)
        field.idPrefix = "\(form)-"
        return field
    }

    private func promises(_ terms: PublishedTerms, of product: Product) -> Panel {
        let breached = Set(terms.breaches.map(\.to.key))
        let tables: [(any PageContent)?] = product.topics.map { topic in
            let rows: [[TableView.Cell]] = terms.promises.filter { $0.topic == topic && $0.isWorthShowing }.map {
                let tags = breached.contains($0.key) ? [Tag("breached", .bad)] : []
                return [.init(Words.capitalized($0.term.title)), .init($0.term.words($0.value), tags: tags)]
            }
            return TableView(columns: [.text(topic), .text("Promised")], rows: rows)
        }
        let notice = "Readers are told \(Wording.count(Int64(product.noticeDays), "day")) before they lose any of this."
        return Panel("Version \(terms.version)", text: product.isOffered ? notice : "The product is retired.", tables)
    }

    private func cells(_ entry: TermsEntry) -> [TableView.Cell] {
        let tag =
            switch entry.event {
            case .published: Tag("version \(entry.version)", .good)
            case .breached: Tag("breach", .bad)
            case .mended: Tag("breach ended", .good)
            case .announced, .restricted: Tag(entry.event.rawValue, .warning)
            case .withdrawn: Tag(entry.event.rawValue)
            }
        let note = [entry.by.map { "By \($0)." }, entry.remark].compactMap(\.self).joined(separator: " ")
        return [
            .init(Words.date(entry.at), tags: [tag]),
            .init(
                entry.differences.isEmpty ? "The first terms." : entry.sentences.joined(separator: " "),
                note: note.isEmpty ? nil : note
            ),
        ]
    }
}

extension Promise {
    /// False for what only says that there is no limit, key schema or narrower scope.
    fileprivate var isWorthShowing: Bool {
        switch term {
        case .included: false
        case .retentionBytes: value != "-1"
        case .keyValidation: value != "off"
        case .compactionLag: !["", "0"].contains(value)
        case .subjects, .keySubjects: value != "TopicName"
        case .schemaContext: value != "."
        case .completenessGroup, .freshnessGroup: value.count > 1
        default: !value.isEmpty
        }
    }
}
