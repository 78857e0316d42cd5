// SPDX-License-Identifier: Apache-2.0

import Foundation
import HTTPCalls
import HTTPRouting
import ObjectStorage
import Synchronization
import Testing
import Transport

/// All keys and tokens are made up, and all services are played on the loopback interface.
struct CredentialChainTests {
    /// 2030-01-01T00:00:00Z.
    private let start = Date(timeIntervalSince1970: 1_893_456_000)
    private let file = FileManager.default.temporaryDirectory.appending(path: "myelin-credentials-\(UUID())")

    private func chain(_ variables: [String: String], metadata: HTTPLocation? = nil) -> CredentialChain {
        let files = ["AWS_SHARED_CREDENTIALS_FILE": file.path]
        return CredentialChain(
            variables: files.merging(variables) { $1 }, region: "us-east-1", instanceMetadata: metadata,
            client: HTTPClient())
    }

    private func save(_ text: String) throws { try Data(text.utf8).write(to: file) }

    @Test("variables come before the file, whose profile is read as people save it, and read again")
    func variablesAndFile() async throws {
        defer { try? FileManager.default.removeItem(at: file) }
        let none = await #expect(throws: ObjectStoreFault.self) { try await chain([:]).current() }
        #expect(none?.kind == .refused && none?.reason.contains("set AWS_ACCESS_KEY_ID") == true)

        let other = "[default]\r\naws_access_key_id=other\r\naws_secret_access_key=other\r\n"
        try save(
            "\u{feff}\(other)\r\n [tier] \r\n# a = b\r\nAWS_Access_Key_ID = one\r\naws_secret_access_key = s=1\r\n")
        let variables = try await chain(["AWS_ACCESS_KEY_ID": "id\n", "AWS_SECRET_ACCESS_KEY": "key\n"]).current()
        #expect(variables == S3Credentials(keyID: "id", secretKey: "key"))
        let filed = chain(["AWS_PROFILE": "tier", "AWS_ACCESS_KEY_ID": ""])
        #expect(try await filed.current(at: start) == S3Credentials(keyID: "one", secretKey: "s=1"))

        try save("[tier] # rotated\naws_access_key_id: two\naws_secret_access_key : s=\n")
        #expect(try await filed.renewed(at: start + 10).keyID == "one")
        await filed.doubt()
        #expect(try await filed.renewed(at: start + 10).keyID == "two")
        try save("[tier]\naws_access_key_id=three\naws_secret_access_key=s\n")
        #expect(try await filed.renewed(at: start + 200).keyID == "three")
    }

    @Test("a web identity is exchanged again before its credentials expire, which serve until then if that fails")
    func webIdentity() async throws {
        defer { try? FileManager.default.removeItem(at: file) }
        let callCount = Atomic(0)
        let listener = try await HTTPListener.bind(host: "127.0.0.1", port: 0) { request in
            let number = callCount.add(1, ordering: .relaxed).newValue
            guard String(decoding: request.body, as: UTF8.self).hasSuffix("WebIdentityToken=good") else {
                return HTTPResponse(status: 400, text: "<Error><Code>ExpiredTokenException</Code></Error>")
            }
            let keys = "<AccessKeyId>id\(number)</AccessKeyId><SecretAccessKey>a&amp;b</SecretAccessKey>"
            let rest = "<SessionToken>t</SessionToken><Expiration>2030-01-01T0\(number):00:00.123Z</Expiration>"
            return HTTPResponse(status: 200, text: "<Credentials>\(keys)\(rest)</Credentials>")
        }
        let chain = chain([
            "AWS_WEB_IDENTITY_TOKEN_FILE": file.path, "AWS_ROLE_ARN": "role",
            "AWS_ENDPOINT_URL_STS": "http://\(listener.address)",
        ])
        try save("good\n")
        let first = try await chain.current(at: start)
        #expect(first.secretKey == "a&b" && first.sessionToken == "t")
        #expect(try await chain.renewed(at: start + 3_000).keyID == "id1")
        #expect(try await chain.renewed(at: start + 3_500).keyID == "id2")
        try save("stale")
        #expect(try await chain.renewed(at: start + 7_100).keyID == "id2")
        let fault = await #expect(throws: ObjectStoreFault.self) { try await chain.renewed(at: start + 7_200) }
        #expect(fault?.reason.contains("ExpiredTokenException") == true)
        try save("good")
        #expect(try await chain.renewed(at: start + 7_210).keyID == "id5")
        await listener.shutDown()
    }

