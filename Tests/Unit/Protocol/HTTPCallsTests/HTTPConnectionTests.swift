// SPDX-License-Identifier: Apache-2.0

import Foundation
import HTTPCalls
import Primitives
import TestServer
import Testing
import Transport

@Suite("connections of the HTTP client", .timeLimit(.minutes(5)))
struct HTTPConnectionTests {
    @Test("a request has the caller's headers, Myelin's name and none of libcurl's, also with a large body or none")
    func requests() async throws {
        let server = ScriptedServer()
        defer { server.stop() }
        _ = try await HTTPClient().send("POST", server.location("/a/../b"), headers: ["x-empty": ""])
        _ = try await HTTPClient().send("DELETE", server.location())
        _ = try await HTTPClient().send("PUT", server.location(), body: Array(repeating: 0, count: 2 << 20))
        let host = "Host: 127.0.0.1:\(server.port)\r\nUser-Agent: Myelin/\(releaseVersion)\r\n"
        #expect(
            server.heads == [
                "POST /a/../b HTTP/1.1\r\n\(host)x-empty:\r\nContent-Length: 0\r\n\r\n",
                "DELETE / HTTP/1.1\r\n\(host)\r\n", "PUT / HTTP/1.1\r\n\(host)Content-Length: 2097152\r\n\r\n",
            ])
    }

    @Test("a status counts, whether its body is too long or breaks off", arguments: [4, 9])
    func statuses(length: Int) async throws {
        let server = ScriptedServer(answer: "HTTP/1.1 202 OK\r\ncontent-length: \(length)\r\n\r\nfine", hangsUp: true)
        defer { server.stop() }
        var client = HTTPClient()
        client.bodyByteCountMax = length - 1
        #expect(try await client.deliver([], to: server.location()).status == 202)
    }

    @Test("a line break in a header is refused before anything is sent", arguments: ["a\r\nx-more: b", "a\n", "a\0b"])
    func lineBreaks(value: String) async throws {
        let server = ScriptedServer()
        defer { server.stop() }
        await #expect(throws: HTTPClientFault.invalidHeader(name: "x-sent")) {
            try await HTTPClient().send("GET", server.location(), headers: ["x-sent": value])
        }
        #expect(server.connectionCount == 0)
    }

    @Test("interim answers and trailers are left out, repeated headers are joined, and a redirect is not followed")
    func answers() async throws {
        let server = ScriptedServer(
            answer: "HTTP/1.1 103 Early Hints\r\nlink: x\r\n\r\nHTTP/1.1 302 Found\r\nLocation: /b\r\nVary: a\r\n"
                + "vary:  b \r\nContent-Type: text/x\r\ntransfer-encoding: chunked\r\n\r\n2\r\nok\r\n0\r\nlate: x\r\n\r\n"
        )
        defer { server.stop() }
        let answer = try await HTTPClient().send("GET", server.location())
        #expect(answer.status == 302 && answer.contentType == "text/x" && answer.body == Array("ok".utf8))
        #expect(answer.headers == ["location": "/b", "vary": "a, b", "transfer-encoding": "chunked"])
        #expect(server.heads.count == 1)
    }

    @Test(
        "an answer that ends early or has too many headers is given up",
        arguments: [
            (0, "", HTTPClientFault.cutShort), (1, "content-length: 9\r\n\r\nok", .cutShort),
            (10_000, "x-more: 1\r\n", .tooLarge(byteCountMax: 80 << 10)),
        ])
    func brokenAnswers(count: Int, part: String, fault: HTTPClientFault) async throws {
        let answer = count == 0 ? "" : "HTTP/1.1 200 OK\r\n" + String(repeating: part, count: count)
        let server = ScriptedServer(answer: answer, hangsUp: true)
        defer { server.stop() }
        await #expect(throws: fault) { try await HTTPClient().read(server.location()) }
    }

    @Test("a server that does not speak HTTP is told apart from one that answers badly")
    func noServer() async throws {
        let server = ScriptedServer(answer: "SSH-2.0-made-up\r\n", hangsUp: true)
        defer { server.stop() }
        await #expect(throws: ConnectFault.self) { try await HTTPClient().read(server.location()) }
    }

    @Test("requests share a connection, but not with a client that may not reach its address")
    func reuse() async {
        // In a process of its own, so that no other test's connections push this one out.
        await #expect(processExitsWith: .success) {
            let server = ScriptedServer()
            var guarded = HTTPClient()
            guarded.allows = { $0 != "127.0.0.1" }
            await #expect(throws: HTTPClientFault.forbiddenAddress) { try await guarded.read(server.location()) }
            #expect(server.connectionCount == 0)
            for _ in 1...3 { _ = try await HTTPClient().read(server.location()) }
            await #expect(throws: HTTPClientFault.forbiddenAddress) { try await guarded.read(server.location()) }
            #expect(server.connectionCount == 1 && server.heads.count == 3)
        }
    }

    @Test(
        "a request that may have arrived is repeated only if it is idempotent",
        arguments: [("GET", 4), ("POST", 1), ("DELETE", 1)])
    func repeats(method: String, count: Int) async throws {
        for server in [ScriptedServer(answer: "", hangsUp: true), ScriptedServer(answer: ScriptedServer.response(502))]
        {
            defer { server.stop() }
            _ = try? await HTTPClient(retrier: SkippingClock().makeRetrier()).send(method, server.location())
            #expect(server.heads.count == count)
        }
    }

    @Test("libcurl does not repeat a POST when a reused connection is closed without an answer")
    func reusedAndClosed() async throws {
        let server = ScriptedServer(nil) { $0.hasPrefix("GET") ? ScriptedServer.response(200) : "" }
        _ = try await HTTPClient().read(server.location())
        let other = ScriptedServer()
        defer { other.stop() }
        let call = Task { try await HTTPClient().send("POST", server.location(), or: [other.location()]) }
        for await _ in server.arrivals.prefix(2) {}
        server.closeConnections()
        await #expect(throws: HTTPClientFault.cutShort) { try await call.value }
        #expect(server.heads.count == 2 && other.heads.isEmpty)
        server.stop()
    }

    @Test("a call goes on to the next address, also with a POST that was not sent, and later calls stay there")
    func nextAddress() async throws {
        let (down, failing) = (ScriptedServer(.down) { $0 }, ScriptedServer(answer: ScriptedServer.response(500)))
        let (server, client) = (ScriptedServer(), HTTPClient())
        defer { for each in [failing, server] { each.stop() } }
        #expect(try await client.send("POST", down.location(), or: [server.location()]).status == 200)
        for _ in 1...3 {
            #expect(try await client.send("GET", failing.location(), or: [server.location()]).status == 200)
        }
        #expect(failing.heads.count == 1)
    }

    @Test("256 requests can wait at once, a further one is refused, and cancelled ones make room")
    func boundAndCancellation() async {
        await #expect(processExitsWith: .success) {
            let (silent, server) = (ScriptedServer(answer: ""), ScriptedServer())
            await withDiscardingTaskGroup { group in
                for _ in 1...256 {
                    group.addTask {
                        var client = HTTPClient()
                        client.milliseconds = 600_000
                        await #expect(throws: CancellationError.self) { try await client.read(silent.location()) }
                    }
                }
                for await _ in silent.arrivals.prefix(256) {}
                await #expect(throws: HTTPClientFault.busy(requestCountMax: 256)) {
                    try await HTTPClient().read(server.location())
                }
                group.cancelAll()
            }
            let body = try await HTTPClient().read(server.location())
            #expect(body == Array("ok".utf8))
        }
    }

    @Test("the environment's proxy is used, except for the loopback interface and for a client with a guard")
    func proxies() async {
        await #expect(processExitsWith: .success) {
            let (proxy, server) = (ScriptedServer(), ScriptedServer())
            setenv("http_proxy", "http://127.0.0.1:\(proxy.port)", 1)
            for name in ["no_proxy", "NO_PROXY"] { unsetenv(name) }
            // libcurl resolves this name to loopback by itself. It stands for any name of a private address.
            let disguised = try server.location(host: "app.localhost")
            _ = try await HTTPClient().read(disguised)
            #expect(proxy.heads.count == 1 && server.heads.isEmpty)
            for host in ["127.0.0.1", "LocalHost"] { _ = try await HTTPClient().read(server.location(host: host)) }
            var guarded = HTTPClient()
            guarded.allows = { _ in true }
            _ = try await guarded.read(disguised)
            #expect(proxy.heads.count == 1 && server.heads.count == 3)
            // Some providers build their issuer from Host, which must therefore lack the scheme's own port.
            _ = try await HTTPClient().read(try #require(HTTPLocation("http://provider.invalid/keys")))
            #expect(proxy.heads.last?.contains("\r\nHost: provider.invalid\r\n") == true)
            let refusing = ScriptedServer(answer: "HTTP/1.1 403 Forbidden\r\ncontent-length: 0\r\n\r\n")
            setenv("https_proxy", "http://127.0.0.1:\(refusing.port)", 1)
            let secure = try #require(HTTPLocation("https://provider.invalid/keys"))
            await #expect(throws: ConnectFault.self) { try await HTTPClient().deliver([], to: secure) }
            #expect(refusing.heads.first?.hasPrefix("CONNECT provider.invalid:443 ") == true)
        }
    }
}
