// SPDX-License-Identifier: Apache-2.0

internal import PersistentCollections
public import Primitives

/// All that the registry knows: what replaying `_schemas` gives. Made of persistent trees, so a copy is a snapshot.
public struct RegistryImage: Sendable {
    private struct QualifiedID: Hashable {
        let context: ContextName
        let id: SchemaID
    }

    /// The offset in `_schemas` up to which records are replayed. Its owner moves it.
    public var position = Offset.zero

    /// By number, soft-deleted ones included; never empty. The other three trees of versions are indexes of this one.
    private var versionsBySubject: PersistentDictionary<SubjectName, [SchemaVersion]> = [:]
    private var sortedSubjects = PersistentSortedSet<SubjectName>()
    private var versionsByID: PersistentDictionary<QualifiedID, [SchemaVersion]> = [:]
    private var versionsByGUID: PersistentDictionary<SchemaGUID, [SchemaVersion]> = [:]
    private var referrersByKey: PersistentDictionary<VersionKey, [SchemaVersion]> = [:]
    private var configs: PersistentDictionary<SubjectName, SubjectConfig> = [:]
    private var modes: PersistentDictionary<SubjectName, SubjectMode> = [:]
    private var associationsByTopic: PersistentDictionary<String, [Association]> = [:]
    private var associationsBySubject: PersistentDictionary<SubjectName, [Association]> = [:]
    private var lastIDs: PersistentDictionary<ContextName, SchemaID> = [:]
    /// No set is empty.
    private var keyNeedsBySubject: PersistentDictionary<SubjectName, Set<KeyNeed>> = [:]
    /// The subjects that have a living version with rules for brokers, by their `nameStart`. No set is empty.
    private var ruledSubjects: PersistentDictionary<String?, Set<SubjectName>> = [:]
    private var namedContexts: Set<ContextName> = []

    public init() {}

    // MARK: Replaying

    /// The only place that changes the image.
    public mutating func replay(_ record: RegistryRecord) {
        switch record {
        case .version(let version):
            // One id never gets a second schema, whatever was written to the topic.
            let known = versions(withID: version.id, in: version.subject.context).first
            if known.map({ $0.definition.text == version.definition.text }) ?? true { put(version) }
        case .versionRemoved(let key): remove(key)
        case .subjectDeleted(let subject, let number):
            for version in versions(of: subject) where version.number <= number { put(version.deleted) }
        case .subjectCleared(let scope):
            for version in allVersions(within: scope) where version.isDeleted { remove(version.key) }
        case .config(let subject, let config): configs[subject] = config
        case .mode(let subject, let mode): modes[subject] = mode
        case .context(let context, exists: true): if context != .default { namedContexts.insert(context) }
        case .context(let context, exists: false): namedContexts.remove(context)
        case .association(let association, let exists):
            func update(_ list: inout [Association]?) {
                let updated = (list ?? []).filter { !association.replaces($0) } + (exists ? [association] : [])
                list = updated.isEmpty ? nil : updated
            }
            update(&associationsByTopic[association.topic])
            update(&associationsBySubject[association.subject])
        case .lastID(let context, let id): lastIDs[context] = max(id, lastID(in: context))
        }
    }

    private mutating func put(_ version: SchemaVersion) {
        remove(version.key)
        let context = version.subject.context
        let place = versionsBySubject[version.subject]?.firstIndex(notBelow: version.number) ?? 0
        versionsBySubject[version.subject, default: []].insert(version, at: place)
        sortedSubjects.set(version.subject, isMember: true)
        versionsByID[QualifiedID(context: context, id: version.id), default: []].append(version)
        versionsByGUID[version.guid, default: []].append(version)
        for key in Set(version.referencedKeys) { referrersByKey[key, default: []].append(version) }
        for need in version.keyNeeds { keyNeedsBySubject[version.subject, default: []].insert(need) }
        if version.bindsBrokers { ruledSubjects[version.subject.nameStart, default: []].insert(version.subject) }
        replay(.lastID(context, version.id))
        replay(.context(context, exists: true))
    }

    private mutating func remove(_ key: VersionKey) {
        guard let version = version(key, includingDeleted: true) else { return }
        versionsBySubject.remove(version, under: key.subject)
        if versionsBySubject[key.subject] == nil { sortedSubjects.set(key.subject, isMember: false) }
        versionsByID.remove(version, under: QualifiedID(context: key.subject.context, id: version.id))
        versionsByGUID.remove(version, under: version.guid)
        for referenced in version.referencedKeys { referrersByKey.remove(version, under: referenced) }
        if version.bindsBrokers, !versions(of: key.subject).contains(where: \.bindsBrokers) {
            let rest = subjectsWithRules(namedAfter: key.subject.nameStart).subtracting([key.subject])
            ruledSubjects[key.subject.nameStart] = rest.isEmpty ? nil : rest
        }
        guard !version.keyNeeds.isEmpty else { return }
        let needs = Set(versions(of: key.subject, includingDeleted: true).flatMap(\.keyNeeds))
        keyNeedsBySubject[key.subject] = needs.isEmpty ? nil : needs
    }

    // MARK: Subjects and versions

    /// In no order; those whose versions are all soft-deleted too.
    public var subjects: some Collection<SubjectName> { versionsBySubject.keys }

    /// The subjects from `first` on, sorted. They are found only as the caller takes them.
    ///
    /// - Parameter prefixes: Unless it is empty, only the qualified names that begin with one of these are included.
    public func subjects(from first: SubjectName?, withPrefixes prefixes: [String]) -> AnySequence<SubjectName> {
        sortedSubjects.elements(from: first, withPrefixes: prefixes, name: \.rawValue)
    }

