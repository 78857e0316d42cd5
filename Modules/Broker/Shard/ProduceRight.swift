// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity

/// Checks the ACLs for a write that no Kafka request names: a dead letter, or a record that came over HTTP.
package struct ProduceRight {
    private let shard: BrokerShard

    package init(shard: BrokerShard) { self.shard = shard }

    /// Audits a write that the rules deny, also if a rehearsal lets it pass.
    package func admits(_ client: ClientIdentity, to topic: String, as label: ClientLabel = ClientLabel()) -> Bool {
        guard let authorizer = shard.authorizer, !authorizer.grants(client, .write, .topic, topic) else { return true }
        let isWaived = authorizer.policy.isRehearsal
        shard.audit(
            AuditEvent(
                "Produce", by: client, at: shard.wallClock, on: ["topic:\(topic)"], isWaived ? .waived : .denied),
            of: label, missing: .write)
        return isWaived
    }
}
