// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy
internal import Transport

/// The key of an application and example programs that use it. It is shown only once.
struct KeyView: PageContent {
    static let template = Template("key", PackageResources.key_mustache)

    static let settingNames =
        [
            "bootstrap.servers", "security.protocol", "sasl.mechanism", "sasl.username", "sasl.password",
        ] + ClientTimeout.allCases.map(\.rawValue)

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
            config: config, rpc: environment.rpcAddresses, rpcUsesTLS: environment.rpcUsesTLS)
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
            if snippets[0].writesPlainJSON, service.lake.access != nil {
                queryHref = SQLPages(self).href(querying: entry, Snippets.query(on:))
            }
        }
        if let awaited, let topicHref {
            snippets[0].arrival = ArrivalView(
                isThere: false, event: "", arrivalHref: href(TopicPath.arrival(at: awaited), in: environment.name),
                topicHref: topicHref)
        }
        let settings = KeyView.settingNames.compactMap { name in
            config[name].map { KeyView.Setting(setting: name, set: $0) }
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
            queryHref: queryHref)
        let head = PageHead(heading: heading, mainAction: next.map { PageLink("Continue", $0) })
        return .page(PageView(head, at: awaited == nil ? .applications : .home, [view]))
    }
}
