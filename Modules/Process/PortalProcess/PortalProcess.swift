// SPDX-License-Identifier: Apache-2.0

import AdminPort
import ClusterSecurity
package import Composition
import DuckDBProcess
import Logging
import NodeRuntime
package import Portal
import PortalRole
import ServiceSettings
package import Settings
import Transport

/// A portal in a process: what `myelin-portal` runs, and `myelin-standalone` beside its broker.
package struct PortalProcess: Server {
    package let server: PortalServer
    /// The admin endpoint; nil if the broker's endpoint serves both.
    private var endpoint: AdminEndpoint?
    /// Nil in a standalone node, whose broker reports for the process.
    private var announcer: PortalAnnouncer?
    /// Nil without TLS, and beside a broker, which follows the metadata for the whole process.
    private var watch: SecurityWatch?
    /// Nil beside a broker, which keeps the time for the whole process.
    private var clockWatch: ClockWatch?

    /// Serves until the process is asked to stop.
    package static func run(settings: BrokerSettings, log: ProcessLog) async throws {
        let folder = try settings.requiredDataDirectory()
        let identity = try await PortalIdentity(settings, dataDirectory: folder, log: log.events)
        let (cluster, credentials) = (identity.cluster, identity.credentials)
        let portal = try PortalSettings(settings, cluster: cluster, credentials: credentials, dataDirectory: folder)
        let process = ServerProcess(log: log, threadCount: 1, credentials: credentials)
        try await process.run { group, _ in
            let clockWatch = try identity.watchClock(settings, log: log.events)
            var running = try await start(portal, log: log)
            running.clockWatch = clockWatch
            let address = running.server.address
            if !settings[.adminEncrypted], !address.isLoopback {
                log.logger.notice("/metrics leaves out the costs of tenants until myelin.admin.tls is set")
            }
            let observed = ObservedPortal(server: running.server, logins: identity.logins, dataDirectory: folder)
            do {
                running.watch = try identity.watch()
                running.endpoint = try await AdminEndpoint(
                    for: observed, host: address.host, settings)
            } catch {
                await running.stop()
                throw error
            }
            let exposures = credentials.tls == nil ? [] : exposures(of: portal, at: address)
            running.announcer = PortalAnnouncer(
                of: observed, .portal(exposures: exposures), port: address.port, cluster: cluster, settings,
                dataDirectory: folder, missingSandboxLayers: SQLSandbox.missingLayers.map(\.rawValue),
                on: group.loops[0])
            await running.announcer?.start()
            return running
        }
    }

    /// Checks the settings and the files that they name, for `--check`.
    package static func check(_ settings: BrokerSettings) throws {
        var preflight = Preflight(settings, role: .portal)
        preflight.checkPorts([
            "myelin.portal.port": settings[.portalPort],
            "myelin.portal.sql.port": PortalSettings.chosenSQLPort(in: settings),
            "myelin.admin.port": settings[.adminPort],
        ])
        let portal = preflight.attempt {
            try PortalSettings(settings, cluster: PortalIdentity.cluster(in: settings), dataDirectory: "")
        }
        preflight.note(portal?.tls)
        preflight.checkPipelineFiles(settings)
        try preflight.report()
    }

    /// Returns when the portal answers.
    package static func start(_ settings: PortalSettings, log: ProcessLog) async throws -> PortalProcess {
        let server = try await PortalServer.start(settings, logger: log.logger)
        let scheme = settings.tls == nil ? "http" : "https"
        log.logger.info("the portal serves", metadata: ["portal": "\(scheme)://\(server.address)"])
        for exposure in exposures(of: settings, at: server.address) { log.logger.warning("\(exposure)") }
        return PortalProcess(server: server)
    }

    private static func exposures(of settings: PortalSettings, at address: NetworkAddress) -> [String] {
        // A proxy in front of the portal may terminate TLS for it.
        guard settings.tls == nil, settings.address?.hasPrefix("https://") != true, !address.isLoopback else {
            return []
        }
        return [
            "passwords reach the portal unencrypted: set myelin.portal.ssl.keystore.location, or myelin.portal.address "
                + "to the https address of a proxy before it"
        ]
    }

    package func stop() async {
        await announcer?.stop()
        await endpoint?.shutDown()
        await watch?.stop()
        await clockWatch?.stop()
        await server.stop()
    }
}

extension Preflight {
    /// Checks the files that a portal reads only when a pipeline presents a JWT.
    package mutating func checkPipelineFiles(_ settings: BrokerSettings) {
        let (keySets, tokenFiles) = (settings[.portalPipelineKeySets], settings[.portalPipelineKeySetTokens])
        for name in keySets.names {
            if let url = keySets[name].last { checkKeySet(at: url, of: "myelin.portal.pipeline.jwks") }
            checkReadable(tokenFiles[name].last, of: "myelin.portal.pipeline.jwks.token.files")
        }
    }
}
