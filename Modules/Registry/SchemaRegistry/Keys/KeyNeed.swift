// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// A DEK with which a schema's rule has producers encrypt.
public struct KeyNeed: Hashable, Sendable {
    public var series: DataEncryptionKey.Series
    /// Whether producers create further versions. Otherwise they use only version 1.
    public let rotates: Bool
    /// Whether the rule runs only on reads. No producer then creates the DEK, which is that of an origin.
    public let isInherited: Bool

    /// Stands for it in a link's fetch requests, so all releases have to compute it in the same way.
    public var digest: Int32 {
        let parts = [series.kek, series.subject.rawValue, series.algorithm.rawValue, "\(rotates)", "\(isInherited)"]
        return Int32(bitPattern: CRC32C.checksum(of: Array(parts.joined(separator: "\n").utf8)))
    }
}

extension Sequence<KeyNeed> {
    /// Whether a derived topic may have the ciphertext of its sources. It keeps encrypted keys with their very schemas.
    public func passesCiphertext(_ topic: String) -> Bool {
        contains { $0.series.subject.name == "\(topic)-key" || $0.isInherited && $0.series.subject.nameStart == topic }
    }
}

extension SchemaVersion {
    /// Rules that are disabled count too, because a client can enable them.
    public var keyNeeds: [KeyNeed] {
        definition.ruleSet.rules.compactMap { rule in
            // Confluent's clients look for a parameter in the schema's metadata next.
            func parameter(_ name: String) -> String? { rule.params[name] ?? definition.metadata.properties[name] }
            guard rule.type.uppercased().hasPrefix("ENCRYPT"), let kek = parameter(Rule.kekParameter) else {
                return nil
            }
            let algorithm = parameter("encrypt.dek.algorithm").flatMap(DataEncryptionKey.Algorithm.init(rawValue:))
            return KeyNeed(
                series: .init(kek: kek, subject: subject, algorithm: algorithm ?? .aes256GCM),
                rotates: parameter("encrypt.dek.expiry.days").flatMap { Int($0) } ?? 0 > 0,
                isInherited: rule.mode == .read)
        }
    }
}

/// Tells which DEKs the records of a topic may need.
public struct TopicKeyNeeds: Sendable {
    /// By the topic that the subject is named after; nil with the record name strategy.
    private var needs: [String?: [KeyNeed]] = [:]
    /// The topics that have a subject of their own, and so do not use the record name strategy.
    private var described: Set<String> = []

    /// - Parameter rename: Gives the name by which the caller knows a subject, or nil to leave it out.
    public init(_ schemas: RegistryImage, rename: (SubjectName) -> SubjectName? = { $0 }) {
        for var need in schemas.keyNeeds {
            guard let subject = rename(need.series.subject) else { continue }
            need.series.subject = subject
            needs[subject.nameStart, default: []].append(need)
        }
        if needs[nil] != nil { described = Set(schemas.subjects.compactMap { rename($0)?.nameStart }) }
    }

    public var all: [KeyNeed] { Array(needs.values.joined()) }

    /// - Parameter topics: A topic, and those whose records it holds.
    public func of(_ topics: [String]) -> [KeyNeed] {
        topics.flatMap { needs[$0] ?? [] } + (topics.contains(where: described.contains) ? [] : needs[nil] ?? [])
    }
}

extension SubjectName {
    /// Whether a serializer may have used this subject for records of `topic`: it is named after that topic, or after
    /// none, as with the record name strategy.
    public func mayDescribe(topic: String) -> Bool { nameStart == topic || nameStart == nil }

    /// What stands before the last hyphen, which is the topic under both strategies that name one.
    public var nameStart: String? { name.lastIndex(of: "-").map { String(name[..<$0]) } }

    /// The subject that serializers use for the same records in another topic.
    public func renamed(after topic: String, in context: ContextName? = nil) -> SubjectName {
        SubjectName(topic + name.dropFirst(nameStart?.count ?? 0), in: context ?? self.context)
    }
}

extension Rule {
    package static let kekParameter = "encrypt.kek.name"
}
