// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
internal import Settings
package import WireProtocol

/// The client of a request, for the permissions that depend on more than the request says.
package protocol Caller: Sendable {
    var client: ClientIdentity { get }

    func may(_ operation: AccessOperation, topic: String) -> Bool

    /// - Throws: The refusal of the first topic on which the client lacks the permission.
    func require(_ operation: AccessOperation, topics: [String]) throws(RPCError)
}

extension Caller {
    /// Any reader of a topic may speak for a mirror. It must not vouch for a table or a sink, or have one forgotten.
    package func requireRight(toSpeakFor cluster: String) throws(RPCError) {
        guard CopyKind(storedCluster: cluster) != .mirror, client.node != .portal else { return }
        throw RPCError(
            .unauthorized,
            "only a lake worker of this cluster may speak for its tables, and only a portal for its sinks")
    }
}
