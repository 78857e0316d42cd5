// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import RecordSearch
internal import Tenancy
internal import Text
internal import Transport

// Copies the records of a search in two steps: the form shows what would be copied, and a button beside it does that.
extension RecordPages {
    /// The address of the form, with the search of the visit.
    func copyHref(of topic: OwnedTopic, _ visit: Visit) -> PagePath {
        RecordAddress(visit.query, base: PagePath()).conditions
            .reduce(href(RecordPath.copy(of: topic.name), in: topic.environment)) { $0.with($1.name, $1.text) }
    }

    func showCopy(_ visit: Visit) async throws -> PageAnswer {
        let view = try await topicView(visit)
        try service.records.requireReader(of: view)
        guard let count = Int64(visit.values["copied"]) else { return copyPage(of: view, visit) }
        let (records, target) = (Wording.count(count, "record"), visit.values["target"])
        guard let position = visit.values.filled("position") else {
            let link = PageLink("Show them", href(RecordPath.list(of: target.formEncoded), in: view.topic.environment))
            return recordPage("Copy", of: view, visit, Callout("Copied \(records) to \(target).", .good, link: link))
        }
        let parts: [(any PageContent)?] = [
            Callout("Copied \(records) to \(target) so far. The rest is copied only if you continue.", .warning),
            button("Continue", copyingFrom: position, of: view.topic, visit),
        ]
        return recordPage("Copy", of: view, visit, Panel("The copy is not complete", parts))
    }

    func copy(_ visit: Visit) async throws -> PageAnswer {
        let view = try await topicView(visit)
        let (topic, values) = (view.topic, visit.values)
        var wish = NewCopy(target: values["target"])
        (wish.position, wish.dryRun) = (values.filled("position"), visit.isPreview)
        let done: CopiedRecords
        do {
            wish.max = try values.number("max", unit: "", in: 1...1 << 50, else: "has to be at least 1")
            done = try await service.transfers.copy(
                RecordQuery(reading: visit.query.filled), of: topic.name, wish, in: topic.environment,
                by: visit.account, from: visit.host)
        } catch let refusal as TenancyRefusal {
            RequestTrail.note { $0.refusal = refusal }
            return copyPage(of: view, visit, refusal: refusal)
        }
        guard visit.isPreview else {
            let result = copyHref(of: topic, visit).with("target", wish.target).with("max", wish.max)
            return .seeOther(result.with("copied", done.count).with("position", done.next))
        }
        let count = Wording.count(done.count, "record")
        let summary =
            done.isComplete
            ? "This copies \(count) to \(wish.target), whose consumers get them."
            : "This copies at least \(count) to \(wish.target). The others have not been counted or checked."
        let isEmpty = done.isComplete && done.count == 0
        let parts: [(any PageContent)?] =
            isEmpty
            ? [Callout("No committed record matches.", .neutral)]
            : [Callout(summary, .neutral)] + done.effects.map { Callout($0, .warning) }
                + [button("Copy the records", copyingFrom: done.start, of: topic, visit)]
        return copyPage(of: view, visit, preview: Panel("What changes", parts))
    }

    private func button(_ label: String, copyingFrom position: String, of topic: OwnedTopic, _ visit: Visit)
        -> PostButton
    {
        let target = copyHref(of: topic, visit).with("target", visit.values["target"]).with(
            "max", visit.values.filled("max"))
        return PostButton(
            csrf: visit.session.csrfToken, label: label, href: target.with("position", position), style: "")
    }

    private func copyPage(of view: TopicView, _ visit: Visit, preview: Panel? = nil, refusal: TenancyRefusal? = nil)
        -> PageAnswer
    {
        let topic = view.topic
        let search = RecordAddress(visit.query, base: href(RecordPath.list(of: topic.name), in: topic.environment))
        let filters = RecordsView.chips(at: search, SearchBar(at: .now)).map(\.words).joined(separator: ", ")
        let fields: [FormField] = [
            .hidden("preview", "1"),
            .name(
                "target", "To the topic", visit.values, help: "An existing topic of your team in \(topic.environment)."),
            .name(
                "max", "At most", visit.values, help: "So many records, beginning with the oldest.", isOptional: true),
        ]
        var form = FormView(
            heading: "Copy to a topic",
            intro:
                "Copies \(filters.isEmpty ? "all records" : "the records of your search (\(filters))") with their keys, "
                + "headers and times. Masked and encrypted values stay so.",
            action: copyHref(of: topic, visit), csrf: visit.session.csrfToken, groups: [.init(fields: fields)],
            submit: "Show what changes", cancelHref: search.path, isPart: true)
        if let refusal { form.note(refusal) }
        return recordPage("Copy", of: view, visit, Stack([Stack([form]), preview], as: .columns))
    }
}
