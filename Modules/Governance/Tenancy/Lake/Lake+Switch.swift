// SPDX-License-Identifier: Apache-2.0

package import Primitives

// The switch of a topic and of a product.
extension Lake<Draft> {
    /// Gives a topic a table, or changes the lag of the one that it has.
    ///
    /// - Parameters:
    ///   - lagSeconds: Nil keeps the present lag, or takes the standard one.
    ///   - name: In place of the one that follows from the topic's.
    @discardableResult
    public mutating func switchOn(
        _ topicName: String, in environment: String, lagSeconds: Int?, name: String? = nil, by account: Account
    ) throws -> LakeTable {
        let topic = try draft.topics.ownedTopic(topicName, in: environment, for: account, as: .developer)
        try draft.workers.requireNoStorage(topic)
        guard let topicID = topic.topicID, topic.state != .removing else {
            throw TenancyRefusal.conflict(
                .busy, "topic '\(topicName)' is being created or deleted, so it gets no table now")
        }
        let (present, name) = (try table(of: topic), try name.map { try Self.checked(name: $0, for: topic) })
        let lag = try Self.checked(lag: lagSeconds ?? present?.lagSeconds)
        while var product = try keeper(of: topic), let limit = product.tableLagSeconds, lag > limit, lagSeconds != nil {
            guard product.topics == [topicName] else {
                throw TenancyRefusal.conflict(
                    .wrongState,
                    "product '\(product.name)' keeps its tables within \(limit) s: raise the lag of the product first")
            }
            product.tableLagSeconds = lag
            put(product)
        }
        guard var table = present else {
            let standard = LakeName.standard(for: topic)
            let fullName = "\(standard.namespace).\(name ?? standard.name)"
            if let holder = try entry(named: fullName, in: environment) {
                throw TenancyRefusal.invalid(
                    field: "name",
                    "has to be given, because the table '\(fullName)' is that of topic "
                        + "'\(holder.topic.name)'", validValue: try freeName(for: topic))
            }
            if name == nil, let rival = try rivals(of: topic)[fullName] {
                throw TenancyRefusal.invalid(
                    field: "name", "has to be given, because SQL knows \(rival) as '\(fullName)'",
                    validValue: try freeName(for: topic))
            }
            return try add(name ?? standard.name, to: topic, topicID, lagSeconds: lag, by: account.email)
        }
        guard name ?? table.name == table.name else {
            throw TenancyRefusal.conflict(
                .inUse,
                "the table of '\(topicName)' is '\(table.fullName)', and readers rely on that name: to change it, "
                    + "switch the table off and on")
        }
        table.lagSeconds = lag
        if table != present { put(table) }
        return table
    }

    /// Deletes a topic's table. A product of this one topic loses its switch with it.
    public mutating func switchOff(_ topicName: String, in environment: String, by account: Account) throws {
        let (topic, table) = try ownedTable(of: topicName, in: environment, for: account)
        while var product = try keeper(of: topic) {
            guard product.topics == [topicName] else {
                throw TenancyRefusal.conflict(
                    .inUse,
                    "product '\(product.name)' keeps a table of each of its topics: switch its tables off, or take "
                        + "the topic out of it")
            }
            product.tableLagSeconds = nil
            put(product)
        }
        try drop(table)
    }

    /// Replaces a table by a new one, which gets the records that the topic still has.
    ///
    /// A rebuild cannot wait for a notice period, because erasures and repairs need it. So only a platform
    /// administrator may take rows from a product's readers with it.
    ///
    /// - Parameter isTopicWhole: Whether the topic is known to have every record that it ever got.
    public mutating func rebuild(_ topicName: String, in environment: String, isTopicWhole: Bool, by account: Account)
        throws -> LakeTable
    {
        var (topic, table) = try ownedTable(of: topicName, in: environment, for: account)
        table.acceptedFlaws = nil
        if !isTopicWhole, !account.isPlatformAdmin, try entry(topic.id)?.head.recordCount != 0 {
            let loss = TermDifference(from: "\(table.lagSeconds)", to: Promise(.table, of: topicName, ""))
            let action = TermsAction.setTable(topic: topicName, lagSeconds: nil)
            for product in try draft.terms.products(concernedBy: action, in: environment) where product.noticeDays > 0 {
                let readers = try draft.terms.dependants(of: product, on: [loss])
                guard !readers.isEmpty else { continue }
                throw TenancyRefusal.conflict(
                    .noticePeriod,
                    "the table may have rows that topic '\(topicName)' has lost, and product '\(product.name)' owes "
                        + "\(readers.text) notice of their loss: delete the table, which gives notice, and switch it on "
                        + "again. For an erasure or a repair, a platform administrator can rebuild it at once")
            }
        }
        return try restart(table, for: topic.topicID ?? table.topicID)
    }

    /// Gives each topic of a product a table, now and later. Nil deletes the tables that no other product keeps.
    public mutating func setTables(ofProduct name: String, lagSeconds: Int?, by account: Account) throws {
        var product = try draft.products.product(name, for: account, as: lagSeconds == nil ? .admin : .developer)
        guard lagSeconds == nil || product.state != .retired else {
            throw TenancyRefusal.conflict(.wrongState, "product '\(name)' is retired")
        }
        let former = product.tableLagSeconds
        product.tableLagSeconds = try lagSeconds.map(Self.checked(lag:))
        if product.tableLagSeconds != former { put(product) }
        for topic in try draft.products.topics(of: product) {
            guard var table = try table(of: topic) else { continue }
            if let lag = try keeper(of: topic)?.tableLagSeconds {
                // A lower lag that somebody has chosen for the one topic stays.
                guard table.lagSeconds != lag, table.lagSeconds == former || table.lagSeconds > lag else { continue }
                table.lagSeconds = lag
                put(table)
            } else {
                try drop(table)
            }
        }
        try alignTables(of: product)
    }

