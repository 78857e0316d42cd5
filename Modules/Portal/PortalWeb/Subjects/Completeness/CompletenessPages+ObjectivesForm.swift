// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

// The fields are named as the service's refusals name them, so that each error appears beside its field.
extension CompletenessPages {
    @Sendable func showObjectivesForm(_ visit: Visit) async throws -> PageAnswer {
        let topic = try await editableTopic(visit)
        let objectives = try await service.completeness.objectives(
            of: topic.name, in: visit.environment, for: visit.account)
        var values = FormValues("")
        if let target = objectives?.completeness?.target {
            values["completeness.percent"] = "\(target.percentage)"
            values["completeness.group"] = target.group ?? ""
        }
        if let target = objectives?.freshness?.target {
            values["freshness.percent"] = "\(target.percentage)"
            values["freshness.group"] = target.group ?? ""
            values["freshness.lagMinutes"] = target.lagMinutesMax.map { "\($0)" } ?? ""
            values["freshness.silenceMinutes"] = target.silenceMinutesMax.map { "\($0)" } ?? ""
        }
        return .page(PageView(objectivesForm(of: topic, values, visit), at: .topics))
    }

    @Sendable func setObjectives(_ visit: Visit) async throws -> PageAnswer {
        let (topic, values) = (try await editableTopic(visit), visit.values)
        let form = objectivesForm(of: topic, values, visit)
        if visit.isPreview { return .page(PageView(form, at: .topics)) }
        func percentage(_ field: String) throws -> Percentage? {
            try values.filled(field).map { try Percentage($0, field: field) }
        }
        func minutes(_ field: String) throws -> Int64? {
            try values.number(field, unit: "minutes", in: 1...43_200, else: "has to be a whole number from 1 to 43,200")
        }
        return try await submit(form, at: .topics) {
            let completeness = try percentage("completeness.percent").map {
                CompletenessTarget($0, group: values.filled("completeness.group"))
            }
            let (lag, silence) = (try minutes("freshness.lagMinutes"), try minutes("freshness.silenceMinutes"))
            let freshness = try percentage("freshness.percent").map {
                FreshnessTarget(
                    $0, group: values.filled("freshness.group"), lagMinutesMax: lag, silenceMinutesMax: silence)
            }
            if freshness != nil, lag == nil, silence == nil {
                throw TenancyRefusal.invalid(
                    field: "freshness.lagMinutes", "this field or the next has to be filled in", validValue: "5")
            }
            try await service.completeness.setObjectives(
                of: topic.name, in: visit.environment, completeness: completeness, freshness: freshness,
                by: visit.account)
            return .seeOther(href(CompletenessPath.page(of: topic.name), in: topic.environment), .saved)
        }
    }

    private func editableTopic(_ visit: Visit) async throws -> OwnedTopic {
        let view = try await topicView(visit)
        guard view.mayEdit else {
            throw TenancyRefusal.forbidden(needs: "the role 'developer' in tenant '\(view.topic.tenant)'")
        }
        return view.topic
    }

    private func objectivesForm(of topic: OwnedTopic, _ values: FormValues, _ visit: Visit) -> FormView {
        func group(_ name: String) -> FormField {
            .name(name, "For which consumer group?", values, help: "Empty: for every group.", isOptional: true)
        }
        let complete: [FormField] = [
            .text(
                "completeness.percent", "Percentage of records that have to arrive", values,
                help: "For example 99.99. Empty: no such SLO."), group("completeness.group"),
        ]
        let fresh: [FormField] = [
            .text(
                "freshness.percent", "Percentage of the time in which it has to be fresh", values,
                help: "For example 99. Empty: no such SLO."),
            .text(
                "freshness.lagMinutes", "Minutes that a consumer group may be behind", values,
                help: "Empty: any number."),
            .text(
                "freshness.silenceMinutes", "Minutes that may pass without a record", values, help: "Empty: any number."
            ),
            group("freshness.group"),
        ]
        return FormView(
            heading: "SLOs of \(topic.name)",
            intro: "They count over \(ErrorBudget.dayCount) days, and the team is notified when one is missed.",
            action: href(CompletenessPath.objectives(of: topic.name), in: topic.environment),
            csrf: visit.session.csrfToken,
            groups: [.init(title: "Completeness", fields: complete), .init(title: "Freshness", fields: fresh)],
            submit: "Save",
            cancelHref: href(CompletenessPath.page(of: topic.name), in: topic.environment))
    }
}
