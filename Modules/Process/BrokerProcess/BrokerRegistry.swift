// SPDX-License-Identifier: Apache-2.0

import AdminFrontEnd
public import BrokerNode
import Composition
import HTTPFrontEnd
import Logging
import NodeRuntime
public import RegistryServer
import Settings
public import Shard
import Transport
import WireProtocol

// The broker and the registry know each other only through these two ports.
extension BrokerNode: RegistryHost {}
extension RegistryService: SchemaRegistryPort {}

/// The schema registry in a broker's process, with the HTTP port that it shares with the topics.
struct BrokerRegistry: Server {
    private typealias Port = (listener: RegistryListener, topics: HTTPTopicService)

    private static let portDefault = 8081

    private let service: RegistryService
    private let port: Port?

    /// Where clients reach it; empty without a port.
    var url: String { service.url }

    /// Opens the port and attaches the registry to its broker. `follow` begins to read.
    init(
        of node: BrokerNode, rpc: NetworkAddress, _ settings: BrokerSettings, credentials: RPCCredentials,
        log: ProcessLog
    ) async throws {
        service = try RegistryService(
            host: node, rpc: node.advertisedRPCAddress(of: rpc),
            hello: .node(node.nodeID, role: .broker, clusterID: node.clusterID, wants: .broker),
            credentials: credentials, version: Version.number
        ) { log.events.notice("the schema registry \($0)", limitedBy: "registry") }
        do {
            port = settings[.registryServesHTTP] ? try await Self.listen(for: service, node, settings, log) : nil
        } catch {
            await service.close()
            throw error
        }
        node.attach(service)
    }

    /// Opens the registry's port. Brokers that share a machine and configure no registry port can all still start.
    private static func listen(
        for service: RegistryService, _ node: BrokerNode, _ settings: BrokerSettings, _ log: ProcessLog
    ) async throws -> Port {
        let terms = try node.httpTerms(besideListener: settings[.registryListener])
        let topics = HTTPTopicService(
            of: node.identity, shards: node.shards, terms, logins: node.httpLogins, registry: service)
        node.observer.observeHTTP { topics.currentCounts }
        do {
            let number = settings[.registryPort] ?? portDefault
            return (try await RegistryListener(for: service, beside: topics, port: number, terms), topics)
        } catch {
            guard settings[.registryPort] == nil else { throw error }
            log.logger.notice("\(error): the schema registry takes a free port")
            return (try await RegistryListener(for: service, beside: topics, port: 0, terms), topics)
        }
    }

    /// Starts reading `_schemas` and serving topics. Call it when the broker has joined and has current metadata.
    func follow() async {
        await service.start()
        port?.topics.open()
    }

    func stop() async {
        await port?.topics.drain()
        await port?.listener.shutDown()
        await service.close()
    }
}
