// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

struct SinkAPI: SubjectAPI {
    let service: SelfService

    var routes: [Route] {
        [
            Route(SinkEndpoints.list, use: list).offered(on: SinkPath.list, by: "sink list"),
            Route(SinkEndpoints.sink, use: sink).offered(on: SinkPath.page(":sink"), by: "sink show"),
            Route(SinkEndpoints.confirm, use: confirm).offered(on: SinkPath.page(":sink"), by: "sink confirm"),
            Route(SinkEndpoints.forget, use: forget).offered(on: SinkPath.forget(":sink"), by: "sink forget"),
        ]
    }

    private func list(_ call: Call) async throws -> OK<List<SinkView>> {
        let (start, count) = try call.page()
        let page = try await service.sinks.list(
            in: call.query(.environment), from: start, atMost: count, for: call.account)
        return OK(List(page) { $0 })
    }

    private func sink(_ call: Call) async throws -> OK<SinkView> {
        OK(try await service.sinks.sink(call.path("sink"), in: call.query(.environment), for: call.account).view)
    }

    private func confirm(_ call: Call, _ statement: SinkConfirmation) async throws -> Done {
        try await service.sinks.confirm(
            statement, of: call.path("sink"), in: call.query(.environment), by: call.account)
        return Done()
    }

    private func forget(_ call: Call) async throws -> Done {
        try await service.sinks.forget(call.path("sink"), in: call.query(.environment), by: call.account)
        return Done()
    }
}
