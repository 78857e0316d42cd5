// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Text

// The records of a dead-letter topic, why they failed, and buttons that send them again.
extension GroupPages {
    var deadLetterPages: [PageRoute] {
        [
            .get(GroupPath.deadLetters(in: ":topic"), showDeadLetters),
            .post(GroupPath.deadLetters(in: ":topic"), resend),
        ]
    }

    /// Links to a tenant's dead-letter topics; nil if it has none, or if the account is not its member.
    ///
    /// - Parameter topics: If any of the dead-letter topics is named after one of these, the others are left out.
    func deadLetterPanel(
        of tenant: String, about topics: [String], in environment: String, _ visit: Visit
    ) async throws -> Panel? {
        let all = try await service.groups.deadLetterTopics(ofTenant: tenant, in: environment, for: visit.account)
        let related = all.filter { name in topics.contains(where: name.hasPrefix) }
        let links = (related.isEmpty ? all : related).prefix(20).map {
            [TableView.Cell($0, href: href(GroupPath.deadLetters(in: $0), in: environment))]
        }
        return TableView(["Dead-letter topic"], rows: links).map {
            Panel(
                title: "Dead letters", text: "These topics of team \(tenant) have the records that failed.", table: $0)
        }
    }

    @Sendable private func showDeadLetters(_ visit: Visit) async throws -> PageAnswer {
        let sentCount = visit.values.filled("sent").flatMap { Int64($0) }
        let news = sentCount.map {
            $0 == 0 ? "Nothing was sent: that was done before." : "Sent \(Wording.count($0, "record")) again."
        }
        return try await lettersPage(visit, news: news.map { Callout($0, .good) })
    }

    @Sendable private func resend(_ visit: Visit) async throws -> PageAnswer {
        let name = try visit.part("topic")
        let places = try visit.values["letters"].split(separator: ",").map(LetterPlace.init)
        let outcome = try await service.groups.resend(places, of: name, in: visit.environment, by: visit.account)
        guard let (place, reason) = outcome.failed.first else {
            return .seeOther(try lettersHref(visit).with("sent", outcome.sent.count))
        }
        let news =
            "Sent \(outcome.sent.count) of \(Wording.count(places.count, "record")) again. The first that failed is "
            + "offset \(place.offset) of partition \(place.partition): \(reason)."
        return try await lettersPage(visit, news: Callout(news, .bad))
    }

    /// The address of the page of letters that the visitor is on.
    private func lettersHref(_ visit: Visit) throws -> PagePath {
        GroupPath.deadLetters(in: try visit.part("topic")).with("environment", visit.environment)
            .with("cursor", visit.values.filled("cursor"))
    }

    private func lettersPage(_ visit: Visit, news: Callout?) async throws -> PageAnswer {
        let view = try await topicView(visit)
        let (name, environment) = (view.topic.name, view.topic.environment)
        let (letters, next) = try await service.groups.deadLetters(
            in: name, in: environment, before: visit.values.filled("cursor"), for: visit.account, from: visit.host)
        let here = try lettersHref(visit)
        let columns: [TableView.Column] = [.text("Why it failed"), .text("Record"), .text("From"), .text("Sent again")]
        let rows = letters.map { letter in
            let page = RecordPath.page(of: name, "\(letter.record.partition)", "\(letter.record.offset)")
            return letter.row(page: href(page, in: environment), sendingAt: here, csrf: visit.session.csrfToken)
        }
        let list = Panel(
            title: "Dead letters, newest first", text: rows.isEmpty ? "There are none." : nil,
            table: TableView(columns: columns, rows: rows),
            link: next.map {
                PageLink("Older ones", href(GroupPath.deadLetters(in: name), in: environment).with("cursor", $0))
            })
        let derived = try await service.derived.writer(of: view.topic, for: visit.account)
            .flatMap { $0.deadLetterTopic == name ? $0 : nil }
        let query = derived.map { "the query of \($0.topic)" }
        let effect =
            query.map { "Only \($0) then processes them once more." }
            ?? "Every consumer group of their original topic then reads them once more."
        let remedy =
            if let derived, derived.aggregate != nil {
                "replay \(derived.topic), so that its totals count them."
            } else {
                "send them again. \(effect)"
            }
        let head = PageHead(
            heading: "Dead letters in \(name)", intro: "These records failed. Once the cause is fixed, \(remedy)")
        let all = resendAll(letters.filter(\.canBeSent), to: query, at: here, visit)
        var page = PageView(head, at: .topics, [news, all, list])
        page.tab = "Dead letters"
        return .page(page)
    }

    private func resendAll(_ letters: [SeenLetter], to query: String?, at href: PagePath, _ visit: Visit) -> ActionView?
    {
        guard letters.count > 1 else { return nil }
        let counts = Dictionary(grouping: letters) { query ?? $0.record.deadLetter?.topic ?? "" }.sorted {
            $0.key < $1.key
        }
        return ActionView(
            csrf: visit.session.csrfToken, does: "Send all \(letters.count) on this page again",
            consequence: "They are written in the order in which they failed:", button: "Send \(letters.count) records",
            href: href, affected: counts.map { "\(Wording.count($1.count, "record")) to \($0)" },
            fields: [.hidden("letters", letters.map(\.place).joined(separator: ","))])
    }
}

extension SeenLetter {
    fileprivate var place: String { "\(record.partition):\(record.offset)" }

    fileprivate func row(page: PagePath, sendingAt href: PagePath, csrf: String) -> [TableView.Cell] {
        let letter = record.deadLetter
        let error = letter?.error?.split(separator: ".").last.map(String.init)
        let reason =
            letter?.reason == FieldMask.placeholder
            ? "The reason is hidden: it may quote masked fields." : letter?.reason
        let value = record.value.map { $0.count > 200 ? "\($0.prefix(200))…" : $0 }
        let failed = record.headers.contains { $0.name == DeadLetter.resentHeader } ? "failed again" : "failed"
        let origin = [
            letter?.partition.map { "partition \($0)" }, letter?.offset.map { "offset \($0)" },
            letter?.consumer.map { "read by \($0)" }, "\(failed) \(TimeText(record.timestamp).ago)",
            predatesOrigin ? "before the present topic of this name was made" : nil,
        ]
        let button = PostButton(
            csrf: csrf, label: "Send again", href: href.with("letters", place),
            subject: "offset \(record.offset) of partition \(record.partition)")
        return [
            .init(error ?? reason ?? "No reason is given", note: error == nil ? nil : reason, href: page),
            .init(record.key.map { "key \($0.prefix(40))" } ?? "no key", note: value ?? "no value"),
            .init(letter?.topic ?? "–", note: origin.compactMap(\.self).joined(separator: ", ")),
            .init(
                state, note: resending.map { "by \($0.sentBy)" } ?? obstacle?.words, button: canBeSent ? button : nil),
        ]
    }

    private var state: String {
        guard let resending else { return canBeSent ? "" : "No" }
        return TimeText(resending.sentAt).ago + (resending.isConfirmed ? "" : ", not confirmed")
    }
}

extension TenancyRefusal {
    fileprivate var words: String? { Problem(self).map { Words.sentence($0.details.detail) } }
}
