// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Certificates
import ClusterSecurity
import Foundation
import Primitives
import Synchronization
import TestServer
import Testing
import Transport
import WireProtocol

@Suite("RPC: who calls", .timeLimit(.minutes(5)))
struct RPCSecurityTests {
    private static let user = (user: "ann", password: "secret", mechanism: SaslMechanism.scramSHA512)

    private static func tls(_ certificate: String?, trusting trust: String = "ca.pem") throws -> TLSContext {
        try TLSContext(
            TLSSettings(
                certificatePath: certificate.map(TestCertificates.path), trustPath: TestCertificates.path(trust),
                clientCertificates: .requested))
    }

    /// Says who called, lets `user` log in, and has a method for nodes.
    private static func service() -> RPCService {
        var service = Echo.service(abandoned: Counter(), poured: Counter())
        service.raw(whoAmI) { call in
            let node = call.client.node.map { "\($0) " } ?? ""
            call.respond(Payload(Note.with { $0.text = "\(node)\(call.client.principal)" }))
        }
        service.raw(Replicas.fetchLog) { $0.respond(Payload(Replicas.FetchLogResponse())) }
        service.raw(Admin.authenticate) { call in
            guard let request = try? call.request.decoded(as: Authentication.AuthenticateRequest.self),
                let mechanism = SaslMechanism(rawValue: request.mechanism)
            else { return call.fail(RPCError(.invalidRequest, "?")) }
            var directory = SecurityImage()
            let credential = ScramCredential(password: user.password, salt: [1, 2, 3, 4, 5, 6, 7, 8], mechanism)
            directory.replay(.scramCredentialChanged(user: user.user, mechanism, credential))
            var exchange = call.exchange ?? SaslServer(mechanism, nonce: "not-random")
            switch exchange.receive(request.message.array, knowing: directory) {
            case .challenge(let message):
                call.exchange = exchange
                call.respond(Payload(Authentication.AuthenticateResponse.with { $0.message = SharedBytes(message) }))
            case .authenticated(let principal, let message):
                call.loggedIn(as: principal, by: mechanism, forMilliseconds: nil)
                call.respond(
                    Payload(
                        Authentication.AuthenticateResponse.with {
                            ($0.message, $0.isComplete) = (SharedBytes(message), true)
                        }))
            case .token, .refused: call.fail(RPCError(.unauthorized, "the login failed"))
            }
        }
        return service
    }

    private static let whoAmI = UnaryMethod<Note, Note>.declared(0x7110, "WhoAmI")

    /// Runs `body` with a port that is secured so, and a way to call it.
    private static func withServer(
        _ security: RPCServerSecurity,
        _ body: (_ call: (RPCCredentials, Hello) async throws -> String) async throws -> Void
    ) async throws {
        let group = ShardLoopGroup(count: 1)
        let server = try await RPCServer.bind(
            host: "127.0.0.1", port: 0, group: group, hello: .node(NodeID(1), role: .broker, clusterID: "c"),
            service: service(), catalogue: Admin.methods, security: security)
        let result: Result<Void, any Error>
        do {
            try await body { credentials, hello in
                let own = ShardLoopGroup(count: 1, credentials: credentials)
                let client = RPCClient(address: server.address, hello: hello, loop: own.loops[0])
                let answer: Result<String, any Error>
                do { answer = .success(try await client.call(whoAmI, Note()).text) } catch { answer = .failure(error) }
                if case .success = answer, hello.role == .broker {
                    _ = try await client.call(Replicas.fetchLog, Replicas.FetchLogRequest())
                }
                await client.close()
                await own.shutDown()
                return try answer.get()
            }
            result = .success(())
        } catch { result = .failure(error) }
        await server.drain(withinMilliseconds: 100)
        await group.shutDown()
        try result.get()
    }

    private static let broker = Hello.node(NodeID(2), role: .broker, clusterID: "c")

    @Test("a caller is served until its certificate expires")
    func expiry() async throws {
        func text(_ name: String) throws -> String {
            try String(contentsOfFile: TestCertificates.path(name), encoding: .utf8)
        }
        let (group, key) = (ShardLoopGroup(count: 1), try PrivateKey())
        let server = try await RPCServer.bind(
            host: "127.0.0.1", port: 0, group: group, hello: .node(NodeID(1), role: .broker, clusterID: "c"),
            service: Self.service(), security: RPCServerSecurity(tls: try Self.tls("node.pem"), isRequired: true))
        let certificate = try Certificate(
            for: key, subject: DistinguishedName(commonName: "brief"), purpose: .client, startsAt: Timestamp(0),
            endsAt: SteadyClock.processTime.advanced(byMilliseconds: 6_000),
            issuer: (try Certificate.all(in: text("ca.pem"))[0], try PrivateKey(pem: text("ca.key"))))
        try (certificate.pem + key.pem).write(
            toFile: TestCertificates.path("brief.pem"), atomically: true, encoding: .utf8)
        let own = ShardLoopGroup(count: 1, credentials: RPCCredentials(tls: try Self.tls("brief.pem")))
        let client = RPCClient(address: server.address, hello: .client(), loop: own.loops[0])
        #expect(try await client.call(Self.whoAmI, Note()).text == "User:CN=brief")
        while (try? await client.call(Self.whoAmI, Note())) != nil { try await Task.sleep(for: .milliseconds(100)) }
        await client.close()
        await own.shutDown()
        await server.drain(withinMilliseconds: 100)
        await group.shutDown()
    }

