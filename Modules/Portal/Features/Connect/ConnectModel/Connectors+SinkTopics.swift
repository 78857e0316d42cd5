// SPDX-License-Identifier: Apache-2.0

internal import Settings
public import Tenancy

/// How a sink asks for other tenants' topics, and what a connector's own topic is made with.
public struct ConnectorWish: Sendable {
    /// Nil asks for masked access if a topic has masks.
    public var isMasked: Bool?
    public var purpose: String?
    /// Begins the unique ids of the requests.
    public var requestID: String
    /// `ConnectorParts.ownTopic` as the cluster's policies allow it; nil for the defaults.
    public var ownTopic: OwnedTopic?

    public init(isMasked: Bool? = nil, purpose: String? = nil, requestID: String) {
        self.isMasked = isMasked
        self.purpose = purpose
        self.requestID = requestID
    }
}

extension Connectors {
    /// The topics of a sink that its key cannot read yet.
    public func missingAccess(of sink: Connector) throws -> [String] {
        try sink.topics.filter { name in
            guard let topic = try find(OwnedTopic.self, OwnedTopic.id(sink.environment, name)) else { return true }
            return try topic.tenant != sink.tenant
                && !rows.grants.reading(topic, by: sink.user).contains { $0.state == .ready }
        }
    }

    /// The rows of the topics that a sink names.
    public func inputs(of sink: Connector) throws -> [OwnedTopic] {
        try sink.topics.map { name in
            guard let topic = try find(OwnedTopic.self, OwnedTopic.id(sink.environment, name)),
                topic.state != .removing, name != sink.deadLetterTopic
            else {
                throw TenancyRefusal.invalid(
                    field: "topics", "has '\(name)', which is not a topic that the sink could read", validValue: "")
            }
            try rows.workers.requireNoStorage(topic)
            return topic
        }
    }

    /// Keeps a schema history, and a sink's dead letter topic, whose successor would inherit no protection.
    func requireNoDependent(on topic: OwnedTopic) throws {
        try requireNoHistory(topic)
        let user = String(topic.name.dropLast(Connector.deadLetterSuffix.count))
        guard topic.name.hasSuffix(Connector.deadLetterSuffix),
            let sink = try find(Connector.self, Connector.id(topic.environment, user)), sink.direction == .sink
        else { return }
        throw TenancyRefusal.conflict(
            .inUse, "topic '\(topic.name)' takes the dead letters of connector '\(sink.name)': delete that first")
    }
}

extension Connectors<Draft> {
    mutating func requestAccess(for sink: Connector, _ wish: ConnectorWish, by account: Account) throws
        -> [ProjectAccess]
    {
        let foreign = try inputs(of: sink).filter { $0.tenant != sink.tenant }
        let asked = ProjectWish(
            isMasked: wish.isMasked,
            purpose: wish.purpose
                ?? "The connector \(sink.name) writes it to \(sink.system?.description ?? "a system").")
        var count = 0
        let access = try draft.requests.requestMissing(foreign.map { ($0, .read) }, for: sink.user, asked, by: account)
        {
            count += 1
            return "\(wish.requestID)-\(count)"
        }
        if wish.isMasked == true, let full = access.first(where: { $0.request.access?.isMasked == false }) {
            throw TenancyRefusal.invalid(
                field: "masked",
                "cannot change request \(full.request.id), which is for full access: revoke that first",
                validValue: "")
        }
        return access
    }

    /// The sink's dead letter topic, which is created if it is missing.
    mutating func deadLetters(of sink: Connector, _ wish: ConnectorWish, by account: Account) throws -> OwnedTopic {
        var plan = TopicPlan(name: sink.user + Connector.deadLetterSuffix)
        guard let topic = try find(OwnedTopic.self, OwnedTopic.id(sink.environment, plan.name)) else {
            plan.description = "Records that the connector \(sink.name) could not deliver."
            plan.partitionCount = wish.ownTopic?.partitionCount ?? 1
            plan.settings = wish.ownTopic?.settings ?? [:]
            return try draft.topics.create(plan, of: sink.tenant, in: sink.environment, by: account)
        }
        guard topic.tenant == sink.tenant, topic.state != .removing else {
            throw TenancyRefusal.conflict(
                .nameTaken, "topic '\(topic.name)' cannot take the dead letters: choose another name for the connector")
        }
        for input in try inputs(of: sink) where !topic.origins.contains(CopyOrigin(.deadLetters, of: input.name)) {
            let readers = try draft.protections.furtherReaders(of: topic.name, beyond: input)
            guard !readers.isEmpty else { continue }
            throw TenancyRefusal.conflict(
                .protected, "'\(topic.name)' would show dead letters of '\(input.name)' to \(listing(readers))")
        }
        return topic
    }
}
