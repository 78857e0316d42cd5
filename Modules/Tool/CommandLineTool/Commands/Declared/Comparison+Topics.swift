// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import Settings
import Tenancy

extension Comparison {
    /// The portal checks each topic alone, so it cannot tell that they exceed a quota together.
    func checkPartitionQuotas() throws {
        var counts: [String: Int] = [:]
        for topic in known.topics.values {
            counts[NameClaim.tenant(ofTopic: topic.name) ?? "", default: 0] += topic.live?.partitions ?? 0
        }
        for topic in declared.topics {
            guard let tenant = NameClaim.tenant(ofTopic: topic.name), let limit = known.partitionQuota(of: tenant)
            else { continue }
            // The tool does not know the cluster's default, which is at least 1.
            let added = Int(topic.partitions ?? 1) - (known.topics[topic.name]?.live?.partitions ?? 0)
            guard added > 0 else { continue }
            let count = counts[tenant, default: 0] + added
            guard count <= limit else {
                throw impossible(
                    topic.place,
                    "with topic '\(topic.name)', tenant '\(tenant)' would have \(count) partitions, and its quota is \(limit)",
                    advice: "Declare fewer, or ask a platform administrator to raise the quota.")
            }
            counts[tenant] = count
        }
    }

    func change(of topic: DeclaredState.Topic) throws -> Change? {
        guard let found = known.topics[topic.name] else {
            guard let derived = declared.derived(named: topic.name) else { return try creation(of: topic) }
            return try firstEdit(of: topic, createdBy: derived)
        }
        guard found.state != .removing else { throw impossible(topic.place, "topic '\(topic.name)' is being deleted") }
        guard let live = found.live else {
            let cause = found.state == .requested ? "has not made it yet" : "does not answer"
            throw impossible(
                topic.place, "topic '\(topic.name)' cannot be compared: the cluster \(cause)", advice: "Try again.")
        }
        if let partitions = topic.partitions, partitions < live.partitions {
            throw impossible(
                topic.place, "topic '\(topic.name)' has \(live.partitions) partitions, and their number never falls",
                advice: "Write 'partitions: \(live.partitions)', or leave it out.")
        }
        let edit = try Edit(topic, from: found, masksOfNextSchema: masksOfNextSchema(in: topic))
        var change = Change(
            action: .change, subject: "topic \(topic.name)", fields: edit.fields, calls: [], place: topic.place)
        if found.tenant != topic.owner { change.calls.append(try adoption(of: topic, &change)) }
        if !edit.fields.isEmpty {
            try check(.developer, in: topic.owner, at: topic.place)
            let query: KeyValuePairs<String, String?> = ["environment": known.environment]
            change.calls.append(PortalCall(TopicEndpoints.editTopic, topic.name, query: query, body: edit.body))
            change.check = PortalCall(TopicEndpoints.checkEdit, topic.name, query: query, body: edit.body)
            var asking = edit.body
            asking.reason = topic.reason ?? "\(topic.place) declares it."
            change.asking = PortalCall(TopicEndpoints.editTopic, topic.name, query: query, body: asking)
        }
        return change.calls.isEmpty ? nil : change
    }

    private func adoption(of topic: DeclaredState.Topic, _ change: inout Change) throws -> any PortalRequest {
        let owner = known.topics[topic.name]?.tenant ?? ""
        guard known.account.isPlatformAdmin else {
            throw impossible(
                topic.place,
                "topic '\(topic.name)' belongs to \(owner.isEmpty ? "nobody" : "tenant '\(owner)'"): only an administrator of the platform can give it to '\(topic.owner)'"
            )
        }
        try check(.admin, in: topic.owner, at: topic.place)
        guard owner.isEmpty || topic.namesOwner else {
            throw impossible(
                topic.place, "topic '\(topic.name)' belongs to tenant '\(owner)'",
                advice: "Take it out of this file, or write 'owner: \(topic.owner)' to take it back.")
        }
        if let found = known.topics[topic.name],
            let exposure = OwnedTopic.exposure(
                to: topic.owner, of: found.classification, maskedFields: found.maskedFields,
                origins: CopyOrigin.list(found.live?.settings[CopyOrigin.settingName]))
        {
            change.notes.append(exposure)
        }
        if !owner.isEmpty { change.takenTopic = topic.name }
        change.fields.insert(Change.Field("owner", from: owner, to: topic.owner), at: 0)
        return PortalCall(
            TopicEndpoints.adoptTopic, topic.name, query: ["environment": known.environment],
            body: Adoption(tenant: topic.owner))
    }