    @Test("where TLS is required, callers are known by certificate or password, and nobody else is served")
    func required() async throws {
        let security = RPCServerSecurity(tls: try Self.tls("node.pem"), isRequired: true)
        try await Self.withServer(security) { call in
            #expect(
                try await call(RPCCredentials(tls: Self.tls("client.pem")), .client())
                    == "User:CN=orders,OU=shop,O=Example")
            #expect(try await call(RPCCredentials(tls: Self.tls(nil), login: Self.user), .client()) == "User:ann")
            #expect(
                try await call(RPCCredentials(tls: Self.tls("node.pem")), Self.broker)
                    == "broker User:CN=broker-1,O=Example")
            let refused: [(RPCCredentials, Hello, RPCErrorCode)] = [
                (RPCCredentials(tls: try Self.tls(nil)), .client(), .unauthorized),
                (
                    RPCCredentials(tls: try Self.tls(nil), login: ("ann", "guess", .scramSHA512)), .client(),
                    .unauthorized
                ),
                (RPCCredentials(tls: try Self.tls("stranger.pem")), .client(), .untrusted),
                (RPCCredentials(tls: try Self.tls(nil, trusting: "other-ca.pem")), .client(), .untrusted),
                // A node's certificate is for that node only.
                (RPCCredentials(tls: try Self.tls("node.pem")), .client(), .untrusted),
            ]
            for (credentials, hello, code) in refused {
                let error = await #expect(throws: RPCError.self) { try await call(credentials, hello) }
                #expect(error?.code == code, "\(String(describing: error))")
            }
            await #expect(throws: RPCError.self) { try await call(RPCCredentials(), .client()) }
        }
    }

    @Test("methods of nodes are refused to clients, whatever their hello says")
    func nodesOnly() async throws {
        let security = RPCServerSecurity(tls: try Self.tls("node.pem"), isRequired: true)
        try await Self.withServer(security) { call in
            for credentials in [
                RPCCredentials(tls: try Self.tls("client.pem")),
                RPCCredentials(tls: try Self.tls(nil), login: Self.user),
            ] {
                let error = await #expect(throws: RPCError.self) { try await call(credentials, Self.broker) }
                #expect(error?.message.hasPrefix("FetchLog is for nodes") == true)
            }
        }
    }

    @Test("what nodes ask each other is for nodes, what tools and clients ask is not")
    func families() {
        let between = Replicas.methods + Controller.methods + TransactionPeers.methods
        #expect(between.count { !$0.isForNodes } == 0)
        #expect((Admin.methods + Clients.methods).count { $0.isForNodes } == 0)
    }

    @Test("a port that accepts both tells them apart, and believes who says that it is a node")
    func accepted() async throws {
        try await Self.withServer(RPCServerSecurity(tls: try Self.tls("node.pem"))) { call in
            let certified = RPCCredentials(tls: try Self.tls("node.pem"))
            #expect(try await call(RPCCredentials(), .client()) == "User:ANONYMOUS")
            #expect(try await call(RPCCredentials(), Self.broker) == "broker User:ANONYMOUS")
            #expect(try await call(RPCCredentials(login: Self.user), .client()) == "User:ann")
            #expect(try await call(certified, Self.broker) == "broker User:CN=broker-1,O=Example")
        }
    }

    @Test("a secret that can be read on the way is not sent without TLS")
    func secretsStay() async throws {
        try await Self.withServer(RPCServerSecurity()) { call in
            let error = await #expect(throws: RPCError.self) {
                try await call(RPCCredentials(login: ("ann", "secret", .plain)), .client())
            }
            #expect(error?.code == .refused)
        }
    }

    @Test("a password is in no description")
    func descriptions() {
        let credentials = RPCCredentials(login: Self.user)
        #expect(!"\(credentials)\(String(reflecting: credentials))".contains("secret"))
        var dumped = ""
        dump(credentials, to: &dumped)
        #expect(!dumped.contains("secret"))
    }
}
