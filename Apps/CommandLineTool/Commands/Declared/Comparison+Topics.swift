// SPDX-License-Identifier: Apache-2.0

import Text

extension Comparison {
    func change(of topic: DeclaredState.Topic) throws -> Change? {
        guard let found = known.topics[topic.name] else { return try creation(of: topic) }
        guard found.state != "removing" else { throw impossible(topic.place, "topic '\(topic.name)' is being deleted") }
        guard let live = found.live else {
            throw impossible(
                topic.place, "the cluster does not say now what topic '\(topic.name)' is like", advice: "Try again.")
        }
        if let partitions = topic.partitions, partitions < live.partitions {
            throw impossible(
                topic.place, "topic '\(topic.name)' has \(live.partitions) partitions, and their number never falls",
                advice: "Write 'partitions: \(live.partitions)', or leave it out.")
        }
        let edit = Edit(topic, from: found, live)
        var change = Change(
            action: .change, subject: "topic \(topic.name)", fields: edit.fields, calls: [], place: topic.place)
        if found.tenant != topic.owner { change.calls.append(try adoption(of: topic, &change)) }
        if !edit.fields.isEmpty {
            try check(.developer, in: topic.owner, at: topic.place)
            let query: KeyValuePairs<String, String?> = ["environment": known.environment]
            let body = JSONValue.object(edit.body)
            change.calls.append(PortalCall(.patch, "topics", topic.name, query: query, body: body))
            change.check = PortalCall(.post, "topics", topic.name, "check", query: query, body: body)
        }
        return change.calls.isEmpty ? nil : change
    }

    private func adoption(of topic: DeclaredState.Topic, _ change: inout Change) throws -> PortalCall {
        let owner = known.topics[topic.name]?.tenant ?? ""
        guard known.account.isPlatformAdmin else {
            throw impossible(
                topic.place,
                "topic '\(topic.name)' belongs to \(owner.isEmpty ? "nobody" : "tenant '\(owner)'"): only an administrator of the platform can give it to '\(topic.owner)'"
            )
        }
        try check(.admin, in: topic.owner, at: topic.place)
        change.fields.insert(Change.Field("owner", from: owner, to: topic.owner), at: 0)
        return PortalCall(
            .put, "topics", topic.name, "owner", query: ["environment": known.environment],
            body: ["tenant": .string(topic.owner)])
    }

    private func creation(of topic: DeclaredState.Topic) throws -> Change {
        let open = known.requests.first { $0.application == nil && $0.topic == topic.name && $0.state == "open" }
        if let open { return Change(waitingFor: open, "topic \(topic.name)", at: topic.place) }
        guard topic.name.hasPrefix("\(topic.owner).") else {
            throw impossible(
                topic.place,
                "the cluster has no topic '\(topic.name)', and a new one of '\(topic.owner)' has to begin so",
                advice: "Write '\(topic.owner).\(topic.name)', or create it before: myelin topic create \(topic.name)")
        }
        try check(.developer, in: topic.owner, at: topic.place)
        let edit = Edit(topic, from: nil, nil)
        // Fields can be masked only by editing a topic, not when creating it.
        let masked = edit.body.filter { $0.name == "maskedFields" }
        let rest = edit.body.filter { $0.name != "maskedFields" }
        let body = JSONValue.object(
            [.init("name", .string(topic.name)), .init("environment", .string(known.environment))] + rest)
        var change = Change(
            action: .create, subject: "topic \(topic.name)", fields: edit.fields,
            calls: [PortalCall(.post, "tenants", topic.owner, "topics", body: body)],
            check: PortalCall(.post, "tenants", topic.owner, "topics", "check", body: body), place: topic.place)
        if !masked.isEmpty {
            change.calls.append(
                PortalCall(
                    .patch, "topics", topic.name, query: ["environment": known.environment], body: .object(masked)))
        }
        return change
    }
}

/// What is different about a topic, for people and for the API.
private struct Edit {
    private(set) var fields: [Change.Field] = []
    private(set) var body: [JSONMember] = []

    /// - Parameter found: nil for a topic that is to be made.
    init(_ topic: DeclaredState.Topic, from found: PortalTopic?, _ live: PortalTopic.Live?) {
        set("description", found?.description, topic.description) { .string($0) }
        set("classification", found?.classification, topic.classification) { .string($0) }
        let masked = topic.maskedFields
        set("maskedFields", found?.maskedFields?.joined(separator: ", "), masked?.joined(separator: ", ")) { _ in
            .strings(masked ?? [])
        }
        set("partitions", live.map { "\($0.partitions)" }, topic.partitions.map { "\($0)" }) { _ in
            .integer(topic.partitions ?? 0)
        }
        let settings = topic.settings.filter { name, value in live?.settings[name] != value }
        guard !settings.isEmpty else { return }
        for (name, value) in settings {
            fields.append(Change.Field(name, from: live?.settings[name], to: value))
        }
        body.append(.init("settings", .object(settings.map { .init($0, .string($1 ?? "")) })))
    }

    private mutating func set(_ name: String, _ old: String?, _ new: String?, _ value: (String) -> JSONValue) {
        guard let new, new != old ?? "" else { return }
        fields.append(Change.Field(name, from: old, to: new))
        body.append(.init(name, value(new)))
    }
}
