// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import Text

extension RegistryImage {
    /// A registration whose schema is valid, in the form in which it would be stored.
    private struct Candidate {
        var definition: SchemaDefinition
        let schema: ParsedSchema
    }

    /// Gives a schema its version and id, or finds those that it has.
    public func register(_ request: Registration, budget: WorkBudget = WorkBudget()) throws(RegistryRefusal)
        -> RegistryChange<SchemaVersion>
    {
        let (subject, mode) = (request.subject, mode(of: request.subject))
        guard subject.isValid, !subject.isContext, subject.context != .global else { throw .invalidSubject(subject) }
        try check(request.definition.ruleSet, by: config(of: subject), budget)
        let parsed = Result { () throws(RegistryRefusal) in try self.candidate(request, isNew: mode != .import, budget)
        }
        // A schema that is stored already need not be valid by the rules for new ones.
        if let sent = (try? parsed.get()) ?? (try? self.candidate(request, isNew: false, budget)),
            let known = known(sent.definition, for: request, budget)
        {
            return RegistryChange([], answer: known)
        }
        // A search that has ended early must not lead to a second version of the same schema.
        if let refusal = budget.refusal { throw RegistryRefusal(refusal) }
        try requireWritable(subject)
        guard (request.id != nil) == (mode == .import) else {
            throw .notPermitted("Subject \(subject) is not in \(request.id == nil ? "read-write" : "import") mode")
        }
        if let frozen = associations(of: subject).first(where: \.isFrozen) { throw .frozen(frozen) }
        let key = VersionKey(subject, try number(for: request))
        var candidate = try parsed.get()
        if mode != .import {
            candidate.definition = inheriting(candidate.definition, for: request, as: key.number)
            try requireEnforceable(candidate, in: subject, budget)
            let earlier = request.isForced ? [] : versions(of: subject)
            let reasons = try reasons(against: candidate, after: earlier, in: subject, budget)
            guard reasons.isEmpty else { throw .incompatible(subject, reasons) }
        }
        let version = SchemaVersion(key, id: try id(for: candidate.definition, request), candidate.definition)
        if let taken = self.version(key, includingDeleted: true), taken.id != version.id {
            throw .notPermitted("Version \(key.number) of subject \(subject) has the id \(taken.id) already")
        }
        return RegistryChange(records(adding: version), answer: version)
    }

    /// The version of a subject that has this schema, the latest one if there are several.
    public func lookUp(_ request: Registration, includingDeleted: Bool = false, budget: WorkBudget = WorkBudget())
        throws(RegistryRefusal)
        -> SchemaVersion?
    {
        guard request.hasText else { return nil }
        let sent = try candidate(request, isNew: false, budget).definition
        let versions = versions(of: request.subject, includingDeleted: includingDeleted)
        let inherited = inheriting(sent, for: request, as: nil)
        if let found = versions.last(where: { matches(sent, $0, budget) })
            ?? versions.last(where: { matches(inherited, $0, budget) })
        {
            return found
        }
        guard sent.format == .protobuf, Base64.decode(request.definition.text) != nil else { return nil }
        return versions.last { version in
            guard let described = budget.releasing({ describedDefinition(of: version, for: request, budget) }) else {
                return false
            }
            let stored = SchemaVersion(version.key, id: version.id, described)
            return matches(sent, stored, budget) || matches(inherited, stored, budget)
        }
    }

    /// What would be stored of a Protobuf version if `request` sent its descriptor. Reading a descriptor drops custom
    /// options, so a file that has any never equals its own descriptor.
    private func describedDefinition(of version: SchemaVersion, for request: Registration, _ budget: WorkBudget)
        -> SchemaDefinition?
    {
        guard case .protobuf(let schema)? = try? parse(version, budget: budget) else { return nil }
        var request = request
        request.definition = version.definition
        request.definition.text = schema.serializedText
        return try? candidate(request, isNew: false, budget).definition
    }

    /// Why the subject would refuse a schema; empty when it would take it.
    ///
    /// - Parameter earlier: What to compare it with, from the oldest to the latest.
    public func reasons(
        against request: Registration, after earlier: [SchemaVersion], budget: WorkBudget = WorkBudget()
    ) throws(RegistryRefusal)
        -> [String]
    {
        guard request.hasText else { throw .invalidSchema("Empty schema") }
        var candidate = try candidate(request, isNew: true, budget)
        candidate.definition = inheriting(candidate.definition, for: request, as: nil)
        try requireEnforceable(candidate, in: request.subject, budget)
        return try reasons(against: candidate, after: earlier, in: request.subject, budget)
    }

    func requireWritable(_ subject: SubjectName) throws(RegistryRefusal) {
        guard mode(of: subject).isReadOnly else { return }
        throw .notPermitted(
            "\(subject.isContext ? "Context \(subject.context)" : "Subject \(subject)") is in read-only mode")
    }

