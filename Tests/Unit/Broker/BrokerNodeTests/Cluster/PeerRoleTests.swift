// SPDX-License-Identifier: Apache-2.0

import BrokerNode
import Primitives
import TestNode
import Testing
import Transport
import WireProtocol

@Suite("which nodes may call the methods of replication and transactions")
struct PeerRoleTests {
    /// The request does not decode, so a call that passes the check of the role changes nothing.
    private func refusal(of method: MethodDescriptor, for client: RPCClient, on loop: ShardLoop) async -> RPCError? {
        await withCheckedContinuation { continuation in
            loop.execute {
                let request = Payload(message: [0xff])
                let observer: (RPCRawStream.Event) -> Void = { event in
                    switch event {
                    case .item: break
                    case .ended(.success): continuation.resume(returning: nil)
                    case .ended(.failure(let error)): continuation.resume(returning: error)
                    }
                }
                if method == Replicas.push.descriptor {
                    _ = client.openRaw(Replicas.push, request, deadlineMilliseconds: 60_000, observer: observer)
                } else {
                    let unary = UnaryMethod<NoItems, NoItems>.declared(method.id.rawValue, method.name)
                    _ = client.openRaw(unary, request, deadlineMilliseconds: 60_000, observer: observer)
                }
            }
        }
    }

    @Test("only brokers may", arguments: [NodeRole.broker, .controller, .portal, .client])
    func roles(role: NodeRole) async throws {
        // `HeldMetadata` is for controllers.
        let methods = (Replicas.methods + TransactionPeers.methods).filter { $0.id != Replicas.heldMetadata.id }
        try await AdminNode.with { node in
            let hello: Hello =
                role == .client ? .client() : .node(NodeID(9), role: role, clusterID: node.node.clusterID)
            let loop = node.group.loops[0]
            let client = RPCClient(address: node.server.address, hello: hello, loop: loop)
            for method in methods {
                let error = await refusal(of: method, for: client, on: loop)
                #expect(error?.code == (role == .broker ? .invalidRequest : .unauthorized), "\(method.name)")
            }
            await client.close()
        }
    }
}
