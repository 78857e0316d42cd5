// SPDX-License-Identifier: Apache-2.0

internal import KafkaRouting
internal import Primitives
internal import Transport

typealias Cluster = RoutingClient<RPCSessions>

extension RoutingClient where Carrier == RPCSessions {
    nonisolated var wallClock: Timestamp { SteadyClock.process.time(at: transport.loop.machineTime) }

    /// - Parameter broker: Nil for any broker that can be reached.
    func session(withBroker broker: NodeID?, _ lane: Lane) async throws(ClientError) -> BrokerSession {
        try await transport.session(at: address(ofBroker: broker), lane)
    }

    func session(with target: RequestTarget, _ lane: Lane) async throws(ClientError) -> BrokerSession {
        try await session(withBroker: broker(for: target), lane)
    }

    func close() async {
        let watch = endWatch()
        await transport.close()
        await watch?.value
        await transport.group.shutDown()
    }
}
