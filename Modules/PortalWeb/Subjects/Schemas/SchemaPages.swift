// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import SchemaRegistry
internal import Tenancy

/// What a topic's page says about its schemas.
struct SchemaPanel: Sendable {
    struct Part: Sendable {
        let schemaHeading, edition: String
        let schemaHref: PagePath
        let changeHref: PagePath?
        let promises: String
        /// Set if the schema is older than the topic.
        let predates: String?
        let schema: SchemaTextView
        let versions: [VersionRow]
    }

    var parts: [Part] = []
    /// Why the schemas cannot be shown.
    var withheld: String?
    /// Set if the values have no schema.
    var noSchema: NoSchemaView?
    /// The masked fields that the schemas lack; nil if there are none.
    var unmatchedMasks: String?
}

/// Explains schemas where there is none yet.
struct NoSchemaView: Sendable {
    let subject: String
    /// nil if the account may not add one.
    let addHref: PagePath?
}

/// The versions of a schema, and the difference between two of them.
struct SchemaPage: PageContent {
    static let template = Template("schema", PackageResources.schema_mustache)

    struct Comparison: Sendable {
        let diffTitle: String
        let diff: DiffView
        let choices: [FormField]
    }

    struct Shown: Sendable {
        let edition: String
        let schema: SchemaTextView
    }

    let heading, topic: String
    let topicHref: PagePath
    let subject, promises: String
    let levelName: String
    let otherHref: PagePath
    let otherHeading: String
    /// Set if it is not the default one. A form that is sent with GET loses the query of its action.
    let environment: String?
    var changeHref, rulesHref: PagePath?
    var versions: [VersionRow] = []
    var comparison: Comparison?
    var shown: Shown?
    var noSchema: NoSchemaView?
}

extension PortalPages {
    private static let panelVersionCount = 3
    private static let listedVersionCount = 50

    var schemaPages: [PageRoute] {
        [
            .get(.schema(of: ":topic", ":part"), showSchema),
            .get(.schemaChange(of: ":topic", ":part"), proposeSchema),
            .post(.schemaChange(of: ":topic", ":part"), changeSchema),
            .get(.schemaRules(of: ":topic", ":part")) { .page(PageView(try await rulesForm($0), at: .topics)) },
            .post(.schemaRules(of: ":topic", ":part"), editRules),
        ]
    }

    /// - Parameters:
    ///   - page: One of the pages of a schema.
    ///   - version: The version to show; nil for the latest.
    func href(
        _ part: RecordPart, of topic: OwnedTopic, _ page: (String, String) -> PagePath = PagePath.schema,
        version: Int32? = nil
    ) -> PagePath {
        href(page(topic.name, part.rawValue), in: topic.environment).with("to", version)
    }

    /// Never fails, and waits only briefly: the topic's page has to work while the registry is away.
    func schemaPanel(of view: TopicView, for account: Account) async -> SchemaPanel {
        do {
            let registry = try service.registry(of: view.topic, for: account)
            return try await registry.environment.askRegistry { try await schemaPanel(of: view, from: registry) }
        } catch TenancyRefusal.forbidden {
            return SchemaPanel(withheld: "You see it once a program of yours has access to the topic.")
        } catch {
            return SchemaPanel(withheld: "The schema registry does not answer now.")
        }
    }

    private func schemaPanel(of view: TopicView, from registry: VisibleRegistry) async throws -> SchemaPanel {
        var panel = SchemaPanel()
        let topic = view.topic
        for part in RecordPart.allCases {
            let subject = try await registry.subject(part, of: topic.name, recent: Self.panelVersionCount)
            guard let latest = subject.recent.first else {
                if part == .value { panel.noSchema = noSchema(subject, view) }
                continue
            }
            // A topic that was found in the cluster has no known time of creation.
            let isOlder = !topic.createdBy.isEmpty && latest.timestamp != .none && latest.timestamp < topic.createdAt
            panel.parts.append(
                SchemaPanel.Part(
                    schemaHeading: part.heading, edition: latest.edition, schemaHref: href(part, of: topic),
                    changeHref: view.mayEdit ? href(part, of: topic, PagePath.schemaChange) : nil,
                    promises: view.promises(subject),
                    predates: isOlder ? "It was registered before the topic was created." : nil,
                    schema: SchemaTextView(latest.definition),
                    versions: subject.recent.map { VersionRow($0, href: href(part, of: topic, version: $0.number)) }))
        }
        let unmatched = try await registry.unmatchedMasks(of: topic)
        if !unmatched.isEmpty { panel.unmatchedMasks = unmatched.joined(separator: ", ") }
        return panel
    }

