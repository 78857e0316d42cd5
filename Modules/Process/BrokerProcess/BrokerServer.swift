// SPDX-License-Identifier: Apache-2.0

import AdminFrontEnd
import AdminPort
import BrokerNode
import ClusterSecurity
package import Composition
import Foundation
import Logging
import NodeRuntime
package import Settings
import Synchronization
import Telemetry
package import Transport

/// A broker with its listeners: what `myelin-broker` and `myelin-standalone` run.
package struct BrokerServer: Server {
    private let node: BrokerNode
    private let rpc: RPCServer
    private let endpoint: AdminEndpoint
    private let registry: BrokerRegistry
    private let observed: ObservedProcess
    /// Logs why the broker is not ready, from its joining until it is ready for the first time.
    private let reminder: StartReminder

    /// Starts another server in the same process once the broker is serving; returns nil if there is none.
    package typealias CompanionStart = @Sendable (_ rpc: NetworkAddress) async throws -> (any Server)?

    /// Serves until the process is asked to stop, or until the broker cannot go on.
    ///
    /// - Parameter preparation: Why the health checks fail until the companion has started; nil if they do not wait.
    /// - Parameter readyLine: What to log once the companion has started.
    package static func run(
        settings: BrokerSettings, dataDirectory: String, log: ProcessLog, missingSandboxLayers: [String] = [],
        preparation: String? = nil, readyLine: String? = nil, beside companion: CompanionStart? = nil
    ) async throws {
        guard settings.contradictions.isEmpty else { throw UsageError(settings.contradictions.joined(separator: "\n")) }
        if let fault = settings.brokerPortFault { throw UsageError(fault) }
        let security = try NodeSecurity(settings, role: .broker, log: log.events)
        try settings.checkAdvertisedHosts(log: log)
        let limits = ProcessLimits.current()
        let fitted = settings.fitted(processorCount: limits.processorCount, memoryByteCount: limits.memoryByteCount)
        // One thread for each shard.
        let threadCount = fitted[.numNetworkThreads] ?? 1
        let process = ServerProcess(log: log, threadCount: threadCount, credentials: security.credentials)
        let facts = ProcessFacts(
            version: Version.build, commit: Version.commit, missingSandboxLayers: missingSandboxLayers,
            suppressedLogLineCount: { log.suppressedLineCount },
            cpuTime: { (Int64(clock()), limits.processorCount) })
        try await process.run { group, reports in
            let server = try await start(
                fitted, dataDirectory, on: group, security, facts, preparation: preparation, log: log, reports: reports)
            announce(fitted, within: limits, to: log)
            do {
                let started = try await companion?(server.rpc.address)
                server.observed.companion.withLock { $0 = started }
                server.observed.preparation.withLock { $0 = nil }
            } catch {
                // A signal may have cancelled this task, and the stop must not be cut short.
                await Task { await server.stop() }.value
                throw error
            }
            if let readyLine { log.logger.info("\(readyLine)") }
            return server
        }
    }

    /// Returns when every listener answers and the cluster has taken the broker in.
    private static func start(
        _ settings: BrokerSettings, _ dataDirectory: String, on group: ShardLoopGroup, _ security: NodeSecurity,
        _ process: ProcessFacts, preparation: String?, log: ProcessLog, reports: ServerReports
    ) async throws -> BrokerServer {
        let node = try await BrokerNode.start(
            settings: settings, dataDirectory: dataDirectory, on: group, log: log.events)
        do {
            let host = settings.brokerRPCHost ?? node.kafkaAddress.host
            let rpc = try await node.startAdminServer(
                host: host, port: settings[.rpcPort], on: group,
                security: security.server, process: process,
                connectionLimits: rpcLimits(settings, shardCount: group.loops.count),
                onStopRequest: { kill(getpid(), SIGTERM) })
            let observed = ObservedProcess(ObservedBroker(node, process: process), preparation: preparation)
            let endpoint = try await AdminEndpoint(for: observed, host: host, settings)
            let registry = try await BrokerRegistry(
                of: node, rpc: rpc.address, settings, credentials: security.credentials, log: log)
            let reminder = StartReminder(log: log.events) {
                let reasons = await observed.obstacles().joined(separator: "; ")
                return "the broker has not joined its cluster (\(reasons)): unless it is still opening its logs, check "
                    + "that a majority of the controllers runs"
            }
            defer { reminder.end() }
            try await node.join(rpc: rpc.address, registrationRefused: reports.failed)
            reports.serving()
            await registry.follow()
            let kafka = node.kafkaAddresses.map { "\($0)" }.joined(separator: ",")
            log.logger.info(
                "node \(node.nodeID) of cluster \(node.clusterID) is ready",
                metadata: [
                    "kafka": "\(kafka)", "rpc": "\(rpc.address)", "admin": "\(endpoint.address)",
                    "registry": "\(registry.url)", "data": "\(dataDirectory)", "disk": "\(node.diskMechanism)",
                    "descriptors": "\(DescriptorLimit.current)",
                ])
            let unready = StartReminder(log: log.events) {
                let reasons = await observed.broker.obstacles().joined(separator: "; ")
                return reasons.isEmpty ? nil : "the broker has joined its cluster, but is not ready (\(reasons))"
            }
            return BrokerServer(
                node: node, rpc: rpc, endpoint: endpoint, registry: registry, observed: observed, reminder: unready)
        } catch {
            await node.stop()
            throw error
        }
    }

    /// Tells the operator what the process may use, and which sizes the broker has taken.
    private static func announce(_ settings: BrokerSettings, within limits: ProcessLimits, to log: ProcessLog) {
        var sizes: Logger.Metadata = [
            "processors": "\(limits.processorCount)", "memory": "\(limits.memoryByteCount)",
            "shards": "\(settings[.numNetworkThreads] ?? 1)",
        ]
        for key in BrokerSettings.buffers { sizes[key.name] = "\(settings[key])" }
        log.logger.info("shards and buffers are chosen", metadata: sizes)
    }

    /// The limits of the RPC port. A per-address override for Kafka clients may raise them but never lowers them, so
    /// that it cannot lock out a broker.
    private static func rpcLimits(_ settings: BrokerSettings, shardCount: Int) -> ConnectionLimits {
        var limits = ConnectionLimits.rpc(shardCount: shardCount)
        let countMax = limits.connectionCountPerAddressMax
        limits.connectionCountMaxByAddress = settings[.connectionsPerAddressOverrides].counts.filter {
            $0.value > countMax
        }
        return limits
    }

    /// Hands over the broker's duties, stops taking work, then closes its logs.
    package func stop() async {
        reminder.end()
        await observed.companion.withLock { $0 }?.stop()
        await node.leaveCluster()
        await node.finishForwarding(withinMilliseconds: 5_000)
        await registry.stop()
        await endpoint.shutDown()
        await rpc.drain(withinMilliseconds: 2_000)
        await node.stop()
    }
}
