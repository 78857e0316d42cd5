// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text

struct ResidencyPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(ResidencyPath.personalData, showPersonalDataRule),
            .post(ResidencyPath.personalData, setPersonalDataRule),
        ]
    }

    @Sendable private func showPersonalDataRule(_ visit: Visit) async throws -> PageAnswer {
        try visit.account.checkIsPlatformAdmin()
        let rule = try await service.residency.personalDataRule()
        var values = FormValues("")
        values["residency"] = rule.residency ?? ""
        let form = personalDataForm(values, visit)
        let rows = rule.breaking.map { id -> [TableView.Cell] in
            let (environment, name) = (String(id.prefix { $0 != "/" }), String(id.drop { $0 != "/" }.dropFirst()))
            return [.init(name, href: href(TopicPath.edit(name), in: environment)), .init(environment)]
        }
        let breaking = Panel(
            title: "Topics that break the rule",
            text: "\(Wording.count(rule.breakingCount, "topic")) got no such residency in the portal. "
                + "They stay as they are until their teams set one.",
            table: TableView(columns: [.text("Topic"), .text("Environment")], rows: rows))
        return .page(PageView(form.heading, at: .policies, Stack([form, rows.isEmpty ? nil : breaking])))
    }

    @Sendable private func setPersonalDataRule(_ visit: Visit) async throws -> PageAnswer {
        try visit.account.checkIsPlatformAdmin()
        return try await submit(personalDataForm(visit.values, visit), at: .policies) {
            try await service.residency.setPersonalDataRule(visit.values["residency"], by: visit.account)
            return .seeOther(ResidencyPath.personalData, .saved)
        }
    }

    private func personalDataForm(_ values: FormValues, _ visit: Visit) -> FormView {
        let regions = FormField.name(
            "residency", "Regions", values,
            help: "Such as eu-* or eu-west-1, ch-north. A lone * lets each team choose. Empty: nothing is demanded.",
            isOptional: true)
        return FormView(
            heading: "Residency of personal data",
            intro: "A topic that is classified as personal data has to name the regions where it may be, within these.",
            action: ResidencyPath.personalData, csrf: visit.session.csrfToken, groups: [.init(fields: [regions])],
            submit: "Save",
            cancelHref: PlatformPath.policies)
    }
}

extension FormField {
    static func residency(_ values: FormValues) -> FormField {
        .name(
            Residency.settingName, "Residency", values,
            help: "The regions where its records and all copies may be, such as eu-*. Empty: anywhere.",
            isOptional: true)
    }
}

extension TopicView {
    /// As the cluster has it, or else as the row does; nil if the topic may be anywhere.
    var residency: String? {
        Residency((live.map(topic.with) ?? topic).residency ?? "")
            .flatMap { $0.isAnywhere ? nil : $0.description }
    }
}
