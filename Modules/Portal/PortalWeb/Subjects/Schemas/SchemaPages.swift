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
        /// Set if the schema is older than the topic.
        let predates: String?
        let schema: SchemaTextView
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
    var isMirror = false
    /// Kafka Connect decides what the records of its storage topics hold.
    var isStorage = false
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
        /// Its rules; nil if it has none.
        var conditions: String?
    }

    let subject, promises: String
    let levelName: String
    /// The schemas of the values and of the keys.
    let links: [PageLink]
    /// Set if it is not the default one. A form that is sent with GET loses the query of its action.
    let environment: String?
    var changeHref, rulesHref: PagePath?
    var versions: [VersionRow] = []
    var comparison: Comparison?
    var shown: Shown?
    var unmatchedMasks: String?
    var noSchema: NoSchemaView?
}

struct SchemaPages: SubjectPages {
    let frame: PageFrame

    private static let panelFieldCountMax = 12
    private static let listedVersionCount = 50

    var routes: [PageRoute] {
        [
            .get(SchemaPath.page(of: ":topic", ":part"), showSchema),
            .get(SchemaPath.change(of: ":topic", ":part"), proposeSchema),
            .post(SchemaPath.change(of: ":topic", ":part"), changeSchema),
            .get(SchemaPath.rules(of: ":topic", ":part")) { RulesPage(form: try await rulesForm($0)).answer },
            .post(SchemaPath.rules(of: ":topic", ":part"), editRules),
        ]
    }

    /// - Parameters:
    ///   - page: One of the pages of a schema.
    ///   - version: The version to show; nil for the latest.
    func href(
        _ part: RecordPart, of topic: OwnedTopic, _ page: (String, String) -> PagePath = SchemaPath.page,
        version: Int32? = nil
    ) -> PagePath {
        href(page(topic.name, part.rawValue), in: topic.environment).with("to", version)
    }

    /// Never fails, and waits only briefly: the topic's page has to work while the registry is away.
    func schemaPanel(of view: TopicView, for account: Account) async -> SchemaPanel {
        do {
            let registry = try service.schemas.registry(of: view.topic, for: account)
            return try await registry.environment.schemas.askRegistry {
                try await schemaPanel(of: view, from: registry)
            }
        } catch TenancyRefusal.forbidden {
            return SchemaPanel(withheld: "You see it once an application of yours has access to the topic.")
        } catch {
            return SchemaPanel(withheld: "The schema registry does not answer now.")
        }
    }

    private func schemaPanel(of view: TopicView, from registry: VisibleRegistry) async throws -> SchemaPanel {
        var panel = SchemaPanel()
        let topic = view.topic
        for part in RecordPart.allCases {
            let subject = try await registry.subject(part, of: topic.name, recent: 1)
            guard let latest = subject.recent.first else {
                if part == .value { panel.noSchema = noSchema(subject, view) }
                continue
            }
            // A topic that was found in the cluster has no known time of creation.
            let isOlder = !topic.createdBy.isEmpty && latest.timestamp != .none && latest.timestamp < topic.createdAt
            panel.parts.append(
                SchemaPanel.Part(
                    schemaHeading: part.heading, edition: latest.edition, schemaHref: href(part, of: topic),
                    predates: isOlder ? "It was registered before the topic was created." : nil,
                    schema: try await .of(
                        latest.definition, masking: FieldMask(topic.maskedFields),
                        fieldCountMax: Self.panelFieldCountMax)))
        }
        let unmatched = try await registry.unmatchedMasks(of: topic)
        if !unmatched.isEmpty { panel.unmatchedMasks = unmatched.joined(separator: ", ") }
        return panel
    }

    private func noSchema(_ subject: TopicSubject, _ view: TopicView) -> NoSchemaView {
        NoSchemaView(
            subject: subject.name.rawValue,
            addHref: view.mayEditSchemas ? href(subject.part, of: view.topic, SchemaPath.change) : nil,
            isMirror: view.mirror != nil, isStorage: view.storage != nil)
    }

    @Sendable private func showSchema(_ visit: Visit) async throws -> PageAnswer {
        let view = try await service.topics.topic(try visit.part("topic"), in: visit.environment, for: visit.account)
        let (topic, part) = (view.topic, try RecordPart(path: visit.part("part")))
        let registry = try service.schemas.registry(of: topic, for: visit.account)
        let subject = try await registry.subject(part, of: topic.name, recent: Self.listedVersionCount)
        let links = RecordPart.allCases.map {
            PageLink($0 == .value ? "Values" : "Keys", href($0, of: topic), isCurrent: $0 == part)
        }
        var page = SchemaPage(
            subject: subject.name.rawValue, promises: view.promises(subject), levelName: subject.level.rawValue,
            links: links, environment: visit.environment)
        if view.mayEditSchemas { page.rulesHref = href(part, of: topic, SchemaPath.rules) }
        guard let latest = subject.numbers.last else {
            page.noSchema = noSchema(subject, view)
            return TopicPages(self).topicPage(.schema, of: view, visit, page)
        }
        if view.mayEditSchemas { page.changeHref = href(part, of: topic, SchemaPath.change) }
        let new = try await registry.version(VersionKey(subject.name, visit.version("to") ?? latest))
        let shown = new.number
        page.shown = SchemaPage.Shown(
            edition: new.edition, schema: try await .of(new.definition, masking: FieldMask(topic.maskedFields)),
            conditions: new.definition.ruleSet.rules.isEmpty ? nil : new.definition.ruleSet.typedText)
        let unmatched = try await registry.unmatchedMasks(of: topic)
        if !unmatched.isEmpty { page.unmatchedMasks = unmatched.joined(separator: ", ") }
        let authors = try await service.schemas.authors(of: subject.recent, of: topic)
        page.versions = subject.recent.map {
            VersionRow(
                $0, href: href(part, of: topic, version: $0.number), isShown: $0.number == shown,
                author: authors[$0.number])
        }
        if let number = try visit.version("from") ?? subject.numbers.last(where: { $0 < shown }) {
            let old = try await registry.version(VersionKey(subject.name, number))
            let options = subject.numbers.reversed().map { ("\($0)", "Version \($0)") }
            page.comparison = SchemaPage.Comparison(
                diffTitle: "Changes from version \(old.number) to \(shown)",
                diff: DiffView(try await .between(old.definition, new.definition)),
                choices: [
                    .choice("from", "From", "\(old.number)", options), .choice("to", "To", "\(shown)", options),
                ])
        }
        return TopicPages(self).topicPage(.schema, of: view, visit, page)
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
        let checksRules =
            SchemaValidation.checksRules(in: settings) && SchemaValidation(of: subject.part, in: settings) != .off
        return "\(subject.level.meaning) \(validation)\(checksRules ? " The brokers check its conditions too." : "")"
    }
}
