// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import SchemaRegistry
internal import Text

/// Checks keys and values against a topic's requirements and its subjects' rules, by one image of the registry.
public struct RecordValidator: Sendable {
    /// What a tag that fits the topic stands for.
    private struct Match: Sendable {
        let entry: AcceptedTags.Entry
        let tag: SchemaTag
        /// nil where the requirements can be checked without parsing the schema.
        var schema: RecordSchema?
        /// The indexes of a Protobuf message.
        var message: [Int] = []
        var recordName: String?
        var checksPayload = false
        var checksCiphertext = false
        var contracts: [Result<Contract, ParseError>] = []
        /// Whether the tag alone makes a record valid, as long as the registry does not change.
        var isSufficient = false
    }

    /// Which records of a part are checked.
    private enum Scope: Sendable {
        case none
        /// Those that name a version of a subject with rules. Others pass, as in Kafka.
        case ruled
        /// All have to name a version of the topic's subject.
        case all
    }

    /// Enough for a guid and the longest list of message indexes.
    private static let tagByteCountMax = 1_024

    private let requirements: RecordRequirements
    private let image: RegistryImage
    private let now: Timestamp
    private let rights: SchemaRights
    private var matches: [Match] = []
    /// Nil until a record has that part.
    private var scopes: (key: Scope?, value: Scope?)

    /// - Parameters:
    ///   - now: The time for rules that ask for it, and for the end of a rollout.
    ///   - rights: The producer's. A refusal quotes nothing of a schema that the producer may not read.
    public init(
        _ requirements: RecordRequirements, image: RegistryImage, at now: Timestamp = .none,
        for rights: SchemaRights = .unrestricted
    ) {
        self.rights = rights
        self.now = now
        self.requirements = requirements
        self.image = image
    }

    public var acceptedTags: AcceptedTags {
        let unchecked = RecordPart.allCases.filter { !validates($0) && !requirements.mayHaveRules($0, in: image) }
        return AcceptedTags(matches.filter(\.isSufficient).map(\.entry), uncheckedParts: Set(unchecked))
    }

    /// Checks one part of a record. A null key and a tombstone always pass.
    ///
    /// - Parameter header: The record's `__key_schema_id` or `__value_schema_id`. With it, `content` has no tag.
    public mutating func check(
        _ part: RecordPart, _ content: SharedBytes?, header: SharedBytes? = nil, schemas: inout SchemaCache
    ) throws(RecordViolation) {
        guard let content, let strategy = requirements.strategy(for: part) else { return }
        do {
            try check(part, content, header: header, strategy, &schemas)
        } catch {
            let tagged = header ?? content
            guard let tag = SchemaTag(leading: Self.start(of: tagged)), isHidden(tag, part) else { throw error }
            throw RecordViolation(
                error.kind, "the \(part) is refused, and the producer may not read schema \(tag.text) to learn why")
        }
    }

    /// Whether a part may have clear text in a field that its subject encrypts, whatever else is wrong with it.
    public mutating func mayExposeClearText(
        _ part: RecordPart, _ content: SharedBytes?, header: SharedBytes? = nil, schemas: inout SchemaCache
    ) -> Bool {
        do {
            try check(part, content, header: header, schemas: &schemas)
            return false
        } catch {
            // Conditions are checked after the ciphertext.
            guard error.kind != .clearText, error.kind != .brokenRule else { return error.kind == .clearText }
            // So is the payload, if the tag was in order.
            let tagged = header ?? content
            if matches.contains(where: { match in tagged.map { match.entry.matches(part, $0) } == true }) {
                return false
            }
            return requirements.subjectsWithRules(for: part, in: image).contains {
                (try? rules(of: $0, &schemas).requiresEncryption) ?? true
            }
        }
    }

    private static func start(of tagged: SharedBytes) -> [UInt8] {
        tagged.slice(from: 0, count: min(tagged.count, tagByteCountMax)).array
    }

    /// Whether the tag names a schema that the producer may not read, in a context that the topic can lead to.
    private func isHidden(_ tag: SchemaTag, _ part: RecordPart) -> Bool {
        let subjects = requirements.ownSubjects(of: part, in: image)
        return Set(subjects.map(\.context) + [requirements.context]).contains { context in
            guard let versions = try? versions(tag, of: part, in: context) else { return false }
            return !versions.contains { rights.mayRead($0, in: image) }
        }
    }

