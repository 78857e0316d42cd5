// SPDX-License-Identifier: Apache-2.0

// The rows on which the rules of a scope depend. Only the scope of a whole cluster reads them without an index.
extension AccessControl {
    func grants(in scope: AccessScope) throws -> [TopicAccess] {
        let found =
            switch (scope.user, scope.topic) {
            case (let user?, let topic?):
                try all(TopicAccess.self, matching: ["topic": topic, "application": user], atMost: .max)
            case (let user?, nil): try all(TopicAccess.self, where: "application", is: user)
            case (nil, let topic?): try all(TopicAccess.self, where: "topic", is: topic)
            case (nil, nil): try all(TopicAccess.self, where: "environment", is: scope.environment)
            }
        return found.filter { $0.environment == scope.environment }
    }

    func applications(in scope: AccessScope, with grants: [TopicAccess]) throws -> [ClientApplication] {
        func named(_ users: Set<String>) throws -> [ClientApplication] {
            try users.compactMap { try find(ClientApplication.self, ClientApplication.id(scope.environment, $0)) }
        }
        if let user = scope.user { return try named([user]) }
        guard let name = scope.topic else {
            return try all(ClientApplication.self, where: "environment", is: scope.environment)
        }
        let owner = try find(OwnedTopic.self, OwnedTopic.id(scope.environment, name))?.tenant
        let ofTenants = try Set([owner, NameClaim.tenant(ofTopic: name)].compactMap(\.self))
            .flatMap { try all(ClientApplication.self, where: "tenant", is: $0) }
            .filter { $0.environment == scope.environment }
        let derived = try rows.derived.readers(of: name, in: scope.environment).map(\.user)
        return try ofTenants + named(Set(grants.map(\.application) + derived).subtracting(ofTenants.map(\.user)))
    }

    func workerTopics(in scope: AccessScope, of applications: [ClientApplication]) throws -> [WorkerTopic] {
        if let name = scope.topic {
            return [try find(WorkerTopic.self, OwnedTopic.id(scope.environment, name))].compactMap(\.self)
        }
        guard scope.user != nil else { return try all(WorkerTopic.self, where: "environment", is: scope.environment) }
        return try applications.flatMap { try all(WorkerTopic.self, where: "tenant", is: $0.tenant) }
            .filter { $0.environment == scope.environment }
    }

    func topics(
        in scope: AccessScope, of applications: [ClientApplication], with grants: [TopicAccess]
    ) throws -> [OwnedTopic] {
        func named(_ names: [String]) throws -> [OwnedTopic] {
            try names.compactMap { try find(OwnedTopic.self, OwnedTopic.id(scope.environment, $0)) }
        }
        if let name = scope.topic { return try named([name]) }
        guard scope.user != nil else { return try all(OwnedTopic.self, where: "environment", is: scope.environment) }
        let ofTenants = try applications.map(\.tenant).flatMap {
            try all(OwnedTopic.self, where: "tenant", is: $0) + all(OwnedTopic.self, where: "takenFrom", is: $0)
        }
        return try ofTenants.filter { $0.environment == scope.environment } + named(grants.map(\.topic))
    }
}
