// SPDX-License-Identifier: Apache-2.0

import HTTPEvents
import HTTPFrontEnd
import Settings
import Testing
import Transport

@Suite("Allowed origins")
struct CrossOriginTests {
    let shop = "https://shop.example"

    func origin(_ method: String, _ headers: [String: String]) -> CrossOrigin {
        CrossOrigin(
            HTTPRequest(method: method, path: "/", headers: headers),
            allowing: HTTPOrigins(["HTTPS://Shop.example:443/", "grid.example"]))
    }

    @Test("a preflight allows the page's own headers, but no remembered credentials")
    func preflight() throws {
        let headers = try origin("OPTIONS", ["origin": shop, "access-control-request-headers": "authorization"])
            .consent()
        #expect(headers["access-control-allow-origin"] == shop)
        #expect(headers["access-control-allow-headers"] == "authorization")
        #expect(headers["access-control-allow-credentials"] == nil)
    }

    @Test(
        "an origin has to match exactly",
        arguments: ["null", "http://shop.example", "https://shop.example:8443", "https://grid.example"])
    func otherPages(page: String) {
        #expect(throws: EventRefusal.self) { try origin("POST", ["origin": page]).consent() }
    }

    @Test(
        "a page cannot send what needs no preflight",
        arguments: ["", "text/plain; application/json", "multipart/form-data", "Application/X-WWW-Form-URLEncoded"])
    func simpleRequests(type: String) throws {
        #expect(throws: EventRefusal.self) {
            try origin("POST", ["origin": shop, "content-type": type]).checkPreflight()
        }
        try origin("POST", ["origin": "grid.example", "content-type": type]).checkPreflight()
    }

    @Test("a page sees what its cookie has read, but nothing that a remembered password could read or write")
    func credentials() throws {
        func allowsCredentials(_ method: String, _ headers: [String: String], _ call: ReadRoute.Call) throws -> Bool {
            try origin(method, headers.merging(["origin": shop]) { $1 }).consent(to: call)[
                "access-control-allow-credentials"] == "true"
        }
        let asked = "access-control-request-headers"
        #expect(try allowsCredentials("GET", ["cookie": "a=b"], .events))
        #expect(try allowsCredentials("OPTIONS", [asked: "Last-Event-ID, cache-control"], .events))
        #expect(try allowsCredentials("OPTIONS", [asked: "content-type"], .login))
        #expect(try !allowsCredentials("GET", ["authorization": "Basic YTpi"], .key("k")))
        #expect(try !allowsCredentials("OPTIONS", [asked: "last-event-id,content-type"], .events))
    }

    @Test("only a listed CloudEvents sender gets consent")
    func handshake() throws {
        let headers = try origin("OPTIONS", ["webhook-request-origin": "grid.example"]).consent()
        #expect(headers == ["webhook-allowed-origin": "grid.example", "webhook-allowed-rate": "*"])
        #expect(throws: EventRefusal.self) { try origin("OPTIONS", ["webhook-request-origin": "a.example"]).consent() }
    }

    @Test("the setting refuses entries that no browser sends")
    func entries() {
        for entry in ["*", shop, "http://[::1]:3000", "grid.example"] { #expect(HTTPOrigins.isValid(entry)) }
        for entry in ["null", "https://", "\(shop)/cart", "https://*.example", "localhost:3000"] {
            #expect(!HTTPOrigins.isValid(entry))
        }
    }
}
