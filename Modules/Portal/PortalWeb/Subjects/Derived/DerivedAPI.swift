// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

struct DerivedAPI: SubjectAPI {
    let service: SelfService

    var routes: [Route] {
        [
            Route(DerivedEndpoints.list, use: list).offered(on: DerivedPath.list, by: "derived list"),
            Route(DerivedEndpoints.show, use: show)
                .offered(on: DerivedPath.page(":derived", of: ":team"), by: "derived show"),
            Route(DerivedEndpoints.preview, use: preview).offered(on: DerivedPath.new, by: "derived preview"),
            Route(DerivedEndpoints.check, use: check).offered(on: DerivedPath.new, by: "plan"),
            Route(DerivedEndpoints.create, use: create).offered(on: DerivedPath.new, by: "derived create"),
            Route(DerivedEndpoints.edit, use: edit).offered(on: DerivedPath.step("edit"), by: "derived edit"),
            Route(DerivedEndpoints.pause) { try await setPaused(true, $0) }
                .offered(on: DerivedPath.step("pause"), by: "derived pause"),
            Route(DerivedEndpoints.resume) { try await setPaused(false, $0) }
                .offered(on: DerivedPath.step("resume"), by: "derived resume"),
            Route(DerivedEndpoints.replay, use: replay).offered(on: DerivedPath.step("replay"), by: "derived replay"),
            Route(DerivedEndpoints.delete, use: delete).offered(on: DerivedPath.step("delete"), by: "derived delete"),
        ]
    }

    private func list(_ call: Call) async throws -> OK<List<DerivedTopicView>> {
        let views = try await service.derived.list(
            of: call.path("tenant"), in: call.query(.environment), for: call.account)
        return OK(List(try call.page(of: views)) { $0 })
    }

    private func show(_ call: Call) async throws -> OK<DerivedTopicView> {
        let view = try await service.derived.show(
            call.path("derived"), of: call.path("tenant"), in: call.query(.environment), for: call.account)
        return OK(view)
    }

    private func preview(_ call: Call, _ trial: DerivedTrial) async throws -> OK<DerivedPreview> {
        let preview = try await explainingDenial {
            try await service.derived.preview(
                trial, of: call.path("tenant"), in: call.query(.environment), by: call.account, from: call.host)
        }
        return OK(preview)
    }

    private func check(_ call: Call, _ new: NewDerivedTopic) async throws -> OK<DerivedCheck> {
        let check = try await explainingDenial {
            try await service.derived.check(
                new, of: call.path("tenant"), in: call.query(.environment), by: call.account)
        }
        return OK(check)
    }

    private func create(_ call: Call, _ new: NewDerivedTopic) async throws -> Created<DerivedTopicView> {
        let view = try await explainingDenial {
            try await service.derived.create(
                new, of: call.path("tenant"), in: call.query(.environment), by: call.account)
        }
        return Created(view)
    }

    private func edit(_ call: Call, _ edit: DerivedEdit) async throws -> OK<DerivedTopicView> {
        let view = try await explainingDenial {
            try await service.derived.edit(
                call.path("derived"), edit, of: call.path("tenant"), in: call.query(.environment), by: call.account)
        }
        return OK(view)
    }

    private func setPaused(_ isPaused: Bool, _ call: Call) async throws -> OK<DerivedTopicView> {
        let view = try await service.derived.setPaused(
            isPaused, call.path("derived"), of: call.path("tenant"), in: call.query(.environment), by: call.account)
        return OK(view)
    }

    private func replay(_ call: Call, _ replay: DerivedReplay) async throws -> OK<DerivedTopicView> {
        let view = try await service.derived.replay(
            call.path("derived"), replay, of: call.path("tenant"), in: call.query(.environment), by: call.account)
        return OK(view)
    }

    private func delete(_ call: Call) async throws -> Done {
        try await service.derived.delete(
            call.path("derived"), of: call.path("tenant"), in: call.query(.environment), by: call.account)
        return Done()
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
