// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import KafkaClient
import Primitives
import TestNode
import Testing
import Transport
import WireProtocol

@Suite("admin calls on a Kafka connection", .timeLimit(.minutes(5)))
struct CarriedCallTests {
    private func quotaList(since: FeatureLevel) -> UnaryMethod<Admin.QuotaListRequest, Admin.QuotaListResponse> {
        .declared(Admin.quotaList.id.rawValue, "QuotaList", since: since)
    }

    @Test("a call above the level that the broker announces is refused, and one at that level is served")
    func level() async throws {
        try await AdminNode.with { node in
            let endpoints = try await node.client.clusterInfo().brokers.flatMap(\.endpoints)
            let kafka = try #require(endpoints.first { $0.listenerName == "PLAINTEXT" })
            let address = "\(kafka.host):\(kafka.port)"
            let cluster = try RemoteCluster(
                bootstrap: [address], properties: ClientProperties(), clientID: "test", loop: node.group.loops[0])
            defer { cluster.close() }
            let fault = await #expect(throws: RemoteFault.self) {
                try await cluster.call(quotaList(since: FeatureLevel.current.next), .init())
            }
            guard case .callFailed(let refusal)? = fault?.kind else {
                Issue.record("\(String(describing: fault))")
                return
            }
            #expect(refusal.code == .notSupported && refusal.message.contains("\(address) runs an older release"))
            #expect(try await cluster.call(quotaList(since: .current), .init()).quotas.isEmpty)
        }
    }
}
