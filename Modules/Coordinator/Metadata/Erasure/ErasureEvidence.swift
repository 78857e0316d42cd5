// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The subjects of an order that had records in one topic.
public struct ErasureFinding: Hashable, Sendable, Codable {
    /// Empty for this cluster.
    public var cluster: String
    public var topic: String
    public var subjects: SubjectSet

    public init(_ subjects: SubjectSet, in topic: String, of cluster: String = "") {
        (self.cluster, self.topic, self.subjects) = (cluster, topic, subjects)
    }
}

/// A place that an order has not cleaned, or of which it cannot tell.
public struct ErasureGap: Hashable, Sendable, Codable {
    public enum Kind: String, Sendable, Codable {
        /// Data is known to be still there.
        case remains
        case notLookedAt
    }

    public var kind: Kind
    /// `KIND:NAME`, such as `versions:orders`.
    public var name: String
    /// A clause in lower case that names the place.
    public var problem: String
    public var remedy: String

    public init(_ kind: Kind, _ name: String, _ problem: String, remedy: String = "") {
        (self.kind, self.name, self.problem, self.remedy) = (kind, name, problem, remedy)
    }
}

/// What a mirror's cluster reports of an order besides its places.
public struct ErasureEvidence: Hashable, Sendable, Codable {
    public var findings: [ErasureFinding]
    public var gaps: [ErasureGap]

    public init(findings: [ErasureFinding] = [], gaps: [ErasureGap] = []) {
        (self.findings, self.gaps) = (findings, gaps)
    }
}

extension ErasureProgress {
    /// The subjects that had records in a topic.
    public func found(in topic: String, of cluster: String = "") -> SubjectSet {
        findings.first { $0.topic == topic && $0.cluster == cluster }?.subjects ?? SubjectSet()
    }
}

extension MetadataImage {
    /// As far as the metadata tells, which lacks the defaults in the brokers' files.
    package func isCompacted(_ topic: String) -> Bool {
        let policy =
            configValue("cleanup.policy", of: .topic(topic)) ?? configValue("log.cleanup.policy", of: .brokerDefaults)
        return policy?.contains("compact") == true
    }
}

extension ErasureOrder {
    /// Whether the order has something that needs metadata level 15. Only one that is not certified can.
    public var hasErasedKeysOrSecrets: Bool {
        erasedKeyCount > 0 || stampSecrets != nil || subjects?.lowercaseHashes != nil
    }
}
