// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Primitives
import TestServer
import Testing
import Transport
import WireProtocol

@Suite("RPC: a call that prefers a loop", .timeLimit(.minutes(5)))
struct RPCMoveTests {
    /// Counts its items, and answers with its loop and its caller.
    private static let gather = ClientStreamingMethod<Note, Note, Note>.declared(0x7120, "Gather")
    private static let attachment = SharedBytes(pattern(100_000))

    private static func service() -> RPCService {
        var service = RPCService()
        service.raw(gather) { call in
            var count: Int64 = 0
            call.observe { event in
                if case .item(let item, let cost) = event {
                    #expect((try? item.decoded(as: Note.self))?.number == count)
                    count += 1
                    return call.taken(cost)
                }
                let text = "\(call.client.node == .broker ? "broker" : "stranger") on loop \(call.loop.index)"
                call.respond(Payload(Note.with { ($0.text, $0.number) = (text, count) }))
            }
        }
        service.preferredLoops[gather.id] = { (try? $0.decoded(as: Note.self)).map { Int($0.number) } }
        return service
    }

    @Test("is served there with all its items, if it is the first of its connection", arguments: [false, true])
    func moves(isEncrypted: Bool) async throws {
        let settings = TLSSettings(
            certificatePath: TestCertificates.path("node.pem"), trustPath: TestCertificates.path("ca.pem"),
            clientCertificates: .requested)
        let tls = isEncrypted ? try TLSContext(settings) : nil
        let (group, own) = (ShardLoopGroup(count: 3), ShardLoopGroup(count: 1, credentials: RPCCredentials(tls: tls)))
        let server = try await RPCServer.bind(
            host: "127.0.0.1", port: 0, group: group, hello: .node(NodeID(1), role: .broker, clusterID: "c"),
            service: Self.service(), security: RPCServerSecurity(tls: tls, isRequired: isEncrypted))
        for _ in 0..<3 {
            let client = RPCClient(
                address: server.address, hello: .node(NodeID(2), role: .broker, clusterID: "c"), loop: own.loops[0])
            for preferred in [1, 2] as [Int64] {
                let call = client.open(Self.gather, .with { $0.number = preferred }, deadlineMilliseconds: 120_000)
                for number in Int64(0)..<20 {
                    try await call.writer.send(.with { $0.number = number }, attachments: [Self.attachment])
                }
                call.finish()
                let response = try await call.response()
                #expect(response.text == "broker on loop 1" && response.number == 20)
            }
            await client.close()
            #expect(await eventually { server.connectionCount == 0 })
        }
        await own.shutDown()
        await server.drain(withinMilliseconds: 100)
        await group.shutDown()
    }
}
