// SPDX-License-Identifier: Apache-2.0

internal import Metering
internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Usage

struct ApplicationAPI: SubjectAPI {
    let service: SelfService

    var routes: [Route] {
        [
            Route(ApplicationEndpoints.findApplications, use: findApplications)
                .offered(on: ApplicationPath.list, by: "app list"),
            Route(ApplicationEndpoints.activity, use: activity)
                .offered(on: ApplicationPath.page(":application"), by: "app activity"),
            Route(ApplicationEndpoints.applications, use: applications)
                .offered(on: TenantPath.page(":team"), by: "app list"),
            Route(ApplicationEndpoints.createApplication, use: createApplication)
                .offered(on: ApplicationPath.new, HomePath.start, by: "app create"),
            Route(ApplicationEndpoints.createSender, use: createSender)
                .offered(on: ApplicationPath.newSender, by: "app create"),
            Route(ApplicationEndpoints.setSecret, use: setSecret)
                .offered(on: ApplicationPath.secret(of: ":application"), by: "app key set"),
            Route(ApplicationEndpoints.application, use: application)
                .offered(on: ApplicationPath.page(":application"), by: "app key list"),
            Route(ApplicationEndpoints.changeApplication, use: changeApplication)
                .offered(on: ApplicationPath.program(of: ":application"), by: "app set"),
            Route(ApplicationEndpoints.applicationSettings, use: applicationSettings)
                .offered(
                    on: ApplicationPath.page(":application"), ApplicationPath.program(of: ":application"),
                    by: "app settings"),
            Route(ApplicationEndpoints.flinkScript, use: flinkScript)
                .offered(on: FlinkPath.script(of: ":team"), by: "flink script"),
            Route(ApplicationEndpoints.deleteApplication, use: deleteApplication)
                .offered(on: ApplicationPath.delete(":application"), by: "app delete"),
            Route(ApplicationEndpoints.rotateKey, use: rotateKey)
                .offered(on: ApplicationPath.rotateKey(of: ":application"), by: "app rotate"),
            Route(ApplicationEndpoints.revokeKey, use: revokeKey)
                .offered(on: ApplicationPath.revokeKey(of: ":application"), by: "app revoke"),
            Route(ApplicationEndpoints.addKey, use: addKey)
                .offered(on: ApplicationPath.addKey(to: ":application"), by: "app key add"),
            Route(ApplicationEndpoints.keyEntry, use: keyEntry)
                .offered(on: ApplicationPath.page(":application"), by: "app key list"),
            Route(ApplicationEndpoints.endKey, use: endKey)
                .offered(on: ApplicationPath.endKey(":key", of: ":application"), by: "app key end"),
        ]
    }

    private func applications(_ call: Call) async throws -> OK<List<ApplicationView>> {
        let applications = try await service.applications.list(of: call.path("tenant"), for: call.account)
        return OK(List(try call.page(of: applications), ApplicationView.init))
    }

    private func findApplications(_ call: Call) async throws -> OK<List<ApplicationView>> {
        let (start, count) = try call.page()
        let page = try await service.applications.list(
            matching: call.query(.words), from: start, atMost: count, for: call.account)
        return OK(List(page, ApplicationView.init))
    }

    private func activity(_ call: Call) async throws -> OK<ApplicationActivityView> {
        let application = try await namedApplication(call)
        let activity = try await service.applications.activity(of: application)
        return OK(
            ApplicationActivityView(
                lastUsedAt: activity.lastUsedAt.map(Moment.init), days: activity.days.count,
                writtenBytes: activity.total.written.byteCount, readBytes: activity.total.read.byteCount))
    }

    private func createApplication(_ call: Call, _ new: NewApplication) async throws -> Created<ApplicationKey> {
        let settings = try await service.applications.create(
            new.name, of: call.path("tenant"), in: new.environment, as: new.program ?? .client, by: call.account)
        return Created(try await key(with: settings))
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

    private func setSecret(_ call: Call, _ new: SenderSecret) async throws -> OK<ApplicationView> {
        let application = try await service.applications.setSecret(
            new.secret, of: call.path("application"), in: call.query(.environment), keepsPresent: new.keep ?? false,
            by: call.account)
        return OK(ApplicationView(application))
    }

    private func changeApplication(_ call: Call, _ change: ApplicationChange) async throws -> OK<ApplicationView> {
        let application = try await service.applications.setProgram(
            change.program, of: call.path("application"), in: call.query(.environment), by: call.account)
        return OK(ApplicationView(application))
    }

    private func applicationSettings(_ call: Call) async throws -> OK<ApplicationKey> {
        let application = try await namedApplication(call)
        return OK(try await key(with: service.applications.settings(of: application)))
    }

    private func flinkScript(_ call: Call, _ job: FlinkJob) async throws -> OK<FlinkFile> {
        OK(try await service.flink.script(for: job, of: namedApplication(call), by: call.account))
    }

    private func application(_ call: Call) async throws -> OK<ApplicationView> {
        let application = try await namedApplication(call)
        return OK(ApplicationView(application))
    }

    private func deleteApplication(_ call: Call) async throws -> Done {
        try await service.applications.delete(call.path("application"), in: call.query(.environment), by: call.account)
        return Done()
    }

    private func rotateKey(_ call: Call) async throws -> Created<ApplicationKey> {
        let settings = try await service.applications.rotateKey(
            of: call.path("application"), in: call.query(.environment), by: call.account)
        return Created(try await key(with: settings))
    }

    private func addKey(_ call: Call) async throws -> Created<ApplicationKey> {
        let settings = try await service.applications.addKey(
            to: call.path("application"), in: call.query(.environment), by: call.account)
        return Created(try await key(with: settings))
    }

    func key(with settings: ReadySettings) async throws -> ApplicationKey {
        let (application, password) = (settings.application, settings.clientConfig["sasl.password"])
        let login = "\(application.user):\(password ?? ProgramSettings.passwordPlaceholder)"
        let environment = try service.environment(application.environment)
        let registryURL = await environment.schemas.registryURL()
        return ApplicationKey(
            name: application.user, principal: application.principal, clientConfig: settings.clientConfig,
            registryConfig: registryURL.map { ["url": $0, "basic.auth.user.info": login] },
            programSettings: settings.program.map {
                ProgramFile(fileName: $0.fileName, text: $0.text, connectorConfig: $0.connectorConfig)
            }, number: password == nil ? nil : application.keys.last?.number,
            listeners: await environment.loginListeners(registryURL: registryURL), httpUrl: registryURL,
            eventsUrl: registryURL.flatMap(application.eventsURL))
    }

    private func namedApplication(_ call: Call) async throws -> ClientApplication {
        try await service.applications.application(
            call.path("application"), in: call.query(.environment), for: call.account)
    }

    private func keyEntry(_ call: Call) async throws -> OK<KeyEntry> {
        let application = try await namedApplication(call)
        return OK(KeyEntry(try application.key(numbered: call.path("key"))))
    }

    private func endKey(_ call: Call) async throws -> Done {
        try await service.applications.endKey(
            call.path("key"), of: call.path("application"), in: call.query(.environment), by: call.account)
        return Done()
    }

    private func revokeKey(_ call: Call) async throws -> Done {
        try await service.applications.revokeKey(
            of: call.path("application"), in: call.query(.environment), by: call.account)
        return Done()
    }
}
