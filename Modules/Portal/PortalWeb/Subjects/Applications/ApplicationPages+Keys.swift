// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy
internal import Transport

/// The login of an application and example programs that use it. A key is shown only once.
struct KeyView: PageContent {
    static let template = Template("key", PackageResources.key_mustache)

    /// The file in which clients keep the cluster's certificate.
    static let trustFile = "myelin-ca.pem"

    /// In the order in which pages show them, and with `trustFile` in place of the cluster's certificate.
    static func settings(in config: [String: String]) -> [Setting] {
        let common = ["bootstrap.servers", "security.protocol", "sasl.mechanism", "sasl.username", "sasl.password"]
        let login = (ClientLogin(in: config)?.settings.keys).map { $0.filter { !common.contains($0) }.sorted() } ?? []
        var config = config
        if config["ssl.ca.pem"] != nil { config["ssl.ca.location"] = trustFile }
        let advised = ProducerSafeguard.allCases.map(\.rawValue) + ClientTimeout.allCases.map(\.rawValue)
        return (common + login + ["ssl.ca.location"] + advised).compactMap { name in
            config[name].map { Setting(setting: name, set: $0) }
        }
    }

    /// What stands in place of the key.
    struct Identity: Sendable {
        let identity: String
        /// The open request for it.
        let requestHref: PagePath?
        let advice: [String]
        let javaProperties: String
        /// Nil if serializers have no settings for this login.
        let registryProperties: String?
    }

    struct Setting: Sendable {
        let setting, set: String
    }

    let heading, application: String
    let settings: [Setting]
    let registryURL: String?
    let trust: String?
    let trustHref: String
    let programFile: ProgramView?
    let snippets: [Snippets]
    let nextHref: PagePath
    let nextText: String
    let key: String
    /// All of `settings`, as a file of properties has them.
    let properties: String
    /// A query on the records that the programs write; nil if they write by a schema, or the platform has no tables.
    var queryHref: PagePath?
    var external: Identity?
}

extension ApplicationPages {
    /// The only page that ever shows an application's password.
    ///
    /// - Parameters:
    ///   - awaited: The topic whose first record the page waits for; nil: it waits for none.
    ///   - next: The page that sent the user here for an application.
    func keyPage(
        _ ready: ReadySettings, _ heading: String, for account: Account, awaiting awaited: String? = nil,
        next: PagePath? = nil
    )
        async throws -> PageAnswer
    {
        guard ready.application.sender == nil else {
            return await SenderPages(self).keyPage(ready, heading, for: account)
        }
        let (application, config) = (ready.application, ready.clientConfig)
        let environment = try service.environment(application.environment)
        let client = ClientSettings(
            config: config, rpc: environment.rpcAddresses, rpcUsesTLS: environment.rpcUsesTLS, user: application.user)
        let topics = try await service.topics.list(tenant: application.tenant).items
        let topic = awaited ?? topics.first { $0.environment == environment.name }?.name
        let topicHref = topic.map { href(TopicPath.page($0), in: environment.name) }
        var snippets: [Snippets] = []
        var queryHref: PagePath?
        if let topic {
            let entry = try await service.topics.entry(of: topic, in: environment.name, for: account)
            // The key is shown only once, so the page must not depend on the cluster's answer.
            let view = try? await service.topics.topic(topic, in: environment.name, readers: false, for: account)
            snippets = await self.snippets(to: [.write], view ?? entry, as: client, offersCurl: true, for: account)
            if snippets[0].writesPlainJSON {
                queryHref = SQLPages(self).href(querying: entry, Snippets.query(on:))
            }
        }
        if let awaited, let topicHref {
            snippets[0].arrival = ArrivalView(
                isThere: false, event: "", arrivalHref: href(TopicPath.arrival(at: awaited), in: environment.name),
                topicHref: topicHref)
        }
        let settings = KeyView.settings(in: config)
        let external = ready.identity.map {
            KeyView.Identity(
                identity: $0.text, requestHref: ready.request.map(RequestPath.page), advice: ready.login.advice,
                javaProperties: config.forJava.lines,
                registryProperties: ready.login.registrySettings(forJava: false)?.lines)
        }
        let view = KeyView(
            heading: heading, application: application.user,
            settings: settings,
            registryURL: await environment.schemas.registryURL(), trust: client.trust,
            trustHref: "data:application/x-pem-file,\((client.trust ?? "").formEncoded)",
            programFile: ProgramView(ready), snippets: snippets, nextHref: topicHref ?? TopicPath.new,
            nextText: topic.map { "Go to \($0)" } ?? "Create a topic for its records",
            key: config["sasl.password"] ?? "",
            properties: settings.map { "\($0.setting)=\($0.set)" }.joined(separator: "\n"),
            queryHref: queryHref, external: external)
        let head = PageHead(heading: heading, mainAction: next.map { PageLink("Continue", $0) })
        return .page(PageView(head, at: awaited == nil ? .applications : .home, [view]))
    }
}

extension [String: String] {
    fileprivate var lines: String { sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }.joined(separator: "\n") }
}
