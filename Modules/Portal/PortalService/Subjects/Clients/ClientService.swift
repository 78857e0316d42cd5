// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
package import PortalAPI
package import Primitives
package import Tenancy
internal import WireProtocol

/// Which clients to list. A client must pass every filter that is set.
package struct ClientFilter: Sendable {
    package var team, user, topic: String?
    /// With both, a client has to be one of the two.
    package var isRefused, isThrottled: Bool

    package init(
        team: String? = nil, user: String? = nil, topic: String? = nil, isRefused: Bool = false,
        isThrottled: Bool = false
    ) {
        (self.team, self.user, self.topic, self.isRefused, self.isThrottled) = (
            team, user, topic, isRefused, isThrottled
        )
    }
}

/// The clients that the brokers have seen lately. An account sees those of its own teams, and an administrator all.
///
/// - SeeAlso: docs/contributing/decisions/0100-clients.md
package struct ClientService: SubjectService {
    package let context: ServiceContext

    package func list(
        _ filter: ClientFilter, in name: String?, within deadline: Deadline = .question, for account: Account
    ) async throws -> ClientList {
        let environment = try environment(name)
        var teams = filter.team.map { [$0] } ?? []
        if !account.isPlatformAdmin {
            let all = try await store.read { try $0.tenantNames(of: account) }
            let own = try await self.teams(of: account, in: environment).filter { $0 == filter.team ?? $0 }
            if let team = filter.team, !all.contains(team) { throw TenancyRefusal.notFound("tenant", name: team) }
            if let user = filter.user, !all.contains(user.tenantPrefix) {
                throw TenancyRefusal.notFound("application", name: user)
            }
            guard !own.isEmpty else { return ClientList() }
            teams = own
        }
        return try await list(filter, of: teams, in: environment, within: deadline)
    }

    /// For a page that can do without the list. A failure of the cluster becomes a part of the answer.
    package func listIfAnswered(
        _ filter: ClientFilter, in name: String, within deadline: Deadline = .pagePart, for account: Account
    ) async throws -> ClientList {
        // The environment may have been removed from the settings.
        guard environments.contains(where: { $0.name == name }) else { return ClientList() }
        do {
            return try await list(filter, in: name, within: deadline, for: account)
        } catch  where error is ClusterTrouble || error is RPCError {
            var list = ClientList()
            list.notChecked = ["the clients were not checked, because the cluster has not listed them"]
            return list
        }
    }

    /// The caller has read the application for the account.
    package func list(of application: ClientApplication, for account: Account) async throws -> ClientList {
        var list = try await listIfAnswered(
            ClientFilter(user: application.user), in: application.environment, for: account)
        // Earlier ones are those of a deleted application with the same name.
        list.clients.removeAll { $0.connections == 0 && $0.lastSeenAt.timestamp < application.createdAt }
        return list
    }

    /// The refused clients of these teams, from one call of the cluster. It checks no rights, and is meant for jobs.
    ///
    /// Each `refusal` has a running `count` since `firstAt`, and `lastMinuteCount`. `gaps` says what the list lacks.
    package func refusals(ofTeams teams: [String], in environment: ClusterEnvironment) async throws -> ClientList {
        let teams = try await store.read { try self.teams(teams, holdingNamesIn: environment.name, $0) }
        guard !teams.isEmpty else { return ClientList() }
        return try await list(ClientFilter(isRefused: true), of: teams, in: environment, within: .question)
    }

    /// The clients of the account's applications that need attention. All accounts share one survey of the cluster.
    package func troubled(in name: String?, for account: Account) async throws -> (
        clients: [ClientView], isChecked: Bool
    ) {
        let environment = try environment(name)
        let teams = try await teams(of: account, in: environment)
        guard account.isPlatformAdmin || !teams.isEmpty else { return ([], true) }
        let surveyed = try? await environment.survey(
            \.clients, within: nil, every: .seconds(environment.isLarge ? 10 : 0)
        ) {
            try await troubles(in: environment)
        }
        guard let troubles = surveyed?.value else { return ([], false) }
        let shown = account.isPlatformAdmin ? troubles.byTeam.keys.sorted() : teams
        return (shown.flatMap { troubles.byTeam[$0] ?? [] }, troubles.hasAllBrokers)
    }

    private func troubles(in environment: ClusterEnvironment) async throws -> ClientTroubles {
        let list = try await list(
            ClientFilter(isRefused: true, isThrottled: true), of: [], in: environment, within: .question)
        let clients = try await store.read { rows in
            // Anybody can try a login under a made-up name, which must not put text on a team's home page.
            try list.clients.filter {
                try ($0.isRefused(at: rows.now) || $0.isHeldBack)
                    && rows.find(ClientApplication.self, ClientApplication.id(environment.name, $0.user)) != nil
            }
        }
        return ClientTroubles(
            byTeam: Dictionary(grouping: clients, by: \.team), hasAllBrokers: list.notChecked.isEmpty)
    }

    private func teams(of account: Account, in environment: ClusterEnvironment) async throws -> [String] {
        try await store.read {
            try teams($0.memberships(of: account).map(\.tenant), holdingNamesIn: environment.name, $0)
        }
    }

    /// - Parameter teams: Empty for all clients.
    private func list(
        _ filter: ClientFilter, of teams: [String], in environment: ClusterEnvironment, within deadline: Deadline
    ) async throws -> ClientList {
        let request = Admin.ClientListRequest.with {
            ($0.teams, $0.user, $0.topic) = (teams, filter.user ?? "", filter.topic ?? "")
            ($0.isRefused, $0.isThrottled) = (filter.isRefused, filter.isThrottled)
        }
        let list = ClientList(
            try await environment.ask(within: deadline) { try await $0.call(Admin.clientList, request) })
        return try await store.read { rows in
            var list = list
            for (place, client) in list.clients.enumerated() where client.refusal != nil {
                list.clients[place].refusal?.isRequestable = try canRequest(client, in: environment.name, rows)
            }
            return list
        }
    }
}

