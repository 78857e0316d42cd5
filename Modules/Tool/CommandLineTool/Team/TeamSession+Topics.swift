// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import PortalAPI
import Primitives
import Settings
import Tenancy
import Transport
import WireProtocol

extension TeamSession {
    /// The topics of the account's tenants; all topics for a platform administrator.
    func ownTopics(counted: Bool) async throws -> [TopicItem] {
        let isAdministrator = try await portal.call(PortalCall(AccountEndpoints.me)).isPlatformAdmin
        // Unlike other routes, the catalogue would list every environment.
        let environment =
            if let name = options.environment { name } else {
                try await portal.list(AccountEndpoints.environments).first?.name
            }
        return try await portal.list(
            TopicEndpoints.topics,
            query: ["environment": environment, "mine": "\(!isAdministrator)", "counts": "\(counted)"])
    }

    func listTopics(prefixes: [String], includingInternal: Bool) async throws -> Admin.TopicListResponse {
        let topics = try await ownTopics(counted: true)
        // A topic that the cluster does not have yet has no counts.
        return .with { $0.topics = topics.compactMap { topic in topic.counts.map { .init(topic.name, $0) } } }
    }

    func summarizeTopics(_ names: [String]) async throws -> [Admin.TopicSummary] {
        try await each(of: names) { name in
            let (details, live) = try await liveTopic(name)
            return Admin.TopicSummary(Admin.TopicDescription(details, live, try await partitionsBody(of: name)))
        } failed: { name, error in
            .with { ($0.name, $0.error) = (name, error) }
        }
    }

    func describeTopics(_ names: [String]) async throws -> [Admin.TopicDescription] {
        try await each(of: names) { name in
            let (details, live) = try await liveTopic(name)
            return Admin.TopicDescription(details, live, try await partitionsBody(of: name))
        } failed: { name, error in
            .with { ($0.name, $0.error) = (name, error) }
        }
    }

    func settings(of topic: String) async throws -> [String: String] { try await firstView(of: topic).settings }

    func retention(of topic: String) async throws -> Int64? {
        try await firstView(of: topic).retentionMilliseconds.flatMap { $0 < 0 ? nil : $0 }
    }

    func createTopics(_ topics: [Admin.NewTopic], validateOnly: Bool) async throws -> [Admin.TopicOutcome] {
        try await each(of: topics) {
            try await create($0, validateOnly: validateOnly)
        } failed: {
            .init($0.name, $1)
        }
    }

    func loss(by alteration: Admin.TopicAlteration, isDryRun: Bool) async throws -> Result<Admin.Flaw?, RPCError> {
        guard alteration.configs.contains(where: \.mayDestroyRecords) else { return .success(nil) }
        do {
            let check = try await portal.ask(
                call(TopicEndpoints.checkEdit, alteration.name, body: try TopicChange(alteration)))
            return .success(check.recordsLost.map { Admin.Flaw($0.name, $0.problem) })
        } catch let error as RPCError {
            // The portal checks the change again, and audits that refusal.
            return isDryRun ? .failure(error) : .success(nil)
        }
    }

    func alterTopics(
        _ alterations: [Admin.TopicAlteration], accepting loss: String?, validateOnly: Bool
    ) async throws -> [Admin.TopicOutcome] {
        try await each(of: alterations) {
            try await alter($0, accepting: loss, validateOnly: validateOnly)
        } failed: {
            .init($0.name, $1)
        }
    }

    func deleteTopics(_ names: [String], validateOnly: Bool, skipsUpload: Bool) async throws -> [Admin.TopicOutcome] {
        try await each(of: names) { name in
            let outcome = Admin.TopicOutcome(name, try await liveTopic(name).live)
            if !validateOnly { _ = try await portal.attempt(call(TopicEndpoints.deleteTopic, name)) }
            return outcome
        } failed: {
            .init($0, $1)
        }
    }

    func partitionsBody(of topic: String) async throws -> PartitionsBody {
        try await portal.ask(call(TopicEndpoints.partitions, topic))
    }

    func liveTopic(_ name: String) async throws -> (details: TopicDetails, live: LiveView) {
        let details = try await portal.ask(call(TopicEndpoints.topic, name))
        guard let live = details.live else {
            throw RPCError(.unavailable, "the portal knows topic '\(name)', but its cluster does not report it now")
        }
        return (details, live)
    }

