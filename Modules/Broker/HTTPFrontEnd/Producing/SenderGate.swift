// SPDX-License-Identifier: Apache-2.0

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
    }

    let topics: RecentTopics
    private let shards: ShardSet
    private let logins: HTTPLogins

    init(shards: ShardSet, logins: HTTPLogins, topics: RecentTopics) {
        self.shards = shards
        self.logins = logins
        self.topics = topics
    }

    /// - Parameter home: The shard that does the request's work.
    func judge(_ request: HTTPRequest, _ route: EventRoute, on home: Int) async -> Verdict {
        let header = request.headers["authorization"]
        guard SignedSender.isClaimed(in: route.query), header == nil || !logins.areChecked else {
            do {
                return try await logins.identify(request, by: header, on: home) { client, shard in
                    .success(self.admit(request, route, of: client, on: shard))
                }
            } catch {
                return .refused(error)
            }
        }
        let client: ClientIdentity
        do { client = try await signer(of: request, route, on: home) } catch {
            return LoginFault(error).map { .refused(EventRefusal($0)) }
                ?? Verdict(401, "The signature is missing, wrong or too old.")
        }
        return await shards.ask(home) { shard, reply in reply(self.admit(request, route, of: client, on: shard)) }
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
            shard.audit(
                AuditEvent(AuditEvent.login, by: claimed, at: now, .failed, detail: "wrong_signature"),
                of: request.label)
            shard.schedule(afterMilliseconds: LoginHandler.refusalMilliseconds) {
                reply(isCurrent ? .wrongSignature : .metadataUnavailable)
            }
        }
    }

    // MARK: Rights and quotas

    private func admit(
        _ request: HTTPRequest, _ route: EventRoute, of client: ClientIdentity, on shard: BrokerShard
    ) -> Verdict {
        if let obstacle = HTTPLogins.obstacle(on: shard) { return Verdict(503, obstacle) }
        // The right comes first, so that the answer does not tell whether another tenant's topic exists.
        guard ProduceRight(shard: shard).admits(client, to: route.topic, as: request.label) else {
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
        let quota = ProduceQuota(user: client.principal.name, clientID: ProxiedConnection.clientID, on: shard)
        let row = shard.clients.row(of: client, request.label)
        row?.countRequest(at: shard.now)
        row?.note(written: terms.topic.id)
        if let wait = quota?.admit(byteCount: request.body.count, of: row, on: shard), wait > 0 {
            return .throttled(nanoseconds: wait)
        }
        row?.count(writtenBytes: request.body.count)
        let keyless = terms.openPartitions[shard.entropy.index(below: terms.openPartitions.count)]
        return .admitted(
            Admission(
                client: client, terms: terms, rights: .of(client, on: shard), quota: quota, time: shard.wallClock,
                byteCount: request.body.count, keylessPartition: keyless))
    }
}