    private func noSchema(_ subject: TopicSubject, _ view: TopicView) -> NoSchemaView {
        NoSchemaView(
            subject: subject.name.rawValue,
            addHref: view.mayEdit ? href(subject.part, of: view.topic, PagePath.schemaChange) : nil)
    }

    @Sendable private func showSchema(_ visit: Visit) async throws -> PageAnswer {
        let view = try await service.topic(try visit.part("topic"), in: visit.environment, for: visit.account)
        let (topic, part) = (view.topic, try RecordPart(path: visit.part("part")))
        let registry = try service.registry(of: topic, for: visit.account)
        let subject = try await registry.subject(part, of: topic.name, recent: Self.listedVersionCount)
        let other: RecordPart = part == .value ? .key : .value
        var page = SchemaPage(
            heading: "\(part.heading) of \(topic.name)", topic: topic.name, topicHref: href(topic),
            subject: subject.name.rawValue, promises: view.promises(subject), levelName: subject.level.rawValue,
            otherHref: href(other, of: topic), otherHeading: "The schema of its \(other.rawValue)s",
            environment: visit.environment)
        if view.mayEdit { page.rulesHref = href(part, of: topic, PagePath.schemaRules) }
        guard let latest = subject.numbers.last else {
            page.noSchema = noSchema(subject, view)
            return .page(PageView(page.heading, at: .topics, page))
        }
        if view.mayEdit { page.changeHref = href(part, of: topic, PagePath.schemaChange) }
        let new = try await registry.version(VersionKey(subject.name, visit.version("to") ?? latest))
        let shown = new.number
        page.shown = SchemaPage.Shown(edition: new.edition, schema: SchemaTextView(new.definition))
        page.versions = subject.recent.map {
            VersionRow($0, href: href(part, of: topic, version: $0.number), isShown: $0.number == shown)
        }
        if let number = try visit.version("from") ?? subject.numbers.last(where: { $0 < shown }) {
            let old = try await registry.version(VersionKey(subject.name, number))
            let options = subject.numbers.reversed().map { ("\($0)", "Version \($0)") }
            page.comparison = SchemaPage.Comparison(
                diffTitle: "Changes from version \(old.number) to \(shown)",
                diff: DiffView(SchemaDiff(from: old.definition.readableText, to: new.definition.readableText)),
                choices: [
                    .choice("from", "From", "\(old.number)", options), .choice("to", "To", "\(shown)", options),
                ])
        }
        return .page(PageView(page.heading, at: .topics, page))
    }
}

extension Visit {
    fileprivate func version(_ name: String) throws -> Int32? {
        try values.filled(name).map { text in
            guard let number = SchemaVersion.number(text) else { throw TenancyRefusal.notFound("version", name: text) }
            return number
        }
    }
}

extension SchemaVersion {
    fileprivate var edition: String { "Version \(number) · \(definition.format.label)" }
}

extension TopicView {
    /// The subject's level and the brokers' validation, in sentences.
    fileprivate func promises(_ subject: TopicSubject) -> String {
        guard let settings = live?.settings else { return subject.level.meaning }
        let validation = SchemaValidation(of: subject.part, in: settings)
            .meaning(deadLetterTopic: settings[SchemaValidation.deadLetterSetting] ?? "")
        return "\(subject.level.meaning) \(validation)"
    }
}
