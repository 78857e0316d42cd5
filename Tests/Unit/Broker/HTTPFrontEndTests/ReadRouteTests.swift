// SPDX-License-Identifier: Apache-2.0

import HTTPFrontEnd
import Primitives
import Testing
import Transport

@Suite("Requests of HTTP readers")
struct ReadRouteTests {
    private let topic = TopicID(high: 1, low: 2)

    private func get(_ path: String = "/topics/t/events", _ query: String = "", _ headers: [String: String] = [:])
        -> HTTPRequest
    {
        HTTPRequest(method: "GET", path: path, query: query, headers: headers)
    }

    @Test("the method decides who serves the events, and a key keeps its slashes")
    func routes() throws {
        #expect(ReadRoute.claims(get()) && !ReadRoute.claims(HTTPRequest(method: "POST", path: "/topics/t/events")))
        for method in ["GET", "POST"] {
            let preflight = HTTPRequest(
                method: "OPTIONS", path: "/topics/t/events", headers: ["access-control-request-method": method])
            #expect(ReadRoute.claims(preflight) == (method == "GET"))
        }
        let route = try ReadRoute(get("/topics/a%2Eb/keys/x//y%2F/"))
        #expect(route.topic == "a.b" && route.call == .key("x//y%2F/"))
        for refused in [get("/topics/t/keys"), get("/topics/"), get("/topics/t/keys/why", "not")] {
            #expect(throws: ReaderRefusal.self) { try ReadRoute(refused) }
        }
    }

    @Test("the header of a reconnection comes before the query")
    func queries() throws {
        let query = try StreamQuery(
            get("/", "from=1970-01-01T02:00+01:00&limit=3&after=\(topic):1", ["last-event-id": "\(topic):2"]))
        #expect(query.start == .time(Timestamp(3_600_000)) && query.recordCountMax == 3 && !query.passesGaps)
        #expect(query.cursor == StreamCursor(of: topic, [PartitionCursor(Offset(2))]))
        #expect(try StreamQuery(get()).start == .latest)
    }

    @Test("any other query is refused", arguments: ["from=soon", "limit=0", "gaps=skip", "form=earliest", "after=17"])
    func badQueries(query: String) {
        #expect(#expect(throws: ReaderRefusal.self) { try StreamQuery(get("/", query)) }?.status == 400)
    }

    @Test("an id reads back as it was written", arguments: ["", "0", "17.3,0,25~4", "5.0!"])
    func cursors(offsets: String) { #expect(StreamCursor("\(topic):\(offsets)")?.description == "\(topic):\(offsets)") }

    @Test("a damaged id is refused", arguments: ["-1", "1,", "1.2.3", "1.-2", "x", "1:2", "99999999999999999999"])
    func badCursors(offsets: String) { #expect(StreamCursor("\(topic):\(offsets)") == nil) }

    @Test("only the page that has logged in can use its cookie")
    func cookies() throws {
        let login = try LoginCookie.authorization(inBody: Array(#"{"user": "a", "password": "b"}"#.utf8))
        let stored = try LoginCookie(for: "https://shop.example").storing(login)
        let cookie = "other=1; " + stored.prefix { $0 != ";" }
        func found(_ headers: [String: String]) -> String? {
            LoginCookie.authorization(in: get("/", "", headers.merging(["cookie": cookie]) { $1 }))
        }
        #expect(found(["origin": "https://shop.example"]) == "Basic YTpi")
        #expect(found(["host": "shop.example", "sec-fetch-site": "same-origin"]) == "Basic YTpi")
        #expect(found(["origin": "https://other.example"]) == nil)
        #expect(found(["host": "shop.example", "sec-fetch-site": "cross-site"]) == nil)
    }

    @Test("an anonymous reader has to name the broker itself")
    func anonymousReaders() {
        for host in ["127.0.0.1:8081", "[::1]:8081", "localhost", "myelin:8081", "b.ns.svc", "Broker.example:8081"] {
            #expect(get("/", "", ["host": host]).isDirect(to: "broker.example"), "\(host)")
        }
        for headers in [["host": "127.0.0.1.example:8081"], ["host": "localhost", "x-forwarded-for": "192.0.2.1"]] {
            #expect(!get("/", "", headers).isDirect(to: "broker.example"))
        }
    }

    @Test("one account gets half of the streams, and gets a seat back when a stream ends")
    func seats() {
        let resources = StreamResources(requestByteCountMax: 0)
        var seats = (0..<StreamResources.countMax).compactMap { _ in resources.seat(for: "shop") }
        #expect(seats.count == StreamResources.countMax / 2)
        #expect(resources.seat(for: "bank") != nil)
        seats.removeLast()
        withExtendedLifetime(seats) { #expect(resources.seat(for: "shop") != nil) }
    }
}
