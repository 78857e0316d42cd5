// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Text

struct RequestAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(RequestEndpoints.requestAccess) { call, wish in
            if wish.application == nil, wish.masked == false { throw TopicAccess.onlyMaskedReads }
            let request = try await service.requests.requestAccess(
                to: call.path("topic"), for: wish.application, wish.operation ?? .read, isMasked: wish.masked,
                in: call.query(.environment),
                purpose: wish.purpose, expiresAt: wish.expires?.timestamp, by: call.account)
            return Accepted(try await service.grants.state(of: request, for: call.account))
        }
        .offered(on: TopicPath.access(to: ":topic"), by: "request access", "apply")
        Route(RequestEndpoints.requests) { call in
            let (start, count) = try call.page()
            let page = try await service.requests.requestsToShow(
                of: call.query(.tenant), isOpen: call.flag(.onlyOpen), from: start, atMost: count, for: call.account)
            return OK(List(page, RequestView.init))
        }
        .offered(on: RequestPath.list, by: "request list")
        Route(RequestEndpoints.request, use: request)
            .offered(on: RequestPath.page(":request"), by: "request describe")
        Route(RequestEndpoints.approve) { call, approval in
            let request = try await service.requests.approve(
                call.path("request"), isMasked: approval.masked, reason: approval.reason, by: call.account)
            return OK(try await service.grants.state(of: request, for: call.account))
        }
        .offered(on: RequestPath.approve(":request"), by: "request approve")
        Route(RequestEndpoints.mask) { call, decision in
            let request = try await service.termsChanges.mask(
                request: call.path("request"), reason: decision.reason, afterNotice: decision.afterNotice ?? false,
                by: call.account)
            return OK(try await service.grants.state(of: request, for: call.account))
        }
        .offered(on: RequestPath.mask(":request"), by: "request mask")
        Route(RequestEndpoints.unmask) { call, decision in
            let request = try await service.requests.unmask(
                call.path("request"), fields: decision.fields ?? [], reason: decision.reason, by: call.account)
            return OK(try await service.grants.state(of: request, for: call.account))
        }
        .offered(on: RequestPath.unmask(":request"), by: "request unmask")
        Route(RequestEndpoints.reject) { call, decision in
            let request = try await service.requests.reject(
                call.path("request"), reason: decision.reason, by: call.account)
            return OK(RequestState(request))
        }
        .offered(on: RequestPath.reject(":request"), by: "request reject")
        Route(RequestEndpoints.revoke) { call, decision in
            let request = try await service.termsChanges.revoke(
                call.path("request"), reason: decision.reason, afterNotice: decision.afterNotice ?? false,
                by: call.account)
            return OK(RequestState(request))
        }
        .offered(on: RequestPath.revoke(":request"), by: "request revoke")
    }

    private func request(_ call: Call) async throws -> OK<RequestView> {
        let shown = try await service.requests.request(call.path("request"), for: call.account)
        var view = RequestView(shown)
        if let review = try await service.grants.review(of: shown.request, for: call.account) {
            view.masks =
                review.decides ? review.masked.map { TopicMasks(topic: $0.name, fields: $0.maskedFields) } : nil
            view.warnings = review.warnings
        }
        return OK(view)
    }
}

extension GrantService {
    /// The state of a request, with what it has granted, and a warning if that is a masked grant that hides nothing.
    func state(of request: ApprovalRequest, for account: Account) async throws -> RequestState {
        var state = RequestState(request)
        guard let access = request.access, access.operation == .read, access.isMasked || request.state == .approved
        else { return state }
        let review = try await review(of: request, for: account)
        if access.isMasked, let warnings = review?.warnings, !warnings.isEmpty { state.warnings = warnings }
        if request.state == .approved { state.granted = access.sentence(given: review) }
        return state
    }
}
