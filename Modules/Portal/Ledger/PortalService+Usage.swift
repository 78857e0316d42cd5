// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalAPI
internal import Primitives
internal import Tenancy
internal import Usage
internal import UsageStore

/// What a tenant used in a period.
struct UsageSummary: Sendable {
    /// What one application did with one topic.
    struct Item: Sendable {
        struct Key: Hashable, Sendable {
            /// Nil unless the summary is split by day.
            var day: Day?
            var environment, topic: String
            /// `tenant.name`; empty for storage and for users that are not applications.
            var application: String
            var owner, payer: String
        }

        var key: Key
        var use: Consumption
        /// The groups for which the application has committed offsets of the topic since the period began, sorted.
        var groups: [String]
    }

    var days: ClosedRange<Day>
    /// Sorted by day, topic, application and environment.
    var items: [Item]
    /// Sentences that say which usage is missing.
    var warnings: [String]

    var total: Consumption { items.reduce(into: Consumption()) { $0 += $1.use } }
}

extension PortalService {
    /// The usage that a tenant's statements charge.
    ///
    /// - Parameter includesOthers: Whether to add what other tenants did with the tenant's topics, which they pay for.
    func usage(
        of tenant: String, in days: ClosedRange<Day>, byDay: Bool = false, includesOthers: Bool = false,
        for account: Account
    ) async throws -> UsageSummary {
        let first = try await store.read { try $0.firstMonth(of: tenant, visibleTo: account) }.days.lowerBound
        let flows = try await flows(ofTenant: tenant, in: days)
            .filter { $0.flow.day >= first && (includesOthers || $0.payer == tenant) }
        let groups = try await groups(of: Set(flows.map(Endpoints.init)), since: days.lowerBound.start)
        var items: [UsageSummary.Item.Key: (use: Consumption, groups: Set<String>)] = [:]
        for flow in flows {
            let key = UsageSummary.Item.Key(
                day: byDay ? flow.flow.day : nil, environment: flow.environment, topic: flow.flow.topic,
                application: flow.application, owner: flow.owner, payer: flow.payer)
            items[key, default: (Consumption(), [])].use += flow.flow.use
            if let names = groups[Endpoints(flow)] { items[key]?.groups.formUnion(names) }
        }
        return UsageSummary(
            days: days,
            items: items.sorted { $0.key.order < $1.key.order }
                .map { UsageSummary.Item(key: $0.key, use: $0.value.use, groups: $0.value.groups.sorted()) },
            warnings: try await missingUsage(from: days.lowerBound))
    }

    /// One sentence for each environment whose index lacks usage of `day` or later.
    func missingUsage(from day: Day) async throws -> [String] {
        var warnings: [String] = []
        for environment in environments {
            guard let end = try await environment.usage.read({ try $0.missingBefore() }), end > day.start else {
                continue
            }
            warnings.append(
                "Some usage of '\(environment.name)' before \(Moment(end).text) is missing: it had expired before "
                    + "this portal read it.")
        }
        return warnings
    }

    /// The flows of all topics, each summed over `days` and dated to the first of them.
    ///
    /// - Complexity: Reads all usage of these days, but holds only one day and the sums in memory.
    func summedFlows(in days: ClosedRange<Day>) async throws -> [TenantFlow] {
        var all: [TenantFlow] = []
        for environment in environments {
            var sums: [Endpoints: Consumption] = [:]
            for day in days {
                for flow in try await environment.usage.read({ try $0.flows(of: .all, in: day...day) }) {
                    let key = Endpoints(environment: environment.name, topic: flow.topic, principal: flow.principal)
                    sums[key, default: Consumption()] += flow.use
                }
            }
            let flows = sums.map { Flow(day: days.lowerBound, topic: $0.topic, principal: $0.principal, use: $1) }
            all += try await store.read { try $0.attributed(flows, in: environment.name) }
        }
        return all
    }

    private func groups(of wanted: Set<Endpoints>, since start: Timestamp) async throws -> [Endpoints: [String]] {
        var groups: [Endpoints: [String]] = [:]
        for environment in environments {
            let topics = Set(wanted.filter { $0.environment == environment.name }.map(\.topic))
            let contacts = try await environment.usage.read { usage in
                try topics.flatMap { try usage.contacts(of: .topic($0)) }
            }
            for contact in contacts where !contact.group.isEmpty && contact.readAt ?? .none >= start {
                let key = Endpoints(environment: environment.name, topic: contact.topic, principal: contact.principal)
                groups[key, default: []].append(contact.group)
            }
        }
        return groups
    }
}

/// The topic and the user of a flow.
private struct Endpoints: Hashable {
    var environment, topic, principal: String
}

extension Endpoints {
    init(_ flow: TenantFlow) {
        self.init(environment: flow.environment, topic: flow.flow.topic, principal: flow.flow.principal)
    }
}

extension UsageSummary.Item.Key {
    fileprivate var order: (Int, String, String, String) { (day?.number ?? 0, topic, application, environment) }
}

extension StoredRows {
    /// Checks that the account may see the tenant's figures. Members see nothing of the months before the tenant was
    /// created, which may be those of a deleted tenant with the same name.
    func firstMonth(of tenant: String, visibleTo account: Account) throws -> Month {
        let tenant = try self.tenant(tenant, for: account, as: .viewer)
        return account.isPlatformAdmin ? Month(number: 0) : Day(tenant.createdAt).month
    }
}
