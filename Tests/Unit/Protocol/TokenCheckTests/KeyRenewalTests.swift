// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Foundation
import Primitives
import Synchronization
import Testing
import Text
import TokenCheck

/// The server of an issuer's keys, and a node's data folder.
private final class World: Sendable {
    private struct Unreachable: Error {}

    /// Nil while the server is down.
    let published = Mutex<Provider?>(nil)
    let readCount = Atomic(0), faultCount = Atomic(0)
    let folder = FileManager.default.temporaryDirectory.appending(path: "myelin-keys-\(UUID().uuidString)")
    var file: URL { folder.appending(path: "token-keys-id.json") }

    init(_ provider: Provider?) throws {
        publish(provider)
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(at: folder) }

    func publish(_ provider: Provider?) { published.withLock { $0 = provider } }

    /// The checker of a node that starts at `time`.
    func start(at time: Int64 = 0, url: String = "https://id.example/keys") -> TokenChecker {
        let report: @Sendable (any Error) -> Void = { [self] _ in faultCount.add(1, ordering: .relaxed) }
        return TokenChecker(
            TokenRules(), refreshMilliseconds: 3_600_000,
            keys: { [self] in
                readCount.add(1, ordering: .relaxed)
                guard let provider = published.withLock({ $0 }) else { throw Unreachable() }
                return provider.keySet()
            }, kept: (KeptKeys(in: folder.path, name: "id", origin: [url], report: report), Timestamp(time)),
            report: report)
    }
}

extension TokenChecker {
    /// Nil if a token of `provider` is accepted.
    fileprivate func refusal(of provider: Provider, at time: Int64 = 0, header: String? = nil) async -> SaslRefusal? {
        do throws(SaslRefusal) {
            _ = try await check(provider.token(#"{"sub":"a","exp":1800000000}"#, header: header), at: Timestamp(time))
            return nil
        } catch {
            return error
        }
    }
}

@Suite("the keys of an issuer")
struct KeyRenewalTests {
    private let first = Provider(), second = Provider(keyID: "second")
    private let week: Int64 = 7 * 86_400_000

    @Test("a key is unknown only if the issuer lacked it after the token arrived, and reads are a second apart")
    func newKeys() async throws {
        let world = try World(first)
        let checker = world.start()
        #expect(await checker.refusal(of: second) == .unknownKey)
        world.publish(second)
        #expect(await checker.refusal(of: second, at: 999) == nil)
        #expect(await checker.refusal(of: first, at: 1_000) == .unknownKey)
        #expect(world.readCount.load(ordering: .relaxed) == 2)
    }

    @Test("a token without a key id has the keys read again before its signature counts as wrong")
    func unnamedKeys() async throws {
        let (world, header) = (try World(first), #"{"alg":"ES256"}"#)
        let checker = world.start()
        #expect(await checker.refusal(of: second, header: header) == .wrongSignature)
        world.publish(second)
        #expect(await checker.refusal(of: second, at: 1_000, header: header) == nil)
    }

    @Test("during an outage known keys serve, a forgery is wrong, and a token of another key cannot be checked")
    func outage() async throws {
        let world = try World(nil)
        let checker = world.start()
        #expect(await checker.refusal(of: first) == .keysUnavailable)
        world.publish(first)
        #expect(await checker.refusal(of: first, at: 1_000) == nil)
        world.publish(nil)
        #expect(await checker.refusal(of: first, at: 2 * week) == nil)
        #expect(await checker.refusal(of: Provider(), at: 2 * week) == .wrongSignature)
        #expect(await checker.refusal(of: second, at: 2 * week) == .keysUnavailable)
        #expect(world.faultCount.load(ordering: .relaxed) == 2)
    }

    @Test("keys that were read at one start serve after the next, for a week and under the same settings")
    func restart() async throws {
        let world = try World(first)
        let renewal = world.start().keepCurrent { Timestamp(0) }
        renewal.cancel()
        await renewal.value
        world.publish(nil)
        #expect(await world.start(at: week).refusal(of: first, at: week) == nil)
        #expect(await world.start().refusal(of: second) == .keysUnavailable)
        #expect(await world.start(at: week + 1).refusal(of: first, at: week + 1) == .keysUnavailable)
        #expect(await world.start(url: "https://other.example/keys").refusal(of: first) == .keysUnavailable)
    }

    @Test("the issuer's answer comes before the kept keys, and replaces them")
    func withdrawal() async throws {
        let world = try World(first)
        #expect(await world.start().refusal(of: first) == nil)
        world.publish(second)
        #expect(await world.start().refusal(of: first) == .unknownKey)
        world.publish(nil)
        #expect(await world.start().refusal(of: first) == .keysUnavailable)
        #expect(await world.start().refusal(of: second) == nil)
    }

    @Test("a file of version 1 is read, and one that is cut off or of a later version counts as absent")
    func format() async throws {
        let world = try World(nil)
        let (x, y) = (Base64.encodeURLSafe(first.key.point.x), Base64.encodeURLSafe(first.key.point.y))
        let text = #"""
            {"version":1,"origin":["https://id.example/keys"],"readAt":0,
             "keySet":"{\"keys\":[{\"crv\":\"P-256\",\"kid\":\"first\",\"kty\":\"EC\",\"x\":\"\#(x)\",\"y\":\"\#(y)\"}]}"}
            """#
        for file in [text, String(text.dropLast()), text.replacing(#""version":1"#, with: #""version":2"#)] {
            try Data(file.utf8).write(to: world.file)
            #expect(await world.start().refusal(of: first) == (file == text ? nil : .keysUnavailable))
        }
    }

    @Test("keys that cannot be kept serve all the same, and the fault is told")
    func unwritable() async throws {
        let world = try World(first)
        try FileManager.default.removeItem(at: world.folder)
        #expect(await world.start().refusal(of: first) == nil)
        #expect(world.faultCount.load(ordering: .relaxed) == 1)
    }
}
