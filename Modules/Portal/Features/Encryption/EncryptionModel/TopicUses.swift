// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import SchemaRegistry
internal import Text

/// What relies on the fields of a topic.
package struct TopicUses: Sendable {
    package var maskedFields: [String] = []
    package var hasTable = false
    /// The paths of the fields that each derived topic reads; nil if those are not known yet.
    package var queries: [String: [[String]]?] = [:]
    /// The names of the fields of the keys' schema.
    package var keyFields: Set<String> = []

    package init() {}

    /// Sentences that say what follows from a change. Empty if nothing changes.
    ///
    /// - Parameters:
    ///   - old: Like `new`, complete.
    ///   - fields: Those of the latest version.
    package func consequences(from old: EncryptionChoice, to new: EncryptionChoice, among fields: [TextField])
        -> [String]
    {
        let added = fields.filter { new.fields.contains($0.name) && !old.fields.contains($0.name) }
        let released = old.fields.filter { !new.fields.contains($0) }
        var sentences = added.isEmpty ? [] : consequences(ofEncrypting: added, hasRollout: new.rolloutUntil != nil)
        if !released.isEmpty {
            sentences.append("Producers that restart write \(released.joined(separator: ", ")) in clear text.")
        }
        let (oldKey, newKey) = (old.key.map(KEKName.init), new.key.map(KEKName.init))
        if let name = new.key, oldKey == newKey, old.key != name {
            sentences.append(
                "The key stays the same, and the rule calls it \(name), which Java accepts. Java's consumers need "
                    + "use.latest.version=true to read the records of earlier versions.")
        }
        if oldKey != nil, newKey != nil,
            (oldKey, old.deterministic, old.rotationDays) != (newKey, new.deterministic, new.rotationDays)
        {
            sentences.append("Producers take the new settings when they restart. Existing records keep their keys.")
            // Another period of rotation leaves the form of the ciphertext as it is.
            if (oldKey, old.deterministic, old.rotationDays == 0) != (
                newKey, new.deterministic, new.rotationDays == 0
            ) {
                let kept = fields.filter { new.fields.contains($0.name) && old.fields.contains($0.name) }
                sentences += readers(of: kept.flatMap(\.paths)).map {
                    "\($0). Save its query again when the producers restart, or consumers cannot decrypt its new records."
                }
            }
        }
        if new.deterministic == true, !added.isEmpty || old.deterministic != true {
            sentences.append("Every reader sees which records have equal values, until the data key rotates.")
        }
        if let end = new.rolloutUntil, end != old.rolloutUntil || !added.isEmpty {
            sentences.append(
                "Until \(TimeText.format(end.timestamp)), the brokers accept clear text in all encrypted fields. Then they refuse it."
            )
        } else if new.rolloutUntil == nil, old.rolloutUntil != nil {
            sentences.append("The rollout ends, and the brokers refuse clear text in the encrypted fields.")
        }
        return sentences
    }

    private func consequences(ofEncrypting fields: [TextField], hasRollout: Bool) -> [String] {
        let paths = fields.flatMap(\.paths)
        var sentences = [
            "Existing records keep \(list(paths)) in clear text, until retention or an erasure removes them.",
            "Restart every producer and source connector with the settings of the topic's sample programs: the rule's "
                + "executor, the KMS's driver, auto.register.schemas=false and use.latest.version=true. Until then "
                + (hasRollout
                    ? "it writes clear text." : "the brokers refuse its records, unless you choose a rollout period."),
            "Consumers need the executor, the driver and a right in the KMS, or their deserializers fail.",
            "Records can no longer be sent over HTTP or from the portal. Keys and headers are not encrypted.",
        ]
        let inKeys = paths.filter { $0.last.map(keyFields.contains) ?? false }
        if !inKeys.isEmpty { sentences.append("The records' keys also have \(list(inKeys)), in clear text.") }
        if !maskedFields.isEmpty {
            sentences.append("Applications with a masked grant get no key, so Confluent's deserializers fail for them.")
        }
        if hasTable { sentences.append("The topic's table and SQL get ciphertext in \(list(paths)).") }
        return sentences
            + readers(of: paths).map {
                "\($0), and gets ciphertext. Save its query again, so that consumers can decrypt it."
            }
    }

    /// For each derived topic that reads some of these fields, a clause that says so.
    private func readers(of paths: [[String]]) -> [String] {
        queries.sorted { $0.key < $1.key }.compactMap { topic, used in
            let read = paths.filter { path in used?.contains { path.starts(with: $0) } ?? true }
            guard !read.isEmpty else { return nil }
            return "The derived topic \(topic) \(used == nil ? "may read" : "reads") \(list(read))"
        }
    }

    private func list(_ paths: [[String]]) -> String { paths.map { $0.joined(separator: ".") }.joined(separator: ", ") }
}
