// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension NoticeType {
    public static let sinkRefused = Self(rawValue: "sink.refused")
    public static let sinkErasureDue = Self(rawValue: "sink.erasure")
    public static let sinkForgotten = Self(rawValue: "sink.forgotten")
}

/// The systems outside the clusters that have records of topics, and the erasures that their teams owe.
public struct Sinks<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Sinks {
    /// Its team sees a sink, and so do the privacy officers.
    public func sees(_ sink: Sink, _ account: Account) throws -> Bool {
        try account.handlesPrivacy || role(of: account, in: sink) != nil
    }

    public func role(of account: Account, in sink: Sink) throws -> TenantRole? {
        try rows.tenants.role(of: account, in: sink.tenant, at: sink.createdAt)
    }

    public func sink(_ name: String, in environment: String, for account: Account) throws -> Sink {
        guard let sink = try find(Sink.self, Sink.id(environment, name)), try sees(sink, account) else {
            throw TenancyRefusal.notFound("sink", name: name)
        }
        return sink
    }

    public func openErasures(of sink: Sink, atMost count: Int) throws -> [SinkErasure] {
        try all(SinkErasure.self, matching: ["sink": sink.id, "state": "open"], atMost: count)
    }

    /// The sink, if the account may state that its systems have none of the records any more.
    public func forgettable(_ name: String, in environment: String, by account: Account) throws -> Sink {
        let sink = try administered(name, in: environment, by: account)
        guard try !flows(of: sink.tenant, in: environment).contains(where: { $0.name == name && $0.isSink }) else {
            throw TenancyRefusal.conflict(
                .inUse, "the sink \(name) still has its connector or subscription: delete that first")
        }
        return sink
    }

    fileprivate func administered(_ name: String, in environment: String, by account: Account) throws -> Sink {
        let sink = try sink(name, in: environment, for: account)
        guard try role(of: account, in: sink) == .admin else {
            throw TenancyRefusal.forbidden(needs: "the role 'admin' in tenant '\(sink.tenant)'")
        }
        return sink
    }
}

// In these decisions, `query` selects the sink's environment in the address of a page.
extension Sinks<Draft> {
    private static var systemCountMax: Int { 20 }

    /// Stores a sink before its cluster hears of it, so that the cluster has none that the portal would not withdraw.
    public mutating func open(_ plan: SinkPlan) throws {
        guard plan.demand != nil, try find(Sink.self, plan.id) == nil else { return }
        put(Sink(environment: plan.environment, name: plan.name, tenant: plan.tenant, createdAt: now))
    }

    /// Records the answer of a cluster.
    ///
    /// - Parameter refusals: By topic, how its residency forbids the sink.
    public mutating func note(
        _ plan: SinkPlan, reading: [String], refusals: [String: String], by cluster: String, query: String
    ) throws {
        guard let before = try find(Sink.self, plan.id) else { return }
        var sink = before
        sink.cluster = cluster
        sink.demand = plan.demand
        sink.reading = reading.sorted()
        sink.refusals = refusals
        sink.topics = Set(sink.topics + reading + plan.breaches(among: refusals)).sorted()
        if let system = plan.demand?.system, !sink.systems.contains(system) {
            sink.systems = (sink.systems + [system]).suffix(Self.systemCountMax)
        }
        guard sink != before else { return }
        put(sink)
        for topic in before.refusals.keys.sorted() where refusals[topic] == nil {
            try draft.notices.end(sink.refusalKey(of: topic))
        }
        for (topic, problem) in refusals.sorted(by: <) { try tell(problem, of: topic, to: sink, query: query) }
    }

    /// Asks the teams of the sinks that a certificate names to repeat its erasure.
    public mutating func request(_ erasure: Erasure, of names: [String], query: String) throws {
        for name in names {
            guard let sink = try find(Sink.self, Sink.id(erasure.environment, name)),
                try find(SinkErasure.self, SinkErasure.id(sink.id, erasure.order)) == nil
            else { continue }
            put(
                SinkErasure(
                    sink: sink.id, erasure: erasure.id, sinkName: name, order: erasure.order, topic: erasure.topic,
                    systems: sink.systems, createdAt: now))
            let hasTeam = try find(Tenant.self, sink.tenant).map { $0.createdAt <= sink.createdAt } ?? false
            try draft.notices.raise(
                Notice(
                    .sinkErasureDue, key: sink.erasureKey, to: hasTeam ? .team(sink.tenant) : .platform, about: name,
                    text:
                        "People were erased from \(erasure.topic), and the sink \(name) may have copied their records. "
                        + "Ask the topic's owner who they are, erase them in your system, and confirm that.",
                    path: "/sinks/\(name)\(query)"))
        }
    }

