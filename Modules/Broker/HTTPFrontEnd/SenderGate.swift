// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ClusterSecurity
internal import HTTPEvents
internal import KafkaFrontEnd
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import SchemaRegistry
internal import Settings
internal import Shard
internal import Transport

/// A request that may write to its topic.
struct Admission: Sendable {
    let client: ClientIdentity
    let terms: TopicTerms
    let rights: SchemaRights
    let quota: ProduceQuota?
    let time: Timestamp
    /// The size of the body, which the quota has been charged for.
    let byteCount: Int
    /// Takes the records that have no key.
    let keylessPartition: Int
}

/// Checks a request's login, ACLs and quotas, before its body is parsed.
final class SenderGate: Sendable {
    enum Verdict: Sendable {
        case admitted(Admission)
        case throttled(nanoseconds: Int64)
        case refused(EventRefusal)

        fileprivate init(_ status: Int, _ message: String) { self = .refused(EventRefusal(status: status, message)) }

        fileprivate init(_ fault: LoginFault) { self.init(503, "The login cannot be checked: \(fault).") }
    }

    private typealias Reply = @Sendable (Verdict) -> Void

    /// The client id under which quotas apply.
    private static let clientID = "myelin-http"

    private let shards: ShardSet
    private let port: HTTPTerms
    private let logins: RecentLogins
    private let hasLogins: Bool
    private let mapping: PrincipalMapping
    private let topics = RecentTopics()

    init(shards: ShardSet, _ port: HTTPTerms, _ settings: BrokerSettings, logins: RecentLogins) {
        self.shards = shards
        self.port = port
        self.logins = logins
        hasLogins = settings.hasLogins
        mapping = settings.principalMapping
    }

    /// A topic that does not exist allows no origin, so a client without a login cannot tell the two apart.
    func origins(of topic: String, on home: Int) async -> HTTPOrigins {
        await shards.ask(home) { shard, reply in
            reply(self.topics.terms(of: topic, on: shard)?.origins ?? HTTPOrigins())
        }
    }

    /// - Parameter home: The shard that does the request's work.
    func judge(_ request: HTTPRequest, _ route: EventRoute, on home: Int) async -> Verdict {
        var client = ClientIdentity(host: request.host, listener: "HTTP")
        if hasLogins, let header = request.headers["authorization"] {
            return await judge(request, route, of: client, header: header, on: home)
        }
        if SignedSender.isClaimed(in: route.query) {
            do { client = try await signer(of: request, route, on: home) } catch {
                return LoginFault(error).map(Verdict.init)
                    ?? Verdict(401, "The signature is missing, wrong or too old.")
            }
        } else if let certificate = request.certificate, request.page == nil {
            // A browser shows its user's certificate for any page, so that proves nothing about the page.
            return await shards.ask(home) { [client] shard, reply in
                reply(self.admit(request, route, of: client, showing: certificate, on: shard))
            }
        }
        guard client.proof != .none || !port.demandsLogin else {
            return Verdict(401, "Send a key's user and password with HTTP Basic, or a token, certificate or signature.")
        }
        return await shards.ask(home) { [client] shard, reply in
            reply(self.admit(request, route, of: client, on: shard))
        }
    }

    // MARK: Logins

    /// Checks the login and the request in one visit to the shard.
    private func judge(
        _ request: HTTPRequest, _ route: EventRoute, of stranger: ClientIdentity, header: String, on home: Int
    ) async -> Verdict {
        guard port.tls != nil || port.takesSecretsInPlaintext || NetworkAddress(host: request.host, port: 0).isLoopback
        else {
            return Verdict(
                401, "Passwords and tokens are taken over TLS only, unless myelin.sasl.plaintext.secrets is set.")
        }
        guard let login = HTTPLogin(header: header) else {
            return Verdict(401, "The Authorization header is neither HTTP Basic nor a bearer token.")
        }
        return await shards.ask(home) { [self] (shard, reply: @escaping Reply) in
            logins.authenticate(login, of: stranger, on: shard) { [self] outcome in
                switch outcome {
                case .success(let client?): reply(admit(request, route, of: client, on: shards[home]))
                case .success(nil): reply(Verdict(401, "The user, the password or the token is wrong."))
                case .failure(let fault): reply(Verdict(fault))
                }
            }
        }
    }

