// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
package import Primitives
internal import Tenancy
package import Usage

/// What one cluster has told about its access rules and their use.
package struct ClusterEvidence: Sendable {
    /// What the brokers have metered.
    package struct Metering: Sendable {
        /// From this time to `end`, no use can have gone unnoticed.
        let start, end: Timestamp
        fileprivate let contacts: [String: [Contact]]
        fileprivate let lastWrites: [String: Timestamp]
        fileprivate let committedGroups: Set<String>

        package init(from start: Timestamp, to end: Timestamp, contacts: [Contact]) {
            self.start = start
            self.end = end
            self.contacts = Dictionary(grouping: contacts, by: \.principal)
            committedGroups = Set(contacts.map(\.group))
            lastWrites = Dictionary(
                contacts.compactMap { contact in contact.writtenAt.map { (contact.topic, $0) } }, uniquingKeysWith: max)
        }
    }

    /// When the cluster was asked.
    package let time: Timestamp
    /// The access that the portal has not made; nil if it could not be listed.
    package var outside: [AccessSource]?
    /// Nil if the usage could not be read.
    package var metering: Metering?
    /// The topics that have a schema; nil if the registry did not tell.
    package var topicsWithSchemas: Set<String>?
    /// The topics on which each consumer group has a member; nil if a broker did not tell.
    private let liveGroups: [String: Set<String>]?
    private let liveGroupsByTeam: [String?: [String]]

    package init(at time: Timestamp, liveGroups: [String: Set<String>]? = nil) {
        self.time = time
        self.liveGroups = liveGroups
        liveGroupsByTeam = Dictionary(grouping: (liveGroups ?? [:]).keys) { NameClaim.tenant(ofGroup: $0) }
    }
}

extension ClusterEvidence {
    /// - Parameters:
    ///   - born: When the application was created. An earlier contact is that of a deleted one of its name.
    ///   - queriedAt: When its team has last read through the grant in the portal, or from a table.
    func use(
        of access: TopicAccess, topics: [String], since start: Timestamp, born: Timestamp, queriedAt: Timestamp?
    ) -> LastUse {
        let contacts = contacts(of: access.application).filter { topics.contains($0.topic) }
        let times = contacts.compactMap { access.operation == .read ? $0.readAt : $0.writtenAt }
        let last = (times + [queriedAt].compactMap(\.self)).filter { $0 >= born }.max()
        var use = use(lastAt: last, since: start)
        if use.verdict == .unused, mayOnlyUseSchemas(access.application, of: topics) {
            use = .unknown(
                "No record since \((last ?? start).dayText), but the use of schemas is not metered.", lastAt: last)
        }
        guard access.operation == .read, use.verdict != .used else { return use }
        if let waiting = consumers(of: access.application, beside: use, on: topics.contains) { return waiting }
        // A fetch that returns nothing is not metered, and a consumer needs no group.
        let idleSince = max(last ?? start, start)
        guard use.verdict == .unused, !topics.contains(where: { metering?.lastWrites[$0] ?? .none > idleSince }) else {
            return use
        }
        return .unknown("No record was written since \(idleSince.dayText), so a consumer may be waiting.", lastAt: last)
    }

    /// The use of a key or an identity.
    ///
    /// - Parameter isOnly: Whether the application has no other one. Brokers meter the application as a whole.
    func use(ofLogin application: ClientApplication, since start: Timestamp, isOnly: Bool) -> LastUse {
        let last = contacts(of: application.user).compactMap(\.usedAt).filter { $0 >= start }.max()
        var use = use(lastAt: last, since: start)
        if use.verdict != .used { use = consumers(of: application.user, beside: use) { _ in true } ?? use }
        // Only a sender's key is good for nothing but what brokers meter.
        if use.verdict == .unused, application.sender == nil {
            return .unknown(
                "No write, read or commit since \((last ?? start).dayText). Calls to the schema registry, "
                    + "administrative calls and waiting consumers are not metered.", lastAt: last)
        }
        guard !isOnly, use.verdict == .used || use.verdict == .waiting else { return use }
        return .unknown("The application is in use, but brokers do not meter with which credential.", lastAt: last)
    }

