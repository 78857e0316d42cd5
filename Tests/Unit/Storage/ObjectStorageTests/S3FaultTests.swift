// SPDX-License-Identifier: Apache-2.0

import HTTPCalls
import ObjectStorage
import Primitives
import TestServer
import Testing

struct S3FaultTests {
    private func store(at server: ScriptedServer, encryption: ServerSideEncryption? = nil, hasSoftDelete: Bool? = nil)
        throws -> S3Store
    {
        let credentials = CredentialChain(
            variables: ["AWS_ACCESS_KEY_ID": "dummy", "AWS_SECRET_ACCESS_KEY": "dummy"], region: "us-east-1",
            instanceMetadata: nil, client: HTTPClient())
        return S3Store(
            bucket: "b", prefix: "", region: "us-east-1", endpoint: try server.location(), credentials: credentials,
            client: HTTPClient(), encryption: encryption, hasSoftDelete: hasSoftDelete)
    }

    @Test("under soft delete, the list of old versions ends with what cannot be listed")
    func softDelete() async throws {
        let server = ScriptedServer(nil) { request in
            request.contains("lifecycle")
                ? ScriptedServer.response(404, "<Error><Code>NoSuchLifecycleConfiguration</Code></Error>")
                : ScriptedServer.response(200, "<VersioningConfiguration></VersioningConfiguration>")
        }
        defer { server.stop() }
        let plain = try store(at: server)
        #expect(try await plain.oldVersions("a", after: nil) == .empty)
        #expect(try await plain.hazards().isEmpty)

        let keeping = try store(at: server, hasSoftDelete: true)
        guard case .versions([], let last?) = try await keeping.oldVersions("a", after: nil),
            case .unlisted(let reason, isVersioned: false) = try await keeping.oldVersions("a", after: last)
        else {
            Issue.record("the list seems complete")
            return
        }
        #expect(reason.contains("soft delete"))
        #expect(try await keeping.hazards().map { $0.contains("soft delete") } == [true])
    }

    @Test("a provider is known by its endpoint or by the name of the bucket")
    func knownStores() {
        let endpoints = [
            "https://storage.googleapis.com", "https://storage.me-central2.rep.googleapis.com", "http://minio",
        ]
        #expect(endpoints.map { KnownStores.hasSoftDelete(at: HTTPLocation($0)) } == [true, true, false])
        #expect(KnownStores.obstacle(to: .bucket("logs--euw1-az1--x-s3", prefix: "")) != nil)
        #expect(KnownStores.obstacle(to: .bucket("logs", prefix: "")) == nil)
    }

    @Test(
        "a store's answer is told apart by what an operator has to do",
        arguments: [
            (307, "TemporaryRedirect", .away, "307"), (400, "KMS.ThrottlingException", .slow, "KMS"),
            (503, "SlowDown", .slow, "SlowDown"), (403, "AccessDenied", .refused, "AccessDenied"),
            (301, "PermanentRedirect", .refused, "the bucket is in eu-west-1"),
        ] as [(Int, String, ObjectStoreFault.Kind, String)])
    func kinds(status: Int, code: String, kind: ObjectStoreFault.Kind, words: String) async throws {
        let server = ScriptedServer(
            answer: ScriptedServer.response(
                status, "<Error><Code>\(code)</Code></Error>", headers: ["x-amz-bucket-region: eu-west-1"]))
        defer { server.stop() }
        let store = try store(at: server)
        let fault = await #expect(throws: ObjectStoreFault.self) { try await store.get("a", nil) }
        #expect(fault?.kind == kind && fault?.reason.contains(words) == true && server.heads.count == 1)
    }

    @Test(
        "an upload counts only with a receipt and without an error",
        arguments: [
            ("", "etag: \"a\"", nil), ("", "x-amz-checksum-crc32c: AAAAAA==", nil),
            ("", "server: proxy", "neither an ETag"),
            ("", "x-amz-checksum-crc32c: AAAAAQ==", "other bytes"),
            ("<?xml version=\"1.0\"?> <Error><Code>InternalError</Code></Error>", "etag: \"a\"", "200 InternalError"),
        ] as [(String, String, String?)])
    func receipts(body: String, header: String, words: String?) async throws {
        let server = ScriptedServer(nil) { request in
            request.contains("checksum-probe")
                ? ScriptedServer.response(400, "<Error><Code>BadDigest</Code></Error>")
                : ScriptedServer.response(200, body, headers: [header])
        }
        defer { server.stop() }
        let store = try store(at: server)
        guard let words else { return try await store.put("a", []) }
        let fault = await #expect(throws: ObjectStoreFault.self) { try await store.put("a", []) }
        #expect(fault?.kind == .away && fault?.reason.contains(words) == true)
    }

    @Test(
        "every upload, and nothing else, asks for the encryption, and a store that ignores it gets no record",
        arguments: [true, false])
    func encryption(isConfirmed: Bool) async throws {
        let header = "x-amz-server-side-encryption"
        // This store ignores the wrong checksum of the first probe, and its ETag is no MD5.
        let server = ScriptedServer(
            answer: ScriptedServer.response(200, headers: ["etag: \"a\""] + (isConfirmed ? ["\(header): aws:kms"] : []))
        )
        defer { server.stop() }
        let store = try store(at: server, encryption: ServerSideEncryption(algorithm: "aws:kms", keyID: "alias/k"))
        if isConfirmed {
            try await store.put("piece", [])
        } else {
            let fault = await #expect(throws: ObjectStoreFault.self) { try await store.put("piece", []) }
            #expect(fault?.kind == .refused && fault?.reason.contains("without a confirmation") == true)
        }
        _ = try await store.get("piece", nil)
        #expect(server.heads.contains { $0.hasPrefix("PUT /b/piece") } == isConfirmed)
        let marks = ["\(header): aws:kms", "\(header)-aws-kms-key-id: alias/k", ";\(header);\(header)-aws-kms-key-id"]
        for head in server.heads {
            #expect(marks.allSatisfy { head.contains($0) == head.hasPrefix("PUT") }, "\(head)")
        }
    }

    @Test("an error under status 200 fails a deletion, and is only bytes in an object")
    func hiddenErrors() async throws {
        let error = "<Error><Code>InternalError</Code></Error>"
        let server = ScriptedServer(answer: ScriptedServer.response(200, error))
        defer { server.stop() }
        let store = try store(at: server)
        await #expect(throws: ObjectStoreFault.self) { try await store.delete("a") }
        #expect(try await store.get("a", nil).array == Array(error.utf8))
    }

    @Test(
        "a region has the domain of its partition",
        arguments: [
            "eu-central-1.amazonaws.com", "us-gov-west-1.amazonaws.com", "eusc-de-east-1.amazonaws.eu",
            "cn-north-1.amazonaws.com.cn", "us-isob-east-1.sc2s.sgov.gov",
        ])
    func domains(domain: String) { #expect(S3Store.domain(of: String(domain.prefix { $0 != "." })) == domain) }
}
