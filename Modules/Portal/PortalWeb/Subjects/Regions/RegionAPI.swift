// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

struct RegionAPI: SubjectAPI {
    let service: SelfService

    var routes: [Route] {
        [
            Route(RegionEndpoints.copies, use: copies)
                .offered(on: RegionPath.copies(of: ":topic"), by: "topic copies"),
            Route(RegionEndpoints.requestCopy, use: requestCopy)
                .offered(on: RegionPath.copies(of: ":topic"), by: "request copy"),
        ]
    }

    private func copies(_ call: Call) async throws -> OK<CopiesView> {
        let view = try await service.topics.entry(
            of: call.path("topic"), in: call.query(.environment), for: call.account)
        let found = try await service.regions.copies(of: view, for: call.account)
        return OK(
            CopiesView(
                mirrorOf: view.mirror.map(MirrorSourceView.init), mirror: found.own, copies: found.copies,
                regions: found.offers.map { RegionOffer(environment: $0.environment, region: $0.region) }))
    }

    private func requestCopy(_ call: Call, _ wish: CopyWish) async throws -> Accepted<RequestState> {
        if let earlier = try await service.receipts.earlierDecision(ApprovalRequest.self) {
            return Accepted(RequestState(earlier))
        }
        let request = try await service.regions.requestCopy(
            of: call.path("topic"), in: call.query(.environment), to: wish.region, purpose: wish.purpose,
            by: call.account)
        return Accepted(RequestState(request))
    }
}