    func check(_ rules: RuleSet, by config: SubjectConfig, _ budget: WorkBudget) throws(RegistryRefusal) {
        do { try rules.check(expressions: config.validatesRules != false, budget: budget) } catch {
            throw .invalidRuleSet(error)
        }
    }

    /// Refuses a rule that brokers could not enforce, unless the latest version has it with the same defect. Such a
    /// rule was imported or is older than this check, and serializers pass it on to the versions that they register.
    private func requireEnforceable(_ candidate: Candidate, in subject: SubjectName, _ budget: WorkBudget)
        throws(RegistryRefusal)
    {
        let metadata = candidate.definition.metadata
        guard metadata.properties[SchemaMetadata.rolloutProperty] == nil || metadata.rolloutEnd != nil else {
            throw .invalidSchema("'\(SchemaMetadata.rolloutProperty)' must be a time such as 2027-12-31T00:00:00Z.")
        }
        var found = UnenforceableRule.all(in: candidate.definition, candidate.schema)
        if !found.isEmpty, let latest = latest(of: subject),
            let schema = budget.releasing({ try? parse(latest, budget: budget) })
        {
            let inherited = Set(UnenforceableRule.all(in: latest.definition, schema).map(\.rule))
            found.removeAll { inherited.contains($0.rule) }
        }
        if let first = found.first { throw .invalidRuleSet(first.error) }
    }

    // MARK: What would be stored

    private func candidate(_ request: Registration, isNew: Bool, _ budget: WorkBudget) throws(RegistryRefusal)
        -> Candidate
    {
        let (context, config) = (request.subject.context, config(of: request.subject))
        var definition = request.definition
        guard definition.text.utf8.count <= SchemaLimits().byteCountMax else {
            throw .tooLarge("it has \(definition.text.utf8.count) bytes; allowed are \(SchemaLimits().byteCountMax).")
        }
        if !request.hasText {
            guard let latest = latest(of: request.subject)?.definition else { throw .invalidSchema("Empty schema") }
            (definition.format, definition.text, definition.references) = (
                latest.format, latest.text, latest.references
            )
        }
        // A stored reference names a number, so that its id always gives the same schema.
        for (index, reference) in definition.references.enumerated() {
            definition.references[index].version = version(reference.key(in: context))?.number ?? reference.version
        }
        do throws(ParseError) {
            var source = try source(of: definition, in: context, isNew: isNew, budget: budget)
            source.isNew = isNew && config.validatesNewSchemas != false
            let schema = try ParsedSchema(definition.format, source, budget: budget)
            let normalizes = request.normalizes || config.normalizes == true
            definition.text = normalizes ? schema.normalizedText : schema.canonicalText
            if normalizes { definition.references.sort { $0.name.utf16.lexicographicallyPrecedes($1.name.utf16) } }
            // The stored text may be longer than the one that was sent, and has to be read again.
            if definition.text.utf8.count > source.text.utf8.count {
                source.text = definition.text
                _ = try budget.releasing { () throws(ParseError) in
                    try ParsedSchema(definition.format, source, budget: budget)
                }
            }
            return Candidate(definition: definition, schema: schema)
        } catch {
            throw .invalidSchema(error)
        }
    }

    /// With the metadata and rules that the latest version and the config add.
    private func inheriting(_ sent: SchemaDefinition, for request: Registration, as number: Int32?) -> SchemaDefinition
    {
        let (config, latest) = (config(of: request.subject), latest(of: request.subject)?.definition ?? sent)
        var definition = sent
        definition.metadata = (config.defaultMetadata ?? SchemaMetadata())
            .merging(request.hasMetadata ? sent.metadata : latest.metadata)
            .merging(config.overrideMetadata ?? SchemaMetadata())
        definition.ruleSet = (config.defaultRuleSet ?? RuleSet())
            .merging(request.hasRuleSet ? sent.ruleSet : latest.ruleSet)
            .merging(config.overrideRuleSet ?? RuleSet())
        let property = SchemaMetadata.versionProperty
        if let number, request.version != nil || definition.metadata.properties[property] != nil {
            definition.metadata.properties[property] = String(number)
        }
        return definition
    }

    private func latest(of subject: SubjectName) -> SchemaVersion? {
        version(VersionKey(subject, SchemaVersion.latest))
    }

    // MARK: Finding it again

    /// The live version that a registration only repeats.
    private func known(_ sent: SchemaDefinition, for request: Registration, _ budget: WorkBudget) -> SchemaVersion? {
        let config = config(of: request.subject)
        let inherited = inheriting(sent, for: request, as: nil)
        let eligible = versions(of: request.subject).filter { request.id ?? $0.id == $0.id }
        // What the config adds has to reach a version, so the schema as it was sent is then not enough.
        let forms = config.addsToSchemas && request.id == nil ? [inherited] : [sent, inherited]
        let versions: [SchemaVersion] =
            switch request.version {
            case nil: eligible
            case SchemaVersion.latest?: eligible.suffix(1)
            case let number?: eligible.filter { $0.number == number }
            }
        for form in forms {
            if let found = versions.last(where: { matches(form, $0, budget) }) { return found }
        }
        return nil
    }