    private func admit(
        _ request: HTTPRequest, _ route: EventRoute, of stranger: ClientIdentity, showing certificate: PeerCertificate,
        on shard: BrokerShard
    ) -> Verdict {
        var client = stranger
        do {
            try shard.identityResolver.identify(&client, by: certificate, mapping: mapping)
        } catch {
            if let fault = LoginFault(error) { return Verdict(fault) }
            let (cause, remedy) = error.explanationForCertificate
            return Verdict(401, "The certificate \(cause). \(remedy)")
        }
        return admit(request, route, of: client, on: shard)
    }

    /// Hashes the body away from the shard. A wrong signature is audited and delayed like a wrong password.
    private func signer(of request: HTTPRequest, _ route: EventRoute, on home: Int) async throws(SaslRefusal)
        -> ClientIdentity
    {
        let (image, isCurrent, now): (MetadataImage, Bool, Timestamp) = await shards.ask(home) {
            $1(($0.image, $0.knowsAllLogins, $0.wallClock))
        }
        if let client = SignedSender.client(of: request, query: route.query, in: image, at: now) {
            return client
        }
        let claimed = ClientIdentity(.user(route.query["sender"] ?? ""), host: request.host, listener: "HTTP")
        throw await shards.ask(home) { (shard, reply: @escaping @Sendable (SaslRefusal) -> Void) in
            shard.audit(AuditEvent(AuditEvent.login, by: claimed, at: now, .failed, detail: "wrong_signature"))
            shard.schedule(afterMilliseconds: LoginHandler.refusalMilliseconds) {
                reply(isCurrent ? .wrongSignature : .metadataUnavailable)
            }
        }
    }

    // MARK: Rights and quotas

    private func admit(
        _ request: HTTPRequest, _ route: EventRoute, of client: ClientIdentity, on shard: BrokerShard
    ) -> Verdict {
        if let obstacle = Self.obstacle(on: shard) { return Verdict(503, obstacle) }
        // The right comes first, so that the answer does not tell whether another tenant's topic exists.
        guard ProduceRight(shard: shard).admits(client, to: route.topic) else {
            let advice = shard.authorizer?.isGuest(client) == true ? " " + Authorizer.adviceToGuests : ""
            return Verdict(
                client.proof == .none ? 401 : 403, "\(client.principal) may not write to '\(route.topic)'.\(advice)")
        }
        guard let terms = topics.terms(of: route.topic, on: shard) else {
            return Verdict(404, "The topic '\(route.topic)' does not exist.")
        }
        guard !terms.settings.isInternal else { return Verdict(403, "Only brokers write to this topic.") }
        guard client.proof != .none || !terms.hasSignedSender else {
            return Verdict(401, "This topic takes signed webhooks. Add ?sender=APPLICATION to the address, or log in.")
        }
        let quota = ProduceQuota(user: client.principal.name, clientID: Self.clientID, on: shard)
        if let wait = quota?.admit(byteCount: request.body.count, on: shard), wait > 0 {
            return .throttled(nanoseconds: wait)
        }
        let keyless = terms.openPartitions[shard.entropy.index(below: terms.openPartitions.count)]
        return .admitted(
            Admission(
                client: client, terms: terms, rights: .of(client, on: shard), quota: quota, time: shard.wallClock,
                byteCount: request.body.count, keylessPartition: keyless))
    }

    private static func obstacle(on shard: BrokerShard) -> String? {
        if shard.image.isRestoring { return "The cluster is being restored." }
        // Its access rules may be out of date.
        return shard.isIsolated ? "This broker is cut off from its cluster." : nil
    }
}
