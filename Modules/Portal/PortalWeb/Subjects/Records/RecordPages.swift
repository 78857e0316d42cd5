// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import RecordSearch
internal import SchemaRegistry
internal import Tenancy

struct RecordPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(RecordPath.list(of: ":topic"), records),
            .get(RecordPath.new(in: ":topic"), newRecord),
            .post(RecordPath.new(in: ":topic"), sendRecord),
            .get(RecordPath.page(of: ":topic", ":partition", ":offset"), record),
            .get(RecordPath.edit(of: ":topic", ":partition", ":offset"), showEdit),
            .post(RecordPath.edit(of: ":topic", ":partition", ":offset"), resend),
            .get(RecordPath.copy(of: ":topic"), showCopy), .post(RecordPath.copy(of: ":topic"), copy),
            .get(RecordPath.trace(of: ":topic"), trace), .post(RecordPath.trace(of: ":topic"), trace),
            .open(.get, RecordPath.download(of: ":topic"), download),
        ]
    }

    private func records(_ visit: Visit) async throws -> PageAnswer {
        let view = try await topicView(visit)
        let topic = view.topic
        let address = RecordAddress(visit.values, base: href(RecordPath.list(of: topic.name), in: topic.environment))
        try service.records.requireReader(of: view)
        func page(at address: RecordAddress, draft: String, problem: String? = nil) -> RecordsView {
            var page = RecordsView(of: topic.name, at: address, environment: visit.environment, draft: draft, now: .now)
            page.problem = problem
            page.isInvalid = problem != nil
            return page
        }
        var content = page(at: address, draft: visit.values["draft"])
        do {
            if let next = try address.following(visit.values) { return .seeOther(next.path) }
            try await RecordSearchPage(self, of: topic, visit, at: address).fill(&content)
            let file = href(RecordPath.download(of: topic.name), in: topic.environment)
            let download = address.conditions.reduce(file) { $0.with($1.name, $1.text) }
            content.downloads = [PageLink("CSV", download.with("format", "csv")), PageLink("JSON lines", download)]
            content.copyHref = copyHref(of: topic, visit)
        } catch let refusal as SearchBar.Refusal {
            content = page(at: address, draft: visit.values["filter"], problem: refusal.message)
        } catch TenancyRefusal.invalid(let field, let message, _) {
            if let name = SearchTerms.Name(rawValue: field), let text = address.terms[name] {
                // The filter goes back into the input, where the viewer can correct it.
                let typed = SearchBar(at: .now).text(for: name, text)
                let problem = Words.sentence("The filter “\(typed.count > 80 ? field : typed)” \(message)")
                content = page(at: address.with(name, nil), draft: typed, problem: problem)
            } else {
                content.problem = Words.sentence("'\(field)' \(message)")
            }
        } catch {
            guard let problem = Problem(error), problem.details.status == 503 else { throw error }
            content.problem = Words.sentence(problem.details.detail)
        }
        // The portal has no key with which to encrypt a test record.
        if try await service.records.maySend(to: topic, visit.account),
            (try? await service.records.writingSchemas(of: topic, for: visit.account))?[.value]?.encrypts != true
        {
            content.sendHref = href(RecordPath.new(in: topic.name), in: topic.environment)
        }
        content.maskedNames = topic.maskedFields.isEmpty ? nil : topic.maskedFields.joined(separator: ", ")
        content.isAudited = topic.classification == .personal
        let answer = TopicPages(self).topicPage(.records, of: view, visit, content)
        guard case .page(var page) = answer else { return answer }
        page.isEdgeToEdge = true
        return .page(page)
    }

    func panel(of place: RecordPlace, in topic: OwnedTopic, _ visit: Visit, search: RecordAddress, marks: MatchMarks)
        async throws -> RecordPanel
    {
        var panel = RecordPanel(partition: place.partition, offset: place.offset)
        do {
            let record = try await service.records.record(
                of: topic.name, in: topic.environment, partition: place.partition, offset: place.offset,
                for: visit.account, from: visit.host, isTabular: true)
            let schema = href(SchemaPath.page(of: topic.name, "value"), in: topic.environment)
            panel.details = RecordPanel.Details(record, search: search, marks: marks, schema: schema)
            panel.isAudited = topic.classification == .personal
            let page = RecordPath.page(of: topic.name, "\(place.partition)", "\(place.offset)")
            panel.permalink = href(page, in: topic.environment)
            let key = record.plainKey ?? record.key
            panel.traceHref = href(RecordPath.trace(of: topic.name), in: topic.environment)
                .with("id", panel.details?.keyHref == nil || key?.utf8.count ?? 0 > 200 ? nil : key)
            if try await service.records.maySend(to: topic, visit.account) {
                let edit = RecordPath.edit(of: topic.name, "\(place.partition)", "\(place.offset)")
                panel.editHref = href(edit, in: topic.environment)
            }
        } catch TenancyRefusal.conflict(.wrongState, let cause) {
            panel.absence = cause
        } catch TenancyRefusal.notFound("record", _), TenancyRefusal.invalid("partition", _, _) {
            panel.absence =
                "There is no record at offset \(place.offset) of partition \(place.partition). Retention or compaction "
                + "has removed it, or no committed record has had this offset."
        }
        return panel
    }

    private func record(_ visit: Visit) async throws -> PageAnswer {
        let view = try await topicView(visit)
        let topic = view.topic
        let place = RecordPlace(
            partition: try RecordQuery.number(visit.part("partition"), "partition"),
            offset: try RecordQuery.number(visit.part("offset"), "offset"))
        let list = href(RecordPath.list(of: topic.name), in: topic.environment)
        var panel = try await panel(
            of: place, in: topic, visit, search: RecordAddress(FormValues(""), base: list), marks: MatchMarks())
        panel.permalink = nil
        let words = "offset \(place.offset) of partition \(place.partition)"
        let onward = PageLink("Read on from here", list.with("partition", place.partition).with("offset", place.offset))
        let intro =
            visit.values.filled("sent") == nil || panel.details == nil
            ? Callout("The record at \(words).", link: onward)
            : Callout(
                "Your record was stored at \(words).", .good,
                link: PageLink("Send another", href(RecordPath.new(in: topic.name), in: topic.environment)))
        return recordPage("Offset \(place.offset)", of: view, visit, Stack([intro, panel]))
    }

    /// A page below the tab of records.
    ///
    /// - Parameter name: Its last breadcrumb.
    func recordPage(_ name: String, of view: TopicView, _ visit: Visit, _ content: any PageContent) -> PageAnswer {
        let answer = TopicPages(self).topicPage(.records, of: view, visit, content)
        guard case .page(var page) = answer else { return answer }
        page.tab = name
        return .page(page)
    }

    private func download(_ request: Request, _ context: PortalContext) async throws -> Response {
        guard let session = try await frame.identity.signedIn(request) else {
            return .redirect(to: AccountPath.signIn.with("next", request.uri.string))
        }
        let (topic, values) = (try context.parameters.require("topic"), FormValues(request.uri.query ?? ""))
        return try await RecordFile(
            of: topic, in: values.filled("environment"), matching: RecordQuery(reading: values.filled),
            as: RecordFileFormat(rawValue: values["format"].lowercased()) ?? .jsonl, from: service.records,
            for: session.account, host: context.host
        ).response()
    }
}
