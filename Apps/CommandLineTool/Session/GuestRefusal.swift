// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ClusterSecurity
import WireProtocol

extension RPCError {
    /// Whether a node has refused the tool as a guest from another machine, such as the host of a container.
    var isRefusalOfGuest: Bool { code == .unauthorized && remedy == Authorizer.adviceToGuests }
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
            isGuest = error.isRefusalOfGuest
        }
        await client.close()
        return isGuest
    }
}
