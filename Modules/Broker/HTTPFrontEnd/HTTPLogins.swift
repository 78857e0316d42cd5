// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ClusterSecurity
internal import HTTPEvents
internal import KafkaFrontEnd
internal import Metadata
internal import NodeRuntime
internal import Settings
internal import Shard
internal import Transport

/// Authenticates the client of an HTTP request by its password, token or certificate.
final class HTTPLogins: Sendable {
    let port: HTTPTerms
    /// False on a cluster that is open to all, which ignores passwords and tokens.
    let areChecked: Bool
    private let shards: ShardSet
    private let recent: RecentLogins
    private let mapping: PrincipalMapping

    init(shards: ShardSet, _ port: HTTPTerms, _ settings: BrokerSettings, recent: RecentLogins) {
        self.shards = shards
        self.port = port
        self.recent = recent
        areChecked = settings.hasLogins
        mapping = settings.principalMapping
    }

    /// Checks the login and runs `admit` in one visit to the shard.
    ///
    /// - Parameter header: The value of an `Authorization` header.
    func identify<Admitted: Sendable>(
        _ request: HTTPRequest, by header: String?, on home: Int,
        admit: @escaping @Sendable (ClientIdentity, BrokerShard) -> Result<Admitted, EventRefusal>
    ) async throws(EventRefusal) -> Admitted {
        let stranger = ClientIdentity(host: request.host, listener: "HTTP")
        let login = try login(header, from: stranger)
        // A browser shows its user's certificate for any page, so that proves nothing about the page.
        let certificate = request.page == nil ? request.certificate : nil
        guard login != nil || certificate != nil || !port.demandsLogin else {
            throw EventRefusal(
                status: 401, "Send a key's user and password with HTTP Basic, or a token, certificate or signature.")
        }
        let outcome: Result<Admitted, EventRefusal> = await shards.ask(home) { [self] shard, reply in
            guard let login else {
                return reply(client(stranger, showing: certificate, on: shard).flatMap { admit($0, shard) })
            }
            recent.authenticate(login, of: stranger, request.label, on: shard) { [self] outcome in
                switch outcome {
                case .success(let client?): reply(admit(client, shards[home]))
                case .success(nil):
                    reply(.failure(EventRefusal(status: 401, "The user, the password or the token is wrong.")))
                case .failure(let fault): reply(.failure(EventRefusal(fault)))
                }
            }
        }
        return try outcome.get()
    }

    /// Why the shard cannot judge any client's rights now; nil if it can.
    static func obstacle(on shard: BrokerShard) -> String? {
        if shard.image.isRestoring { return "The cluster is being restored." }
        // Its access rules may be out of date.
        return shard.isIsolated ? "This broker is cut off from its cluster." : nil
    }

    private func login(_ header: String?, from stranger: ClientIdentity) throws(EventRefusal) -> HTTPLogin? {
        guard areChecked, let header else { return nil }
        guard port.tls != nil || port.takesSecretsInPlaintext || stranger.isLocal else {
            throw EventRefusal(
                status: 401,
                "Passwords and tokens are taken over TLS only, unless myelin.sasl.plaintext.secrets is set.")
        }
        guard let login = HTTPLogin(header: header) else {
            throw EventRefusal(status: 401, "The Authorization header is neither HTTP Basic nor a bearer token.")
        }
        return login
    }

    private func client(
        _ stranger: ClientIdentity, showing certificate: PeerCertificate?, on shard: BrokerShard
    ) -> Result<ClientIdentity, EventRefusal> {
        guard let certificate else { return .success(stranger) }
        var client = stranger
        do {
            try shard.identityResolver.identify(&client, by: certificate, mapping: mapping)
        } catch {
            if let fault = LoginFault(error) { return .failure(EventRefusal(fault)) }
            let (cause, remedy) = error.explanationForCertificate
            return .failure(EventRefusal(status: 401, "The certificate \(cause). \(remedy)"))
        }
        return .success(client)
    }
}

extension HTTPRequest {
    var label: ClientLabel { ClientLabel(clientID: ProxiedConnection.clientID, software: headers["user-agent"]) }
}

extension EventRefusal {
    init(_ fault: LoginFault) { self.init(status: 503, "The login cannot be checked: \(fault).") }
}