    /// Sorted; the default context is first.
    public var contexts: [ContextName] { [.default] + namedContexts.sorted() }

    /// From the oldest to the latest.
    public func versions(of subject: SubjectName, includingDeleted: Bool = false) -> [SchemaVersion] {
        let all = versionsBySubject[subject] ?? []
        return includingDeleted ? all : all.filter { !$0.isDeleted }
    }

    /// The versions of one subject, or of all subjects of a context, soft-deleted ones included.
    func allVersions(within scope: SubjectName) -> [SchemaVersion] {
        (scope.isContext ? subjects.filter(scope.covers).sorted() : [scope]).flatMap {
            versions(of: $0, includingDeleted: true)
        }
    }

    /// - Parameter key: Its number may be `SchemaVersion.latest`.
    public func version(_ key: VersionKey, includingDeleted: Bool = false) -> SchemaVersion? {
        guard let all = versionsBySubject[key.subject] else { return nil }
        guard key.number != SchemaVersion.latest else { return all.last { includingDeleted || !$0.isDeleted } }
        let found = all[all.firstIndex(notBelow: key.number)...].first
        return found.flatMap { $0.number == key.number && (includingDeleted || !$0.isDeleted) ? $0 : nil }
    }

    /// Every version that uses an id, soft-deleted ones included; empty for an id that is not in use.
    public func versions(withID id: SchemaID, in context: ContextName) -> [SchemaVersion] {
        versionsByID[QualifiedID(context: context, id: id)] ?? []
    }

    /// The same for a guid, in all contexts.
    public func versions(withGUID guid: SchemaGUID) -> [SchemaVersion] { versionsByGUID[guid] ?? [] }

    /// The versions that refer to one directly, soft-deleted ones included.
    public func referrers(of key: VersionKey) -> [SchemaVersion] { referrersByKey[key] ?? [] }

    /// The highest id that a context has ever given; 0 before the first.
    public func lastID(in context: ContextName) -> SchemaID { lastIDs[context] ?? SchemaID(0) }

    // MARK: Encryption

    /// The DEKs that the rules of all versions name, soft-deleted ones included. In no order.
    public var keyNeeds: some Sequence<KeyNeed> { keyNeedsBySubject.values.joined() }
    public func keyNeeds(of subject: SubjectName) -> Set<KeyNeed> { keyNeedsBySubject[subject] ?? [] }
    public var hasKeyNeeds: Bool { !keyNeedsBySubject.isEmpty }

    // MARK: Rules

    /// Whether a living version of any subject has a condition or an encryption that brokers enforce.
    public var hasRules: Bool { !ruledSubjects.isEmpty }
    public func hasRules(_ subject: SubjectName) -> Bool {
        hasRules && subjectsWithRules(namedAfter: subject.nameStart).contains(subject)
    }

    /// - Parameter topic: Nil for the subjects that are named after no topic.
    func subjectsWithRules(namedAfter topic: String?) -> Set<SubjectName> { ruledSubjects[topic] ?? [] }

    // MARK: Associations

    /// In no order.
    public var associations: some Sequence<Association> { associationsByTopic.values.joined() }
    public func associations(ofTopic topic: String) -> [Association] { associationsByTopic[topic] ?? [] }
    public func associations(of subject: SubjectName) -> [Association] { associationsBySubject[subject] ?? [] }

    // MARK: Configs and modes

    /// What is set for exactly this subject or context.
    public func ownConfig(of subject: SubjectName) -> SubjectConfig? { configs[subject] }
    public func ownMode(of subject: SubjectName) -> SubjectMode? { modes[subject] }

    /// The subjects and contexts that have a mode of their own, in no order.
    var subjectsWithMode: some Collection<SubjectName> { modes.keys }

    /// What holds for a subject: its own config, then its context's, then the global context's. It always has a level.
    public func config(of subject: SubjectName) -> SubjectConfig {
        let wider = [subject.context.scope, ContextName.global.scope].compactMap { configs[$0] } + [.initial]
        return wider.reduce(configs[subject] ?? SubjectConfig()) { $0.inheriting(from: $1) }
    }

    /// The same for the mode.
    public func mode(of subject: SubjectName) -> SubjectMode {
        let scopes = [subject, subject.context.scope, ContextName.global.scope].compactMap { modes[$0] }
        return scopes.contains(.readOnlyOverride) ? .readOnlyOverride : scopes.first ?? .readWrite
    }

    /// The subjects that stand for another one, in no order.
    public var aliases: [SubjectName] { configs.keys.filter { resolvingAlias($0) != $0 } }

    /// The subject that an alias stands for; any other subject stands for itself.
    public func resolvingAlias(_ subject: SubjectName) -> SubjectName {
        guard let alias = configs[subject]?.alias, !alias.isEmpty else { return subject }
        return SubjectName(alias, in: subject.context)
    }
}

extension SubjectName {
    /// Whether this is `subject` itself, its context, or the global context.
    public func covers(_ subject: SubjectName) -> Bool {
        self == subject || isContext && (context == subject.context || context == .global)
    }
}

extension SchemaVersion {
    fileprivate var bindsBrokers: Bool {
        let rules = definition.ruleSet
        return !isDeleted && (!rules.bindingEncryption.isEmpty || rules.bindingConditions.contains(where: \.isCEL))
    }
}

extension [SchemaVersion] {
    /// Bisects versions that are sorted by number.
    fileprivate func firstIndex(notBelow number: Int32) -> Int {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if self[middle].number < number { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

extension PersistentDictionary where Value == [SchemaVersion] {
    fileprivate mutating func remove(_ version: SchemaVersion, under key: Key) {
        self[key]?.removeAll { $0 === version }
        if self[key]?.isEmpty == true { self[key] = nil }
    }
}
