// SPDX-License-Identifier: Apache-2.0

public import Primitives

// Storage topics whose names the portal has not handed out. The evidence for them is a team's word, or records that
// any writer can forge. So they are closed like the others, but nothing is deleted or revoked.

/// The users of a topic that has the records of Kafka Connect, as the brokers have reported them.
public struct StorageUsers: Sendable {
    /// Has the empty name if the producer of some records is not known.
    public let writers: Set<String>
    let readers: Set<String>

    public init(writers: Set<String>, readers: Set<String>) {
        self.writers = writers
        self.readers = readers
    }
}

extension Workers {
    /// The users of all workers that have storage topics.
    public func users(in environment: String) throws -> Set<String> {
        Set(try all(WorkerTopic.self, where: "environment", is: environment).filter(\.isOfConnect).flatMap(\.users))
    }

    /// The topic's row, unless it is settled whether the topic is storage.
    public func undecided(_ name: String, id: TopicID, in environment: String) throws -> OwnedTopic? {
        guard let topic = try find(OwnedTopic.self, OwnedTopic.id(environment, name)), topic.topicID == id,
            topic.state != .removing, topic.isWorkerStorage == nil, try !isReserved(topic)
        else { return nil }
        return topic
    }

    /// The topic and the copies that are withheld and opened with it.
    private func withCopies(_ topic: OwnedTopic) throws -> [OwnedTopic] {
        let setAside = OwnedTopic.id(topic.environment, UnmirroredTopic.name(of: topic.name))
        let copies =
            try rows.regions.allMirrors(of: topic.name, in: topic.environment)
            + [find(OwnedTopic.self, setAside)].compactMap(\.self)
        return try [topic] + copies.filter { try !isReserved($0) }
    }

    private func isShared(_ topic: OwnedTopic) throws -> Bool {
        try !rows.access.grants(in: AccessScope(environment: topic.environment, topic: topic.name)).isEmpty
            || !rows.products.list(ofTopic: topic.name, in: topic.environment).isEmpty
            || !rows.regions.mirrors(of: topic).isEmpty || rows.lake.table(of: topic) != nil
    }

    /// A sender that may write the topic, or the topic of which it is a mirror.
    private func sender(to topic: OwnedTopic) throws -> String? {
        var seen: Set<String> = []
        var next: OwnedTopic? = topic
        // After a failover, two mirrors can name each other for a moment.
        while let each = next, seen.insert(each.id).inserted {
            let own = try all(ClientApplication.self, where: "tenant", is: each.tenant)
            let granted = try rows.access.grants(in: AccessScope(environment: each.environment, topic: each.name))
                .compactMap { try find(ClientApplication.self, ClientApplication.id(each.environment, $0.application)) }
            let sender = (own + granted).first { $0.environment == each.environment && $0.sender?.topic == each.name }
            if let sender { return sender.user }
            next = try find(TopicMirror.self, each.id).flatMap { try rows.regions.source(of: $0) }
        }
        return nil
    }

    private func isApplication(_ user: String, ofOwnerOf topic: OwnedTopic) -> Bool {
        user.hasPrefix("\(topic.tenant).")
    }
}

extension Workers<Draft> {
    private static var userCountMax: Int { 10 }

    /// Withholds a topic in which the portal has found the records of Kafka Connect.
    ///
    /// - Parameter workers: The users that are known as workers from other topics.
    /// - Returns: The rows to apply.
    public mutating func recognize(
        _ name: String, id: TopicID, in environment: String, usedBy seen: StorageUsers, workers: Set<String>
    ) throws -> [WorkerTopic] {
        guard let topic = try undecided(name, id: id, in: environment) else { return [] }
        if let sender = try sender(to: topic) {
            try leaveOpen(topic, writtenBy: sender)
            return []
        }
        let granted = try draft.access.grants(in: AccessScope(environment: environment, topic: name))
            .filter { $0.operation == .write }.map(\.application)
        // Only the leader of a group of workers writes the settings. The others read them, and may write too.
        let lacksWriter = seen.writers.isEmpty || seen.writers.contains("")
        let followers = seen.readers.filter { lacksWriter || workers.contains($0) }
            .filter { isApplication($0, ofOwnerOf: topic) || granted.contains($0) }
        let earlier = try stored(name, in: environment)?.users ?? []
        let users = seen.writers.union(followers).union(earlier).subtracting([""])
        let others = seen.readers.subtracting(users).sorted()
        return try withhold(
            topic, for: users,
            because: "Change the connectors' passwords: \(name) has the records of a Kafka Connect worker, and "
                + (others.isEmpty ? "others could read the topic." : "it was read by \(listing(others))."))
    }

