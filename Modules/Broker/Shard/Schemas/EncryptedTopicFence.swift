// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
package import ClusterSecurity
internal import Metadata
package import Primitives
internal import SchemaRegistry

/// Keeps the records of an encrypted topic from a link until the link has copied the topic's encryption rules. From
/// then on the link knows that it has to copy keys ahead of the records.
///
/// - SeeAlso: docs/contributing/decisions/0079-key-registry.md
package struct EncryptedTopicFence {
    private let shard: BrokerShard
    private let client: ClientIdentity
    private let copied: Set<Int32>
    /// The contexts into which this cluster copies the schemas of the link's cluster. No link copies them back.
    private let returnedContexts: [String]

    /// Nil if the cluster has never had a key.
    ///
    /// - Parameter copied: The `KeyNeed.digest` of each rule that the link has.
    package init?(forLink client: ClientIdentity, in cluster: String?, thatHas copied: [Int32], on shard: BrokerShard) {
        guard shard.image.topic(named: InternalTopic.encryptionKeys.name) != nil else { return nil }
        (self.shard, self.client, self.copied) = (shard, client, Set(copied))
        let opposite = shard.image.links().filter { $0.sourceCluster == cluster && !$0.prefix.isEmpty }
        returnedContexts = opposite.map { ".\($0.name)." }
    }

    /// Nil until the broker has read the schemas.
    package func withheld(of topics: [TopicID]) -> Set<TopicID>? {
        guard let schemas = shard.node.registry.port?.image else { return nil }
        guard case let lacking = Set(schemas.keyNeeds.filter(isLacking)), !lacking.isEmpty else { return [] }
        let (needs, graph) = (TopicKeyNeeds(schemas), CopyGraph(of: shard.image))
        return Set(topics).filter { id in
            guard let name = shard.image.topic(id)?.name else { return false }
            let origins = graph.recordOrigins(of: name, schemas.keyNeeds.passesCiphertext)
            return needs.of([name] + origins).contains(where: lacking.contains)
        }
    }

    /// A subject that is named after no topic may be that of any. Hidden from the link, it would stop them all.
    private func isLacking(_ need: KeyNeed) -> Bool {
        let subject = need.series.subject
        return !copied.contains(need.digest)
            && !returnedContexts.contains(where: "\(subject.context.rawValue).".hasPrefix)
            && (subject.nameStart != nil || shard.allows(client, .describe, .topic, subject.topic()))
    }
}