    private func create(_ topic: Admin.NewTopic, validateOnly: Bool) async throws -> Admin.TopicOutcome {
        let tenant = try await owner(ofNew: topic.name)
        let settings = try TopicChange(topic.configs.map { ($0.name, $0.value) })
        let new = NewTopic(
            name: topic.name, partitions: topic.partitionCount > 0 ? topic.partitionCount : nil,
            settings: settings.settings, classification: settings.classification, maskedFields: settings.maskedFields,
            environment: options.environment)
        guard validateOnly else {
            let answer = try await portal.attempt(PortalCall(TopicEndpoints.createTopic, tenant, body: new))
            guard answer.status != 202 else {
                throw RPCError(
                    .refused,
                    "topic '\(topic.name)' breaks a policy, so the platform's administrators were asked for it",
                    remedy: "To follow or withdraw the request: myelin request list")
            }
            return Admin.TopicOutcome(topic.name, try await liveTopic(topic.name).live)
        }
        guard try await portal.find(call(TopicEndpoints.topic, topic.name)) == nil else {
            throw RPCError(.alreadyExists, "topic '\(topic.name)' exists already")
        }
        try Self.require(await portal.ask(PortalCall(TopicEndpoints.checkTopic, tenant, body: new)))
        return .with {
            ($0.name, $0.configs) = (topic.name, topic.configs)
            ($0.partitionCount, $0.replicationFactor) = (new.partitions ?? -1, -1)
        }
    }

    /// The portal would add a missing prefix by itself, and the topic would not have the name that the user gave.
    private func owner(ofNew name: String) async throws -> String {
        let prefix = String(name.prefix { $0 != "." })
        let me = try await portal.call(PortalCall(AccountEndpoints.me))
        let tenants = me.tenants.map(\.tenant).sorted()
        if prefix != name, me.isPlatformAdmin || tenants.contains(prefix) { return prefix }
        throw RPCError(
            .invalidRequest, "the name '\(name)' does not begin with that of one of your teams",
            remedy: tenants.first.map { "Write \($0).\(name)" } ?? "Create a team first: myelin tenant create NAME")
    }

    private func alter(_ alteration: Admin.TopicAlteration, accepting loss: String?, validateOnly: Bool) async throws
        -> Admin.TopicOutcome
    {
        let (name, change) = (alteration.name, try TopicChange(alteration))
        guard validateOnly else {
            _ = try await portal.attempt(call(TopicEndpoints.editTopic, name, body: change).accepting(loss))
            return Admin.TopicOutcome(name, try await liveTopic(name).live)
        }
        try Self.require(await portal.ask(call(TopicEndpoints.checkEdit, name, body: change)))
        var live = try await liveTopic(name).live
        live.partitions = change.partitions.map(Int.init) ?? live.partitions
        for config in alteration.configs {
            live.settings[config.name] = config.operation == .delete ? nil : config.value
        }
        return Admin.TopicOutcome(name, live)
    }

    /// Throws if the portal would not make the change at once.
    private static func require(_ check: TopicCheck) throws {
        if let violation = check.violations.first { throw violation.error }
        if check.weakening != nil {
            throw RPCError(.refused, "the change weakens the topic's protection, so a second person has to approve it")
        }
        if let losses = check.readersLose {
            throw RPCError(.refused, "the readers of a product get notice first: \(losses.joined(separator: " "))")
        }
    }
}

extension PortalCall<TopicItem> {
    /// An edit of a topic that accepts the loss of records of this name, unless that is nil.
    func accepting(_ loss: String?) -> Self { adding(Parameter.acceptedLoss.name, loss) }
}

extension TopicChange {
    fileprivate init(_ alteration: Admin.TopicAlteration) throws {
        try self.init(alteration.configs.map { ($0.name, $0.operation == .delete ? nil : $0.value) })
        partitions = alteration.partitionCount
    }

    /// - Parameter settings: A nil value removes the override.
    fileprivate init(_ settings: [(name: String, value: String?)]) throws {
        self.init()
        var others: [String: SettingText] = [:]
        for (name, value) in settings {
            switch name {
            case Protection.maskedFieldsName: maskedFields = Protection(maskedFields: [value ?? ""]).maskedFields
            case Protection.classificationName:
                classification = OwnedTopic.Classification(rawValue: value ?? "internal")
                guard classification != nil else {
                    throw RPCError(.invalidRequest, "'\(value ?? "")' is not a valid \(name)")
                }
            default:
                // The portal would take an empty value for the default.
                guard value != "" else { throw Failure.notThroughPortal("an empty value of \(name)") }
                others[name] = SettingText(value ?? "")
            }
        }
        self.settings = others
    }
}
