// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ClusterSecurity
import Composition
import Logging
import Portal
import PortalProcess
import Primitives
import Settings
import Transport
import WireProtocol

/// Keeps other machines waiting until the portal has protected what its teams own.
///
/// A broker knows teams only by the portal's ACLs, and the data of release 0.6.0 has none against guests.
enum RemoteAdmission {
    /// Call it before a node with a portal opens a port.
    static func suspend(_ settings: BrokerSettings) {
        let hosts = settings[.listeners].addresses.map(\.host) + [settings.brokerRPCHost].compactMap(\.self)
        guard settings.accessPolicy?.hasGuests == true, !hosts.allSatisfy(ClientIdentity.isLoopback) else { return }
        RemoteConnections.hold()
    }

    /// A node whose portal has stored nothing has no teams, so its clients need not wait for that portal's start.
    static func resumeIfNew(at rpc: NetworkAddress) async throws {
        guard RemoteConnections.areHeld else { return }
        let topics = try await asking(rpc) {
            try await $0.topicsWithoutSizes(prefixes: [InternalTopic.portal.name], includingInternal: true)
        }
        if !topics.contains(where: { $0.name == InternalTopic.portal.name }) { RemoteConnections.release() }
    }

    /// - Parameter portal: Nil if it could not start.
    /// - Throws: If it fails, and no earlier start has closed the teams' topics either.
    static func resume(at rpc: NetworkAddress, after portal: PortalProcess?, log: ProcessLog) async throws {
        guard RemoteConnections.areHeld else { return }
        do {
            if let portal {
                try await portal.server.protectTeams()
                return RemoteConnections.release()
            }
        } catch {
            log.logger.error("the portal could not check the protection of its teams' topics: \(error)")
        }
        let rules = try await asking(rpc) { try await $0.accessRules(of: [.anonymous]).rules }
        guard rules.contains(where: { AccessControlEntry($0)?.isReservation == true }) else {
            throw UsageError(
                "the portal has failed, so other machines might reach its teams' topics without a login: remove the "
                    + "cause above, or listen only on 127.0.0.1 until then")
        }
        RemoteConnections.release()
    }

    private static func asking<Answer>(_ rpc: NetworkAddress, _ ask: (AdminClient) async throws -> Answer) async throws
        -> Answer
    {
        let admin = try AdminClient(address: "\(rpc)", hello: .portal)
        do {
            let answer = try await ask(admin)
            await admin.close()
            return answer
        } catch {
            await admin.close()
            throw error
        }
    }
}
