// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// What the rules of a subject demand of its records, whichever version they name.
///
/// A serializer that registers its own schema gets a version without the rules or the tags. So a record has to meet the
/// conditions of the latest version too, and to have ciphertext wherever any living version encrypts.
struct SubjectRules: Sendable {
    /// The latest version, if it has conditions.
    private(set) var conditioned: SchemaVersion?
    /// Empty during a rollout.
    private var encrypting: [(version: SchemaVersion, fields: EncryptedFields)] = []
    /// The fields that the latest version has stopped encrypting.
    private var released: Set<[String]> = []

    init(
        of subject: SubjectName, in image: RegistryImage, at now: Timestamp, checksEncryption: Bool,
        _ schemas: inout SchemaCache
    ) throws(RecordViolation) {
        guard image.hasRules(subject), case let versions = image.versions(of: subject), let latest = versions.last
        else { return }
        func parsed(_ version: SchemaVersion) throws(RecordViolation) -> RecordSchema {
            do { return try schemas.schema(of: version, in: image) } catch {
                throw RecordViolation(
                    .unknownSchema, "version \(version.number) of subject '\(subject)' has rules, and cannot be read")
            }
        }
        let newest = try parsed(latest)
        if (try? newest.contract.get().isEmpty) != true { conditioned = latest }
        guard checksEncryption, latest.definition.metadata.rolloutEnd.map({ $0 <= now }) ?? true else { return }
        released = newest.releasedPaths
        for version in versions where !version.definition.ruleSet.bindingEncryption.isEmpty {
            guard let encrypted = try parsed(version).encrypted,
                encrypted.ignoredName != nil || encrypted.fields?.allSatisfy({ released.contains($0.path) }) != true
            else { continue }
            encrypting.append((version, encrypted))
        }
    }

    var requiresEncryption: Bool { !encrypting.isEmpty }

    /// Whether a record that names no version cannot pass.
    var bindsAllRecords: Bool { conditioned != nil || requiresEncryption }

    /// Refuses a version whose records would have clear text in a field that the subject encrypts.
    func requireEncryption(by version: SchemaVersion, _ own: RecordSchema) throws(RecordViolation) {
        guard requiresEncryption else { return }
        if let name = own.encrypted?.ignoredName {
            throw RecordViolation(
                .clearText,
                "serializers do not encrypt '\(name)' of subject '\(version.subject)' despite its tag: put the tag on "
                    + "fields that have strings or bytes")
        }
        for (other, fields) in encrypting where other !== version {
            guard let name = fields.exposedName(in: own.schema, encrypting: own.encrypted, except: released) else {
                continue
            }
            throw RecordViolation(
                .clearText,
                "version \(version.number) of subject '\(version.subject)' does not encrypt '\(name)' as version "
                    + "\(other.number) does: set auto.register.schemas=false, and use a version that encrypts")
        }
    }
}
