// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
public import KafkaProtocol
internal import KafkaRouting
internal import Primitives
internal import Settings
internal import Transport
internal import WireProtocol

/// The first requests of a connection: ApiVersions, the SASL login, and the check of the cluster's id.
extension RemoteConnection {
    func greet(version: Int16 = 3) {
        var request = ApiVersionsRequest()
        (request.clientSoftwareName, request.clientSoftwareVersion) = ("myelin-link", releaseVersion)
        let api = APIKey.apiVersions
        exchange(
            api.name, key: api.rawValue, version: version, headerVersion: api.requestHeaderVersion(for: version),
            until: .distantFuture, encode: { request.encode(into: &$0, version: version) },
            decode: { reader throws(DecodeError) in
                // A broker that is too old for the version refuses it in another format, which begins alike (KIP-511).
                var (start, refusal) = (reader, ApiVersionsResponse())
                refusal.errorCode = try start.readInt16()
                return refusal.errorCode != 0 ? refusal : try ApiVersionsResponse(decoding: &reader, version: version)
            },
            then: orFail { [self] response in
                if response.errorCode == ErrorCode.unsupportedVersion.rawValue, version > 0 { return greet(version: 0) }
                guard response.errorCode == 0 else { return fail(RemoteFault(code: response.errorCode, api.name)) }
                for api in response.apiKeys where api.minVersion <= api.maxVersion {
                    versions[api.apiKey] = api.minVersion...api.maxVersion
                }
                let level = response.metadataLevel
                if level != nil {
                    // A broker of 0.6.0 does not announce its feature level.
                    let announced = response.supportedFeatures.first { $0.name == FeatureLevel.featureName }
                    featureLevel = announced.map { FeatureLevel(Int32($0.maxVersion)) } ?? .first
                }
                if terms.probedName != nil { return becomeReady() }
                if let refusal = level.flatMap({ MetadataFeature.refusal(ofClusterAt: $0) }) {
                    return fail(RemoteFault(.outdated, "\(address) is too old: \(refusal)"))
                }
                if let tokens = terms.tokens { return logIn(with: tokens) }
                if let login = terms.kerberos { return logIn(with: login) }
                if let login = terms.login { logIn(with: login) } else { checkCluster() }
            })
    }

    /// Sends a request of the opening, whose own timer bounds the wait.
    func step<Request: ProtocolRequest>(
        _ request: Request, versions: ClosedRange<Int16>, then next: @escaping (Request.Response) -> Void
    ) {
        send(versions: versions, until: .distantFuture, { _ in request }, then: orFail(next))
    }

    private func orFail<Value>(_ next: @escaping (Value) -> Void) -> Reply<Value> {
        { [self] result in
            switch result {
            case .success(let value): next(value)
            case .failure(let fault): fail(fault)
            }
        }
    }

    func propose(_ mechanism: SaslMechanism, then next: @escaping () -> Void) {
        var request = SaslHandshakeRequest()
        request.mechanism = mechanism.rawValue
        step(request, versions: 1...1) { [self] response in
            guard response.errorCode == 0 else {
                let offer = response.mechanisms.isEmpty ? "no login" : response.mechanisms.joined(separator: ", ")
                return fail(RemoteFault(.loginRefused, "\(address) offers \(offer), not \(request.mechanism)"))
            }
            next()
        }
    }

    private func logIn(with tokens: TokenSupply) {
        // The token may come from a file or a service, which the loop must not wait for. The task ends by itself.
        Task { [self, now = loop.wallClock] in
            do throws(RemoteFault) {
                let token = try await tokens.token(at: now)
                loop.execute { [self] in propose(.oauthBearer) { self.present(token, of: tokens) } }
            } catch {
                loop.execute { [self] in fail(error) }
            }
        }
    }

    private func present(_ token: AccessToken, of tokens: TokenSupply) {
        var request = SaslAuthenticateRequest()
        request.authBytes = SharedBytes(tokens.login.message(with: token))
        step(request, versions: 0...2) { [self] response in
            // A broker may refuse without an error code, by a challenge that describes the error (RFC 7628, 3.2.2).
            guard response.errorCode != 0 || !response.authBytes.isEmpty else { return loggedIn(response) }
            Task { await tokens.doubt() }
            let advice = "Check its expiry, issuer, audience and scope, and the extensions."
            fail(RemoteFault(.loginRefused, "\(address) refuses \(tokens.login). \(advice)"))
        }
    }

    private func logIn(with login: ClientProperties.Login) {
        propose(login.mechanism) { [self] in
            guard login.mechanism != .plain else {
                return authenticate(Array("\0\(login.user)\0\(login.password)".utf8), login) { self.loggedIn($0) }
            }
            let scram = ScramClient(
                login.mechanism, user: login.user, password: login.password, nonce: SaslNonce.make())
            authenticate(scram.firstMessage, login) { self.prove(scram, to: $0.authBytes.array, login) }
        }
    }

    private func prove(_ scram: ScramClient, to challenge: [UInt8], _ login: ClientProperties.Login) {
        // Salting the password takes milliseconds, which the loop must not spend. The task ends by itself.
        Task { [self] in
            var salting = scram
            let (proof, scram) = (try? salting.answer(challenge), salting)
            loop.execute { [self] in
                let impostor = RemoteFault(.untrusted, "\(address) does not know the password. Check the address.")
                guard let proof else { return fail(impostor) }
                authenticate(proof, login) { [self] response in
                    guard (try? scram.verify(response.authBytes.array)) != nil else { return fail(impostor) }
                    loggedIn(response)
                }
            }
        }
    }

    private func authenticate(
        _ message: [UInt8], _ login: ClientProperties.Login, then next: @escaping (SaslAuthenticateResponse) -> Void
    ) {
        var request = SaslAuthenticateRequest()
        request.authBytes = SharedBytes(message)
        step(request, versions: 0...2) { [self] response in
            guard response.errorCode != 0 else { return next(response) }
            fail(RemoteFault(.loginRefused, "\(address) refuses \(login). Check the user and the password."))
        }
    }

    func loggedIn(_ response: SaslAuthenticateResponse) {
        // The broker closes a connection that sends a request after its session's end (KIP-368).
        if response.sessionLifetimeMs > 0 {
            retiresAt = loop.now.advanced(byMilliseconds: response.sessionLifetimeMs / 4 * 3)
        }
        checkCluster()
    }

    /// Also shows whether the listener demands a login that the properties lack.
    private func checkCluster() {
        send(versions: MetadataRequest.clientVersions, until: .distantFuture, { _ in MetadataRequest(naming: []) }) {
            [self] result in
            switch result {
            case .failure(let fault): fail(fault)
            case .success(let response):
                guard let expected = terms.clusterID, response.clusterID != expected else { return becomeReady() }
                let message =
                    "\(address) belongs to cluster \(response.clusterID ?? "without an id"), not to \(expected)"
                fail(RemoteFault(.otherCluster, message))
            }
        }
    }
}

extension FetchRequest {
    /// From the first version with record batches and transactions, to the last that names topics. A link uses no fetch
    /// sessions.
    public static let linkVersions: ClosedRange<Int16> = 4...12
}

extension ApiVersionsResponse {
    /// The metadata level of a Myelin cluster; nil for Kafka. A broker without metadata tells only what it supports.
    fileprivate var metadataLevel: Int16? {
        let name = MetadataFeature.levelName
        return finalizedFeatures.first { $0.name == name }?.maxVersionLevel
            ?? supportedFeatures.first { $0.name == name }?.maxVersion
    }
}
