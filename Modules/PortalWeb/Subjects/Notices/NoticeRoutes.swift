// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import PortalAPI
internal import PortalService
internal import Tenancy

extension APIServer {
    var noticeRoutes: [Route] {
        [
            Route(.get, "notices", "What the caller should know", .account, query: .paging, use: notices)
                .offered(on: .notices, by: "notice list")
        ]
    }

    private func notices(_ call: Call) async throws -> OK<List<NoticeView>> {
        OK(List(try call.page(of: try await service.notices(for: call.account))) { NoticeView($0) })
    }
}
