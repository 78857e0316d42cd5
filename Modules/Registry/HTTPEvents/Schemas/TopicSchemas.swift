// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// Finds the schemas for a topic's records, and keeps a few of them parsed. It checks the rights at every use.
struct TopicSchemas: Sendable {
    /// A topic mostly has two, but a sender can name any that it may read.
    private static let parsedCountMax = 8

    private let subjects: RecordRequirements
    private let image: RegistryImage
    private var parsed: [VersionKey: EventSchema] = [:]

    init(_ subjects: RecordRequirements, image: RegistryImage) {
        self.subjects = subjects
        self.image = image
    }

    /// The latest schema by the topic's own strategy; nil if the topic has none.
    mutating func latest(_ part: RecordPart, recordName: String?, _ rights: SchemaRights, _ budget: WorkBudget)
        throws(EventRefusal) -> EventSchema?
    {
        guard let subject = subject(of: part, by: subjects.strategy(for: part) ?? .topicName, recordName: recordName)
        else {
            let parameter = part == .key ? "keyRecordName" : "recordName"
            throw .invalid("The topic names its subjects after the \(part)'s type. Add ?\(parameter)= with that name.")
        }
        let version = image.version(VersionKey(subject, SchemaVersion.latest))
        if let version, rights.mayRead(version, in: image) {
            return try parse(version, budget).forWriting(recordName: recordName)
        }
        if let recordName { throw .invalid("No schema that the sender may read is registered for '\(recordName)'.") }
        guard version == nil else { throw .forbidden("The sender may not read the schema of the topic's \(part)s.") }
        return nil
    }

    /// A schema that the sender may not read is refused like one that does not exist.
    mutating func chosen(_ choice: SchemaChoice, for part: RecordPart, _ rights: SchemaRights, _ budget: WorkBudget)
        throws(EventRefusal) -> EventSchema
    {
        let version = try versions(for: choice, part, rights, budget).last {
            (choice.format == nil || $0.definition.format == choice.format) && rights.mayRead($0, in: image)
        }
        guard let version else {
            throw .invalid(
                "The subject has no such schema that the sender may read. Register the schema first, or set 'type' to "
                    + "JSON, STRING or BINARY.")
        }
        return try parse(version, budget).forWriting()
    }

    private mutating func versions(
        for choice: SchemaChoice, _ part: RecordPart, _ rights: SchemaRights, _ budget: WorkBudget
    ) throws(EventRefusal) -> [SchemaVersion] {
        let named =
            choice.subject.map { image.resolvingAlias(SubjectName($0, in: subjects.context)) }
            ?? subject(of: part, by: choice.strategy, recordName: nil)
        // Readers look an id up in the topic's context, where the id of another context means another schema.
        guard named == nil || named?.context == subjects.context || named?.context == ownSubject(of: part).context
        else { return [] }
        switch choice.version {
        case .number(let number):
            guard let named else { throw .invalid("This strategy needs 'schema_id' or 'schema'.") }
            return image.version(VersionKey(named, number)).map { [$0] } ?? []
        case .id(let id):
            let versions = image.versions(withID: id, in: named?.context ?? subjects.context).filter { !$0.isDeleted }
            try budget.pay(steps: versions.count)
            guard let readable = versions.first(where: { rights.mayRead($0, in: image) }) else { return [] }
            let schema = try parse(readable, budget).schema
            let subject = named ?? subject(of: part, by: choice.strategy, recordName: try? schema.recordName())
            return versions.filter { $0.subject == subject }
        case .text(let text, let format):
            let schema: ParsedSchema
            do { schema = try ParsedSchema(format, SchemaSource(text, isNew: false), budget: budget) } catch {
                throw .invalid("The schema is not valid: \(error)")
            }
            let subject = named ?? subject(of: part, by: choice.strategy, recordName: try? schema.recordName())
            let versions = subject.map { image.versions(of: $0) } ?? []
            try budget.pay(steps: versions.count * (1 + text.utf8.count / 16))
            let texts = [text, schema.canonicalText, schema.normalizedText]
            return versions.filter { texts.contains($0.definition.text) }
        }
    }

    // MARK: Subjects

    /// Nil if the strategy needs the record's name, and there is none.
    private func subject(of part: RecordPart, by strategy: SubjectNameStrategy, recordName: String?) -> SubjectName? {
        switch strategy {
        case .topicName: ownSubject(of: part)
        case .recordName: recordName.map { subjects.subject(named: $0, in: image) }
        case .topicRecordName: recordName.map { subjects.subject(named: "\(subjects.topic)-\($0)", in: image) }
        }
    }

    /// An association comes before the topic's name, as it does in validation.
    private func ownSubject(of part: RecordPart) -> SubjectName {
        image.associations(ofTopic: subjects.topic).filter { $0.part == part }.map { image.resolvingAlias($0.subject) }
            .last { image.version(VersionKey($0, SchemaVersion.latest)) != nil }
            ?? subjects.subject(named: "\(subjects.topic)-\(part.rawValue)", in: image)
    }

    private mutating func parse(_ version: SchemaVersion, _ budget: WorkBudget) throws(EventRefusal) -> EventSchema {
        if let schema = parsed[version.key] { return schema }
        let schema: EventSchema
        do { schema = EventSchema(version, try image.parse(version, budget: budget)) } catch {
            throw .invalid("Version \(version.number) of '\(version.subject)' cannot be read: \(error)")
        }
        // A schema is not to be trusted, and so not kept, if the budget ran out meanwhile.
        try budget.pay()
        if parsed.count == Self.parsedCountMax { parsed.removeAll() }
        parsed[version.key] = schema
        return schema
    }
}
