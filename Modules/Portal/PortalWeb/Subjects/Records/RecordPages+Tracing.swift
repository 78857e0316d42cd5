// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text

// Follows one id through the topics of a lineage.
extension RecordPages {
    func trace(_ visit: Visit) async throws -> PageAnswer {
        let view = try await topicView(visit)
        let (topic, values) = (view.topic, visit.values)
        let fields: [FormField] = [
            .hidden("preview", "1"),
            .name(
                "id", "Id", values,
                help: "A whole word or number in a key, a value or a header. Masked values are not searched."),
            .name("from", "From", values, help: "An age such as 2h, or a time in UTC.", isOptional: true),
            .name("to", "To", values, help: "", isOptional: true),
        ]
        var form = FormView(
            heading: "Follow an id",
            intro: "Searches \(topic.name), and the topics before and after it in its lineage.",
            action: href(RecordPath.trace(of: topic.name), in: topic.environment), csrf: visit.session.csrfToken,
            groups: [.init(fields: fields)], submit: "Search", isPart: true)
        var results: [(any PageContent)?] = []
        do {
            if let id = values.filled("id") {
                let period = try RecordQuery(reading: values.filled)
                let (topics, gaps) = try await service.lineage.search(
                    for: id, around: topic.name, in: topic.environment, from: period.from, to: period.to,
                    depth: LineageService.lineageDepthMax, for: visit.account, host: visit.host)
                results = gaps.map { Callout($0, .warning) } + topics.map { panel(of: $0, in: topic.environment) }
            }
        } catch let refusal as TenancyRefusal {
            form.note(refusal)
        }
        return recordPage("Follow an id", of: view, visit, Stack(results + [form]))
    }

    private func panel(of topic: TracedTopic, in environment: String) -> Panel {
        let rows = topic.records.map { record -> [TableView.Cell] in
            let page = RecordPath.page(of: topic.name, "\(record.partition)", "\(record.offset)")
            let value = record.plainValue ?? record.value ?? "(tombstone)"
            return [
                .init(Text.TimeText.format(record.timestamp), href: href(page, in: environment)),
                .init("\(record.partition):\(record.offset)"), .init(String((record.exportedKey ?? "–").prefix(60))),
                .init(value.count > 160 ? value.prefix(160) + "…" : value, isCode: true),
            ]
        }
        let parts: [(any PageContent)?] = [
            topic.gap.map { Callout($0, .warning) },
            TableView(columns: ["Time (UTC)", "Offset", "Key", "Value"].map { .text($0) }, rows: rows),
        ]
        var panel = Panel(topic.name, text: rows.isEmpty && topic.gap == nil ? "No record has this id." : nil, parts)
        panel.note = topic.distance == 0 ? nil : topic.distance < 0 ? "upstream" : "downstream"
        return panel
    }
}
