// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import SchemaRegistry
internal import Tenancy

/// What a topic's page says about its schemas.
struct SchemaPanel: PageContent {
    static let template = Template("schema-panel", PackageResources.schema_panel_mustache)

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
        /// Nil if the fields cannot be compared, or do not differ.
        let changedFields: TableView?
        /// Counts the changed fields; nil if they cannot be compared.
        let fieldSummary: String?
        let diff: DiffView
        let choices: [FormField]
    }

    struct Shown: Sendable {
        let edition: String
        let schemaID: String
        let schema: SchemaTextView
        /// Its rules; nil if it has none.
        var conditions: String?
    }

    let subject: String
    var promises: String
    let levelName: String
    /// The address of this page.
    let path: PagePath
    /// Set if it is not the default one. A form that is sent with GET loses the query of its action.
    let environment: String?
    var changeHref, rulesHref: PagePath?
    var versions: [VersionRow] = []
    var comparison: Comparison?
    var shown: Shown?
    var unmatchedMasks: String?
    var noSchema: NoSchemaView?
}

extension SchemaPage {
    init(_ subject: SubjectName, level: CompatibilityLevel, at path: PagePath, _ visit: Visit) {
        self.init(
            subject: subject.rawValue, promises: level.meaning, levelName: level.rawValue, path: path,
            environment: visit.environment)
    }
}

struct SchemaPages: SubjectPages {
    let frame: PageFrame

    private static let panelFieldCountMax = 12
    private static let listedVersionCount = 50

    var routes: [PageRoute] {
        [
            .get(SchemaPath.list, showSubjects),
            .get(SchemaPath.anySubject, showSubject),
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
            guard let latest = try await registry.latest(part, of: topic.name) else {
                if part == .value { panel.noSchema = noSchema(part, view) }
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

    private func noSchema(_ part: RecordPart, _ view: TopicView) -> NoSchemaView {
        NoSchemaView(
            subject: part.subject(of: view.topic.name).rawValue,
            addHref: view.mayEditSchemas ? href(part, of: view.topic, SchemaPath.change) : nil,
            isMirror: view.mirror != nil, isStorage: view.storage != nil)
    }

    @Sendable private func showSchema(_ visit: Visit) async throws -> PageAnswer {
        let view = try await service.topics.topic(try visit.part("topic"), in: visit.environment, for: visit.account)
        let (topic, part) = (view.topic, try RecordPart(path: visit.part("part")))
        let registry = try service.schemas.registry(of: topic, for: visit.account)
        let subject = try await registry.subject(part, of: topic.name, recent: 1)
        var page = SchemaPage(subject.name, level: subject.level, at: href(part, of: topic), visit)
        page.promises = view.promises(subject)
        offerChanges(of: part, in: view, on: &page)
        if subject.numbers.isEmpty {
            page.noSchema = noSchema(part, view)
        } else {
            try await addVersions(subject.numbers, to: &page, of: topic, from: registry, visit)
            let unmatched = try await registry.unmatchedMasks(of: topic)
            if !unmatched.isEmpty { page.unmatchedMasks = unmatched.joined(separator: ", ") }
        }
        let added =
            part == .value && page.shown != nil ? try await frame.additions(to: .schema(topic), visit).panels : []
        return TopicPages(self).topicPage(part == .value ? .schema : .keySchema, of: view, visit, Stack(added + [page]))
    }

    func offerChanges(of part: RecordPart, in view: TopicView, on page: inout SchemaPage) {
        guard view.mayEditSchemas else { return }
        page.rulesHref = href(part, of: view.topic, SchemaPath.rules)
        page.changeHref = href(part, of: view.topic, SchemaPath.change)
    }

    /// Adds the list of versions, the version that the address names, and its differences from another one.
    ///
    /// - Parameter numbers: Those of all versions of the page's subject, ascending.
    func addVersions(
        _ numbers: [Int32], to page: inout SchemaPage, of topic: OwnedTopic?, from registry: VisibleRegistry,
        _ visit: Visit
    ) async throws {
        let subject = SubjectName(page.subject)
        let path = page.path
        let new = try await registry.version(VersionKey(subject, visit.version("to") ?? SchemaVersion.latest))
        let text = try await SchemaTextView.of(new.definition, masking: FieldMask(topic?.maskedFields ?? []))
        let encrypted = await registry.encryptedNames(in: new)
        // The marks on the fields stand for the rules that encrypt them.
        var rules = new.definition.ruleSet
        let marked = encrypted.isEmpty ? [] : rules.encryptingRules
        rules.domainRules.removeAll(where: marked.contains)
        page.shown = SchemaPage.Shown(
            edition: new.edition, schemaID: "\(new.id.rawValue)",
            schema: text.marking(encrypted: encrypted),
            conditions: rules.rules.isEmpty ? nil : rules.typedText)
        var recent: [SchemaVersion] = []
        for number in numbers.suffix(Self.listedVersionCount).reversed() {
            recent.append(try await registry.version(VersionKey(subject, number)))
        }
        let authors = try await service.schemas.authors(of: recent, in: registry.environment.name)
        page.versions = recent.map {
            VersionRow(
                $0, href: path.with("to", $0.number), isShown: $0.number == new.number, author: authors[$0.number])
        }
        guard let number = try visit.version("from") ?? numbers.last(where: { $0 < new.number }) else { return }
        let old = try await registry.version(VersionKey(subject, number))
        let changes = try await registry.fieldChanges(from: old, to: new)
        let options = numbers.reversed().map { ("\($0)", "Version \($0)") }
        page.comparison = SchemaPage.Comparison(
            diffTitle: "Changes from version \(old.number) to \(new.number)",
            changedFields: changes.flatMap(TableView.init(fieldChanges:)), fieldSummary: changes?.summary,
            diff: DiffView(try await .between(old.definition, new.definition)),
            choices: [.choice("from", "From", "\(old.number)", options), .choice("to", "To", "\(new.number)", options)])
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
        let rules = subject.recent.first?.definition.ruleSet ?? RuleSet()
        let hasConditions = !rules.bindingConditions.isEmpty
        // Conditions imply that the record fits its schema.
        let depth = hasConditions ? .payload : SchemaValidation(of: subject.part, in: settings)
        // The panel of the encrypted fields says what the brokers check then.
        guard depth != .off || rules.bindingEncryption.isEmpty else { return subject.level.meaning }
        let validation = depth.meaning(deadLetterTopic: settings[SchemaValidation.deadLetterSetting] ?? "")
        return "\(subject.level.meaning) \(validation)\(hasConditions ? " The brokers check its conditions too." : "")"
    }
}
