// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives

/// The ACLs that follow from ownership and grants, and the end of access to a topic.
public struct AccessControl<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

// What becomes of grants and open requests when their topic or application changes.
extension AccessControl<Draft> {
    mutating func endAccess(to topic: OwnedTopic, because reason: String, by account: Account?) throws {
        let scope = AccessScope(environment: topic.environment, topic: topic.name)
        for var request in try liveRequests(in: scope) + draft.regions.openRequests(forCopiesOf: topic) {
            try draft.requests.end(&request, .revoked, by: account, reason: reason)
        }
        try draft.protections.endRequests(toWeaken: topic, because: reason, by: account)
        try draft.products.updateAll(of: topic)
    }

    mutating func endAccess(of application: ClientApplication, by account: Account) throws {
        let scope = AccessScope(environment: application.environment, user: application.user)
        for var request in try liveRequests(in: scope) + productRequests(of: application) {
            try draft.requests.end(&request, .revoked, by: account, reason: "the application was deleted")
        }
        for principal in [Principal.user(application.user), .teamRole(of: application.tenant)] {
            let id = AccessRepair.id(of: principal, in: application.environment)
            if let repair = try find(AccessRepair.self, id) { delete(repair) }
        }
    }

    /// Makes the grants and open requests of a topic name its id, and lets its present owner decide on them.
    mutating func passAccess(to topic: OwnedTopic) throws {
        for var request in try liveRequests(in: AccessScope(environment: topic.environment, topic: topic.name)) {
            guard var access = request.access else { continue }
            if !request.concerns(topic) {
                try draft.requests.end(&request, .revoked, by: nil, reason: "the topic was deleted")
            } else if request.tenant == topic.tenant {
                try draft.requests.end(
                    &request, .revoked, by: nil,
                    reason: "the application's team owns the topic now, so it needs no grant")
            } else {
                let isPassedOn = request.decider != topic.tenant
                access.topicID = topic.topicID
                (request.subject, request.decider) = (.access(access), topic.tenant)
                put(request)
                if isPassedOn, request.state == .open { try draft.requests.tellDeciders(of: request) }
                guard var grant = try find(TopicAccess.self, access.id), grant.request == request.id else { continue }
                grant.topicID = topic.topicID
                put(grant)
            }
        }
        try draft.regions.passCopies(to: topic)
        try draft.products.updateAll(of: topic)
    }

    /// The requests for single topics that are open or granted, as this draft has left them.
    func liveRequests(in scope: AccessScope) throws -> [ApprovalRequest] {
        try (grants(in: scope).map(\.request) + openRequests(in: scope).map(\.id))
            .compactMap { try find(ApprovalRequest.self, $0) }.filter { $0.isLive && $0.product == nil }
    }

    /// An application's requests for products that are open or granted. One for an empty product has no grant.
    func productRequests(of application: ClientApplication) throws -> [ApprovalRequest] {
        try ["open", "approved"].flatMap {
            try all(ApprovalRequest.self, matching: ["application": application.user, "state": $0], atMost: .max)
        }.filter { $0.product != nil && $0.access?.environment == application.environment }
    }
}

extension AccessControl {
    /// The open requests for access to the scope's topic, of the scope's application.
    func openRequests(in scope: AccessScope) throws -> [ApprovalRequest] {
        let values: KeyValuePairs<String, String> =
            switch (scope.user, scope.topic) {
            case (let user?, let topic?): ["topic": topic, "application": user, "state": "open"]
            case (let user?, nil): ["application": user, "state": "open"]
            case (nil, let topic?): ["topic": topic, "state": "open"]
            case (nil, nil): ["state": "open"]
            }
        return try all(ApprovalRequest.self, matching: values, atMost: .max)
            .filter { $0.access?.environment == scope.environment }
    }
}

extension ApprovalRequest {
    /// Whether the request asks for access to this topic, and not to an earlier one of its name.
    func concerns(_ topic: OwnedTopic) -> Bool {
        access?.topicID.map { $0 == topic.topicID } ?? (createdAt >= topic.createdAt)
    }
}
