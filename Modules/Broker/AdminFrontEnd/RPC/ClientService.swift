// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import Governance
internal import Metadata
internal import Primitives
internal import Shard
internal import WireProtocol

/// Lists the clients of all brokers.
struct ClientService: RPCSubject {
    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.clientList, .cluster(.describe)) { request, _ in await clientList(request) }
    }

    func clientList(_ request: Admin.ClientListRequest) async -> Admin.ClientListResponse {
        let image = await node.image()
        // A fenced broker may still have clients, so the answer names it as not checked.
        let others = request.localOnly ? [] : image.brokers().map(\.id).filter { $0 != node.identity.id }
        async let answers = node.peers.askEach(others, in: image, Admin.clientList) { _ in
            var question = request
            question.localOnly = true
            return question
        }
        var reports: [Admin.ClientListResponse] = await node.ask { shard, reply in
            shard.askAll({ $1($0.clients.report(request)) }, then: reply)
        }
        for (id, answer) in await answers {
            switch answer {
            case .success(let report): reports.append(report)
            case .failure(let error):
                reports.append(.with { $0.unreachable = [.with { ($0.nodeID, $0.error) = (id, error) }] })
            }
        }
        var response = Admin.ClientListResponse(merging: reports)
        for (place, client) in response.clients.enumerated() {
            guard let key = client.throttle.flatMap({ QuotaKey(rawValue: $0.quota) }) else { continue }
            response.clients[place].throttle?.teamLimit = image.quota(key, of: QuotaEntity(tenant: client.team))
            response.clients[place].throttle?.limit =
                QuotaPrecedence.match(user: client.user, clientID: client.clientID) { image.quota(key, of: $0) }?.limit
        }
        return response
    }
}
