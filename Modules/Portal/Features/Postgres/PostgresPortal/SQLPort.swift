// SPDX-License-Identifier: Apache-2.0

internal import Logging
internal import PortalService
internal import ServiceSettings
internal import Settings
internal import Synchronization
internal import Transport

/// Where this portal answers in PostgreSQL's protocol.
final class SQLPort: Sendable {
    struct Place: Sendable {
        /// With the port that was actually taken.
        let address: NetworkAddress
        let offersTLS: Bool
    }

    private let current = Mutex<Place?>(nil)

    /// Nil if the portal has no SQL port.
    var place: Place? { current.withLock { $0 } }

    /// The default port gives way to whatever has it, such as a second portal on the machine. One that the operator
    /// has chosen does not.
    func open(on host: String, tls: TLSContext?, core: SelfService) async throws -> PostgresListener? {
        let (port, mayMove) = (core.settings[.portalSQLPort], core.settings.chosenSQLPort == nil)
        guard port >= 0 else { return nil }
        let listener: PostgresListener
        do throws(ListenerFault) {
            let address = NetworkAddress(host: host, port: port)
            // The admin port opens later.
            guard port == 0 || port != core.settings[.adminPort] else { throw .portInUse(address) }
            listener = try await PostgresListener(at: address, tls: tls, service: core)
        } catch {
            guard mayMove, case .portInUse(let address) = error else { throw error }
            core.logger.notice(
                "\(address) is in use, so SQL takes a free port: set myelin.portal.sql.port to choose one")
            listener = try await PostgresListener(at: NetworkAddress(host: host, port: 0), tls: tls, service: core)
        }
        let address = listener.address
        current.withLock { $0 = Place(address: address, offersTLS: tls != nil) }
        let name = ["0.0.0.0", "::"].contains(address.host) ? "localhost" : address.host
        core.logger.info(
            "the portal answers SQL tools, whose password is a token",
            metadata: ["connect": "psql -h \(name) -p \(address.port) -U EMAIL \(core.environments[0].name)"])
        return listener
    }
}
