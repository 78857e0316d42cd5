// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
internal import Cryptography
internal import Metadata
package import NodeRuntime
internal import Primitives
package import Settings
package import Shard
internal import Synchronization

extension BrokerSettings {
    /// False on a cluster that is open to all: there a password that a client sends anyway is ignored.
    package var hasLogins: Bool {
        accessPolicy != nil
            || self[.listeners].addresses.contains { self[.listenerProtocols][$0.name]?.demandsLogin == true }
    }
}

/// A cache of recently verified passwords and tokens. HTTP sends them with every request, and a check takes
/// milliseconds.
package final class RecentLogins: Sendable {
    private static let millisecondsMax: Int64 = 600_000
    /// The cache is emptied when it reaches this size.
    private static let countMax = 10_000

    private struct Entry {
        let client: ClientIdentity
        let end: Instant
    }

    private let entries = Mutex<[[UInt8]: Entry]>([:])

    package init() {}

    /// Answers on `shard` with the authenticated client, or with nil for a wrong proof. A check is counted and audited.
    package func authenticate(
        _ login: HTTPLogin, of client: ClientIdentity, _ label: ClientLabel = ClientLabel(), on shard: BrokerShard,
        then answer: @escaping @Sendable (Result<ClientIdentity?, LoginFault>) -> Void
    ) {
        let (message, mechanism) = (login.saslMessage, login.mechanism)
        let (proof, directory) = (HashFunction.sha256.hash(message), shard.image.security)
        if let earlier = self.client(provedBy: proof, in: directory, at: shard.now) {
            // The proof may come from another machine than before.
            var known = ClientIdentity(
                earlier.principal, by: earlier.proof, host: client.host, listener: client.listener)
            (known.credential, known.external) = (earlier.credential, earlier.external)
            shard.selectGroups(of: &known)
            return answer(.success(known))
        }
        let worker = KafkaService.of(shard).shared.logins
        let isTaken = worker?.receive(message, by: SaslServer(mechanism, nonce: ""), for: shard) { shard, checked in
            guard !checked.isBusy else { return answer(.failure(.busy)) }
            switch LoginHandler(shard: shard).judge(checked, by: mechanism, of: client, label) {
            case .loggedIn(var proved, _, let milliseconds):
                let end = shard.now.advanced(byMilliseconds: min(milliseconds ?? .max, Self.millisecondsMax))
                shard.selectGroups(of: &proved)
                self.remember(proved, provedBy: proof, until: end)
                answer(.success(proved))
            case .refused(let reason):
                shard.schedule(afterMilliseconds: LoginHandler.refusalMilliseconds) {
                    answer(LoginFault(reason).map { .failure($0) } ?? .success(nil))
                }
            case .challenge: preconditionFailure("\(mechanism) has only one message")
            }
        }
        if isTaken != true { answer(.failure(.busy)) }
    }

    private func client(provedBy proof: [UInt8], in directory: SecurityImage, at now: Instant) -> ClientIdentity? {
        guard let entry = entries.withLock({ $0[proof] }), now < entry.end else { return nil }
        return directory.hasEnded(loginOf: entry.client) ? nil : entry.client
    }

    private func remember(_ client: ClientIdentity, provedBy proof: [UInt8], until end: Instant) {
        entries.withLock { entries in
            if entries.count >= Self.countMax { entries.removeAll() }
            entries[proof] = Entry(client: client, end: end)
        }
    }
}
