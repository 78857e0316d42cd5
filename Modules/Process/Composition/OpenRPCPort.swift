// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
package import Settings

/// Finds an RPC port on which other machines would get around the logins or the ACLs of a node.
extension BrokerSettings {
    /// The address on which a broker serves RPC and its admin pages; nil for that of its first listener.
    package var brokerRPCHost: String? { self[.rpcHost] ?? startNotes.rpcHost }

    /// Why a broker or a standalone node must not start; nil if no port bypasses the others.
    package var brokerPortFault: String? {
        let listeners = self[.listeners].addresses
        guard isRPCOpen(at: brokerRPCHost ?? listeners.first?.host ?? "") else { return nil }
        // A standalone node has no peers, so it takes no caller on another machine for a node.
        let isStandalone = self[.quorumBootstrapServers] == nil
        if enforcesAccess, !isStandalone { return Self.bypassOfACLs }
        let reachable = listeners.filter { !ClientIdentity.isLoopback($0.host) }
        guard !reachable.isEmpty, reachable.allSatisfy({ demandsLogin(on: $0.name) }) else { return nil }
        return "the listeners demand a login, but other machines could use the RPC port without one: "
            + (isStandalone
                ? "set myelin.rpc.host to 127.0.0.1, or myelin.rpc.tls to required" : "set myelin.rpc.tls to required")
    }

    /// Why a controller must not start; nil if its port does not bypass the ACLs.
    ///
    /// - Parameter host: The address that the controller listens on.
    package func controllerPortFault(at host: String) -> String? {
        enforcesAccess && isRPCOpen(at: host) ? Self.bypassOfACLs : nil
    }

    private static let bypassOfACLs =
        "ACLs are on, but other machines could pose as a node on the RPC port and bypass them: set myelin.rpc.tls to "
        + "required. While you add TLS to a running cluster, set myelin.authorizer.rehearsal instead"

    private func isRPCOpen(at host: String) -> Bool {
        self[.rpcEncryption] != .required && !ClientIdentity.isLoopback(host)
    }
}
