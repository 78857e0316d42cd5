// SPDX-License-Identifier: Apache-2.0

internal import Metering
internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Usage

struct ApplicationAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(ApplicationEndpoints.findApplications) { call in
            let (start, count) = try call.page()
            let page = try await service.applications.list(
                matching: call.query(.words), from: start, atMost: count, for: call.account)
            return OK(try await list(page))
        }
        .offered(on: ApplicationPath.list, by: "app list")
        Route(ApplicationEndpoints.activity) { call in
            let application = try await namedApplication(call)
            let activity = try await service.applications.activity(of: application)
            return OK(
                ApplicationActivityView(
                    lastUsedAt: activity.lastUsedAt.map(Moment.init), days: activity.days.count,
                    writtenBytes: activity.total.written.byteCount, readBytes: activity.total.read.byteCount,
                    clients: try await service.clients.list(of: application, for: call.account)))
        }
        .offered(on: ApplicationPath.page(":application"), by: "app activity")
        Route(ApplicationEndpoints.applications) { call in
            let applications = try await service.applications.list(of: call.path("tenant"), for: call.account)
            return OK(try await list(call.page(of: applications)))
        }
        .offered(on: TenantPath.page(":team"), by: "app list")
        Route(ApplicationEndpoints.createApplication) { call, new in
            let (tenant, program) = (try call.path("tenant"), new.program ?? .client)
            if let wish = new.identity {
                return try await created(
                    service.identities.create(
                        new.name, of: tenant, in: new.environment, as: program, with: wish, by: call.account))
            }
            return try await created(
                service.applications.create(new.name, of: tenant, in: new.environment, as: program, by: call.account))
        }
        .offered(on: ApplicationPath.new, HomePath.start, by: "app create")
        Route(ApplicationEndpoints.createSender, use: createSender)
            .offered(on: ApplicationPath.newSender, by: "app create")
        Route(ApplicationEndpoints.setSecret) { call, new in
            let application = try await service.applications.setSecret(
                new.secret, of: call.path("application"), in: call.query(.environment), keepsPresent: new.keep ?? false,
                by: call.account)
            return OK(try await view(of: application))
        }
        .offered(on: ApplicationPath.secret(of: ":application"), by: "app key set")
        Route(ApplicationEndpoints.application) { call in
            let application = try await namedApplication(call)
            return OK(try await view(of: application))
        }
        .offered(on: ApplicationPath.page(":application"), by: "app key list")
        Route(ApplicationEndpoints.changeApplication) { call, change in
            let application = try await service.applications.setProgram(
                change.program, of: call.path("application"), in: call.query(.environment), by: call.account)
            return OK(try await view(of: application))
        }
        .offered(on: ApplicationPath.program(of: ":application"), by: "app set")
        Route(ApplicationEndpoints.applicationSettings) { call in
            let application = try await namedApplication(call)
            return OK(
                try await key(with: service.applications.settings(of: application, identity: call.query(.identity))))
        }
        .offered(
            on: ApplicationPath.page(":application"), ApplicationPath.program(of: ":application"),
            by: "app settings")
        Route(ApplicationEndpoints.flinkScript) { call, job in
            OK(try await service.flink.script(for: job, of: namedApplication(call), by: call.account, from: call.host))
        }
        .offered(on: FlinkPath.script(of: ":team"), by: "flink script")
        Route(ApplicationEndpoints.prepareFlinkJob) { call, job in
            OK(
                try await service.flinkJobs.prepare(
                    job, of: call.path("tenant"), in: call.query(.environment), by: call.account))
        }
        .offered(on: FlinkPath.translation(of: ":team"), by: "flink script")
        Route(ApplicationEndpoints.deleteApplication) { call in
            try await service.applications.delete(
                call.path("application"), in: call.query(.environment), by: call.account)
            return Done()
        }
        .offered(on: ApplicationPath.delete(":application"), by: "app delete")
        Route(ApplicationEndpoints.rotateKey) { call in
            let settings = try await service.applications.rotateKey(
                of: call.path("application"), in: call.query(.environment), by: call.account)
            return Created(try await key(with: settings))
        }
        .offered(on: ApplicationPath.rotateKey(of: ":application"), by: "app rotate")
        Route(ApplicationEndpoints.revokeKey) { call in
            try await service.applications.revokeKey(
                of: call.path("application"), in: call.query(.environment), by: call.account)
            return Done()
        }
        .offered(on: ApplicationPath.revokeKey(of: ":application"), by: "app revoke")
        Route(ApplicationEndpoints.revoke) { call in
            OK(
                try await service.applications.revokeKey(
                    of: call.path("application"), in: call.query(.environment), by: call.account))
        }
        .offered(on: ApplicationPath.revokeKey(of: ":application"), by: "app revoke")
        Route(ApplicationEndpoints.addKey) { call in
            let settings = try await service.applications.addKey(
                to: call.path("application"), in: call.query(.environment), by: call.account)
            return Created(try await key(with: settings))
        }
        .offered(on: ApplicationPath.addKey(to: ":application"), by: "app key add")
        Route(ApplicationEndpoints.keyEntry) { call in
            let application = try await namedApplication(call)
            return OK(KeyEntry(try application.key(numbered: call.path("key"))))
        }
        .offered(on: ApplicationPath.page(":application"), by: "app key list")
        Route(ApplicationEndpoints.endKey) { call in
            try await service.applications.endKey(
                call.path("key"), of: call.path("application"), in: call.query(.environment), by: call.account)
            return Done()
        }
        .offered(on: ApplicationPath.endKey(":key", of: ":application"), by: "app key end")
    }

    private func createSender(_ call: Call, _ new: NewSender) async throws -> Created<ApplicationKey> {
        let settings = try await service.applications.create(
            new.name, of: call.path("tenant"), in: new.environment,
            sender: Sender(topic: new.topic, signature: new.signature), by: call.account)
        var created = try await key(with: settings)
        // The key is shown only once, so a failed look-up must not fail the call.
        let topic = try? await service.applications.topic(of: settings.application)
        created.needsGrant = topic.map { $0.tenant != settings.application.tenant }
        return Created(created)
    }

    /// 202 while the identity of the settings waits for an approval.
    func created(_ settings: ReadySettings) async throws -> Either<Created<ApplicationKey>, Accepted<ApplicationKey>> {
        let key = try await key(with: settings)
        return settings.request == nil ? .first(Created(key)) : .second(Accepted(key))
    }

    private func view(of application: ClientApplication) async throws -> ApplicationView {
        ApplicationView(application, identities: try await service.identities.identities(of: application))
    }

    private func list(_ page: Page<ClientApplication>) async throws -> List<ApplicationView> {
        let identities = try await service.identities.identities(of: page.items)
        return List(page) { ApplicationView($0, identities: identities[$0.id] ?? []) }
    }

    func key(with settings: ReadySettings) async throws -> ApplicationKey {
        let (application, password) = (settings.application, settings.clientConfig["sasl.password"])
        let login = settings.login
        let registryLogin =
            login.isPassword
            ? ["basic.auth.user.info": "\(application.user):\(password ?? ProgramSettings.passwordPlaceholder)"]
            : login.registrySettings(forJava: false) ?? [:]
        let environment = try service.environment(application.environment)
        let registryURL = await environment.schemas.registryURL()
        return ApplicationKey(
            name: application.user, principal: application.principal, clientConfig: settings.clientConfig,
            registryConfig: registryURL.map { registryLogin.merging(["url": $0]) { $1 } },
            programSettings: settings.program.map {
                ProgramFile(fileName: $0.fileName, text: $0.text, connectorConfig: $0.connectorConfig)
            }, number: password == nil ? nil : application.keys.last?.number,
            listeners: await environment.loginListeners(registryURL: registryURL, forCertificates: login.isCertificate),
            httpUrl: registryURL,
            eventsUrl: registryURL.flatMap(application.eventsURL),
            identity: settings.identity.map { IdentityView($0, request: settings.request) }, request: settings.request,
            advice: login.isPassword ? nil : login.advice)
    }

    func namedApplication(_ call: Call) async throws -> ClientApplication {
        try await service.applications.application(
            call.path("application"), in: call.query(.environment), for: call.account)
    }
}
