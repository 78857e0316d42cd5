// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeRows
internal import SchemaRegistry
internal import Tenancy
internal import Text

/// What a derived topic's query does with encrypted fields. It never has a key, so it sees only their ciphertext.
///
/// The output's schema gets a rule of mode `READ` for the fields that the query copies unchanged. The key registry
/// then answers a deserializer with the origin's DEK.
/// - SeeAlso: docs/guides/field-encryption.md
struct PassedCiphertext {
    /// A field of the output that has the ciphertext of a source's field.
    private struct Copy {
        let path: [String]
        let topic: String
        /// Nil if no single rule of the source's subject encrypts the field.
        let rule: Rule?
        /// Whether another version of that subject has the field in clear text, or under another key.
        let isMixed: Bool
        /// Whether another version encrypts it in a way that `rule` cannot decrypt.
        let isRekeyed: Bool
    }

    /// What a deserializer needs to find the DEK, and to read the ciphertext's frame.
    private static let parameters = ["encrypt.kek.name", "encrypt.dek.algorithm", "encrypt.dek.expiry.days"]

    /// By the dotted path of the output's field in lower case, the tags that its rule names.
    private(set) var tags: [String: [String]] = [:]
    private var ruleSet = RuleSet()
    private var columns: Set<String> = []
    private var warnings: [String] = []
    /// The encrypted fields that the query reads.
    private var usedFields: Set<String> = []

    /// - Parameter topics: The topic of each table that the query reads.
    init(
        _ analysis: DerivedAnalysis, schemas: [TableName: IcebergSchema], topics: [TableName: String],
        _ registry: RegistryImage, _ budget: WorkBudget
    ) {
        let versions = topics.mapValues { Self.versions(of: $0, in: registry, budget) }
        let encrypted = schemas.mapValues(\.encryptedPaths)
        var copies: [Copy] = []
        var computed = analysis.conditionFields
        for column in analysis.columns {
            guard let source = column.copyOf, source.jsonPath.isEmpty, column.sources == [source] else {
                computed.formUnion(column.sources)
                continue
            }
            for path in encrypted[source.table] ?? [] where path.starts(with: source.path) {
                let found = Self.rules(at: path, among: versions[source.table] ?? [])
                let (own, topic) = ([column.name] + path.dropFirst(source.path.count), topics[source.table] ?? "")
                copies.append(
                    Copy(
                        path: own, topic: topic, rule: found.latest, isMixed: found.isMixed, isRekeyed: found.isRekeyed)
                )
            }
        }
        let used = computed.flatMap { field in
            (encrypted[field.table] ?? []).filter { $0.starts(with: field.path) || field.path.starts(with: $0) }
                .map { [field.table.description] + $0 }
        }
        warn(
            about: used, "The query computes on encrypted fields, and sees only their ciphertext",
            remedy: "It cannot compare them with clear values, and what it makes of them cannot be decrypted.")
        columns = Set(copies.map { $0.path[0] })
        usedFields = Set((used + copies.map(\.path)).map { $0.joined(separator: ".") })
        addRules(for: copies, registry, topics: Set(topics.values))
        for (table, all) in versions.sorted(by: { "\($0.key)" < "\($1.key)" })
        where all.last?.encrypted?.encryptsPayload == true {
            warnings.append("The values of \(table) are encrypted as a whole, so the query cannot read their fields.")
        }
    }

    /// Nil if the query meets no encrypted field.
    var encryption: DerivedDefinition.Encryption? {
        guard !columns.isEmpty || !warnings.isEmpty else { return nil }
        return .init(columns: columns.sorted(), ruleSet: ruleSet.json.text, warnings: warnings)
    }

    /// Equal values can have different ciphertexts, so the groups and totals of an aggregate would be wrong.
    func requireNoneUsed() throws(DerivedRefusal) {
        guard !usedFields.isEmpty else { return }
        let names = usedFields.sorted().prefix(10).joined(separator: ", ")
        throw .invalid(
            "an aggregate would see only the ciphertext of \(names). Leave encrypted "
                + "fields out, or compute the totals in a consumer that has their key")
    }

    private mutating func addRules(for copies: [Copy], _ registry: RegistryImage, topics: Set<String>) {
        var undecryptable: [[String]] = []
        for copy in copies {
            // A subject has one DEK for a KEK and an algorithm, but each origin has made its own.
            guard var rule = copy.rule.map(Self.readingRule),
                !copies.contains(where: { $0.topic != copy.topic && $0.rule?.kekName == rule.kekName })
            else {
                undecryptable.append(copy.path)
                continue
            }
            if copy.isMixed { rule.onFailure = "NONE" }
            let index =
                ruleSet.domainRules.firstIndex { $0.params == rule.params && $0.onFailure == rule.onFailure }
                ?? ruleSet.domainRules.count
            rule.name = "decrypt-\(index + 1)"
            rule.tags = ["MYELIN_CIPHERTEXT_\(index + 1)"]
            if index == ruleSet.domainRules.count { ruleSet.domainRules.append(rule) }
            tags[copy.path.joined(separator: ".").lowercased()] = Array(rule.tags)
        }
        let decryptable = copies.filter { !undecryptable.contains($0.path) }
        warn(
            about: undecryptable, "Deserializers cannot decrypt these fields of the output",
            remedy: "That needs a field with one rule in its topic's subject, and each KEK's fields from one topic.")
        warn(
            about: decryptable.filter(\.isRekeyed).map(\.path),
            "Another version of the source's schema encrypts these fields with another key, algorithm or rotation",
            remedy: "Deserializers give the copies of that version's records as ciphertext, without an error.")
        let ambiguous = decryptable.filter { copy in
            topics.subtracting([copy.topic]).contains { other in
                registry.versions(of: RecordPart.value.subject(of: other), includingDeleted: true)
                    .contains { $0.definition.ruleSet.encryptingRules.contains { $0.kekName == copy.rule?.kekName } }
            }
        }
        warn(
            about: ambiguous.map(\.path), "Several sources of the query use the KEK of these fields",
            remedy: "Deserialize the output's records under the name of the topic that the fields come from.")
    }