    private mutating func check(
        _ part: RecordPart, _ content: SharedBytes, header: SharedBytes?, _ strategy: SubjectNameStrategy,
        _ schemas: inout SchemaCache
    ) throws(RecordViolation) {
        let scope = try scope(of: part, strategy, &schemas)
        guard scope != .none else { return }
        let tagged = header ?? content
        let match: Match
        if let known = matches.first(where: { $0.entry.matches(part, tagged) }) {
            match = known
        } else {
            let bytes = Self.start(of: tagged)
            guard let tag = SchemaTag(leading: bytes) else {
                guard scope == .all else { return }
                throw missingTag(of: part, isHeader: header != nil)
            }
            let version =
                scope == .all ? try version(tag, of: part, bytes, strategy, &schemas) : ruledVersion(tag, of: part)
            match = try self.match(version, part, tag, bytes, &schemas)
            if matches.count < AcceptedTags.countMax { matches.append(match) }
        }
        guard let schema = match.schema else { return }
        let start = header == nil ? match.entry.bytes.count : 0
        try check(payload: content.slice(from: start, count: content.count - start), against: match, schema)
    }

    private func check(payload: SharedBytes, against match: Match, _ schema: RecordSchema) throws(RecordViolation) {
        let part = match.entry.part
        if match.checksCiphertext {
            do { try schema.requireCiphertext(in: payload, message: match.message) } catch {
                throw RecordViolation(.clearText, "the \(part) with schema \(match.tag.text) \(error)")
            }
        }
        guard match.checksPayload else { return }
        do { try schema.validate(payload, message: match.message) } catch {
            // The error can quote a value that should have been encrypted, and the broker logs it.
            let unquoted = ParseError("The reason is left out, because the schema encrypts fields.", at: error.path)
            throw Self.mismatch(part, match.tag, schema.encrypted == nil ? error : unquoted)
        }
        let broken = match.contracts.flatMap { contract -> [String] in
            switch contract {
            case .success(let contract):
                contract.violations(in: payload, message: match.message, at: now).map(\.message)
            case .failure(let error): ["A rule cannot be checked: \(error)"]
            }
        }
        guard broken.isEmpty else {
            let rules = broken.joined(separator: " ")
            throw RecordViolation(.brokenRule, "the \(part) breaks the rules of schema \(match.tag.text): \(rules)")
        }
    }

    // MARK: What is checked

    private func validates(_ part: RecordPart) -> Bool {
        requirements.strategy(for: part) != nil && !requirements.unvalidatedParts.contains(part)
    }

    private mutating func scope(
        of part: RecordPart, _ strategy: SubjectNameStrategy, _ schemas: inout SchemaCache
    ) throws(RecordViolation) -> Scope {
        if let known = part == .key ? scopes.key : scopes.value { return known }
        var scope: Scope = validates(part) ? .all : requirements.mayHaveRules(part, in: image) ? .ruled : .none
        // With the other strategies, a topic has several types of records, of which only some may have rules.
        if scope == .ruled, strategy == .topicName {
            for subject in requirements.ownSubjects(of: part, in: image) {
                if try rules(of: subject, &schemas).bindsAllRecords { scope = .all }
            }
        }
        if part == .key { scopes.key = scope } else { scopes.value = scope }
        return scope
    }

    private func rules(of subject: SubjectName, _ schemas: inout SchemaCache) throws(RecordViolation) -> SubjectRules {
        try SubjectRules(of: subject, in: image, at: now, checksEncryption: requirements.checksEncryption, &schemas)
    }

    /// - Parameter version: Nil for a tag whose records are not checked.
    private func match(
        _ version: SchemaVersion?, _ part: RecordPart, _ tag: SchemaTag, _ bytes: [UInt8], _ schemas: inout SchemaCache
    ) throws(RecordViolation) -> Match {
        let validatesPayload = validates(part) && requirements.level == .payload
        let hasRules = version.map { image.hasRules($0.subject) } ?? false
        // A Protobuf message's name, and so its subject, depends on the indexes after the tag.
        guard let version, validatesPayload || hasRules || requirements.strategy(for: part) != .topicName else {
            return Match(
                entry: .init(part: part, bytes: SharedBytes(tag.bytes)), tag: tag, isSufficient: version != nil)
        }
        var match = try parse(version, part, tag, bytes, &schemas)
        let (own, rules) = (try schema(of: version, part, &schemas), try rules(of: version.subject, &schemas))
        try rules.requireEncryption(by: version, own)
        match.contracts = [own.contract]
        if let latest = rules.conditioned, latest !== version {
            match.contracts.append(schemas.contract(for: version, addedBy: latest, in: image))
        }
        match.contracts.removeAll { (try? $0.get().isEmpty) == true }
        match.checksCiphertext = rules.requiresEncryption
        match.checksPayload = (validatesPayload || !match.contracts.isEmpty) && own.encrypted?.encryptsPayload != true
        match.isSufficient = !validatesPayload && !hasRules
        return match
    }

    // MARK: Tags and subjects

    private func missingTag(of part: RecordPart, isHeader: Bool) -> RecordViolation {
        let place = isHeader ? "the header __\(part)_schema_id" : "the \(part)"
        let cause = validates(part) ? "" : ", which the rules of the topic's schema need"
        return RecordViolation(
            .missingSchemaID,
            "\(place) does not begin with a schema id\(cause): use a serializer for the schema registry")
    }

