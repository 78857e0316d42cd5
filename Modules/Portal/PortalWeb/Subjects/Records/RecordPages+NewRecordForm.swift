// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import SchemaRegistry
internal import Tenancy
internal import Text

extension RecordPages {
    func newRecord(_ visit: Visit) async throws -> PageAnswer {
        let view = try await topicView(visit)
        try await service.records.requireSender(to: view.topic, visit.account)
        let schemas = try await service.records.writingSchemas(of: view.topic, for: visit.account)
        var values = visit.values
        for (part, schema) in schemas {
            values[part.rawValue] = part == .key ? schema.example.text : schema.example.indentedText
        }
        return recordPage("Test record", of: view, visit, form(for: view.topic, schemas, values, visit))
    }

    func sendRecord(_ visit: Visit) async throws -> PageAnswer {
        let view = try await topicView(visit)
        let (topic, values) = (view.topic, visit.values)
        let (key, value) = (values.exactly("key") ?? "", values.exactly("value") ?? "")
        let new = NewRecord(
            key: key.isEmpty ? nil : key, value: value.isEmpty ? nil : value,
            headers: try Self.headers(values["headers"]), isTombstone: values.filled("tombstone") != nil,
            partition: try values.filled("partition").map { try RecordQuery.number($0, "partition") })
        let sent = try await service.records.send(new, to: topic.name, in: topic.environment, by: visit.account)
        guard view.showsRecords else {
            let sentence = "Your record was stored at offset \(sent.offset) of partition \(sent.partition)."
            return recordPage("Test record", of: view, visit, Callout(sentence, .good))
        }
        let record = RecordPath.page(of: topic.name, "\(sent.partition)", "\(sent.offset)")
        return .seeOther(href(record, in: topic.environment).with("sent", 1))
    }

    private func form(
        for topic: OwnedTopic, _ schemas: [RecordPart: WritingSchema], _ values: FormValues, _ visit: Visit
    ) -> FormView {
        func help(_ part: RecordPart) -> String? {
            schemas[part].map { "JSON that fits version \($0.version.number) of the schema, by which it is encoded." }
        }
        let key = FormField.name(
            "key", "Key", values, help: help(.key) ?? "It is sent as text.", isOptional: true)
        var value = FormField.long(
            "value", "Value", values, help: help(.value) ?? "It is sent as text.", isOptional: true)
        (value.isCode, value.rowCount) = (true, min(max(value.value.count(where: \.isNewline) + 2, 6), 20))
        var headers = FormField.long(
            "headers", "Headers", values, help: "One in each line: name=value", isOptional: true)
        (headers.isCode, headers.rowCount) = (true, 2)
        let partition = FormField.name(
            "partition", "Partition", values,
            help: "Empty: the one that has the key already, or else the one of its hash.", isOptional: true)
        let tombstone = FormField.checkbox(
            "tombstone", "Send a tombstone", isOn: values.filled("tombstone") != nil,
            help: "A record without a value. In a compacted topic it deletes its key.")
        return FormView(
            heading: "Send a test record",
            intro: "Every consumer of \(topic.name) in \(topic.environment) gets it, and it cannot be taken back.",
            action: href(RecordPath.new(in: topic.name), in: topic.environment), csrf: visit.session.csrfToken,
            groups: [FormView.Group(fields: [key, value, headers, partition, tombstone])], submit: "Send the record",
            cancelHref: href(RecordPath.list(of: topic.name), in: topic.environment), isPart: true)
    }

    static func headers(_ text: String) throws -> [String: String] {
        var headers: [String: String] = [:]
        for line in text.split(whereSeparator: \.isNewline) where !line.allSatisfy(\.isWhitespace) {
            let name = line.prefix { $0 != "=" && $0 != ":" }
            let (word, value) = (name.split(separator: " ").joined(separator: " "), line.dropFirst(name.count + 1))
            guard name.count < line.count, !word.isEmpty else {
                throw TenancyRefusal.invalid(field: "headers", "needs name=value, not '\(line)'", validValue: "")
            }
            guard headers.updateValue(String(value.drop(while: \.isWhitespace)), forKey: word) == nil else {
                throw TenancyRefusal.invalid(field: "headers", "has '\(word)' twice", validValue: "")
            }
        }
        return headers
    }
}
