// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import Settings

extension BrokerSettings {
    /// The safeguards that these settings give a node of a role.
    public func safeguards(of role: ClientIdentity.NodeRole) -> Set<Safeguard> {
        Set(Safeguard.allCases.filter { $0.applies(to: role) && has($0, as: role) })
    }

    private func has(_ safeguard: Safeguard, as role: ClientIdentity.NodeRole) -> Bool {
        let protocols = { self[.listeners].addresses.map { self[.listenerProtocols][$0.name] ?? .plaintext } }
        switch safeguard {
        // A portal has no RPC port, so it only has to use TLS itself.
        case .rpcTLS: return role == .portal ? self[.rpcEncryption].isUsed : self[.rpcEncryption] == .required
        case .listenerTLS: return protocols().allSatisfy { $0 == .ssl || $0 == .saslSSL }
        case .login: return self[.listeners].addresses.allSatisfy { demandsLogin(on: $0.name) }
        case .acls: return accessPolicy.map { !$0.isRehearsal && !$0.hasGuests } ?? false
        case .defaultDeny: return has(.acls, as: role) && accessPolicy?.allowsWithoutEntries == false
        case .adminTLS: return self[.adminEncrypted]
        }
    }
}
