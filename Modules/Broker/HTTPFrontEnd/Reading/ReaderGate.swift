// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import HTTPEvents
internal import KafkaFrontEnd
internal import Metadata
internal import Primitives
internal import SchemaRegistry
internal import Shard
package import Transport

/// A topic as a shard knows it at one moment.
struct TopicView: Sendable {
    let terms: TopicTerms
    let image: MetadataImage
    let imageOffset: Offset

    var topic: TopicImage { terms.topic }

    /// Nil if the topic does not exist.
    init?(of name: String, _ topics: RecentTopics, on shard: BrokerShard) {
        guard let terms = topics.terms(of: name, on: shard) else { return nil }
        (self.terms, image, imageOffset) = (terms, shard.image, shard.imageOffset)
    }
}

/// A request that may read its topic.
struct ReaderAdmission: Sendable {
    let client: ClientIdentity
    let view: TopicView
    let rights: SchemaRights
    let isMasked: Bool
    /// Whether the reader gets every key that is a single string or number.
    let seesBareKeys: Bool
    /// How long the reader has to wait for its quotas on this broker.
    let throttleMilliseconds: Int32
    /// Takes the time of decoding, which no fetch includes.
    let quota: ProduceQuota?
}

/// Checks a reader's login and rights, when its request arrives and again before each part of a stream.
///
/// The leaders check each fetch themselves. But they do not know the login, and a missing key needs no fetch.
struct ReaderGate: Sendable {
    /// How long a request waits for an index, or for a new leader.
    private static let patienceMilliseconds: Int64 = 3_000

    let logins: HTTPLogins
    let topics: RecentTopics
    let request: HTTPRequest
    /// The value of an `Authorization` header.
    let authorization: String?
    let topic: String
    /// The shard that does the request's work.
    let home: Int

    func admit() async throws -> ReaderAdmission {
        try await logins.identify(request, by: authorization, on: home) { client, shard in
            Result { () throws(EventRefusal) in try admit(client, on: shard) }
        }
    }

    /// Admits the reader and runs `work`, again and again while that fails with 503 and the reader is patient.
    func admit<Value>(
        retrying leaders: Leaders, _ work: (ReaderAdmission, _ deadline: Instant) async throws -> Value
    ) async throws -> Value {
        var admission = try await admit()
        let deadline = leaders.loop.now.advanced(byMilliseconds: Self.patienceMilliseconds)
        var backoff = Backoff(firstMilliseconds: 5, atMost: 200)
        while true {
            guard admission.throttleMilliseconds == 0 else {
                throw ReaderRefusal.throttled(forMilliseconds: admission.throttleMilliseconds)
            }
            do {
                return try await work(admission, deadline)
            } catch let refusal as ReaderRefusal where refusal.status == 503 {
                let pause = backoff.nextMilliseconds()
                // An attempt that has no time left would only tell of its deadline.
                guard leaders.loop.now.advanced(byMilliseconds: 2 * pause) < deadline else { throw refusal }
                try await Task.sleep(for: .milliseconds(pause))
            }
            admission = try await admit()
        }
    }

    private func admit(_ client: ClientIdentity, on shard: BrokerShard) throws(EventRefusal) -> ReaderAdmission {
        if let obstacle = HTTPLogins.obstacle(on: shard) { throw EventRefusal(status: 503, obstacle) }
        guard client.proof != .none || request.isDirect(to: logins.port.advertisedHost) else {
            throw EventRefusal(
                status: 401, "A reader has to log in if it comes through a proxy, or uses another name for the broker.")
        }
        let connection = ProxiedConnection(of: client, software: request.label.software, on: shard)
        defer { connection.cancel() }
        // The right comes first, so that the answer does not tell whether another tenant's topic exists.
        let access = connection.access(to: topic)
        guard access != .refused else {
            let advice = shard.authorizer?.isGuest(client) == true ? " " + Authorizer.adviceToGuests : ""
            throw EventRefusal(
                status: client.proof == .none ? 401 : 403, "\(client.principal) may not read '\(topic)'.\(advice)")
        }
        guard access != .unknownTopic, let view = TopicView(of: topic, topics, on: shard) else {
            throw EventRefusal(status: 404, "The topic '\(topic)' does not exist.")
        }
        guard client.proof != .none || !view.terms.hasSignedSender else {
            throw EventRefusal(status: 401, "This topic takes signed webhooks, so its readers have to log in.")
        }
        let row = shard.clients.row(of: client, request.label)
        row?.countRequest(at: shard.now)
        row?.note(read: view.topic.id)
        return ReaderAdmission(
            client: client, view: view, rights: .of(client, on: shard), isMasked: access == .masked,
            seesBareKeys: access == .full || shard.masking.showsKeys(of: view.topic.id),
            throttleMilliseconds: connection.throttleMilliseconds,
            quota: ProduceQuota(user: client.principal.name, clientID: ProxiedConnection.clientID, on: shard))
    }
}

extension HTTPRequest {
    /// No public DNS has names with these endings.
    private static let privateEndings = [".localhost", ".local", ".svc", ".internal"]

    /// Whether the client has named the broker itself, and no proxy has passed the request on.
    ///
    /// An anonymous client's rights depend on its address. A proxy lends that to the whole internet, and a browser to
    /// any site that points its own name at the broker (DNS rebinding), whose reads then have no `Origin`.
    package func isDirect(to advertisedHost: String) -> Bool {
        let isProxied = headers.keys.contains {
            $0.hasPrefix("x-forwarded-") || ["forwarded", "via", "x-real-ip"].contains($0)
        }
        guard !isProxied else { return false }
        guard let authority = headers["host"] else { return true }
        guard let host = NetworkAddress(parsing: authority, portDefault: 80)?.host.lowercased() else { return false }
        return !host.contains(".") || host.utf8.allSatisfy("0123456789.".utf8.contains)
            || host == advertisedHost.lowercased() || Self.privateEndings.contains(where: host.hasSuffix)
    }
}
