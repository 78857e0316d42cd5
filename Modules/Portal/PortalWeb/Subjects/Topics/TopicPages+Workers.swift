// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

// The actions on a storage topic of Kafka Connect, in the tab Settings.
extension TopicPages {
    @Sendable func assignWorkers(_ visit: Visit) async throws -> PageAnswer {
        let users = visit.values["applications"].split { $0 == "," || $0.isWhitespace }.map(String.init)
        try await service.topics.assign(visit.part("topic"), in: visit.environment, toWorkers: users, by: visit.account)
        return try await saved(visit)
    }

    @Sendable func openTopic(_ visit: Visit) async throws -> PageAnswer {
        try await service.topics.open(visit.part("topic"), in: visit.environment, by: visit.account)
        return try await saved(visit)
    }

    func workerActions(on view: TopicView, _ visit: Visit) -> [ActionView] {
        let topic = view.topic
        let isCompacted = view.live?.settings["cleanup.policy"] == "compact"
        guard view.role == .admin, view.storage?.isWithheld ?? isCompacted else { return [] }
        var values = FormValues("")
        values["applications"] = view.storage?.users.joined(separator: ", ") ?? ""
        let assign = ActionView(
            csrf: visit.session.csrfToken, does: "Name its Kafka Connect workers",
            consequence: "This is for a storage topic of Kafka Connect. No person and no other application can then "
                + "use it, until a platform administrator opens it again.",
            button: "Withhold \(topic.name)", href: href(TopicPath.workers(of: topic.name), in: topic.environment),
            fields: [.text("applications", "Applications", values, help: "With commas between.", isOptional: false)])
        guard view.storage != nil, visit.account.isPlatformAdmin else { return [assign] }
        let open = ActionView(
            csrf: visit.session.csrfToken, does: "Open it again",
            consequence: "Its team, its grants and its table get their access back, also to any passwords in it.",
            button: "Open \(topic.name)", href: href(TopicPath.open(topic.name), in: topic.environment), isDanger: true)
        return [assign, open]
    }

    private func saved(_ visit: Visit) async throws -> PageAnswer {
        let view = try await service.topics.entry(of: visit.part("topic"), in: visit.environment, for: visit.account)
        return .seeOther(href(view.topic), .saved)
    }
}
