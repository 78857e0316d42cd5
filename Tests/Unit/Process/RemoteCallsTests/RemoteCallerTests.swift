// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import Foundation
import HTTPCalls
import KafkaClient
import Logging
import ObjectStorage
import PortalAPI
import PortalService
import Primitives
import RegistryClient
import SchemaRegistry
import Synchronization
import Tenancy
import TestServer
import Testing
import TokenCheck
import Transport

private let stoppedClock = PortalClock(now: { Timestamp(0) }, uptime: { .zero }, sleep: { _ in })

/// A server in some condition, and the deadline and clock for its caller.
struct Setup: Sendable {
    let server: ScriptedServer
    let milliseconds: Int64
    let clock = SkippingClock()

    var url: String { "http://\(server.address)" }

    func client() throws -> HTTPClient {
        let tls = try TLSContext(TLSSettings(trustPath: TestCertificates.path("ca.pem")))
        var client = HTTPClient(tls: tls, retrier: clock.makeRetrier())
        client.milliseconds = milliseconds
        return client
    }

    func credentials(_ variables: [String: String]) throws -> CredentialChain {
        CredentialChain(variables: variables, region: "us-east-1", instanceMetadata: nil, client: try client())
    }

    func store() throws -> S3Store {
        S3Store(
            bucket: "b", prefix: "", region: "us-east-1", endpoint: try server.location(),
            credentials: try credentials(["AWS_ACCESS_KEY_ID": "dummy", "AWS_SECRET_ACCESS_KEY": "dummy"]),
            client: try client())
    }
}

/// One user of a remote service. A new one gets a row in `all`.
struct Caller: Sendable, CustomTestStringConvertible {
    typealias Call = () async throws -> Void
    enum Transport { case http, https, smtp }
    struct Failed: Error { let reason: String }

    let testDescription: String
    var transport = Transport.http
    /// Whether a queue or a shard repeats the call, so that the call itself makes one attempt.
    var isScheduled = false
    /// The body of a success, in which `HOST` stands for the server's address.
    var body = "[]"
    let make: @Sendable (Setup) throws -> Call

