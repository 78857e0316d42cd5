// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalAPI
internal import PortalService
internal import RegistryClient
internal import Tenancy

/// What a request would put on a worker. It has the secrets, so it is never stored.
struct ConnectorPlan: Sendable {
    let worker: ConnectWorker
    /// The row as it was before the worker was asked; nil for a new connector.
    let earlier: Connector?
    /// The row as it will be.
    let connector: Connector
    /// The team's settings.
    let settings: [String: String]
    let setup: ConnectorSetup
    /// The worker's present config of the connector; nil if it has none.
    let copy: [String: String]?
    /// The portal's own refusals, by setting.
    let problems: [String: String]
    let validation: ConnectorValidation

    var replacesSecret: Bool { copy != nil && earlier?.secretNames.contains { copy?[$0] != settings[$0] } == true }

    /// Throws the first error. The portal's own come first, because the worker's may only follow from them.
    func requireNoError() throws(TenancyRefusal) {
        if let (name, problem) = problems.min(by: <) { throw .invalid(field: name, problem, validValue: "") }
        guard let field = validation.fields.first(where: { !$0.errors.isEmpty }) else { return }
        let name = ["key.converter": "keyFormat", "value.converter": "format"][field.name] ?? field.name
        throw .invalid(field: name, "is refused by the worker: \(field.errors[0])", validValue: "")
    }
}

extension ConnectorService {
    /// Has the portal and the worker check a request. The plug-in may connect to its database for that.
    func validate(
        _ request: ConnectorRequest, as name: String, of tenant: String, in environment: String?, by account: Account
    ) async throws -> ConnectorValidation {
        try await plan(request, as: name, of: tenant, in: self.environment(environment), by: account).validation
    }

    func plan(
        _ request: ConnectorRequest, as name: String, of tenant: String, in environment: ClusterEnvironment,
        hasNeverRun: Bool = false, by account: Account
    ) async throws -> ConnectorPlan {
        let (worker, earlier) = try await store.read { rows in
            let worker = try rows.connectors.worker(of: tenant, in: environment.name, for: account, as: .developer)
            try rows.connectors.check(name: name)
            return (worker, try rows.find(Connector.self, Connector.id(environment.name, "\(tenant).\(name)")))
        }
        let asked = request.config.mapValues(\.text)
        let plugin = try await plugin(named: asked[ConnectorPolicy.classSetting] ?? "", of: worker)
        var connector = Connector(
            name, of: tenant, in: environment.name, className: plugin.className, direction: plugin.type)
        var problems = ConnectorPolicy.problems(in: asked.filter { !$0.value.isEmpty }, of: connector)
        let hosts = ConnectorHosts(named: namedHosts, on: worker, after: earlier)
        problems.merge(hosts.problems(in: asked)) { first, _ in first }
        // A validation runs the plug-in's code, so a refused setting must not reach the worker.
        let allowed = asked.filter { problems[$0.key] == nil }
        connector.config["topics"] = allowed["topics"]
        let registryURL = try await registryURL(for: worker, in: environment)
        do {
            try await checkInputs(of: connector, on: worker, in: environment)
            (connector.keyFormat, connector.format) = try await formats(
                chosen: (request.keyFormat ?? earlier?.keyFormat, request.format ?? earlier?.format), for: connector,
                with: allowed, hasRegistry: registryURL != nil, in: environment)
        } catch TenancyRefusal.invalid(let field, let problem, _) {
            problems[field] = problem
        }
        let setup = try await setup(of: connector, on: worker, registryURL: registryURL, in: environment)
        let client = try ConnectClient(worker, clock: clock)
        let copy = try await client.config(of: name)
        let isForeign = copy.map { ConnectorSetup.password(of: connector, in: $0) == nil } ?? false
        if isForeign { problems["name"] = "is that of a connector that was made directly on the worker" }
        let kept = KeptSecrets(allowed, after: earlier, copy: isForeign ? [:] : copy ?? [:]) {
            setup.config(of: connector, with: $0)
        }
        problems.merge(kept.problems) { first, _ in first }

        let config = setup.config(of: connector, with: kept.settings, password: Secret.random(count: 32))
        // If the validation fails as a whole, the portal has not learned which of the settings are secrets.
        let answer = try await client.hiding(ConnectorSecrets(of: config, declared: kept.settings.keys))
            .validate(config, with: plugin)
        let secrets = ConnectorSecrets(of: kept.settings, declared: answer.secretNames)
        connector.config = secrets.shown
        connector.secretNames = secrets.names
        connector.system = ExternalSystem(config: config)
        let accepted = request.accept ?? []
        let loss = connector.succeed(earlier, accepting: accepted, hasNeverRun: hasNeverRun)
        // An existing source can still be saved, and keeps a warning.
        let defect =
            ConnectorLoss.defect(ofClass: plugin.className, version: plugin.version)
            ?? (earlier == nil ? ConnectorLoss.skippedChanges(of: connector, version: plugin.version) : nil)
        if problems.isEmpty {
            problems[ConnectorLoss.field] = loss?.problem(accepting: accepted) ?? defect?.problem(accepting: accepted)
        }
        return ConnectorPlan(
            worker: worker, earlier: earlier, connector: connector, settings: kept.settings, setup: setup, copy: copy,
            problems: problems,
            validation: ConnectorValidation(
                answer, of: config, declared: secrets.names, plugin: plugin, problems: problems))
    }

