// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
internal import Metadata
package import SchemaRegistry

extension SchemaRights {
    /// The rights of a producer under the shard's current access rules.
    package static func of(_ client: ClientIdentity?, on shard: BrokerShard) -> SchemaRights {
        guard let authorizer = shard.authorizer, let client else { return .unrestricted }
        let image = shard.image
        return SchemaRights(hasTopic: { image.topic(named: $0) != nil }) { user, topic in
            authorizer.allows(client.standing(for: user), .describe, .topic, topic)
        }
    }
}
