// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import KafkaFrontEnd
public import NodeRuntime
internal import Settings
internal import Shard
public import Transport

extension BrokerNode {
    /// Authenticates an HTTP request by its password, token or certificate. Returns nil if that is wrong.
    public func authenticate(_ request: HTTPRequest) async throws(LoginFault) -> ClientIdentity? {
        var request = request
        if !identity.settings.hasLogins { request.headers["authorization"] = nil }
        return try await request.client(mapping: identity.settings.principalMapping, resolver: resolver, verify: user)
    }

    private func resolver() async throws(LoginFault) -> IdentityResolver {
        do {
            return try await shards.run(on: BrokerShard.controllerShard) { $0.identityResolver }
        } catch {
            throw LoginFault("the node is stopping")
        }
    }

    /// The client that a password or a token proves; nil if it is wrong. The login is counted and audited.
    func user(provedBy login: HTTPLogin, of client: ClientIdentity) async throws(LoginFault) -> ClientIdentity? {
        let home = BrokerShard.controllerShard
        let outcome: Result<ClientIdentity?, LoginFault> = await withCheckedContinuation { done in
            shards.loops[home].execute { [shards, httpLogins] in
                httpLogins.authenticate(login, of: client, on: shards[home]) { done.resume(returning: $0) }
            }
        }
        return try outcome.get()
    }
}