    /// Makes the tables that a product's switch asks for. A topic that leaves the product keeps its table.
    mutating func alignTables(of product: Product) throws {
        guard let lag = product.tableLagSeconds, product.state != .retired else { return }
        for topic in try draft.products.topics(of: product) {
            if var table = try table(of: topic) {
                guard table.lagSeconds > lag else { continue }
                table.lagSeconds = lag
                put(table)
            } else if let topicID = topic.topicID {
                _ = try add(try freeName(for: topic), to: topic, topicID, lagSeconds: lag, by: "")
            }
        }
    }

    /// Gives a topic a table with its current state, for a person whose role was checked when they asked for it.
    package mutating func keepCurrentState(of topic: OwnedTopic, _ topicID: TopicID, by email: String) throws {
        try draft.workers.requireNoStorage(topic)
        let present = try table(of: topic)
        guard present?.current != true else { return }
        var table =
            try present
            ?? add(freeName(for: topic), to: topic, topicID, lagSeconds: LakeTable.standardLagSeconds, by: email)
        try beginCurrentState(in: &table, of: topic)
        put(table)
    }

    private mutating func add(
        _ name: String, to topic: OwnedTopic, _ topicID: TopicID, lagSeconds: Int, by email: String
    ) throws -> LakeTable {
        var table = LakeTable(
            environment: topic.environment, topic: topic.name, topicID: topicID,
            namespace: LakeName.standard(for: topic).namespace, name: name, uuid: "", lagSeconds: lagSeconds,
            createdBy: email, createdAt: now)
        if topic.classification == .personal { table.inheritsRetention = true }
        return try restart(table, for: topicID)
    }

    /// Deleting a table's files takes the role that deletes a topic.
    func ownedTable(of topicName: String, in environment: String, for account: Account) throws
        -> (OwnedTopic, LakeTable)
    {
        let topic = try draft.topics.ownedTopic(topicName, in: environment, for: account, as: .admin)
        guard let table = try table(of: topic) else { throw TenancyRefusal.notFound("table of topic", name: topicName) }
        return (topic, table)
    }

    /// The standard name, or that with the first number that makes it free.
    private func freeName(for topic: OwnedTopic) throws -> String {
        let (namespace, standard) = LakeName.standard(for: topic)
        let rivals = try rivals(of: topic)
        var (name, number) = (standard, 1)
        while case let fullName = "\(namespace).\(name)",
            try rivals[fullName] != nil || find(LakeName.self, LakeName.id(topic.environment, fullName)) != nil
        {
            number += 1
            name = "\(standard.prefix(120))_\(number)"
        }
        return name
    }

    /// Words for what SQL knows without a table, by its name: the topics that were there first, and every current
    /// state. A table that took such a name unasked would give its readers the records of another topic.
    private func rivals(of topic: OwnedTopic) throws -> [String: String] {
        // The topic whose name lacks only the suffix may have gone to another team.
        let base = OwnedTopic.id(topic.environment, String(topic.name.dropLast(LakeCurrent.nameSuffix.count)))
        var rivals: [String: String] = [:]
        for other in try topics(beside: topic) + [find(OwnedTopic.self, base)].compactMap(\.self) {
            let table = try table(of: other)
            let name = table?.fullName ?? LakeName.standardFullName(for: other)
            rivals[name + LakeCurrent.nameSuffix] = "the current state of '\(other.name)'"
            if table == nil, other.createdAt <= topic.createdAt { rivals[name] = "the earlier topic '\(other.name)'" }
        }
        return rivals
    }

    /// The others of the same team and environment.
    func topics(beside topic: OwnedTopic) throws -> [OwnedTopic] {
        try all(OwnedTopic.self, where: "tenant", is: topic.tenant).filter {
            $0.environment == topic.environment && $0.id != topic.id && $0.state != .removing
        }
    }

    private static func checked(name typed: String, for topic: OwnedTopic) throws -> String {
        let name = String(typed.lowercased().trimmingPrefix("\(LakeName.standard(for: topic).namespace)."))
        guard name == LakeName.identifier(name) else {
            throw TenancyRefusal.invalid(
                field: "name",
                "has to have up to 128 letters, digits and underscores, and no digit first, or not every reader takes it",
                validValue: LakeName.identifier(name))
        }
        return name
    }

    private static func checked(lag: Int?) throws -> Int {
        let (lag, range) = (lag ?? LakeTable.standardLagSeconds, LakeTable.lagSecondsRange)
        guard range.contains(lag) else {
            throw TenancyRefusal.invalid(
                field: "lagSeconds", "has to be from \(range.lowerBound) to \(range.upperBound)",
                validValue: "\(LakeTable.standardLagSeconds)")
        }
        return lag
    }
}

extension Lake {
    /// Among the products whose switch covers a topic, the one with the lowest lag.
    public func keeper(of topic: OwnedTopic) throws -> Product? {
        try rows.products.list(ofTopic: topic.name, in: topic.environment).filter { $0.tableLagSeconds != nil }
            .min { $0.tableLagSeconds ?? 0 < $1.tableLagSeconds ?? 0 }
    }
}