    private mutating func warn(about paths: [[String]], _ problem: String, remedy: String) {
        let names = Set(paths.map { $0.joined(separator: ".") }).sorted()
        guard !names.isEmpty else { return }
        let listed = names.prefix(10).joined(separator: ", ") + (names.count > 10 ? " and others" : "")
        warnings.append("\(problem): \(listed). \(remedy)")
    }

    /// The origin's rule without what only its producers need.
    private static func readingRule(_ origin: Rule) -> Rule {
        var rule = origin
        rule.mode = .read
        rule.params = origin.params.filter { parameters.contains($0.key) }
        rule.doc = nil
        rule.onSuccess = nil
        let action = origin.onFailure?.split(separator: ",").last?.filter { $0 != " " }
        rule.onFailure = action?.uppercased() == "NONE" ? "NONE" : nil
        return rule
    }

    // MARK: The versions of a source

    private typealias Version = (encrypted: EncryptedFields?, places: [SchemaOutline.Place])

    /// Oldest first; empty if none encrypts. Deleted versions count, because their records remain.
    private static func versions(of topic: String, in registry: RegistryImage, _ budget: WorkBudget) -> [Version] {
        let all = registry.versions(of: RecordPart.value.subject(of: topic), includingDeleted: true)
        guard all.contains(where: { !$0.definition.ruleSet.encryptingRules.isEmpty }) else { return [] }
        return all.compactMap { version in
            guard let schema = try? registry.parse(version, budget: budget) else { return nil }
            return (EncryptedFields(of: schema, version.definition), SchemaOutline(of: schema).places ?? [])
        }
    }

    private static func rules(at column: [String], among versions: [Version]) -> (
        latest: Rule?, isMixed: Bool, isRekeyed: Bool
    ) {
        let names = column.map(ColumnName.field)
        // The current state of a change stream has the fields of `after`.
        let path = [names, ["after"] + names].first { path in versions.contains { $0.encrypted?.field(at: path) != nil }
        }
        guard let path else { return (nil, false, false) }
        let all = versions.filter { $0.places.contains { $0.isAt(path) } }.map { $0.encrypted?.field(at: path)?.rules }
        guard let latest = all.compactMap(\.self).last, latest.count == 1, latest[0].kekName != nil else {
            return (nil, false, false)
        }
        let isRekeyed = all.compactMap(\.self).contains { $0.map(\.cipher) != [latest[0].cipher] }
        return (latest[0], isRekeyed || all.contains(nil), isRekeyed)
    }

    /// The ways in which the versions of a topic have encrypted fields.
    fileprivate static func ciphers(of topic: String, in registry: RegistryImage, _ budget: WorkBudget) -> Set<Cipher> {
        Set(
            versions(of: topic, in: registry, budget).flatMap { $0.encrypted?.fields ?? [] }.flatMap(\.rules).map(
                \.cipher))
    }
}

/// What two rules have to agree on, so that one decrypts what the other has encrypted.
private struct Cipher: Hashable {
    let kekName: KEKName?
    let algorithm: String
    /// Only then does the ciphertext begin with the version of its DEK.
    let rotates: Bool
}

extension Rule {
    fileprivate var kekName: KEKName? { params[Self.kekParameter].map(KEKName.init) }

    fileprivate var cipher: Cipher {
        Cipher(
            kekName: kekName, algorithm: params["encrypt.dek.algorithm"] ?? "AES256_GCM",
            rotates: (params["encrypt.dek.expiry.days"].flatMap { Int($0) } ?? 0) > 0)
    }
}

extension DerivedDefinition {
    /// Tells of the fields that a source has begun to encrypt, or encrypts in another way, since the query was saved.
    func encryptionWarnings(under lineage: QueryLineage, _ registry: RegistryImage, _ budget: WorkBudget) throws
        -> [String]
    {
        // An aggregate stops instead.
        guard aggregate == nil else { return [] }
        let readable = Set(try registered.ruleSet.domainRules.map(\.cipher))
        return try zip(sources, lineage.sources.indices).compactMap { source, index in
            guard let latest = registry.versions(of: RecordPart.value.subject(of: source.topic)).last,
                !latest.definition.ruleSet.encryptingRules.isEmpty,
                let fields = try EncryptedFields(of: registry.parse(latest, budget: budget), latest.definition)?.fields
            else { return nil }
            let known = try source.savedColumns.encryptedPaths.map { $0.map(ColumnName.field) }
            let used = lineage.usedFields.filter { $0.source == index }.map { $0.path.map(ColumnName.field) }
            let read = fields.filter { used.contains(where: $0.place.isWithin) }
            if let new = read.first(where: { !known.contains(where: $0.place.isWithin) }) {
                return "\(source.topic) now encrypts \(new.path.joined(separator: ".")), so the query sees its "
                    + "ciphertext. Save the query again, so that consumers can decrypt the output."
            }
            let outdated = readable.subtracting(fields.flatMap(\.rules).map(\.cipher))
            guard let changed = read.first(where: { readable.isDisjoint(with: $0.rules.map(\.cipher)) }),
                !outdated.isDisjoint(with: PassedCiphertext.ciphers(of: source.topic, in: registry, budget))
            else { return nil }
            return "\(source.topic) now encrypts \(changed.path.joined(separator: ".")) with another key, algorithm or "
                + "rotation, so consumers cannot decrypt the output's new records. Save the query again."
        }
    }
}
