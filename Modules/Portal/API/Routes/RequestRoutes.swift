// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Tenancy
internal import Text

extension PortalAPI {
    var requestRoutes: [Route] {
        [
            Route(
                .post, "topics/{topic}/access", "Ask for an application's access to a topic", .developer,
                query: [.environment], use: requestAccess),
            Route(
                .get, "requests", "My requests, and those that I decide", .account,
                query: [.tenant] + .paging, use: requests),
            Route(.get, "requests/{request}", "One request", .viewer, use: request),
            Route(.post, "requests/{request}/approve", "Grant what was asked for", .admin, use: approve),
            Route(.post, "requests/{request}/reject", "Refuse what was asked for", .admin, use: reject),
            Route(.post, "requests/{request}/revoke", "End an access, or take a request back", .developer, use: revoke),
        ]
    }

    private func requestAccess(_ call: Call, _ wish: AccessWish) async throws -> Accepted<RequestState> {
        let request = try await call.service.requestAccess(
            to: call.path("topic"), for: wish.application, wish.operation, in: call.query(.environment),
            purpose: wish.purpose, expiresAt: wish.expires?.timestamp, by: call.account)
        return Accepted(RequestState(request))
    }

    private func requests(_ call: Call) async throws -> OK<List<RequestView>> {
        let requests = try await service.requestsToShow(of: call.query(.tenant), for: call.account)
        return OK(List(try call.page(of: requests), RequestView.init))
    }

    private func request(_ call: Call) async throws -> OK<RequestView> {
        OK(RequestView(try await service.request(call.path("request"), for: call.account)))
    }

    private func approve(_ call: Call, _ decision: Decision) async throws -> OK<RequestState> {
        let request = try await call.service.approve(call.path("request"), reason: decision.reason, by: call.account)
        return OK(RequestState(request))
    }

    private func reject(_ call: Call, _ decision: Decision) async throws -> OK<RequestState> {
        let request = try await call.service.reject(call.path("request"), reason: decision.reason, by: call.account)
        return OK(RequestState(request))
    }

    private func revoke(_ call: Call, _ decision: Decision) async throws -> OK<RequestState> {
        let request = try await call.service.revoke(call.path("request"), reason: decision.reason, by: call.account)
        return OK(RequestState(request))
    }
}

private struct AccessWish: APIBody {
    /// `tenant.name`.
    var application: String
    var operation: TopicAccess.Operation
    /// Shown to the people who decide on the request.
    var purpose: String
    /// nil: until it is revoked.
    var expires: Moment?
    static let example = AccessWish(
        application: "reports.daily", operation: .read, purpose: "Reports of the day's sales",
        expires: Moment("2099-12-31"))
    static let rules: [String: JSONValue] = ["purpose": ["minLength": 1, "maxLength": 1_000]]
}

private struct Decision: APIBody {
    var reason: String?
    static let example = Decision(reason: "Agreed with Ann")
    static let rules: [String: JSONValue] = ["reason": .text(1_000)]
}

private struct RequestState: APIBody {
    var request: String
    var state: ApprovalRequest.State
    static let example = RequestState(request: "fJ2bx7Kq", state: .open)
}

extension RequestState {
    fileprivate init(_ request: ApprovalRequest) { self.init(request: request.id, state: request.state) }
}

extension ApprovalRequest.State: Choice {}

private struct RequestView: APIBody {
    var id: String
    /// The same as `id`, under the name that the response to creating a request uses.
    var request: String
    var environment: String
    var state: ApprovalRequest.State
    var topic: String
    /// The application that is to get access; absent in a request for a topic.
    var application: String?
    var operation: TopicAccess.Operation?
    var expires: Moment?
    /// Rules that the new topic would break.
    var violations: [String]?
    var tenant, purpose, createdBy: String
    var createdAt: Moment
    /// Whether the request waits for the caller's decision.
    var awaitsMe: Bool
    var decidedBy: String?
    var decidedAt: Moment?
    var reason: String?
    static let example = RequestView(
        id: "fJ2bx7Kq", request: "fJ2bx7Kq", environment: "production", state: .open, topic: "payments.orders",
        application: "reports.daily",
        operation: .read, expires: .example, violations: ["has to be at most 12"], tenant: "reports",
        purpose: "Reports of the day's sales", createdBy: "ann@example.com", createdAt: .example, awaitsMe: false,
        decidedBy: "bob@example.com", decidedAt: .example, reason: "Agreed with Ann")
    static let schemaName = "Request"
}

extension RequestView {
    fileprivate init(_ shown: (request: ApprovalRequest, isMine: Bool)) {
        let request = shown.request
        self.init(
            id: request.id, request: request.id, environment: "", state: request.state, topic: "",
            tenant: request.tenant,
            purpose: request.purpose,
            createdBy: request.createdBy, createdAt: Moment(request.createdAt), awaitsMe: shown.isMine,
            decidedBy: request.decidedBy, decidedAt: request.decidedAt.map(Moment.init), reason: request.reason)
        switch request.subject {
        case .access(let access):
            (topic, application, operation) = (access.topic, access.application, access.operation)
            (environment, expires) = (access.environment, access.expiresAt.map(Moment.init))
        case .topic(let wanted, let violations):
            (environment, topic, self.violations) = (wanted.environment, wanted.name, violations)
        }
    }
}
