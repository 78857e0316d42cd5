// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Text

struct LakeAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(LakeEndpoints.tables) { call in
            let (start, count) = try call.page()
            let page = try await service.lake.tables(
                in: call.query(.environment), from: start, atMost: count, for: call.account)
            return OK(List(page) { $0 })
        }
        .offered(by: "table list", gap: "The SQL page lists their names, and each topic's page has its table.")
        Route(LakeEndpoints.switchOn) { call, wish in
            try await service.lake.switchOn(
                call.path("topic"), in: call.query(.environment), lagSeconds: wish.lagSeconds, name: wish.name,
                options: LakeOptions(
                    current: wish.current, retentionDays: wish.retentionDays, infersColumns: wish.infer,
                    columnTypes: wish.columnTypes ?? [:]),
                requiresInference: call.flag(.requiresInference), isConfirmed: call.flag(.confirmsLoss),
                by: call.account)
            return try await table(call)
        }
        .offered(
            on: LakePath.table(of: ":topic"), LakePath.table(of: ":topic", "current"),
            LakePath.table(of: ":topic", "retention"), by: "table create", "apply")
        Route(LakeEndpoints.table, use: table)
            .offered(on: LakePath.table(of: ":topic"), by: "table describe")
        Route(LakeEndpoints.rebuild) { call in
            try await service.lake.rebuild(
                call.path("topic"), in: call.query(.environment), isConfirmed: call.flag(.confirmsLoss),
                by: call.account)
            return try await table(call)
        }
        .offered(on: LakePath.table(of: ":topic", "rebuild"), by: "table rebuild")
        Route(LakeEndpoints.acceptLoss) { call, body in
            try await service.lake.acceptLoss(
                body.loss, of: call.path("topic"), in: call.query(.environment), by: call.account)
            return try await table(call)
        }
        .offered(on: LakePath.table(of: ":topic", "accept-loss"), by: "table accept-loss")
        Route(LakeEndpoints.withdrawMasks) { call, body in
            try await service.lake.withdraw(
                learnedMasks: body.masks, of: call.path("topic"), in: call.query(.environment), by: call.account)
            return try await table(call)
        }
        .offered(on: LakePath.table(of: ":topic", "withdraw-masks"), by: "table withdraw-masks")
        Route(LakeEndpoints.switchOff) { call in
            try await service.lake.switchOff(
                call.path("topic"), in: call.query(.environment), isConfirmed: call.flag(.confirmsLoss),
                by: call.account)
            return Done()
        }
        .offered(on: LakePath.table(of: ":topic", "delete"), by: "table delete")
        Route(LakeEndpoints.switchAllOn) { call, wish in
            try await service.lake.switchOn(
                product: call.path("product"), lagSeconds: wish.lagSeconds, by: call.account)
            return try await productTables(call)
        }
        .offered(on: LakePath.tables(of: ":product"), by: "table create", "apply")
        Route(LakeEndpoints.productTables, use: productTables)
            .offered(on: LakePath.tables(of: ":product"), by: "table list")
        Route(LakeEndpoints.switchAllOff) { call in
            try await service.lake.switchOff(
                product: call.path("product"), isConfirmed: call.flag(.confirmsLoss), by: call.account)
            return Done()
        }
        .offered(on: LakePath.deleteTables(of: ":product"), by: "table delete")
    }

    private func table(_ call: Call) async throws -> OK<LakeTableView> {
        var table = try await service.lake.table(
            of: call.path("topic"), in: call.query(.environment), for: call.account)
        table.columns = await service.lake.columns(of: table, for: call.account)
        return OK(table)
    }

    private func productTables(_ call: Call) async throws -> OK<ProductTablesView> {
        OK(try await service.lake.tables(ofProduct: call.path("product"), for: call.account))
    }
}