    /// As in Connect, a class can be named without its package, and without "Connector" at its end.
    private func plugin(named name: String, of worker: ConnectWorker) async throws -> ConnectorPlugin {
        func refusal(_ reason: String, example: String = "") -> TenancyRefusal {
            .invalid(field: ConnectorPolicy.classSetting, reason, validValue: example)
        }
        guard !name.isEmpty else { throw refusal("is missing") }
        let forbidden = refusal("is not allowed, because it reaches the worker's files or copies topics unchecked")
        guard ConnectorPolicy.allows(class: name) else { throw forbidden }
        let plugins = try await ConnectClient(worker, clock: clock, within: .call).plugins()
        let named = plugins.filter { [".\(name)", ".\(name)Connector"].contains(where: ".\($0.className)".hasSuffix) }
        guard named.count == 1 else {
            let example = (named + plugins).map(\.className).first { ConnectorPolicy.allows(class: $0) }
            throw refusal("has to name one of the worker's plug-ins", example: example ?? "")
        }
        guard ConnectorPolicy.allows(class: named[0].className) else { throw forbidden }
        return named[0]
    }

    private func checkInputs(of sink: Connector, on worker: ConnectWorker, in environment: ClusterEnvironment)
        async throws
    {
        guard !sink.topics.isEmpty else { return }
        for topic in sink.topics { try await provisioner.lookAgain(at: topic, in: environment) }
        _ = try await store.read { try $0.connectors.inputs(of: sink) }
        try await sinkService.check(sink.user, reading: sink.topics, from: worker.region, in: environment)
    }

    /// Fills in what the team has not chosen from the topics that exist.
    private func formats(
        chosen: (key: ConnectorFormat?, value: ConnectorFormat?), for connector: Connector,
        with settings: [String: String], hasRegistry: Bool, in environment: ClusterEnvironment
    ) async throws -> (key: ConnectorFormat, value: ConnectorFormat) {
        let isSink = connector.direction == .sink
        var seen: [TopicFormats] = []
        for topic in isSink ? connector.topics : ["topic", "kafka.topic"].compactMap({ settings[$0] })
        where chosen.key == nil || chosen.value == nil {
            guard try await provisioner.isCatalogued(topic, in: environment) else { continue }
            seen.append(try await environment.within(.call) { try await TopicFormats(of: topic, in: environment) })
        }
        func format(_ field: String, _ chosen: ConnectorFormat?, _ found: [ConnectorFormat], plain: ConnectorFormat)
            throws -> ConnectorFormat
        {
            guard chosen != nil || Set(found).count <= 1 else {
                throw TenancyRefusal.invalid(field: field, "differs between the topics: choose one", validValue: "")
            }
            let format = chosen ?? found.first ?? (isSink ? plain : hasRegistry ? .avro : .connectJSON)
            guard hasRegistry || !format.needsRegistry else {
                throw TenancyRefusal.invalid(field: field, "needs the schema registry's HTTP listener", validValue: "")
            }
            return format
        }
        return (
            try format("keyFormat", chosen.key, seen.compactMap(\.key), plain: .string),
            try format("format", chosen.value, seen.compactMap(\.value), plain: .json)
        )
    }

    /// Nil if the registry has no HTTP listener. A registry that is down must not change the format, so that throws.
    private func registryURL(for worker: ConnectWorker, in environment: ClusterEnvironment) async throws -> String? {
        if let url = worker.registryURL { return url }
        let urls = try await environment.schemas.registryURLs()
        return urls.isEmpty ? nil : urls.joined(separator: ",")
    }

    private func setup(
        of connector: Connector, on worker: ConnectWorker, registryURL: String?, in environment: ClusterEnvironment
    ) async throws -> ConnectorSetup {
        try await environment.identities.requirePasswords(
            "a connector that the portal manages can log in only with a key")
        var login = try await environment.loginConfig(for: .password(user: connector.user))
        if let servers = worker.bootstrapServers { login["bootstrap.servers"] = servers }
        let demanded = try await environment.applications.settingsDemanded(of: connector.application)
        return ConnectorSetup(clientConfig: login, demanded: demanded, registryURL: registryURL)
    }
}
