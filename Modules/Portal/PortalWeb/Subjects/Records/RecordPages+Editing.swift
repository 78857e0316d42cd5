// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

// Sends a record again. Only what the visitor has changed counts as an edit, so the rest stays as it is stored.
extension RecordPages {
    func showEdit(_ visit: Visit) async throws -> PageAnswer {
        let (view, record) = try await edited(visit)
        return editPage(of: record, view, record.formValues, visit)
    }

    func resend(_ visit: Visit) async throws -> PageAnswer {
        let (view, record) = try await edited(visit)
        let (topic, shown) = (view.topic, record.formValues)
        // A browser drops the line breaks of a short field, and the first of a long one.
        func changed(_ name: String) -> String? {
            visit.values.exactly(name).flatMap { typed in
                typed.filter { !$0.isNewline } == (shown.exactly(name) ?? "").filter { !$0.isNewline } ? nil : typed
            }
        }
        var edit = RecordEdit()
        (edit.target, edit.key) = (visit.values.filled("target"), changed("key"))
        if visit.values.filled("tombstone") == nil {
            edit.value = record.value == nil ? visit.values.exactly("value") : changed("value")
        } else if record.value != nil {
            edit.isTombstone = true
        }
        do {
            guard !visit.isPreview else { return editPage(of: record, view, visit.values, visit) }
            let (old, new) = (try Self.headers(shown["headers"]), try Self.headers(visit.values["headers"]))
            (edit.headers, edit.removedHeaders) = (new.filter { old[$0] != $1 }, old.keys.filter { new[$0] == nil })
            let sent = try await service.transfers.resend(
                LetterPlace(partition: record.partition, offset: record.offset), of: topic.name, edit,
                in: topic.environment, by: visit.account, from: visit.host)
            guard let partition = sent.partition, let offset = sent.offset else {
                return .seeOther(href(GroupPath.deadLetters(in: topic.name), in: topic.environment))
            }
            return .seeOther(
                href(RecordPath.page(of: sent.topic, "\(partition)", "\(offset)"), in: topic.environment).with(
                    "sent", 1))
        } catch let refusal as TenancyRefusal {
            RequestTrail.note { $0.refusal = refusal }
            return editPage(of: record, view, visit.values, visit, refusal: refusal)
        }
    }

    private func edited(_ visit: Visit) async throws -> (TopicView, SeenRecord) {
        let view = try await topicView(visit)
        let record = try await service.records.record(
            of: view.topic.name, in: view.topic.environment,
            partition: RecordQuery.number(visit.part("partition"), "partition"),
            offset: RecordQuery.number(visit.part("offset"), "offset"), for: visit.account, from: visit.host)
        return (view, record)
    }

    private func editPage(
        of record: SeenRecord, _ view: TopicView, _ values: FormValues, _ visit: Visit, refusal: TenancyRefusal? = nil
    ) -> PageAnswer {
        let (topic, partition, offset) = (view.topic, "\(record.partition)", "\(record.offset)")
        let masking = "To change it, replace each ••• with the real value. Left as it is, it keeps its masked values."
        var key = FormField.name("key", "Key", values, help: "", isOptional: true)
        var value = FormField.long("value", "Value", values, help: record.hasMasks ? masking : "", isOptional: true)
        (key.value, value.value) = (values.exactly("key") ?? "", values.exactly("value") ?? "")
        (value.isCode, value.rowCount) = (true, 10)
        var headers = FormField.long(
            "headers", "Headers", values, help: "One in each line: name=value", isOptional: true)
        headers.isCode = true
        let fields = [
            key, value, headers, .checkbox("tombstone", "Send a tombstone", isOn: values.filled("tombstone") != nil),
            .name(
                "target", "To the topic", values, help: "Empty: \(record.deadLetter?.topic ?? topic.name).",
                isOptional: true),
        ]
        var form = FormView(
            heading: "Edit and resend",
            intro:
                "This sends the record at offset \(offset) of partition \(partition) as a new one. Every consumer gets it, "
                + "and the original stays.",
            action: href(RecordPath.edit(of: topic.name, partition, offset), in: topic.environment),
            csrf: visit.session.csrfToken, groups: [.init(fields: fields)], submit: "Send the record",
            cancelHref: href(RecordPath.page(of: topic.name, partition, offset), in: topic.environment), isPart: true)
        if let refusal { form.note(refusal) }
        return recordPage("Edit", of: view, visit, form)
    }
}

extension SeenRecord {
    /// The form's fields before an edit. They leave out the headers that one line cannot show, which stay unchanged.
    fileprivate var formValues: FormValues {
        var values = FormValues(value == nil ? "tombstone=on" : "")
        (values["key"], values["value"]) = (exportedKey ?? "", exportedValue ?? "")
        values["headers"] = joinedHeaders.sorted(by: <).filter { name, text in
            !RecordEdit.isReserved(header: name) && !name.isEmpty && !text.contains(where: \.isNewline)
                && !name.contains { $0.isWhitespace || "=:".contains($0) }
        }.map { "\($0)=\($1)" }.joined(separator: "\n")
        return values
    }
}
