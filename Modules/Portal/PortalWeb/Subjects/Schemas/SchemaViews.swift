// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import SchemaRegistry
internal import Tenancy
internal import Text
internal import Transport

/// One version of a schema: its fields, references and text.
struct SchemaTextView: Sendable {
    private(set) var fields: [SchemaField]
    /// Says how many fields the table leaves out.
    let moreFields: String?
    let references: [String]
    let source: String

    static func of(_ definition: SchemaDefinition, masking mask: FieldMask, fieldCountMax: Int = 100) async throws
        -> Self
    {
        // Most schemas take less time than the change of threads.
        guard definition.text.utf8.count > 4_096 else {
            return Self(definition, masking: mask, fieldCountMax: fieldCountMax)
        }
        return try await WorkLane.run { budget in
            try budget.require(steps: 4 * definition.text.utf8.count)
            return Self(definition, masking: mask, fieldCountMax: fieldCountMax)
        }
    }

    init(_ definition: SchemaDefinition, masking mask: FieldMask, fieldCountMax: Int = 100) {
        let all = SchemaField.all(in: definition)
        let paths = all.map { $0.path.split(separator: ".").map(String.init) }
        let isChangeEvent = ChangeEvent.isEnvelope(
            fields: paths.compactMap(\.first), source: paths.filter { $0.first == "source" }.compactMap(\.last))
        fields = zip(all.prefix(fieldCountMax), paths).map { field, path in
            var field = field
            // The mask `name` means the column, and spares `source.name`.
            let isSpared =
                isChangeEvent && path.count == 2 && ChangeEvent.isOwnField(path) && mask.hides(field: [path[1]])
            field.isMasked = mask.hides(field: isSpared ? [path[0]] : path)
            return field
        }
        moreFields = all.count > fields.count ? Wording.count(Int64(all.count - fields.count), "more field") : nil
        references = definition.references.map {
            "\($0.name) (version \($0.version) of \($0.subject))"
        }
        source = definition.readableText
    }

    func marking(encrypted paths: [String]) -> Self {
        var view = self
        for index in fields.indices { view.fields[index].isEncrypted = paths.contains(fields[index].path) }
        return view
    }
}

/// A version in a list.
struct VersionRow: Sendable {
    let number: Int32
    let versionHref: PagePath
    let isShown: Bool
    let registered: TimeText?
    /// Nil for a version that was not registered in the portal.
    let author: String?
}

extension VersionRow {
    init(_ version: SchemaVersion, href: PagePath, isShown: Bool, author: String?) {
        (number, versionHref, self.isShown, self.author) = (version.number, href, isShown, author)
        registered = version.timestamp == .none ? nil : TimeText(version.timestamp)
    }
}

/// The changed lines of a schema, with a few unchanged ones around them.
struct DiffView: Sendable {
    struct Hunk: Sendable {
        let lines: [Line]
    }

    struct Line: Sendable {
        /// `ins`, `del` or `span`.
        let element: String
        let line: String
    }

    let hunks: [Hunk]

    init(_ diff: SchemaDiff) {
        hunks = diff.hunks().map { hunk in
            Hunk(
                lines: hunk.lines.map { line in
                    switch line {
                    case .same: Line(element: "span", line: line.markedText)
                    case .removed: Line(element: "del", line: line.markedText)
                    case .added: Line(element: "ins", line: line.markedText)
                    }
                })
        }
    }
}

/// The result of checking a proposed schema, in sentences.
struct SchemaCheckView: Sendable {
    struct Breakage: Sendable {
        let breaks, advice: String
        let reasons: [Incompatibility]
        var users: [TopicUser] = []
        /// The consumer groups that belong to none of the users.
        var readingGroups: [String] = []
        /// Shown in place of the list of users.
        var nobody: String?
    }

    /// The CSS class of the verdict.
    let tone: String
    let verdict: String
    private(set) var breakages: [Breakage] = []
    let diffTitle: String
    let diff: DiffView
}

extension SchemaCheckView {
    init(_ check: SchemaCheck) {
        let latest = check.latestNumber.map { "version \($0)" }
        (tone, verdict) = Self.verdict(of: check)
        diffTitle = latest.map { "Changes from \($0)" } ?? "The first version"
        diff = DiffView(check.diff)
        // A conflict with the latest version is explained under the readers or the writers.
        if let objection = check.objection, objection.version == nil || objection.version != check.latestNumber {
            let title = objection.version.map { "It conflicts with version \($0)" } ?? "Why the registry refuses it"
            breakages.append(Breakage(breaks: title, advice: "", reasons: objection.reasons))
        }
        if let exposure = check.exposure {
            breakages.append(
                Breakage(breaks: "It would weaken the protection", advice: Words.sentence(exposure), reasons: []))
        }
        if let raise = check.raise {
            breakages.append(
                Breakage(breaks: "The topic gets more protection", advice: Words.sentence(raise), reasons: []))
        }
        if !check.warnings.isEmpty {
            let reasons = check.warnings.map { Incompatibility(kind: "", path: "", message: $0) }
            breakages.append(Breakage(breaks: "What the brokers would not check", advice: "", reasons: reasons))
        }
        if !check.tableLosses.isEmpty {
            breakages.append(
                Breakage(
                    breaks: "It would break queries on the table", advice: "These columns would miss new values.",
                    reasons: check.tableLosses.map { Incompatibility(kind: "", path: "", message: $0) }))
        }
        for query in check.queries {
            breakages.append(
                Breakage(
                    breaks: "It would break the derived topic \(query.topic)",
                    advice: "Its query reads these fields. Ask its team to edit the query.",
                    reasons: query.reasons.map { Incompatibility(kind: "", path: "", message: $0) },
                    users: [TopicUser(application: query.topic, tenant: query.tenant, contact: query.contact)]))
        }
        guard let latest else { return }
        if let readers = check.readers {
            breakages.append(
                Breakage(
                    readers, "It would break readers",
                    "Applications that read with \(latest) cannot read the new records. Update them before any writer.",
                    nobody: "No application has access to read the topic, and no consumer group reads it."))
        }
        if let writers = check.writers {
            breakages.append(
                Breakage(
                    writers, "It would break writers",
                    "Records written with \(latest), stored ones included, cannot be read with the new schema. "
                        + "Update the writers before any reader.",
                    nobody: "No application has access to write to the topic."))
        }
    }