    /// Says which applications are the workers of a storage topic, and withholds it from everybody else.
    ///
    /// - Returns: The rows to apply.
    public mutating func assign(
        _ name: String, in environment: String, to users: [String], by account: Account
    ) throws -> [WorkerTopic] {
        let topic = try draft.topics.ownedTopic(name, in: environment, for: account, as: .admin)
        let earlier = try withheld(name, in: environment)
        guard (1...Self.userCountMax).contains(users.count) else {
            throw TenancyRefusal.invalid(
                field: "applications", "needs 1 to \(Self.userCountMax) applications", validValue: "")
        }
        for user in users {
            guard account.isPlatformAdmin || isApplication(user, ofOwnerOf: topic),
                try find(ClientApplication.self, ClientApplication.id(environment, user)) != nil
            else {
                throw TenancyRefusal.invalid(
                    field: "applications", "has '\(user)', which is not an application of the topic's team",
                    validValue: "")
            }
        }
        // A team neither cuts its readers off this way, nor gets at the passwords of another team's worker.
        let concernsOthers = try earlier?.users.contains { !isApplication($0, ofOwnerOf: topic) } ?? isShared(topic)
        guard account.isPlatformAdmin || !concernsOthers && topic.isWorkerStorage != false else {
            throw TenancyRefusal.conflict(
                .protected,
                "only a platform administrator can name the workers of '\(name)', because "
                    + (concernsOthers
                        ? "it has a grant, a table, a product, a copy or a worker outside the team"
                        : "one of them has opened it, or a sender could write it"))
        }
        if let earlier, Set(earlier.users) == Set(users) { return [earlier] }
        return try withhold(
            topic, for: Set(users), because: "\(account.email) has named the Kafka Connect workers of \(name).")
    }

    /// Makes a withheld topic an ordinary one, which the portal does not withhold again by itself.
    ///
    /// - Returns: The rows to apply.
    public mutating func open(_ name: String, in environment: String, by account: Account) throws -> [WorkerTopic] {
        try account.checkIsPlatformAdmin()
        var ended = [try withheld(name, in: environment)].compactMap(\.self)
        if let topic = try find(OwnedTopic.self, OwnedTopic.id(environment, name)) {
            let topics = try withCopies(topic)
            ended = try topics.compactMap { try stored($0.name, in: $0.environment) }
            for each in topics { mark(each, asStorage: false) }
            if !ended.isEmpty { try tell(of: topic, "\(account.email) has opened \(name) again.") }
        } else if ended.isEmpty {
            throw TenancyRefusal.notFound("topic", name: name)
        }
        for index in ended.indices {
            ended[index].ask(for: .removing)
            put(ended[index])
        }
        return ended
    }

    /// Withholds a mirror that has appeared after its source was withheld.
    mutating func follow(_ mirror: TopicMirror) throws {
        guard let environment = mirror.sourceEnvironment,
            let users = try stored(mirror.sourceTopic, in: environment)?.withheldFor,
            let topic = try find(OwnedTopic.self, mirror.id), topic.isWorkerStorage == nil, try !isReserved(topic)
        else { return }
        try closeWithCopies(topic, for: users)
    }

    /// - Throws: A conflict if the name is reserved.
    private func withheld(_ name: String, in environment: String) throws -> WorkerTopic? {
        if let row = try storage(name, in: environment), !row.isWithheld {
            throw TenancyRefusal.conflict(.protected, "\(row.reason) by its name, which cannot be changed")
        }
        return try stored(name, in: environment)
    }

    /// A sender's key may be public, so its records prove nothing. The mark outlasts the sender, as the records do.
    private mutating func leaveOpen(_ topic: OwnedTopic, writtenBy sender: String) throws {
        for each in try withCopies(topic) where each.isWorkerStorage == nil { mark(each, asStorage: false) }
        try tell(
            [.team(topic.tenant), .platform], of: topic,
            "\(topic.name) has records like those of Kafka Connect. It stays open, because anybody with the key of "
                + "\(sender) could have sent them. If a worker does use it, change the connectors' passwords, and "
                + "have a platform administrator withhold it with 'myelin topic workers'.")
    }

    private mutating func withhold(_ topic: OwnedTopic, for users: Set<String>, because cause: String) throws
        -> [WorkerTopic]
    {
        let users = users.sorted()
        let withheld = try closeWithCopies(topic, for: users)
        try tell(
            of: topic,
            "\(topic.name) is withheld as a storage topic of Kafka Connect. Nothing was deleted, and a platform "
                + "administrator can open it again.",
            details: "\(cause) \(users.isEmpty ? "No application" : "Only \(listing(users))") can use it now. Name "
                + "other workers in its settings, or with 'myelin topic workers'.")
        return withheld
    }

    @discardableResult
    private mutating func closeWithCopies(_ topic: OwnedTopic, for users: [String]) throws -> [WorkerTopic] {
        var withheld: [WorkerTopic] = []
        for each in try withCopies(topic) {
            var row = WorkerTopic(each.name, in: each.environment, of: users.first ?? "")
            row.withheldFor = users
            put(row)
            withheld.append(row)
            mark(each, asStorage: true)
        }
        return withheld
    }

    private mutating func mark(_ topic: OwnedTopic, asStorage isStorage: Bool) {
        var topic = topic
        topic.isWorkerStorage = isStorage
        put(topic)
    }

    /// - Parameter details: For the owner and the platform. The topic's readers are not pointed at the passwords.
    private mutating func tell(
        _ audiences: [Audience]? = nil, of topic: OwnedTopic, _ news: String, details: String? = nil
    ) throws {
        let full = details.map { "\($0) \(news)" } ?? news
        // The portal keeps one notice for a key, and the team still needs the earlier warning and list of readers.
        let key = "protection/storage/\(topic.id)/\(draft.now.rawValue)"
        for audience in audiences ?? [.team(topic.tenant), .platform, .topicUsers] {
            try draft.notices.announce(
                Notice(
                    .protectionChanged, key: key, to: audience, about: topic.name,
                    text: audience == .topicUsers ? news : full,
                    path: "/topics/\(topic.name)?environment=\(topic.environment)", topic: Notice.Topic(topic)))
        }
    }
}
