// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text

// The form that creates a topic.
extension TopicPages {
    @Sendable func showNewTopic(_ visit: Visit) async throws -> PageAnswer {
        let teams = try await service.tenants.list(of: visit.account).map(\.name)
        guard !teams.isEmpty else { return .seeOther(TenantPath.new.with("next", TopicPath.new)) }
        return .page(PageView(newTopicForm(visit, teams: teams), at: .topics))
    }

    @Sendable func createTopic(_ visit: Visit) async throws -> PageAnswer {
        var form = newTopicForm(visit, teams: try await service.tenants.list(of: visit.account).map(\.name))
        let (team, environment, account) = (visit.values["team"], visit.environment, visit.account)
        if visit.isPreview, visit.values.filled("name") == nil { return .page(PageView(form, at: .topics)) }
        let (plan, expected): (TopicPlan, Int64?)
        do {
            (plan, expected) = (try TopicPlan(visit.values), try visit.values.expectedBytesPerDay())
        } catch let refusal as TenancyRefusal {
            return try await submit(form, at: .topics) { throw refusal }
        }
        let violations = try await service.topics.violations(of: plan, of: team, in: environment, by: account)
        let isPossible = violations.allSatisfy(\.isNegotiable)
        let lacksReason = isPossible && !violations.isEmpty && plan.reason == nil
        if !visit.isPreview, isPossible, !lacksReason {
            return try await submit(form, at: .topics) {
                switch try await service.topics.create(plan, of: team, in: environment, by: account) {
                case .created(let topic): return .seeOther(href(topic))
                case .asked(let request): return .seeOther(RequestPath.page(request.id), .asked)
                }
            }
        }
        for violation in violations { form.note(violation) }
        RequestTrail.note { $0.refusal = violations.first?.refusal }
        if lacksReason, !visit.isPreview { form.note("say why the topic needs an exception", at: "reason") }
        form.summary = "The topic cannot be created like this."
        if isPossible {
            let outlook = try await service.topics.outlook(ofTopic: plan, of: team, in: environment, by: account)
            form.summary = outlook.summary(of: plan, needsException: !violations.isEmpty)
            if ReplicationVia(settings: plan.settings) == .store { form.summary += " \(ReplicationVia.storeCaution)" }
            let cost = try await service.tier.storageCost(
                of: plan, expecting: expected, of: team, in: environment, by: account)
            if let cost { form.summary += " \(cost.summary)" }
        }
        return .page(PageView(form, at: .topics))
    }

    private func newTopicForm(_ visit: Visit, teams: [String]) -> FormView {
        let values = visit.values
        var fields: [FormField] = [
            .choice("team", "Team", values["team"], help: "Its name comes before the topic’s.", teams.map { ($0, $0) }),
            .name("name", "Name", values, help: "For example orders."),
        ]
        if service.environments.count > 1 {
            let names = service.environments.map { ($0.name, $0.name) }
            fields.insert(.choice("environment", "Environment", values["environment"], names), at: 1)
        }
        let reason = FormField.text(
            "reason", "Reason for an exception", values,
            help: "Needed only if a policy objects above. The platform’s administrators read it and decide.")
        let hasStore = service.environments.contains(where: \.tier.hasStore)
        let others = FormField.clusterFields(values, isNew: true, hasStore: hasStore)
        return FormView(
            heading: "Create topic", intro: "A topic holds records of one kind, such as every paid order.",
            action: TopicPath.new, csrf: visit.session.csrfToken,
            groups: [
                .init(fields: fields + FormField.catalogueFields(values)),
                .init(title: "Advanced", fields: others + [reason]),
            ], isLive: true, summary: "Nothing is created before you send this.", submit: "Create the topic",
            cancelHref: TopicPath.list)
    }
}

extension TopicPlan {
    fileprivate init(_ values: FormValues) throws {
        self.init(name: values["name"])
        (description, reason) = (values["description"], values.filled("reason"))
        classification = try values.classification() ?? classification
        partitionCount = try values.partitionCount() ?? 0
        settings = try values.otherSettings()
        settings["cleanup.policy"] = values.filled("cleanup.policy")
        settings[Residency.settingName] = values.filled(Residency.settingName)
        settings[ReplicationVia.settingName] = values.filled(ReplicationVia.settingName)
        settings["retention.ms"] = try values.filled("retention.ms").map { "\(try RetentionText.milliseconds($0))" }
        try values.requireRetentionApplies(settings["retention.ms"])
        settings = try KeepForEver.applying(values.keepsForEver, to: settings)
    }
}

extension FormValues {
    /// Refuses a newly typed retention that the chosen cleanup would ignore.
    func requireRetentionApplies(_ milliseconds: String?) throws {
        guard self["cleanup.policy"] == "compact", let milliseconds, !["", "-1"].contains(milliseconds) else { return }
        throw TenancyRefusal.invalid(
            field: "retention.ms",
            "has no effect with compaction alone: choose “Compact, and delete”, or leave it empty",
            validValue: "")
    }
}

extension TopicOutlook {
    fileprivate func summary(of plan: TopicPlan, needsException: Bool) -> String {
        let opening =
            needsException
            ? "This is outside the usual bounds: the platform’s administrators are asked for \(name)"
            : "Creates \(name) at once"
        let time = retentionMilliseconds.map { $0 < 0 ? "forever" : "for \(RetentionText.text(milliseconds: $0))" }
        let kept =
            switch plan.settings["cleanup.policy"] {
            case "compact": "the latest record of each key forever"
            case "compact,delete": "the latest record of each key \(time ?? "for the usual time")"
            default: "records \(time ?? "for the usual time")"
            }
        let place = KeepForEver.isUploading(plan.settings) ? ", in the object store" : ""
        let cost =
            monthlyAmount > 0
            ? "Its partitions cost about \(currency.words(monthlyAmount)) a month, before traffic and storage."
            : "It costs what it carries and stores."
        return "\(opening), with \(Wording.count(partitionCount, "partition")), each with "
            + "\(Wording.count(Int64(replicationFactor), "replica")). It keeps \(kept)\(place). \(cost)"
    }
}
