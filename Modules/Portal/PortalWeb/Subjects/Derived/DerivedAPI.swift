// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

struct DerivedAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(DerivedEndpoints.list) { call in
            let views = try await service.derived.list(
                of: call.path("tenant"), in: call.query(.environment), for: call.account)
            return OK(List(try call.page(of: views)) { $0 })
        }
        .offered(on: DerivedPath.list, by: "derived list")
        Route(DerivedEndpoints.show) { call in
            let view = try await service.derived.show(
                call.path("derived"), of: call.path("tenant"), in: call.query(.environment), for: call.account)
            return OK(view)
        }
        .offered(on: DerivedPath.page(":derived", of: ":team"), by: "derived show")
        Route(DerivedEndpoints.preview) { call, trial in
            let preview = try await explainingDenial {
                try await service.derived.preview(
                    trial, of: call.path("tenant"), in: call.query(.environment), by: call.account, from: call.host)
            }
            return OK(preview)
        }
        .offered(on: DerivedPath.new, by: "derived preview")
        Route(DerivedEndpoints.check) { call, new in
            let check = try await explainingDenial {
                try await service.derived.check(
                    new, of: call.path("tenant"), in: call.query(.environment), by: call.account)
            }
            return OK(check)
        }
        .offered(on: DerivedPath.new, by: "plan")
        Route(DerivedEndpoints.create) { call, new in
            let view = try await explainingDenial {
                try await service.derived.create(
                    new, of: call.path("tenant"), in: call.query(.environment), by: call.account)
            }
            return Created(view)
        }
        .offered(on: DerivedPath.new, by: "derived create")
        Route(DerivedEndpoints.edit) { call, edit in
            let view = try await explainingDenial {
                try await service.derived.edit(
                    call.path("derived"), edit, of: call.path("tenant"), in: call.query(.environment), by: call.account)
            }
            return OK(view)
        }
        .offered(on: DerivedPath.step("edit"), by: "derived edit")
        Route(DerivedEndpoints.pause) { try await setPaused(true, $0) }
            .offered(on: DerivedPath.step("pause"), by: "derived pause")
        Route(DerivedEndpoints.resume) { try await setPaused(false, $0) }
            .offered(on: DerivedPath.step("resume"), by: "derived resume")
        Route(DerivedEndpoints.replay) { call, replay in
            let view = try await service.derived.replay(
                call.path("derived"), replay, of: call.path("tenant"), in: call.query(.environment), by: call.account)
            return OK(view)
        }
        .offered(on: DerivedPath.step("replay"), by: "derived replay")
        Route(DerivedEndpoints.acceptLoss) { call, body in
            let view = try await service.derived.acceptLoss(
                named: body.loss, for: call.path("derived"), of: call.path("tenant"), in: call.query(.environment),
                by: call.account)
            return OK(view)
        }
        .offered(on: DerivedPath.step("accept-loss"), by: "derived accept-loss")
        Route(DerivedEndpoints.delete) { call in
            try await service.derived.delete(
                call.path("derived"), of: call.path("tenant"), in: call.query(.environment), by: call.account)
            return Done()
        }
        .offered(on: DerivedPath.step("delete"), by: "derived delete")
    }

    private func setPaused(_ isPaused: Bool, _ call: Call) async throws -> OK<DerivedTopicView> {
        let view = try await service.derived.setPaused(
            isPaused, call.path("derived"), of: call.path("tenant"), in: call.query(.environment), by: call.account)
        return OK(view)
    }

    private func explainingDenial<Answer>(_ work: () async throws -> Answer) async throws -> Answer {
        do {
            return try await work()
        } catch let denial as TableDenied {
            let topic = denial.topic.name
            throw TenancyRefusal.forbidden(
                needs: "access to topic '\(topic)' for one of the team's applications. Ask for it: "
                    + "myelin request access APPLICATION \(topic) --purpose TEXT")
        }
    }
}
