// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import SubscriptionsModel
internal import Tenancy

struct SubscriptionAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(SubscriptionEndpoints.list) { call in
            let views = try await service.subscriptions.list(
                of: call.path("tenant"), in: call.query(.environment), for: call.account)
            return OK(List(try call.page(of: views)) { $0 })
        }
        .offered(on: SubscriptionPath.list, by: "subscription list")
        Route(SubscriptionEndpoints.show) { call in
            OK(try await service.subscriptions.show(address(in: call), for: call.account))
        }
        .offered(on: SubscriptionPath.page(":subscription", of: ":team"), by: "subscription show")
        Route(SubscriptionEndpoints.create) { call, new in
            Created(
                try await service.subscriptions.create(
                    new, of: call.path("tenant"), in: call.query(.environment), by: call.account))
        }
        .offered(on: SubscriptionPath.new, by: "subscription create")
        Route(SubscriptionEndpoints.edit) { call, edit in
            OK(try await service.subscriptions.edit(address(in: call), edit, by: call.account))
        }
        .offered(on: SubscriptionPath.step("edit"), by: "subscription edit")
        Route(SubscriptionEndpoints.replaceSecret) { call in
            OK(try await service.subscriptions.replaceSecret(of: address(in: call), by: call.account))
        }
        .offered(on: SubscriptionPath.step("secret"), by: "subscription replace-secret")
        Route(SubscriptionEndpoints.pause) { call in
            OK(try await service.subscriptions.setPaused(true, address(in: call), by: call.account))
        }
        .offered(on: SubscriptionPath.step("pause"), by: "subscription pause")
        Route(SubscriptionEndpoints.resume) { call in
            OK(try await service.subscriptions.setPaused(false, address(in: call), by: call.account))
        }
        .offered(on: SubscriptionPath.step("resume"), by: "subscription resume")
        Route(SubscriptionEndpoints.skip) { call, body in
            OK(try await service.subscriptions.skip(body.record, of: address(in: call), by: call.account))
        }
        .offered(on: SubscriptionPath.step("skip"), by: "subscription skip")
        Route(SubscriptionEndpoints.acceptLoss) { call, body in
            OK(try await service.subscriptions.acceptLoss(named: body.loss, of: address(in: call), by: call.account))
        }
        .offered(on: SubscriptionPath.step("accept-loss"), by: "subscription accept-loss")
        Route(SubscriptionEndpoints.delete) { call in
            try await service.subscriptions.delete(address(in: call), by: call.account)
            return Done()
        }
        .offered(on: SubscriptionPath.step("delete"), by: "subscription delete")
    }

    private func address(in call: Call) async throws -> SubscriptionAddress {
        try await service.subscriptions.address(
            call.path("subscription"), of: call.path("tenant"), in: call.query(.environment))
    }
}