    static let all = [
        Caller(testDescription: "a shard's store", isScheduled: true) { setup in
            let store = try setup.store()
            return { _ = try await store.get("a", nil) }
        },
        Caller(testDescription: "the store of restores and checks") { setup in
            let store = RetryingStore(
                try setup.store(), milliseconds: setup.milliseconds, retrier: setup.clock.makeRetrier())
            return { _ = try await store.get("a", nil) }
        },
        Caller(
            testDescription: "STS",
            body: "<Credentials><AccessKeyId>a</AccessKeyId><SecretAccessKey>b</SecretAccessKey></Credentials>"
        ) {
            // Any readable file serves as the token.
            let chain = try $0.credentials([
                "AWS_WEB_IDENTITY_TOKEN_FILE": TestCertificates.path("ca.pem"), "AWS_ROLE_ARN": "dummy",
                "AWS_ENDPOINT_URL_STS": $0.url,
            ])
            return { _ = try await chain.current() }
        },
        Caller(testDescription: "the registry client of links and of the tool") { setup in
            let client = RegistryClient(
                try setup.server.location(), retrier: setup.clock.makeRetrier(), milliseconds: setup.milliseconds)
            return { _ = try await client.contexts() }
        },
        Caller(testDescription: "a link's token endpoint", transport: .https, body: #"{"access_token": "a"}"#) {
            setup in
            let lines = [
                "security.protocol=SASL_SSL", "sasl.mechanism=OAUTHBEARER", "sasl.oauthbearer.client.id=dummy",
                "sasl.oauthbearer.client.secret=dummy",
                "sasl.oauthbearer.token.endpoint.url=https://\(setup.server.address)",
            ]
            let login = try ClientProperties(bytes: Array(lines.joined(separator: "\n").utf8)).tokenLogin
            guard case .endpoint(let endpoint) = login?.origin else { throw Failed(reason: "no endpoint") }
            return { _ = try await endpoint.request(by: setup.client()) }
        },
        Caller(testDescription: "the keys of OAUTHBEARER", transport: .https) { setup in
            { _ = try await TokenKeySource("https://\(setup.server.address)").read(by: setup.client()) }
        },
        Caller(
            testDescription: "OpenID Connect", transport: .https,
            body: #"{"issuer": "https://HOST", "jwks_uri": "https://HOST", "#
                + #""authorization_endpoint": "https://HOST", "token_endpoint": "https://HOST"}"#
        ) { setup in
            let provider = IdentityProvider(
                IdentityProviderSettings(issuer: "https://\(setup.server.address)", clientID: "portal"),
                clock: stoppedClock,
                logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }, client: try setup.client())
            return { _ = try await provider.authorizationURL([]) }
        },
        Caller(testDescription: "the tool's portal session", body: #"{"items": []}"#) { setup in
            var session = try PortalSession(setup.url, token: nil, ca: nil)
            session.client = try setup.client()
            return { _ = try await session.list(TenantEndpoints.tenants) }
        },
        Caller(testDescription: "a webhook", isScheduled: true) { setup in
            let messenger = Messenger(
                webhookHosts: ["127.0.0.1"], webhookMilliseconds: setup.milliseconds, clock: stoppedClock)
            var webhook: Webhook = try row(
                #""tenant": "shop", "url": "\#(setup.url)", "secret": "whsec_AAAA", "createdBy": "ann""#)
            let message: WebhookMessage = try row(
                #""webhook": "a", "event": "test", "request": "", "attemptCount": 0, "nextAttemptAt": 0, "#
                    + #""notice": {"tenant": "shop", "text": "Hello", "path": "/"}"#)
            return {
                guard let failure = await messenger.post(message, about: nil, to: webhook) else { return }
                webhook.pausedUntil = failure.pausedUntil
                throw Failed(reason: failure.reason)
            }
        },
        Caller(testDescription: "mail", transport: .smtp, isScheduled: true) { setup in
            var client = MailClient(server: setup.server.address, security: .plaintext, clientName: "portal.example")
            client.milliseconds = setup.milliseconds
            let sender = try #require(MailAddress("portal@example.com"))
            let messenger = Messenger(mail: MailSettings(client: client, sender: sender), clock: stoppedClock)
            return { try await messenger.mail(to: "ann@example.com", subject: "", text: "", isAwaited: false) }
        },
    ]

    private static func row<R: Decodable>(_ members: String) throws -> R {
        try JSONDecoder().decode(R.self, from: Data(#"{"id": "a", "createdAt": 0, \#(members)}"#.utf8))
    }

    func server(_ condition: ScriptedServer.Condition) throws -> ScriptedServer {
        let tls = try TLSContext(TLSSettings(certificatePath: TestCertificates.path("server.pem")))
        return ScriptedServer(condition, isSMTP: transport == .smtp, tls: transport == .https ? tls : nil) { request in
            guard transport != .smtp else { return ScriptedServer.takeMail(request) }
            let host = request.lowercased().split(separator: "host: ").last?.prefix { !$0.isNewline }
            return ScriptedServer.response(200, body.replacing("HOST", with: host ?? ""))
        }
    }
}

@Suite("every caller of a remote service", .timeLimit(.minutes(5)))
struct RemoteCallerTests {
    @Test("meets a server that fails", arguments: Caller.all, ScriptedServer.Condition.allCases)
    func meets(caller: Caller, condition: ScriptedServer.Condition) async throws {
        let server = try caller.server(condition)
        defer { server.stop() }
        // Only silence lets the deadline pass.
        let setup = Setup(server: server, milliseconds: condition == .silent ? 200 : 600_000)
        let call = try caller.make(setup)
        switch condition {
        case .down, .silent:
            await #expect(throws: (any Error).self) { try await call() }
            #expect(server.heads.count <= 1)
        case .slow:
            try await call()
            #expect(server.heads.count { caller.transport != .smtp || $0.hasPrefix("Date") } == 1)
        case .rateLimited where caller.transport == .smtp:
            let refusal = await #expect(throws: MailRefusal.self) { try await call() }
            #expect(refusal?.isPermanent == false)
            try await call()
        case .rateLimited where caller.isScheduled:
            let error = await #expect(throws: (any Error).self) { try await call() }
            #expect((error as? Caller.Failed)?.reason.hasSuffix("status 429: rate_limited") != false)
            await #expect(throws: (any Error).self) { try await call() }
            #expect(server.heads.count == 1)
        case .rateLimited:
            try await call()
            #expect(server.heads.count == 2 && setup.clock.milliseconds >= ScriptedServer.retryAfterSeconds * 1_000)
        }
    }

    @Test("a link's scan of a registry continues where a long pause has ended it")
    func scan() async throws {
        let isLimited = Atomic(true)
        let server = ScriptedServer(nil) { request in
            request.hasPrefix("GET /config/s18") && isLimited.exchange(false, ordering: .relaxed)
                ? ScriptedServer.response(429, headers: ["retry-after: 600"])
                : ScriptedServer.response(request.hasPrefix("GET /mode") ? 200 : 404, #"{"mode": "READONLY"}"#)
        }
        defer { server.stop() }
        let clock = SkippingClock()
        let client = RegistryClient(try server.location(), retrier: clock.makeRetrier())
        let subjects = Set((10..<30).map { SubjectName("s\($0)") })
        var scan = SettingsScan()
        await #expect(throws: (any Error).self) { try await scan.finish(subjects, from: client) }
        clock.skip(milliseconds: 1_200_000)
        #expect(try await scan.finish(subjects, from: client).modes.count == 20)
        #expect(server.heads.count { $0.hasPrefix("GET /config/s10") } == 1)
    }
}
