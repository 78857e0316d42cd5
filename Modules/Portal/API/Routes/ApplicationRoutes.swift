// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import PortalAPI
internal import Tenancy
internal import Text

extension APIServer {
    var applicationRoutes: [Route] {
        [
            Route(
                .get, "tenants/{tenant}/applications", "The applications of a tenant", .viewer, query: .paging,
                use: applications),
            Route(
                .post, "tenants/{tenant}/applications", "Make an application, and get what its client needs",
                .developer, use: createApplication),
            Route(
                .get, "applications/{application}", "One application", .viewer, query: [.environment], use: application),
            Route(
                .delete, "applications/{application}", "Delete an application with its access", .admin,
                query: [.environment], use: deleteApplication),
            Route(
                .post, "applications/{application}/key", "Give an application a new password in place of the old one",
                .developer, query: [.environment], use: rotateKey),
            Route(
                .delete, "applications/{application}/key", "Take the password of an application away", .developer,
                query: [.environment], use: revokeKey),
        ]
    }

    private func applications(_ call: Call) async throws -> OK<List<ApplicationView>> {
        let applications = try await service.applications(of: call.path("tenant"), for: call.account)
        return OK(List(try call.page(of: applications), ApplicationView.init))
    }

    private func createApplication(_ call: Call, _ new: NewApplication) async throws -> Created<ApplicationKey> {
        let (application, config) = try await call.service.createApplication(
            new.name, of: call.path("tenant"), in: new.environment, by: call.account)
        return Created(try await key(of: application, config))
    }

    private func application(_ call: Call) async throws -> OK<ApplicationView> {
        let application = try await service.application(
            call.path("application"), in: call.query(.environment), for: call.account)
        return OK(ApplicationView(application))
    }

    private func deleteApplication(_ call: Call) async throws -> Done {
        try await service.deleteApplication(
            call.path("application"), in: call.query(.environment), by: call.account)
        return Done()
    }

    private func rotateKey(_ call: Call) async throws -> Created<ApplicationKey> {
        let (name, environment) = (try call.path("application"), call.query(.environment))
        let config = try await service.rotateKey(of: name, in: environment, by: call.account)
        return Created(try await key(of: service.application(name, in: environment, for: call.account), config))
    }

    private func key(of application: ClientApplication, _ config: [String: String]) async throws -> ApplicationKey {
        let registry = try await service.environment(application.environment).registryURL().map {
            ["url": $0, "basic.auth.user.info": "\(application.user):\(config["sasl.password"] ?? "")"]
        }
        return ApplicationKey(
            name: application.user, principal: application.principal, clientConfig: config, registryConfig: registry)
    }

    private func revokeKey(_ call: Call) async throws -> Done {
        try await service.revokeKey(of: call.path("application"), in: call.query(.environment), by: call.account)
        return Done()
    }
}

extension ApplicationView {
    fileprivate init(_ application: ClientApplication) {
        self.init(
            name: application.user, principal: application.principal, tenant: application.tenant,
            environment: application.environment, state: application.state, createdBy: application.createdBy,
            createdAt: Moment(application.createdAt), keyedAt: application.keyedAt.map(Moment.init))
    }
}
