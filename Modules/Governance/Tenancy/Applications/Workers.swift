// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The storage topics of Connect workers and aggregates. Whatever hands out a topic's records asks here first.
public struct Workers<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Workers {
    /// Nil unless the topic holds a worker's storage: the original, a mirror, or what a failback has set aside.
    ///
    /// For a copy, the answer does not wait until `reserve` has stored its row.
    public func storage(_ name: String, in environment: String) throws -> WorkerTopic? {
        try stored(name, in: environment) ?? storageByName(name, in: environment)
    }

    /// Reads no row for most names.
    private func storageByName(_ name: String, in environment: String) throws -> WorkerTopic? {
        let original = UnmirroredTopic.origin(of: name) ?? name
        let suffixes = WorkerTopic.Store.allCases.map(\.suffix) + [DerivedTopic.stateSuffix]
        guard original != name || suffixes.contains(where: name.hasSuffix) else { return nil }
        if let own = try stored(name, in: environment) { return own }
        var origin = original == name ? nil : try stored(original, in: environment)
        if let mirror = try find(TopicMirror.self, OwnedTopic.id(environment, name)),
            let source = mirror.sourceEnvironment
        {
            origin = try stored(mirror.sourceTopic, in: source)
        }
        guard let origin else { return nil }
        var copy = WorkerTopic(name, in: environment, of: origin.worker, converter: origin.converter)
        copy.withheldFor = origin.withheldFor
        copy.isOfAggregate = origin.isOfAggregate
        return copy
    }

    /// Like `storage`, but for the archive of a retired topic it answers for that topic.
    public func storage(behind name: String, in environment: String) throws -> WorkerTopic? {
        let retirement = try name.split(separator: ".").last.flatMap { try find(Retirement.self, String($0)) }
        return try storage(retirement.flatMap { $0.archive == name ? $0.topic : nil } ?? name, in: environment)
    }

    public func isStorage(_ topic: OwnedTopic) throws -> Bool { try storage(topic.name, in: topic.environment) != nil }

    /// Whether the topic is storage for good. A topic that is only withheld keeps its grants and its products.
    func isReserved(_ topic: OwnedTopic) throws -> Bool {
        try storageByName(topic.name, in: topic.environment)?.isWithheld == false
    }

    public func requireNoStorage(_ topic: OwnedTopic) throws {
        if let storage = try storage(topic.name, in: topic.environment) { throw storage.refusal }
    }

    /// The stored rows of an application's three names.
    public func topics(of application: ClientApplication) throws -> [WorkerTopic] {
        try WorkerTopic.names(of: application.user).compactMap { try stored($0, in: application.environment) }
    }

    /// JSON if the application has no reservation that says otherwise.
    public func converter(of application: ClientApplication) throws -> WorkerTopic.Converter {
        try topics(of: application).first?.converter ?? .json
    }

    /// Those of these topics that are copies of a worker's storage, and whose rows `reserve` has yet to store.
    public func unreserved(among topics: [String], in environment: String) throws -> [String] {
        try topics.filter { name in
            try storageByName(name, in: environment) != nil
                && find(WorkerTopic.self, OwnedTopic.id(environment, name)) == nil
        }.sorted()
    }

    /// The reservations that have neither a worker, nor a topic, nor anything from which the topic could be restored.
    ///
    /// - Parameter teams: Limits the search to the names with these teams' prefixes.
    public func unused(of teams: Set<String>? = nil, in environment: String) throws -> [WorkerTopic] {
        let reserved =
            try teams?.sorted().flatMap { try all(WorkerTopic.self, where: "tenant", is: $0) }
            ?? all(WorkerTopic.self, where: "environment", is: environment)
        return try reserved.filter { $0.environment == environment }.filter { row in
            try row.state == .ready && find(OwnedTopic.self, row.id) == nil
                && worker(named: row.worker, in: environment) == nil
                && rows.retirements.list(of: row.name, in: environment).isEmpty
                && !all(DeletedTopic.self, where: "environment", is: environment).contains { $0.entry.id == row.id }
        }
    }

    func stored(_ name: String, in environment: String) throws -> WorkerTopic? {
        try find(WorkerTopic.self, OwnedTopic.id(environment, name)).flatMap { $0.state == .removing ? nil : $0 }
    }

    private func worker(named user: String, in environment: String) throws -> ClientApplication? {
        try find(ClientApplication.self, ClientApplication.id(environment, user))
            .flatMap { $0.program.isWorker ? $0 : nil }
    }

    func existingTopics(of application: ClientApplication) throws -> [OwnedTopic] {
        try WorkerTopic.names(of: application.user)
            .compactMap { try find(OwnedTopic.self, OwnedTopic.id(application.environment, $0)) }
    }
}

extension Workers<Draft> {
    /// Reserves the names for an application that is about to become a worker.
    ///
    /// A team must not hide a topic this way, so only a platform administrator gives a worker topics that exist.
    mutating func enrol(_ application: ClientApplication, converter: WorkerTopic.Converter, by account: Account) throws
    {
        let (user, environment) = (application.user, application.environment)
        let existing = try existingTopics(of: application)
        let mayTake = account.isPlatformAdmin && existing.count == WorkerTopic.Store.allCases.count
        for topic in existing {
            let isOwn = try storage(topic.name, in: environment)?.users.contains(user) ?? mayTake
            guard isOwn, topic.tenant == application.tenant else {
                throw TenancyRefusal.conflict(
                    .nameTaken,
                    "topic '\(topic.name)' exists, and would become a storage topic that only \(user) reads: choose "
                        + "another name for the application. If the team has all three storage topics of an earlier "
                        + "worker, a platform administrator can do this")
            }
        }
        let kept = existing.isEmpty ? converter : try self.converter(of: application)
        // Forged records must not lead to a reservation, which nobody can undo.
        let withheld = try existing.map(\.name).filter { try stored($0, in: environment)?.isWithheld == true }
        for name in WorkerTopic.names(of: user) where !withheld.contains(name) {
            try store(WorkerTopic(name, in: environment, of: user, converter: kept))
        }
    }

    /// Stores the missing rows of those names that hold a worker's storage.
    public mutating func reserve(_ names: [String], in environment: String) throws -> [WorkerTopic] {
        let due = try names.filter { try stored($0, in: environment) == nil }
            .compactMap { try storage($0, in: environment) }
        for row in due { try store(row) }
        return due
    }

    /// Frees those of the names that are still unused.
    public mutating func release(_ names: [String], in environment: String) throws {
        for var row in try unused(in: environment) where names.contains(row.name) {
            row.ask(for: .removing)
            put(row)
        }
    }

    /// Also ends what reads the topic: grants, regional copies, its place in products, its table and its retirement.
    mutating func store(_ row: WorkerTopic) throws {
        put(row)
        guard !row.isWithheld, let topic = try find(OwnedTopic.self, row.id) else { return }
        let copies = try draft.regions.copies(of: topic).compactMap { try find(ApprovalRequest.self, $0.request) }
        let requests =
            try draft.access.liveRequests(in: AccessScope(environment: row.environment, topic: row.name))
            + draft.regions.openRequests(forCopiesOf: topic) + copies.filter(\.isGrantedCopy)
        for var request in requests {
            let reader = try request.access.flatMap { try worker(named: $0.application, in: row.environment) }
            guard reader.map(row.admits) != true else { continue }
            try draft.requests.end(&request, .revoked, by: nil, reason: row.reason)
        }
        try draft.products.updateAll(of: topic)
        try draft.lake.end(with: topic)
        try draft.retirements.end(of: topic, because: row.reason)
    }
}