    /// The version that the tag names under the subject that the strategy gives it.
    private func version(
        _ tag: SchemaTag, of part: RecordPart, _ bytes: [UInt8], _ strategy: SubjectNameStrategy,
        _ schemas: inout SchemaCache
    ) throws(RecordViolation) -> SchemaVersion {
        guard strategy != .topicName else { return try topicVersion(tag, of: part) }
        let versions = try versions(tag, of: part, in: requirements.context)
        guard let recordName = try parse(versions[0], part, tag, bytes, &schemas).recordName else {
            throw RecordViolation(.wrongSubject, "schema \(tag.text) of the \(part) has no title to name its subject")
        }
        let subject = subject(named: strategy == .recordName ? recordName : "\(requirements.topic)-\(recordName)")
        return try Self.version(among: versions, under: subject, tag, part)
    }

    /// The version that the tag names under one of the topic's subjects that have rules. It may be soft-deleted, since
    /// readers still decode its records.
    private func ruledVersion(_ tag: SchemaTag, of part: RecordPart) -> SchemaVersion? {
        let subjects = requirements.subjectsWithRules(for: part, in: image)
        return Set(subjects.map(\.context)).sorted().flatMap { (try? versions(tag, of: part, in: $0)) ?? [] }
            .first { subjects.contains($0.subject) }
    }

    private func schema(
        of version: SchemaVersion, _ part: RecordPart, _ schemas: inout SchemaCache
    ) throws(RecordViolation) -> RecordSchema {
        do {
            return try schemas.schema(of: version, in: image)
        } catch {
            throw RecordViolation(.unknownSchema, "schema \(version.id) of the \(part) cannot be read: \(error)")
        }
    }

    /// - Parameter bytes: Begin with `tag`.
    private func parse(
        _ version: SchemaVersion, _ part: RecordPart, _ tag: SchemaTag, _ bytes: [UInt8], _ schemas: inout SchemaCache
    ) throws(RecordViolation) -> Match {
        let schema = try schema(of: version, part, &schemas)
        do throws(ParseError) {
            let message: (indexes: [Int], byteCount: Int) =
                version.definition.format == .protobuf
                ? try ProtobufSchema.messageIndexes(in: bytes.dropFirst(tag.byteCount)) : ([0], 0)
            let written = SharedBytes(Array(bytes.prefix(tag.byteCount + message.byteCount)))
            return Match(
                entry: .init(part: part, bytes: written), tag: tag, schema: schema, message: message.indexes,
                recordName: try schema.recordName(message: message.indexes))
        } catch {
            throw Self.mismatch(part, tag, error)
        }
    }

    private static func mismatch(_ part: RecordPart, _ tag: SchemaTag, _ error: ParseError) -> RecordViolation {
        RecordViolation(.invalidPayload, "the \(part) does not match schema \(tag.text): \(error)")
    }

    /// The version under the subject that an association gives the topic, or else under the one named after the topic.
    ///
    /// An association or an alias can lead into another context, and the id is then one of that context.
    private func topicVersion(_ tag: SchemaTag, of part: RecordPart) throws(RecordViolation) -> SchemaVersion {
        func version(under subject: SubjectName) throws(RecordViolation) -> SchemaVersion {
            try Self.version(among: versions(tag, of: part, in: subject.context), under: subject, tag, part)
        }
        let associated = image.associations(ofTopic: requirements.topic).filter { $0.part == part }
        for association in associated {
            if let found = try? version(under: image.resolvingAlias(association.subject)) { return found }
        }
        return try version(under: subject(named: "\(requirements.topic)-\(part)"))
    }

    private func subject(named name: String) -> SubjectName { requirements.subject(named: name, in: image) }

    /// Never empty.
    private func versions(
        _ tag: SchemaTag, of part: RecordPart, in context: ContextName
    ) throws(RecordViolation) -> [SchemaVersion] {
        let versions =
            switch tag {
            case .id(let id): image.versions(withID: id, in: context)
            case .guid(let guid): image.versions(withGUID: guid).filter { $0.subject.context == context }
            }
        guard !versions.isEmpty else {
            let place = context == .default ? "" : " in context '\(context)'"
            throw RecordViolation(.unknownSchema, "the \(part) names schema \(tag.text), which does not exist\(place)")
        }
        return versions
    }

    private static func version(
        among versions: [SchemaVersion], under subject: SubjectName, _ tag: SchemaTag, _ part: RecordPart
    ) throws(RecordViolation) -> SchemaVersion {
        if let version = versions.first(where: { $0.subject == subject && !$0.isDeleted }) { return version }
        let state = versions.contains { $0.subject == subject } ? "was deleted from" : "is not registered under"
        throw RecordViolation(.wrongSubject, "schema \(tag.text) of the \(part) \(state) subject '\(subject)'")
    }
}

extension SchemaTag {
    fileprivate var text: String {
        switch self {
        case .id(let id): id.description
        case .guid(let guid): guid.description
        }
    }
}