/// The result of a survey of the clients that need attention.
struct ClientTroubles: Sendable {
    let byTeam: [String: [ClientView]]
    let hasAllBrokers: Bool
}

extension ClientView {
    package var team: String { user.tenantPrefix }

    /// Whether a refusal keeps it from its work, as far as that can be told.
    package func isRefused(at now: Timestamp) -> Bool {
        guard let refusal, !refusal.isGranted else { return false }
        // A client with a wrong password keeps trying, and nothing else tells that it has got the right one.
        let minutes: Int64 = isLoginFailed ? 5 : 15
        // Libraries probe for features, such as a cluster's settings, and do without them.
        let isProbe = refusal.resourceKind == "cluster" || refusal.missingOperation == "describe-configs"
        return !isProbe && now < refusal.at.timestamp.advanced(byMilliseconds: minutes * Milliseconds.minute)
    }

    /// Whether a quota delays it by more than a burst would.
    package var isHeldBack: Bool { throttle?.milliseconds ?? 0 >= 3_000 }

    /// The grant that it lacks; nil if no grant would help.
    package var missingGrant: TopicAccess.Operation? {
        guard let refusal, refusal.resourceKind == "topic", !refusal.isGranted else { return nil }
        return refusal.missingOperation == "describe"
            ? .read : TopicAccess.Operation(rawValue: refusal.missingOperation)
    }
}

extension ClientService {
    /// Leaves out a team whose name older users of the cluster begin with, because their clients are not the team's.
    fileprivate func teams(_ names: [String], holdingNamesIn environment: String, _ rows: StoredRows) throws -> [String]
    {
        try names.filter { try rows.find(Tenant.self, $0)?.holdsName(in: environment) == true }
    }

    /// Every account may see the catalogue, so this tells nothing new about a topic.
    fileprivate func canRequest(_ client: ClientView, in environment: String, _ rows: StoredRows) throws -> Bool {
        guard let operation = client.missingGrant, let name = client.refusal?.resource,
            let application = try rows.find(ClientApplication.self, ClientApplication.id(environment, client.user)),
            let topic = try rows.find(OwnedTopic.self, OwnedTopic.id(environment, name))
        else { return false }
        return topic.tenant != application.tenant && !application.isBarred(from: operation, name)
    }
}