    private static func verdict(of check: SchemaCheck) -> (tone: String, text: String) {
        if let number = check.existingNumber { return ("notice", "This is version \(number): nothing would change.") }
        if check.objection != nil { return ("problem", "Not allowed. \(check.level.meaning)") }
        if check.exposure != nil { return ("problem", "Not allowed. It would weaken the protection of the topic.") }
        return switch (check.readers, check.writers) {
        case (nil, nil) where !check.queries.isEmpty: ("warning", "Allowed, but it breaks derived topics.")
        case (nil, nil) where !check.tableLosses.isEmpty: ("warning", "Allowed, but it breaks queries on the table.")
        case (nil, nil) where check.latestNumber == nil: ("notice", "Allowed. This becomes the first version.")
        case (nil, nil) where check.addsRules:
            ("warning", "Allowed, but writers have to meet its new conditions. A trial shows whether they do.")
        case (nil, nil): ("notice", "Allowed, and it breaks nobody.")
        case (_, nil): ("warning", "Allowed, but readers have to be updated first.")
        case (nil, _): ("warning", "Allowed, but writers have to be updated first.")
        default: ("warning", "Allowed, but it breaks both readers and writers.")
        }
    }
}

extension SchemaCheckView.Breakage {
    fileprivate init(_ breakage: SchemaCheck.Breakage, _ title: String, _ advice: String, nobody: String) {
        self.init(
            breaks: title, advice: advice, reasons: breakage.reasons, users: breakage.applications,
            readingGroups: breakage.groups.filter { group in
                !breakage.applications.contains { $0.groups.contains(group) }
            },
            nobody: breakage.applications.isEmpty && breakage.groups.isEmpty ? nobody : nil)
    }
}

extension SchemaFormat {
    var label: String {
        switch self {
        case .avro: "Avro"
        case .json: "JSON Schema"
        case .protobuf: "Protobuf"
        }
    }
}

extension CompatibilityLevel {
    /// What the level promises, for a reader who does not know the registry's names.
    var meaning: String {
        switch self {
        case .none: "Any change is allowed, even one that breaks applications."
        case .backward: "A new version has to read the records of the version before it."
        case .backwardTransitive: "A new version has to read the records of all earlier versions."
        case .forward: "Records of a new version have to be readable with the version before it."
        case .forwardTransitive: "Records of a new version have to be readable with all earlier versions."
        case .full: "A new version and the one before it have to read each other’s records."
        case .fullTransitive: "All versions have to read each other’s records."
        }
    }

    /// Short enough for a menu on a phone.
    var label: String {
        switch self {
        case .none: "None: any change"
        case .backward: "Backward: readers update first"
        case .backwardTransitive: "Backward, with all versions"
        case .forward: "Forward: writers update first"
        case .forwardTransitive: "Forward, with all versions"
        case .full: "Full: update in any order"
        case .fullTransitive: "Full, with all versions"
        }
    }
}

extension SchemaValidation {
    var label: String {
        switch self {
        case .off: "Nothing"
        case .id: "That it names one of these schemas"
        case .payload: "That its content fits the schema"
        }
    }

    /// - Parameter deadLetterTopic: Empty if the brokers refuse invalid records.
    func meaning(deadLetterTopic: String) -> String {
        guard self != .off else { return "The brokers do not check records against it." }
        let records = self == .id ? "Records that name none of its versions" : "Records that do not fit it"
        return "\(records) \(deadLetterTopic.isEmpty ? "are refused" : "go to \(deadLetterTopic)")."
    }
}

extension RecordPart {
    var heading: String { self == .value ? "Schema" : "Key schema" }
}

extension FieldChange {
    fileprivate var tag: Tag {
        before == nil ? Tag("Added", .good) : after == nil ? Tag("Removed", .bad) : Tag("Changed", .warning)
    }
}

extension [FieldChange] {
    /// `2 added, 1 removed`
    var summary: String {
        let counts = [
            (count { $0.before == nil }, "added"), (count { $0.after == nil }, "removed"),
            (count { $0.before != nil && $0.after != nil }, "changed"),
        ]
        let words = counts.filter { $0.0 > 0 }.map { "\($0) \($1)" }
        return words.isEmpty ? "Same fields and types" : "Fields: " + words.joined(separator: ", ")
    }
}

extension TableView {
    init?(fieldChanges changes: [FieldChange]) {
        let rows: [[Cell]] = changes.map {
            [.init($0.path, isCode: true), .init("", tags: [$0.tag]), .init($0.before ?? "–"), .init($0.after ?? "–")]
        }
        self.init(columns: ["Field", "Change", "Before", "After"].map { .text($0) }, rows: rows)
    }
}
