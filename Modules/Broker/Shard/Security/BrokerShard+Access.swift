// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
internal import ControllerNode
internal import Metadata
internal import NodeRuntime

extension BrokerShard {
    /// Gives the current ACLs to the authorizer, or warns that nothing enforces them.
    func followAccessRules() {
        authorizer?.image = image.security
        guard authorizer == nil, image.security.entryCount > 0, index == Self.controllerShard else { return }
        logger.warning(
            "the cluster's ACLs have no effect, because authorizer.class.name is not set", limitedBy: "no authorizer")
    }

    /// Whether the metadata has all of the cluster's credentials and bindings, so that a login which it lacks is wrong.
    package var knowsAllLogins: Bool { isRegistered && !isIsolated && !image.isRestoring }

    package var identityResolver: IdentityResolver {
        IdentityResolver(authorizer?.policy, image.security, isCurrent: knowsAllLogins)
    }

    /// Narrows the groups that the client's requests carry to those that rules name. Without access control none do.
    package func selectGroups(of client: inout ClientIdentity) {
        (authorizer ?? Authorizer(AccessPolicy())).selectGroups(of: &client)
    }

    /// Whether a client may do `operation` on a resource. Always true if access control is off.
    package func allows(
        _ client: ClientIdentity, _ operation: AccessOperation, _ kind: ResourceKind, _ name: String
    ) -> Bool {
        guard let authorizer else { return true }
        return authorizer.allows(client, operation, kind, name)
    }

    /// Whether a client may do `operation` on the cluster.
    package func allows(_ client: ClientIdentity, _ operation: AccessOperation) -> Bool {
        allows(client, operation, .cluster, ResourcePattern.clusterName)
    }

    /// Kafka's bit field of what a client may do to a resource (KIP-430).
    package func authorizedOperations(of client: ClientIdentity, on kind: ResourceKind, _ name: String) -> Int32 {
        kind.operations.reduce(0) { allows(client, $1, kind, name) ? $0 | 1 << Int32($1.rawValue) : $0 }
    }

    /// The bit field for the cluster. It is empty for a client that may not describe the cluster.
    package func authorizedClusterOperations(of client: ClientIdentity) -> Int32 {
        allows(client, .describe) ? authorizedOperations(of: client, on: .cluster, ResourcePattern.clusterName) : 0
    }
}
