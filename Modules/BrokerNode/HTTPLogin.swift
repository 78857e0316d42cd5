// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import Cryptography
internal import FoundationEssentials
internal import KafkaFrontEnd
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import Synchronization
public import Transport

extension BrokerNode {
    /// Authenticates an HTTP request by its password, token or certificate. Returns nil if that is invalid.
    public func authenticate(_ request: HTTPRequest) async -> ClientIdentity? {
        var client = ClientIdentity(host: request.host, listener: "HTTP")
        if request.headers["authorization"] != nil, identity.settings.hasLogins {
            guard let (message, mechanism) = request.login else { return nil }
            let (anonymous, home) = (client, BrokerShard.controllerShard)
            let user = await withCheckedContinuation { (done: CheckedContinuation<Principal?, Never>) in
                shards.loops[home].execute { [shards, httpLogins] in
                    shards[home].authenticate(message, by: mechanism, of: anonymous, recent: httpLogins) {
                        done.resume(returning: $0)
                    }
                }
            }
            guard let user else { return nil }
            (client.principal, client.proof) = (user, .sasl(mechanism))
        } else if let certificate = request.certificate {
            let mapping = identity.settings[.principalMapping]
            guard let user = mapping.principal(ofCertificate: certificate.name) else { return nil }
            (client.principal, client.proof) = (user, .certificate)
        }
        return client
    }
}

extension BrokerSettings {
    /// False on a cluster that is open to all: there a password that a client sends anyway is ignored.
    var hasLogins: Bool {
        accessPolicy != nil
            || self[.listeners].addresses.contains { self[.listenerProtocols][$0.name]?.demandsLogin == true }
    }
}

extension BrokerShard {
    fileprivate func authenticate(
        _ message: [UInt8], by mechanism: SaslMechanism, of client: ClientIdentity, recent: RecentLogins,
        then answer: @escaping @Sendable (Principal?) -> Void
    ) {
        let (proof, directory) = (HashFunction.sha256.hash(message), image.security)
        if let user = recent.user(provedBy: proof, in: directory, at: now) { return answer(user) }
        let isTaken = kafka.shared.logins?.receive(message, by: SaslServer(mechanism, nonce: ""), for: self) {
            shard, checked in
            guard case .loggedIn(let user, _, let milliseconds) = shard.judge(checked, by: mechanism, of: client) else {
                shard.schedule(afterMilliseconds: Self.refusalMilliseconds) { answer(nil) }
                return
            }
            let end = shard.now.advanced(byMilliseconds: min(milliseconds ?? .max, RecentLogins.millisecondsMax))
            recent.remember(user, provedBy: proof, in: directory, until: end)
            answer(user)
        }
        if isTaken != true { answer(nil) }
    }
}

/// A cache of recently verified passwords and tokens. HTTP sends them with every request, and a check takes
/// milliseconds.
final class RecentLogins: Sendable {
    static let millisecondsMax: Int64 = 600_000
    /// The cache is emptied when it reaches this size.
    private static let countMax = 10_000

    private struct Entry {
        let user: Principal
        /// The user's credentials at the time of the check, so that a password change ends the login at once.
        let credentials: [ScramCredential]
        let end: Instant
    }

    private let entries = Mutex<[[UInt8]: Entry]>([:])

    fileprivate func user(provedBy proof: [UInt8], in directory: SecurityImage, at now: Instant) -> Principal? {
        guard let entry = entries.withLock({ $0[proof] }), now < entry.end else { return nil }
        return entry.credentials == directory.credentials(of: entry.user.name).map(\.credential) ? entry.user : nil
    }

    fileprivate func remember(
        _ user: Principal, provedBy proof: [UInt8], in directory: SecurityImage, until end: Instant
    ) {
        let entry = Entry(user: user, credentials: directory.credentials(of: user.name).map(\.credential), end: end)
        entries.withLock { entries in
            if entries.count >= Self.countMax { entries.removeAll() }
            entries[proof] = entry
        }
    }
}

extension HTTPRequest {
    /// The `Authorization` header as the first message of the equivalent SASL mechanism.
    fileprivate var login: (message: [UInt8], mechanism: SaslMechanism)? {
        guard let words = headers["authorization"]?.split(separator: " ", maxSplits: 1), words.count == 2 else {
            return nil
        }
        switch words[0].lowercased() {
        case "basic":
            guard let text = Data(base64Encoded: String(words[1])), let colon = text.firstIndex(of: UInt8(ascii: ":"))
            else { return nil }
            return ([0] + text[..<colon] + [0] + text[(colon + 1)...], .plain)
        case "bearer": return (Array("n,,\u{1}auth=Bearer \(words[1])\u{1}\u{1}".utf8), .oauthBearer)
        default: return nil
        }
    }
}
