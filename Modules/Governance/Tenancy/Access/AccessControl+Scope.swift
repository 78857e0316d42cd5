// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity

// The rows on which the rules of a scope depend. Only the scope of a whole cluster reads them without an index.
extension AccessControl {
    func grants(in scope: AccessScope) throws -> [TopicAccess] {
        let found =
            switch (scope.user, scope.topic, scope.team) {
            case (let user?, let topic?, _):
                try all(TopicAccess.self, matching: ["topic": topic, "application": user], atMost: .max)
            case (let user?, nil, _): try all(TopicAccess.self, where: "application", is: user)
            case (nil, let topic?, _): try all(TopicAccess.self, where: "topic", is: topic)
            case (nil, nil, let team?):
                try applications(of: team, in: scope.environment).flatMap {
                    try all(TopicAccess.self, where: "application", is: $0.user)
                }
            case (nil, nil, nil): try all(TopicAccess.self, where: "environment", is: scope.environment)
            }
        return found.filter { $0.environment == scope.environment }
    }

    /// - Parameter holders: The principals that have rules in the scope. A topic's former owner is found only here.
    func applications(
        in scope: AccessScope, with grants: [TopicAccess], holders: Set<Principal>
    ) throws -> [ClientApplication] {
        func named(_ users: Set<String>) throws -> [ClientApplication] {
            try users.compactMap { try find(ClientApplication.self, ClientApplication.id(scope.environment, $0)) }
        }
        if let user = scope.user { return try named([user]) }
        if let team = scope.team { return try applications(of: team, in: scope.environment) }
        guard let name = scope.topic else {
            return try all(ClientApplication.self, where: "environment", is: scope.environment)
        }
        let ofTeams = try teams(ofTopic: name, in: scope.environment).flatMap {
            try applications(of: $0, in: scope.environment)
        }
        let derived = try rows.derived.readers(of: name, in: scope.environment).map(\.user)
        let others = grants.map(\.application) + derived + holders.filter { $0.kind == .user }.map(\.name)
        return try ofTeams + named(Set(others).subtracting(ofTeams.map(\.user)))
    }

    func workerTopics(in scope: AccessScope) throws -> [WorkerTopic] {
        if let name = scope.topic {
            return [try find(WorkerTopic.self, OwnedTopic.id(scope.environment, name))].compactMap(\.self)
        }
        guard let team = scope.team else {
            return try all(WorkerTopic.self, where: "environment", is: scope.environment)
        }
        return try all(WorkerTopic.self, where: "tenant", is: team).filter { $0.environment == scope.environment }
    }

    func topics(in scope: AccessScope, with grants: [TopicAccess]) throws -> [OwnedTopic] {
        func named(_ names: Set<String>) throws -> [OwnedTopic] {
            try names.compactMap { try find(OwnedTopic.self, OwnedTopic.id(scope.environment, $0)) }
        }
        if let name = scope.topic { return try named([name]) }
        guard let team = scope.team else {
            return try all(OwnedTopic.self, where: "environment", is: scope.environment)
        }
        let ofTeam =
            try all(OwnedTopic.self, where: "tenant", is: team) + all(OwnedTopic.self, where: "takenFrom", is: team)
        return try ofTeam.filter { $0.environment == scope.environment } + named(Set(grants.map(\.topic)))
    }

    /// The teams whose roles can have rules for a topic: its owner, and the team whose prefix it has.
    public func teams(ofTopic name: String, in environment: String) throws -> Set<String> {
        let owner = try find(OwnedTopic.self, OwnedTopic.id(environment, name))?.tenant
        return Set([owner, NameClaim.tenant(ofTopic: name)].compactMap(\.self)).subtracting([""])
    }

    /// The scopes whose rules also depend on a grant of this scope's application.
    public func scopes(following scope: AccessScope) throws -> [AccessScope] {
        guard scope.user != nil, let name = scope.topic else { return [] }
        // While one application of a former owner has a grant, the team's role cannot hold the denial.
        guard try find(OwnedTopic.self, OwnedTopic.id(scope.environment, name))?.takenFrom != scope.team else {
            return [AccessScope(environment: scope.environment, topic: name)]
        }
        return try rows.derived.scopes(following: scope)
    }

    private func applications(of team: String, in environment: String) throws -> [ClientApplication] {
        try all(ClientApplication.self, where: "tenant", is: team).filter { $0.environment == environment }
    }
}
