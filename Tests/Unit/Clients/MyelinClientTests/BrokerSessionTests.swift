// SPDX-License-Identifier: Apache-2.0

import MyelinClient
import Testing
import Transport

@Suite("a session with a broker", .timeLimit(.minutes(5)))
struct BrokerSessionTests {
    @Test("a call that comes after the client has closed its loop fails instead of waiting forever")
    func callAfterClose() async {
        let group = ShardLoopGroup(count: 1)
        let client = RPCClient(address: NetworkAddress(host: "127.0.0.1", port: 0), loop: group.loops[0])
        let session = BrokerSession(client, clientID: "late", loop: group.loops[0])
        await client.close()
        await group.shutDown()
        let error = await #expect(throws: ClientError.self) { try await session.open(withinMilliseconds: 1_000) }
        #expect(error?.reason == .closed)
        #expect(await !session.isUsable)
        await session.close()
    }
}
