// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ClusterSecurity
import WireProtocol

/// Whether a node has refused the tool as a guest from another machine, such as the host of a container.
func isRefusalOfGuest(_ error: RPCError) -> Bool {
    error.code == .unauthorized && error.remedy == Authorizer.adviceToGuests
}

extension NodeAddress {
    private static let probeMilliseconds: Int64 = 2_000

    /// Whether the node at the default address keeps the topics of teams from the tool. False if it does not answer.
    static func isGuestAtBuiltIn() async -> Bool {
        guard let client = try? AdminClient(address: builtIn, deadlineMilliseconds: probeMilliseconds) else {
            return false
        }
        var isGuest = false
        do throws(RPCError) {
            _ = try await client.accessRules(.with { $0.resourceType = ResourceKind.cluster.word })
        } catch {
            isGuest = isRefusalOfGuest(error)
        }
        await client.close()
        return isGuest
    }
}
