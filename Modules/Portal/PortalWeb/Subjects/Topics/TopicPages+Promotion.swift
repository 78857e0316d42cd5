// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

// The page that brings a topic and its schemas to another environment.
extension TopicPages {
    @Sendable func showPromotion(_ visit: Visit) async throws -> PageAnswer {
        let (name, origin) = (try visit.part("topic"), try service.environment(visit.environment).name)
        let others = service.environments.map(\.name).filter { $0 != origin }
        let target = visit.values.filled("to") ?? service.promotions.environment(after: origin) ?? others.first
        let preview = try await service.promotions.previewPromotion(of: name, in: origin, to: target, by: visit.account)
        let path = href(TopicPath.promotion(of: name), in: origin)
        let head = PageHead(
            heading: "Promote \(name) to \(preview.target)",
            buttons: others.filter { $0 != preview.target }.map { PageLink("To \($0) instead", path.with("to", $0)) },
            intro:
                "This brings its description, settings and latest schemas from \(origin). Records and access stay there."
        )
        let rows = preview.changes.map { change -> [TableView.Cell] in
            let (field, new) = Words.setting(change.field, change.to)
            return [.init(field), .init(change.from.map { Words.setting(change.field, $0).value } ?? "–"), .init(new)]
        }
        guard let table = TableView(columns: [.text("What"), .text("Now"), .text("Afterwards")], rows: rows) else {
            let link = PageLink("Open it there", href(TopicPath.page(name), in: preview.target))
            return .page(
                PageView(
                    head, at: .topics, [Callout("In \(preview.target) it has all of this already.", .good, link: link)])
            )
        }
        var obstacles = preview.violations.map { violation in
            let isOfSchema = violation.field.hasSuffix(" schema")
            let text = isOfSchema ? "the \(violation.field) \(violation.message)" : violation.advice
            return Callout(Words.sentence(text), violation.isNegotiable ? .warning : .bad)
        }
        obstacles += (preview.review?.weakening?.losses ?? []).map { Callout($0, .warning) }
        if let warning = preview.maskWarning { obstacles.append(Callout(warning, .warning)) }
        if let warning = preview.producerWarning { obstacles.append(Callout(warning, .warning)) }
        let changes = Panel(
            preview.isNew ? "It is created in \(preview.target)" : "What changes in \(preview.target)", [table])
        let form = preview.violations.allSatisfy(\.isNegotiable) ? promotionForm(preview, to: path, visit) : nil
        return .page(PageView(head, at: .topics, [changes, Stack(obstacles), form]))
    }

    @Sendable func promoteTopic(_ visit: Visit) async throws -> PageAnswer {
        let name = try visit.part("topic")
        let (preview, request) = try await service.promotions.promote(
            name, in: visit.environment, to: visit.values.filled("to"), reason: visit.values.filled("reason"),
            by: visit.account)
        return request.map { .seeOther(RequestPath.page($0.id), .asked) }
            ?? .seeOther(href(TopicPath.page(name), in: preview.target), .saved)
    }

    private func promotionForm(_ preview: PromotionPreview, to path: PagePath, _ visit: Visit) -> FormView {
        let reason = FormField.text(
            "reason", "Reason for an exception", visit.values,
            help:
                "\(preview.isNew ? "The platform’s" : "Other") administrators decide. Once they agree, promote again to "
                + "bring the schemas.",
            isOptional: false)
        let isAllowed = preview.violations.isEmpty && preview.review?.needsApproval != true
        var form = FormView(
            heading: "", action: path.with("to", preview.target), csrf: visit.session.csrfToken,
            groups: isAllowed ? [] : [.init(fields: [reason])],
            submit: isAllowed ? "Promote to \(preview.target)" : "Ask for an exception",
            cancelHref: href(preview.source))
        form.isPart = true
        return form
    }
}