    private func firstEdit(of topic: DeclaredState.Topic, createdBy derived: DeclaredState.Derived) throws -> Change? {
        let edit = try Edit(topic, from: nil)
        guard !edit.fields.isEmpty else { return nil }
        let call = PortalCall(
            TopicEndpoints.editTopic, topic.name, query: ["environment": known.environment], body: edit.body)
        return Change(
            action: .change, subject: "topic \(topic.name)", fields: edit.fields, calls: [call], place: topic.place,
            prerequisites: [derived.subject])
    }

    private func creation(of topic: DeclaredState.Topic) throws -> Change {
        if let request = known.requests["topic \(topic.name)"], request.state == .open {
            return Change(waitingFor: request, at: topic.place)
        }
        guard topic.name.hasPrefix("\(topic.owner).") else {
            throw impossible(
                topic.place,
                "the cluster has no topic '\(topic.name)', and a new topic's name must begin with '\(topic.owner).'",
                advice: "Write '\(topic.owner).\(topic.name)', or create it before: myelin topic create \(topic.name)")
        }
        try check(.developer, in: topic.owner, at: topic.place)
        try checkMasks(ofNew: topic)
        let edit = try Edit(topic, from: nil)
        let body = NewTopic(
            name: topic.name, partitions: edit.body.partitions, settings: edit.body.settings,
            description: edit.body.description, classification: edit.body.classification,
            maskedFields: edit.body.maskedFields, environment: known.environment, reason: topic.reason,
            expectedBytesPerDay: topic.expectedBytesPerDay)
        let namesOthers = topic.settings.contains {
            [OwnedTopic.deadLetterSetting, CopyOrigin.settingName].contains($0.name)
        }
        return Change(
            action: .create, subject: "topic \(topic.name)", fields: edit.fields,
            calls: [PortalCall(TopicEndpoints.createTopic, topic.owner, body: body)],
            check: PortalCall(TopicEndpoints.checkTopic, topic.owner, body: body), place: topic.place,
            batch: namesOthers ? nil : "topics")
    }
}

/// What is different about a topic, for people and for the API.
private struct Edit {
    private(set) var fields: [Change.Field] = []
    private(set) var body = TopicChange()

    /// - Parameter found: nil for a topic that is to be made.
    init(_ topic: DeclaredState.Topic, from found: TopicDetails?, masksOfNextSchema: [String]? = nil) throws {
        let live = found?.live
        body.description = fields.changed("description", found?.description, topic.description) { $0 }
        body.classification = fields.changed("classification", found?.classification, topic.classification) {
            $0.rawValue
        }
        body.maskedFields = fields.changed("maskedFields", found?.maskedFields, topic.maskedFields) {
            $0.joined(separator: ", ")
        }
        if body.maskedFields != nil { body.masksOfNextSchema = masksOfNextSchema }
        body.partitions = fields.changed("partitions", live.map { Int32(clamping: $0.partitions) }, topic.partitions) {
            "\($0)"
        }
        var settings: [String: SettingText] = [:]
        for (name, value) in try topic.settings(over: live?.settings ?? [:]) where live?.settings[name] != value {
            fields.append(Change.Field(name, from: live?.settings[name], to: value))
            settings[name] = SettingText(value ?? "")
        }
        if !settings.isEmpty { (body.settings, body.expectedBytesPerDay) = (settings, topic.expectedBytesPerDay) }
    }
}

extension DeclaredState.Topic {
    /// The declared settings, followed by those that `keepForEver` stands for.
    fileprivate func settings(over present: [String: String]) throws -> [(name: String, value: String?)] {
        let declared = Dictionary(settings.map { ($0.name, $0.value ?? "") }) { $1 }
        do {
            let added = try KeepForEver.applying(keepsForEver, to: declared, over: present)
                .filter { declared[$0.key] != $0.value }
            return settings.filter { added[$0.name] == nil } + added.sorted(by: <).map { ($0.key, $0.value) }
        } catch {
            guard case .invalid(let field, let rule, _) = error else { throw error }
            throw Failure.usage("\(place): topic \(name): '\(field)' \(rule)")
        }
    }
}
