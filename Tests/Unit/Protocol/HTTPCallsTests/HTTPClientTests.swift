// SPDX-License-Identifier: Apache-2.0

import HTTPCalls
import HTTPRouting
import Testing
import Transport

@Suite("HTTP client")
struct HTTPClientTests {
    @Test("an answer comes with status, headers and body")
    func asks() async throws {
        let listener = try await HTTPListener.bind(host: "127.0.0.1", port: 0) { request in
            var response = HTTPResponse(status: 201, text: "\(request.method) \(request.path)?\(request.query)")
            response.headers["x-got"] = "\(request.headers["x-sent"] ?? "") \(request.body.count)"
            response.cookies = ["a=1", "b=2"]
            return response
        }
        let location = try #require(HTTPLocation("http://\(listener.address)/a?b=c"))
        let answer = try await HTTPClient().send("POST", location, headers: ["x-sent": "yes"], body: [1, 2, 3])
        #expect(answer.status == 201 && answer.body == Array("POST /a?b=c".utf8))
        #expect(answer.headers["x-got"] == "yes 3" && answer.cookies == ["a=1", "b=2"])
        await #expect(throws: HTTPClientFault.status(201)) { try await HTTPClient().read(location) }
        await listener.shutDown()
    }

    @Test("an answer beyond the bounds of size and time is given up, and so is an address that is not allowed")
    func keepsBounds() async throws {
        let listener = try await HTTPListener.bind(host: "127.0.0.1", port: 0) { request in
            if request.path == "/slow" { try? await Task.sleep(for: .seconds(60)) }
            return HTTPResponse(status: 200, text: String(repeating: "x", count: 1_000))
        }
        let address = "http://localhost:\(listener.address.port)"
        var client = HTTPClient()
        client.bodyByteCountMax = 999
        await #expect(throws: HTTPClientFault.tooLarge(byteCountMax: 999)) {
            try await client.read(try #require(HTTPLocation(address)))
        }
        client.milliseconds = 200
        await #expect(throws: HTTPClientFault.tooSlow(milliseconds: 200)) {
            try await client.read(try #require(HTTPLocation("\(address)/slow")))
        }
        client.milliseconds = 10_000
        client.allows = { $0 != "127.0.0.1" && $0 != "::1" }
        await #expect(throws: HTTPClientFault.forbiddenAddress) {
            try await client.read(try #require(HTTPLocation(address)))
        }
        await listener.shutDown()
    }

    @Test("a URL is taken apart, or is none")
    func locations() throws {
        let location = try #require(HTTPLocation("HTTPS://example.com?q=1#part"))
        #expect(location.usesTLS && location.server == NetworkAddress(host: "example.com", port: 443))
        #expect(location.path == "/?q=1")
        #expect(HTTPLocation("http://2130706433")?.server.host == "127.0.0.1")
        for text in ["http://a_b:81/%20|/../c?a[]=%2F&b={1}", "https://[fe80::1%eth0]:443/50%"] {
            #expect(HTTPLocation(text)?.description == text)
        }
        for text in [
            "", "example.com", "ftp://example.com", "http://", "http://a:b@example.com/", "http://a b/",
            "http://a/\r\nx", "http://:b@example.com/", "http:/a", "https:///a", "http://a:0/", "http://a:65536/",
            "http://%C3%BC/",
        ] {
            #expect(HTTPLocation(text) == nil, "\(text)")
        }
    }
}
