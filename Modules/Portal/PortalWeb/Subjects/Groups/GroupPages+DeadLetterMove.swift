// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

// Moves a group's next record to a dead-letter topic, with the preview and the wait of a reset.
extension GroupPages {
    func moveToDeadLetters(_ visit: Visit, isPreview: Bool) async throws -> PageAnswer {
        let group = try await service.groups.editableGroup(
            try visit.groupName(), in: visit.environment, by: visit.account)
        let (values, csrf) = (visit.values, visit.session.csrfToken)
        let groupPage = href(GroupPath.page(group.name), in: group.environment)
        guard let topic = values.filled("topic"), let partition = Int32(values["partition"]) else {
            return .seeOther(groupPage)
        }
        let move = DeadLetterMove(
            topic: topic, partition: partition, offset: Int64(values["offset"]),
            deadLetterTopic: values.filled("deadLetterTopic"), dryRun: isPreview)
        let here = href(GroupPath.deadLetter(of: group.name), in: group.environment).with("topic", topic)
            .with("partition", partition)
        let again = here.with("offset", move.offset).with("deadLetterTopic", move.deadLetterTopic)
        let field = FormField.name(
            "deadLetterTopic", "Dead-letter topic", values, help: "Empty: the one of the group or of \(topic).",
            isOptional: true)
        var form = FormView(
            heading: "", action: here.with("offset", move.offset), csrf: csrf,
            groups: [.init(fields: [.hidden("preview", "1"), field])], submit: "Show what changes",
            cancelHref: groupPage, isPart: true)
        var preview: (any PageContent)?
        do {
            let done = try await onceStopped(waits: !isPreview) {
                try await service.transfers.moveToDeadLetters(
                    group: group.name, move, in: group.environment, by: visit.account, from: visit.host)
            }
            guard isPreview else { return .seeOther(groupPage.with("moved", "letter")) }
            let name = done.deadLetterTopic ?? ""
            form.groups[0].fields[1].value = name
            let isNew = (try? await service.topics.entry(of: name, in: group.environment, for: visit.account)) == nil
            let effect =
                "The record at offset \(done.offset ?? 0) of partition \(partition) of \(topic) is written to "
                + "\(isNew ? "the new topic " : "")\(name), which inherits its protection. Then the group skips it."
            let target = here.with("offset", done.offset).with("deadLetterTopic", done.deadLetterTopic)
            let button = PostButton(csrf: csrf, label: "Move the record", href: target, style: "")
            preview = Refreshing(
                id: Self.previewPart, from: nil, Panel("What changes", [Callout(effect, .warning), button]))
        } catch TenancyRefusal.conflict(.hasMembers, _) {
            preview = waiting(for: group, at: again)
        } catch let refusal as TenancyRefusal {
            guard visit.refreshedPart == nil else { return Self.part(refusing: refusal) }
            RequestTrail.note { $0.refusal = refusal }
            form.note(refusal)
        }
        let head = PageHead(
            heading: "Move a record of \(group.name) to dead letters",
            intro: "The record stays in \(topic), and no other group is affected.")
        var page = PageView(head, at: .groups, [Stack([form, preview], as: .columns)])
        page.tab = "Dead letter"
        return .page(page)
    }
}