    /// Whether a definition is that of a version, apart from what clients cannot know to send.
    private func matches(_ definition: SchemaDefinition, _ version: SchemaVersion, _ budget: WorkBudget) -> Bool {
        guard budget.spend(steps: 1 + definition.metadata.properties.count) else { return false }
        var (sent, stored) = (definition, version.definition)
        let property = SchemaMetadata.versionProperty
        let number = sent.metadata.properties.removeValue(forKey: property)
        let storedNumber = stored.metadata.properties.removeValue(forKey: property) ?? String(version.number)
        guard number ?? storedNumber == storedNumber else { return false }
        // Java's Avro serializer sends a schema with its references written into it.
        if sent.format == .avro, sent.references.isEmpty, !stored.references.isEmpty,
            case .avro(let schema)? = budget.releasing({ try? parse(version, budget: budget) })
        {
            (stored.text, stored.references) = (schema.selfContainedText, [])
        }
        return sent == stored
    }

    // MARK: Compatibility

    private func reasons(
        against candidate: Candidate, after earlier: [SchemaVersion], in subject: SubjectName, _ budget: WorkBudget
    ) throws(RegistryRefusal) -> [String] {
        let config = config(of: subject)
        if config.validatesFields == true {
            let objections = ReservedFields(of: candidate.definition.metadata).objections(
                to: candidate.schema, after: earlier.last.map { ReservedFields(of: $0.definition.metadata) })
            guard objections.isEmpty else { return objections + ["{validateFields: 'true'}"] }
        }
        guard let level = config.level, level != .none else { return [] }
        func group(_ definition: SchemaDefinition) -> String? {
            config.compatibilityGroup.flatMap { definition.metadata.properties[$0] }
        }
        let peers = earlier.filter { group($0.definition) == group(candidate.definition) }
        for version in level.isTransitive ? peers.reversed() : peers.suffix(1) {
            let found: [Incompatibility]
            do {
                found = try budget.releasing { () throws(ParseError) in
                    level.incompatibilities(
                        of: candidate.schema, after: try parse(version, budget: budget), budget: budget)
                }
            } catch {
                throw .invalidSchema("version \(version.number) of subject \(subject) cannot be read: \(error)")
            }
            guard found.isEmpty else {
                return found.map { "{errorType:'\($0.kind)', description:'\($0.message)', path:'\($0.path)'}" }
                    + ["{oldSchemaVersion: \(version.number)}", "{compatibility: '\(level.rawValue)'}"]
            }
        }
        return []
    }

    // MARK: Numbers

    private func number(for request: Registration) throws(RegistryRefusal) -> Int32 {
        let last = versions(of: request.subject, includingDeleted: true).last?.number ?? 0
        let chosen = request.version.flatMap { $0 > 0 ? $0 : nil }
        if let chosen, request.id != nil { return chosen }
        guard last < .max else { throw .notPermitted("Subject \(request.subject) has used up its version numbers") }
        guard chosen ?? last + 1 == last + 1 else {
            throw .invalidSchema("Version is not one more than previous version")
        }
        return last + 1
    }

    private func id(for definition: SchemaDefinition, _ request: Registration) throws(RegistryRefusal) -> SchemaID {
        let context = request.subject.context
        if let id = request.id {
            guard versions(withID: id, in: context).first.map({ $0.definition == definition }) ?? true else {
                throw .notPermitted("Overwrite new schema with id \(id) is not permitted.")
            }
            return id
        }
        let equal = versions(withGUID: definition.guid).first {
            $0.subject.context == context && $0.definition == definition
        }
        if let equal { return equal.id }
        // The global context has no schemas. A restore reserves ids in it for all contexts.
        let last = max(lastID(in: context), lastID(in: .global))
        guard last.rawValue < .max else { throw .notPermitted("Context \(context) has used up its ids") }
        return last.next
    }

    private func records(adding version: SchemaVersion) -> [RegistryRecord] {
        let context = version.subject.context
        // As in Confluent's registry, a subject holds an id once: a soft-deleted version gives way to its successor.
        let replaced = versions(of: version.subject, includingDeleted: true).filter {
            $0.isDeleted && $0.id == version.id && $0.number < version.number && referrers(of: $0.key).isEmpty
        }
        return (contexts.contains(context) ? [] : [.context(context, exists: true)]) + [.version(version)]
            + replaced.map { .versionRemoved($0.key) }
    }
}

extension SubjectName {
    private static let byteCountMax = 1_000

    /// Whether a client may give this name to a subject or a context.
    var isValid: Bool {
        byteCount <= Self.byteCountMax && !["__GLOBAL", "__EMPTY"].contains(name)
            && !rawValue.unicodeScalars.contains { $0.properties.generalCategory == .control }
    }
}

extension SubjectConfig {
    fileprivate var addsToSchemas: Bool {
        defaultMetadata != nil || overrideMetadata != nil || defaultRuleSet != nil || overrideRuleSet != nil
    }
}
