// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Governance
internal import RegistryClient
package import Tenancy
internal import WireProtocol

/// All that an application needs in order to run.
package struct ReadySettings: Sendable {
    package var application: ClientApplication
    /// By Kafka's names. It has the password only when a key has just been issued.
    package var clientConfig: [String: String]
    /// What the settings log in with; nil for a key.
    package let identity: ApplicationIdentity?
    /// The open request for that identity.
    package var request: String?
    /// The settings that the cluster's policies demand of the program's own topics.
    fileprivate let demanded: [String: String]
    fileprivate var converter = WorkerTopic.Converter.json
    fileprivate var registryURL: String?

    package var login: ClientLogin { ClientLogin(in: clientConfig) ?? .password(user: application.user) }

    /// nil for a plain client.
    package var program: ProgramSettings? {
        ProgramSettings(
            for: application, clientConfig: clientConfig, demanded: demanded, converter: converter,
            registryURL: registryURL)
    }
}

extension ApplicationService {
    /// The settings of a plain client that logs in as `user`, by librdkafka's names and without the password.
    package func clientConfig(of user: String, in cluster: ClusterEnvironment) async throws -> [String: String] {
        try await clientConfig(of: user, as: usualIdentity(of: user, in: cluster)?.identity, in: cluster)
    }

    /// What an application logs in with unless the caller chooses. That is its key if it has one that works, and then
    /// this returns nil. Otherwise it is the newest identity, or one that waits for an approval.
    func usualIdentity(of user: String, in cluster: ClusterEnvironment) async throws
        -> (identity: ApplicationIdentity, request: String?)?
    {
        let id = ClientApplication.id(cluster.name, user)
        let (hasKey, found) = try await store.read { rows -> (Bool, (ApplicationIdentity, String?)?) in
            guard let application = try rows.find(ClientApplication.self, id) else { return (false, nil) }
            let hasKey = !application.keys.isEmpty
            if let newest = try rows.identities.list(of: application).last { return (hasKey, (newest, nil)) }
            let request = try rows.identities.requests(of: application).last
            return (hasKey, request?.identity.map { ($0, request?.id) })
        }
        guard found != nil, hasKey else { return found }
        return try await cluster.identities.loginOptions().passwords ? nil : found
    }

    /// - Parameter identity: Nil for a key.
    private func clientConfig(of user: String, as identity: ApplicationIdentity?, in cluster: ClusterEnvironment)
        async throws -> [String: String]
    {
        let options = try await cluster.identities.loginOptions()
        var login = ClientLogin.password(user: user)
        if let identity {
            login = ClientLogin(
                NewIdentity(identity.external, tokenURL: identity.tokenURL), of: user,
                kerberosServiceName: options.kerberosServiceName)
        } else if !options.passwords {
            let id = ClientApplication.id(cluster.name, user)
            let isSender = try await store.read { try $0.find(ClientApplication.self, id)?.sender != nil }
            if isSender { return try await cluster.httpConfig(of: user) }
            try options.requirePasswords(
                "bind an identity with 'myelin app identity add \(user) --token-subject SUBJECT'", in: cluster.name)
        }
        let tenant = String(user.prefix { $0 != "." })
        let quota = try await store.read { try $0.find(Tenant.self, tenant)?.effectiveQuota }
        var timeouts = ClientTimeout.settings(milliseconds: cluster.clientTimeoutMilliseconds, under: quota ?? .init())
        if try await mayWriteThroughStore(user, of: tenant, in: cluster) {
            // An idempotent write can outlast the short timeout, and its producer would reconnect for nothing.
            timeouts[ClientTimeout.request.rawValue] = nil
        }
        return try await cluster.loginConfig(for: login).merging(timeouts) { $1 }
            .merging(ProducerSafeguard.settings) { $1 }
    }

    /// Whether a topic of the tenant, or one that the user has a grant to write, replicates through the store.
    private func mayWriteThroughStore(
        _ user: String, of tenant: String, in cluster: ClusterEnvironment
    ) async throws -> Bool {
        let environment = cluster.name
        let topics = try await store.read { rows -> [OwnedTopic] in
            var topics = try rows.all(OwnedTopic.self, where: "tenant", is: tenant)
            let grants = try rows.all(TopicAccess.self, where: "application", is: user)
            for grant in grants where grant.operation == .write { topics += try rows.grants.topics(of: grant) }
            return topics.filter { $0.environment == environment }
        }
        return try await cluster.topics.anyReplicatesThroughStore(topics)
    }

    /// The settings of an application, without a password.
    ///
    /// - Parameter identity: Nil for a key.
    func readySettings(
        of application: ClientApplication, as identity: ApplicationIdentity?, in cluster: ClusterEnvironment
    ) async throws -> ReadySettings {
        var settings = ReadySettings(
            application: application,
            clientConfig: try await clientConfig(of: application.user, as: identity, in: cluster),
            identity: identity,
            demanded: try await cluster.applications.settingsDemanded(of: application))
        guard application.program.isWorker else { return settings }
        settings.converter = try await store.read { try $0.workers.converter(of: application) }
        settings.registryURL = await cluster.schemas.registryURL()
        return settings
    }

    /// What a new worker gets: Avro, unless the registry says that it has no HTTP listener, or cannot take its login.
    func converter(for program: Program, as login: ClientLogin? = nil, in cluster: ClusterEnvironment) async
        -> WorkerTopic.Converter
    {
        guard program.isWorker, login?.registryObstacle == nil else { return .json }
        let url = try? await cluster.schemas.askRegistry { try await cluster.schemas.registry.url() }
        return url == "" ? .json : .avro
    }
}

extension ClusterApplications {
    /// Tries a topic like the program's own against the policies, and takes the values that they suggest.
    package func settingsDemanded(of application: ClientApplication) async throws -> [String: String] {
        let asked: [Admin.ConfigSetting]
        switch application.program {
        // Quix Streams copies the settings of the topics that it reads.
        case .client, .flink, .quixStreams: return [:]
        case .connect, .debezium: asked = []
        // Streams asks for this for its repartition topics, and trims them itself.
        case .kafkaStreams: asked = [.with { ($0.name, $0.value) = ("retention.ms", "-1") }]
        }
        var demanded: [String: String] = [:]
        for violation in try await admin.testTopic(name: "\(application.user)-repartition", settings: asked) {
            // The program depends on its own choice of these.
            guard !["name", "partitions", "cleanup.policy"].contains(violation.subject) else { continue }
            // A suggestion may have a unit, which Kafka's clients do not read. A rule gives it as a plain number.
            let suggestion = try? PolicyRule(PolicySubject(violation.subject), violation.validValue)
            demanded[violation.subject] = suggestion?.values.first
        }
        return demanded
    }
}