    @Test("a container's agent is asked with the newest token, and old credentials serve while it refuses")
    func container() async throws {
        let token = file.appendingPathExtension("token")
        defer { try? FileManager.default.removeItem(at: token) }
        let listener = try await HTTPListener.bind(host: "127.0.0.1", port: 0) { request in
            guard request.path == "/v1/private", let hour = request.headers["authorization"].flatMap({ Int($0) }) else {
                return HTTPResponse(status: 400, text: "no such token")
            }
            let keys = #""AccessKeyId": "id\#(hour)", "SecretAccessKey": "key", "Token": "t""#
            return HTTPResponse(status: 200, text: #"{\#(keys), "Expiration": "2030-01-01T0\#(hour):00:00Z"}"#)
        }
        var variables = [
            "AWS_CONTAINER_CREDENTIALS_FULL_URI": "http://\(listener.address)/v1/private",
            "AWS_CONTAINER_AUTHORIZATION_TOKEN": "9",
        ]
        #expect(try await self.chain(variables).current(at: start).keyID == "id9")
        variables["AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"] = token.path
        let chain = self.chain(variables)
        try Data("1\n".utf8).write(to: token)
        #expect(try await chain.current(at: start).sessionToken == "t")
        try Data("2".utf8).write(to: token)
        #expect(try await chain.renewed(at: start + 3_000).keyID == "id1")
        #expect(try await chain.renewed(at: start + 3_500).keyID == "id2")
        try Data("stale".utf8).write(to: token)
        #expect(try await chain.renewed(at: start + 7_100).keyID == "id2")
        let fault = await #expect(throws: ObjectStoreFault.self) { try await chain.renewed(at: start + 7_200) }
        #expect(fault?.reason.contains("400") == true && fault?.reason.contains("private") == false)
        await listener.shutDown()
    }

    // Only the rule is called here: no request is made.
    @Test("a container's endpoint needs TLS, unless it is loopback or one of Amazon's agents")
    func containerHosts() throws {
        func server(_ text: String, in name: String = "FULL") -> String? {
            let variables = ["AWS_CONTAINER_CREDENTIALS_\(name)_URI": text]
            return (try? ContainerEndpoint.location(in: variables)).map { "\($0.server)" }
        }
        for host in ["127.0.0.9", "[::1]", "LocalHost", "169.254.170.2", "169.254.170.23", "[fd00:ec2::23]"] {
            #expect(server("http://\(host)/v1") == "\(host):80")
        }
        #expect(server("http://[fd00:ec2:0::23]/v1") == "[fd00:ec2::23]:80")
        for host in ["192.0.2.1", "169.254.170.24", "[fd00:ec2::24]", "127.example.org", "example.org"] {
            #expect(server("http://\(host)/v1") == nil && server("https://\(host)/v1") == "\(host):443")
        }
        #expect(server("/v2/a", in: "RELATIVE") == "169.254.170.2:80")
        #expect(server(".example.org/", in: "RELATIVE") == nil && server("@example.org/", in: "RELATIVE") == nil)
        #expect(try ContainerEndpoint.location(in: [:]) == nil)
    }

    @Test("instance metadata is asked with a session token")
    func instanceMetadata() async throws {
        let listener = try await HTTPListener.bind(host: "127.0.0.1", port: 0) { request in
            if request.method == "PUT" { return HTTPResponse(status: 200, text: "session") }
            guard request.headers["x-aws-ec2-metadata-token"] == "session" else {
                return HTTPResponse(status: 401, text: "")
            }
            let keys = #"{"AccessKeyId": "id", "SecretAccessKey": "key", "Token": "t"}"#
            return HTTPResponse(status: 200, text: request.path.hasSuffix("/broker") ? keys : "broker\n")
        }
        let found = try await chain([:], metadata: HTTPLocation("http://\(listener.address)")).current()
        #expect(found == S3Credentials(keyID: "id", secretKey: "key", sessionToken: "t"))
        await listener.shutDown()
    }
}

extension CredentialChain {
    /// The credentials once a look-up that is due has ended.
    fileprivate func renewed(at now: Date) async throws -> S3Credentials {
        _ = try await current(at: now)
        await cached.settle()
        return try await current(at: now)
    }
}
