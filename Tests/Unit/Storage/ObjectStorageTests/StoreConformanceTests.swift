// SPDX-License-Identifier: Apache-2.0

import Foundation
import HTTPCalls
import ObjectStorage
import Primitives
import Testing

/// What every store must do. With `TEST_S3_ENDPOINT` it also runs against the bucket `test` of that server.
struct StoreConformanceTests {
    private static let endpoint = ProcessInfo.processInfo.environment["TEST_S3_ENDPOINT"].flatMap(HTTPLocation.init)
    private static let kinds = endpoint == nil ? ["folder"] : ["folder", "s3"]

    private func withStore(_ kind: String, _ body: (any ObjectStore) async throws -> Void) async throws {
        let name = "myelin-store-\(UUID())"
        let folder = FileManager.default.temporaryDirectory.appending(path: name)
        defer { try? FileManager.default.removeItem(at: folder) }
        let credentials = CredentialChain(
            variables: ["AWS_ACCESS_KEY_ID": "dummy", "AWS_SECRET_ACCESS_KEY": "dummysecret"], region: "us-east-1",
            instanceMetadata: nil, client: HTTPClient())
        guard kind == "s3", let endpoint = Self.endpoint else { return try await body(FolderStore(at: folder.path)) }
        try await body(
            S3Store(
                bucket: "test", prefix: "\(name)/", region: "us-east-1", endpoint: endpoint, credentials: credentials,
                client: HTTPClient()))
    }

    @Test("an object gives back any range of its bytes, and none beyond them", arguments: kinds)
    func ranges(kind: String) async throws {
        try await withStore(kind) { store in
            let (name, bytes) = ("a=b/c d+e&<f>", (0..<100_000).map { UInt8(truncatingIfNeeded: $0 * 7) })
            try await store.put(name, [SharedBytes(Array(bytes[..<7])), .empty, SharedBytes(Array(bytes[7...]))])
            #expect(try await store.get(name, nil).array == bytes)
            for range in [0..<100_000, 0..<1, 99_999..<100_000, 123..<4_567] {
                #expect(try await store.get(name, range).array == Array(bytes[range]))
            }
            for (name, range) in [(name, 99_999..<100_001), (name, 100_000..<100_001), ("other", 0..<1)] {
                let fault = await #expect(throws: ObjectStoreFault.self) { try await store.get(name, range) }
                #expect(fault?.kind == .missing)
            }
            #expect(try await store.list("", after: nil) == [StoredObject(name: name, byteCount: 100_000)])
        }
    }

    @Test("a list is in the order of the names' bytes, across folders", arguments: kinds)
    func order(kind: String) async throws {
        try await withStore(kind) { store in
            let names = ["a-1/x", "a/b/1", "a/b/2", "a/c", "a0", "b/1"]
            for name in names.reversed() { try await store.put(name, [[1]]) }
            #expect(try await store.list("", after: nil).map(\.name) == names)
            #expect(try await store.list("a/", after: "a/b/1").map(\.name) == ["a/b/2", "a/c"])
            #expect(try await store.list("a/b/2", after: nil).map(\.name) == ["a/b/2"])
            #expect(try await store.list("", after: "b/1").isEmpty)
            let page = try await store.page("", after: nil)
            #expect(page.objects.count == names.count && page.last == nil)
        }
    }

    @Test("deleting twice is no fault", arguments: kinds)
    func deletion(kind: String) async throws {
        try await withStore(kind) { store in
            try await store.put("a/b", [[1]])
            for _ in 1...2 { try await store.delete("a/b") }
            #expect(try await store.list("", after: nil).isEmpty)
            #expect(try await store.hazards().isEmpty)
        }
    }

    @Test("a folder that vanishes is away until it is back, and is not made again") func vanishing() async throws {
        let files = FileManager.default
        let root = files.temporaryDirectory.appending(path: "myelin-store-\(UUID())").path
        defer { try? files.removeItem(atPath: root) }
        let store = FolderStore(at: root)
        try await store.put("a", [[1]])
        try files.moveItem(atPath: root, toPath: root + ".away")
        let writing = await #expect(throws: ObjectStoreFault.self) { try await store.put("b", [[2]]) }
        let reading = await #expect(throws: ObjectStoreFault.self) { try await store.get("a", nil) }
        #expect(writing?.kind == .away && reading?.kind == .away)
        try files.moveItem(atPath: root + ".away", toPath: root)
        #expect(try await store.list("", after: nil).map(\.name) == ["a"])
    }

    @Test("another store at the folder's path is refused, and a copy of the same one is not") func exchanged()
        async throws
    {
        let files = FileManager.default
        let base = files.temporaryDirectory.appending(path: "myelin-store-\(UUID())").path
        defer { try? files.removeItem(atPath: base) }
        let (root, store) = (base + "/used", FolderStore(at: base + "/used"))
        try await store.put("owner", [[1]])
        try await FolderStore(at: base + "/other").put("owner", [[2]])
        try files.moveItem(atPath: root, toPath: base + "/away")
        try files.moveItem(atPath: base + "/other", toPath: root)
        let writing = await #expect(throws: ObjectStoreFault.self) { try await store.put("owner", [[3]]) }
        #expect(writing?.reason.contains("is not the store that this broker has used") == true)
        #expect(files.contents(atPath: root + "/owner") == Data([2]))
        try files.removeItem(atPath: root)
        try files.copyItem(atPath: base + "/away", toPath: root)
        #expect(try await store.list("", after: nil).map(\.name) == ["owner"])
    }

    @Test("a location is a bucket with a prefix, or a folder") func locations() {
        #expect(StoreLocation("S3://logs//eu/myelin/") == .bucket("logs", prefix: "eu/myelin/"))
        #expect(StoreLocation("s3://logs") == .bucket("logs", prefix: ""))
        #expect(StoreLocation("s3://Logs_1/a b/ü%20?c#d:e") == .bucket("Logs_1", prefix: "a b/ü%20?c#d:e/"))
        #expect(StoreLocation("file:///mnt/50% #1") == .folder("/mnt/50% #1"))
        #expect(StoreLocation("file:///mnt/my%20store/") == .folder("/mnt/my store"))
        #expect(
            ["s3://logs/", "S3://logs//eu/"].map { StoreLocation($0)?.description } == ["s3://logs", "s3://logs/eu"])
        for url in [
            "logs", "s3://", "s3:///logs", "s3://a@b/c", "s3://logs/..", "file://store", "s3://a:1", "s3:a",
            "https://logs",
        ] {
            #expect(StoreLocation(url) == nil, "\(url)")
        }
    }
}