    /// Records a person's statement that the people of these orders are erased in the sink's systems.
    public mutating func confirm(
        _ orders: [String], of name: String, in environment: String, note: String, by account: Account
    ) throws {
        let sink = try administered(name, in: environment, by: account)
        let note = try draft.text(note, "note", countMax: 200, example: "PRIVACY-128", isOptional: true)
        guard !orders.isEmpty else {
            throw TenancyRefusal.invalid(field: "erasures", "needs at least one erasure", validValue: "")
        }
        for order in orders {
            guard let owed = try find(SinkErasure.self, SinkErasure.id(sink.id, order)) else {
                throw TenancyRefusal.conflict(
                    .wrongState, "the portal has no certificate of an erasure '\(order)' that names the sink \(name)")
            }
            confirm(owed, note: note, by: account)
        }
        guard try openErasures(of: sink, atMost: orders.count + 1).allSatisfy({ orders.contains($0.order) }) else {
            return
        }
        try draft.notices.end(sink.erasureKey)
    }

    /// Records a person's statement that all records are deleted from the sink's systems, and tells the topics' owners.
    public mutating func forget(_ name: String, in environment: String, by account: Account, query: String) throws {
        let sink = try forgettable(name, in: environment, by: account)
        for owed in try openErasures(of: sink, atMost: .max) {
            confirm(owed, note: "All records of the sink were deleted.", by: account)
        }
        delete(sink)
        for key in [sink.erasureKey] + sink.refusals.keys.sorted().map(sink.refusalKey) { try draft.notices.end(key) }
        for topic in try sink.topics.compactMap({ try find(OwnedTopic.self, OwnedTopic.id(environment, $0)) })
        where topic.tenant != sink.tenant {
            try draft.notices.announce(
                Notice(
                    .sinkForgotten, key: "sink-forgotten/\(sink.id)/\(topic.name)", to: .admins(of: topic.tenant),
                    about: name,
                    text: "\(account.email) states that the sink \(name) has no records of \(topic.name) any more. "
                        + "Certificates of erasure no longer name it.", path: "/topics/\(topic.name)\(query)"))
        }
    }

    /// The first statement stays.
    private mutating func confirm(_ owed: SinkErasure, note: String, by account: Account) {
        guard owed.state == .open else { return }
        var done = owed
        done.state = .confirmed
        done.confirmedBy = account.email
        done.confirmedAt = now
        done.note = note.isEmpty ? nil : note
        put(done)
    }

    private mutating func tell(_ problem: String, of topic: String, to sink: Sink, query: String) throws {
        let isHeld = sink.demand?.isManaged == true
        let effect =
            isHeld
            ? "The sink \(sink.name) gets no records of \(topic)"
            : "The sink \(sink.name) was made directly on a worker, and reads \(topic) until it is deleted or loses its access"
        var notice = Notice(
            .sinkRefused, key: sink.refusalKey(of: topic), to: .team(sink.tenant), about: sink.name,
            text: "\(effect): \(problem).", path: "/sinks/\(sink.name)\(query)")
        try draft.notices.raise(notice)
        guard !isHeld else { return }
        notice.path = "/topics/\(topic)\(query)"
        let owner = try find(OwnedTopic.self, OwnedTopic.id(sink.environment, topic))?.tenant ?? ""
        for audience in [Audience.admins(of: owner), .platform] {
            notice.audience = audience
            try draft.notices.raise(notice)
        }
    }
}

extension Sink {
    fileprivate var erasureKey: String { "sink-erasure/\(id)" }
    fileprivate func refusalKey(of topic: String) -> String { "sink-refused/\(id)/\(topic)" }
}