    func use(ofPasswordOf user: String) -> LastUse {
        let last = contacts(of: user).compactMap(\.usedAt).max()
        return .unknown(
            "Brokers meter the reads, writes and commits of each user, and not how it logs in.", lastAt: last)
    }

    func use(of entry: AccessControlEntry) -> LastUse {
        guard entry.principal.kind == .user, entry.principal != .everybody else {
            return .unknown("Brokers meter each user, and not the rule that admits it.")
        }
        let reads = [.all, .read, .readMasked].contains(entry.operation)
        let writes = [.all, .write].contains(entry.operation)
        guard [.topic, .group].contains(entry.pattern.kind), reads || writes else {
            return .unknown("Brokers meter only reads, writes and commits.")
        }
        let contacts = contacts(of: entry.principal.name).filter {
            entry.pattern.kind == .topic
                ? entry.pattern.covers($0.topic) : !$0.group.isEmpty && entry.pattern.covers($0.group)
        }
        let last = contacts.flatMap { [reads ? $0.readAt : nil, writes ? $0.writtenAt : nil] }.compactMap(\.self).max()
        // A cluster does not know how old an ACL is.
        let use = use(lastAt: last, since: .none)
        guard reads, use.verdict != .used else { return use }
        let topics = Set(contacts.map(\.topic))
        if let waiting = consumers(of: entry.principal.name, beside: use, on: topics.contains) { return waiting }
        let hasNews = contacts.contains { metering?.lastWrites[$0.topic] ?? .none > last ?? .none }
        guard use.verdict == .unused, entry.operation == .all || !hasNews else { return use }
        return .unknown("Waiting consumers and administrative calls are not metered.", lastAt: last)
    }

    /// A grant also opens a topic's schemas. A pipeline that only checks or registers them moves no record at all.
    private func mayOnlyUseSchemas(_ user: String, of topics: [String]) -> Bool {
        topics.contains { topicsWithSchemas?.contains($0) ?? true }
            && !contacts(of: user).compactMap(\.usedAt).contains { LastUse.isCurrent($0, at: time) }
    }

    private func contacts(of user: String) -> [Contact] { metering?.contacts[user] ?? [] }

    /// The verdict by metering alone, for an access that exists since `start`.
    private func use(lastAt last: Timestamp?, since start: Timestamp) -> LastUse {
        guard let metering else { return .unknown("The cluster's usage is not available.") }
        if let last, LastUse.isCurrent(last, at: time) { return LastUse(verdict: .used, time: last) }
        guard metering.end >= time else {
            return .unknown("Nothing was metered after \(metering.end.dayText).", lastAt: last)
        }
        guard metering.start <= max(last ?? start, start) else {
            return .unknown(
                "No use since \(metering.start.dayText). Metering before that is missing or incomplete.", lastAt: last)
        }
        return LastUse(verdict: .unused, time: last, note: last == nil ? "No use since \(start.dayText)." : "")
    }

    /// What the members of consumer groups add to a verdict; nil if nothing.
    private func consumers(of user: String, beside use: LastUse, on isMeant: (String) -> Bool) -> LastUse? {
        guard let liveGroups else {
            let note = "The consumer groups could not be listed, so a consumer may be waiting."
            return use.verdict == .unused ? .unknown(note, lastAt: use.time) : nil
        }
        func isLive(_ group: String) -> Bool { liveGroups[group]?.contains(where: isMeant) == true }
        if let own = contacts(of: user).map(\.group).filter(isLive).min() {
            return LastUse(verdict: .waiting, time: use.time, note: "Its consumer group \(own) has members.")
        }
        // A group tells its user only by a commit, and one that has never had a record has not committed.
        let unclaimed = liveGroupsByTeam[AccessScope.team(ofUser: user), default: []].filter {
            isLive($0) && metering?.committedGroups.contains($0) != true
        }
        guard use.verdict == .unused, let group = unclaimed.min() else { return nil }
        return .unknown("The team's consumer group \(group) has members, and has not committed yet.", lastAt: use.time)
    }
}
