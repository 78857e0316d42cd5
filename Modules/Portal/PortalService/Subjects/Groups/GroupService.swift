// SPDX-License-Identifier: Apache-2.0

package import Tenancy
internal import Usage
internal import UsageStore

/// A consumer group as one account may see it.
package struct SeenGroup: Sendable {
    /// For an account without a role, only the topics that its tenants own.
    package var status: GroupStatus
    /// The tenant whose group it is; nil if it is nobody's.
    package var tenant: String?
    /// The account's role in that tenant; nil if the account only owns a topic that the group reads.
    package var role: TenantRole?

    /// Whether the account may move the group's offsets.
    package var mayEdit: Bool { role ?? .viewer >= .developer }
}

/// Consumer groups: their lag, replay and dead letters.
///
/// The lists come from memory, are sorted by name, and have only what the account may see.
package struct GroupService: SubjectService {
    package let context: ServiceContext
    @Given var recordService: RecordService
    @Given var topicService: TopicService

    /// The groups of the account's tenants; all groups for a platform administrator.
    package func list(in environment: String? = nil, for account: Account) async throws -> [SeenGroup] {
        let memory = try self.environment(environment).groups.memory
        if account.isPlatformAdmin { return try await seen(memory.all, by: account) }
        let tenants = try await store.read { try $0.tenantNames(of: account) }
        return try await seen(memory.groups(claimedBy: tenants), by: account).filter { $0.role != nil }
    }

    package func list(
        ofTenants tenants: Set<String>, in environment: String? = nil, for account: Account
    ) async throws -> [SeenGroup] {
        try await seen(self.environment(environment).groups.memory.groups(claimedBy: tenants), by: account)
    }

    /// The groups that read a topic, each with its lag and cause in that topic alone.
    package func list(
        ofTopic topic: String, in environment: String? = nil, for account: Account
    ) async throws -> [SeenGroup] {
        let groups = try await self.environment(environment).groups.memory.groups(reading: topic)
        return try await seen(groups.map { $0.limited(to: [topic]) }, by: account)
    }

    /// The groups for which the brokers have seen some applications commit, by the ids of the applications.
    package func lists(ofApplications applications: [ClientApplication], for account: Account) async throws
        -> [String: [SeenGroup]]
    {
        var lists: [String: [SeenGroup]] = [:]
        for environment in environments {
            let own = applications.filter { $0.environment == environment.name }
            guard !own.isEmpty else { continue }
            let names = try await environment.usage.read { rows in
                try own.map { Set(try rows.contacts(of: .principal($0.user)).map(\.group)) }
            }
            let used = names.reduce(into: Set<String>()) { $0.formUnion($1) }
            let claimed = await environment.groups.memory.groups(claimedBy: Set(own.map(\.tenant)))
            let groups = try await seen(claimed.filter { used.contains($0.name) }, by: account)
            for (application, names) in zip(own, names) {
                lists[application.id] = groups.filter {
                    $0.status.claimant == application.tenant && names.contains($0.status.name)
                }
            }
        }
        return lists
    }

    /// Whether the cluster has so many groups that the lists lack the least active ones.
    package func areListsAbridged(in environment: String?) async throws -> Bool {
        try await self.environment(environment).groups.memory.leftOutCount > 0
    }

    /// Brings the lists up to the present where that is cheap. Otherwise they are as old as the job's last round.
    package func refreshGroups(in environment: String?) async throws {
        try await self.environment(environment).groups.readAllIfFew()
    }

    /// Asks the cluster, and falls back on the last reading.
    ///
    /// - Parameter mayBeNew: Whether a group that does not exist counts as an empty one.
    /// - Throws: `.notFound` also if the account may not see the group, so that it cannot discover others' groups.
    package func group(
        _ name: String, in environment: String? = nil, mayBeNew: Bool = false, for account: Account
    ) async throws -> SeenGroup {
        let cluster = try self.environment(environment)
        var status = name.isEmpty ? nil : try await cluster.groups.describe(name)
        if status == nil, mayBeNew, !name.isEmpty {
            status = GroupStatus(name, in: cluster.name, state: "Empty", members: [], topics: [], at: clock.now)
        }
        guard let status, let group = try await seen([status], by: account).first else {
            throw TenancyRefusal.notFound("consumer group", name: name)
        }
        return group
    }

    /// Looks each tenant and each topic up once, however many groups share it.
    private func seen(_ groups: [GroupStatus], by account: Account) async throws -> [SeenGroup] {
        guard !groups.isEmpty else { return [] }
        return try await store.read { rows in
            var seen: [SeenGroup] = []
            var isOwned: [String: Bool] = [:]
            for groups in Dictionary(grouping: groups, by: \.claimant).values {
                let tenant = try rows.groups.tenant(ofGroup: groups[0].name, in: groups[0].environment)
                if let role = try rows.role(of: account, in: tenant ?? "") {
                    seen += groups.map { SeenGroup(status: $0, tenant: tenant, role: role) }
                    continue
                }
                for group in groups {
                    for topic in group.topics where isOwned[topic.name] == nil {
                        let owner = try rows.find(OwnedTopic.self, OwnedTopic.id(group.environment, topic.name))?.tenant
                        isOwned[topic.name] = try rows.role(of: account, in: owner ?? "") != nil
                    }
                    let topics = Set(group.topics.map(\.name).filter { isOwned[$0] == true })
                    if !topics.isEmpty { seen.append(SeenGroup(status: group.limited(to: topics), tenant: tenant)) }
                }
            }
            return seen.sorted { $0.status.name < $1.status.name }
        }
    }
}
