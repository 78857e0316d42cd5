// SPDX-License-Identifier: Apache-2.0

import AdminPort
import ClusterSecurity
import NodeRuntime
import Settings
import Testing
import Text
import Transport

/// A node on which every user has the password `secret`. It is healthy.
private struct ScriptedNode: ObservedNode {
    /// Nil: the cluster allows everything.
    var policy: AccessPolicy? = AccessPolicy()
    var fault: LoginFault?
    var isReady = false
    var lag: [String] = []
    /// Runs while a password is checked.
    var pause: @Sendable () async -> Void = {}

    func ailments() -> [String] { [] }
    func obstacles() -> [String] { isReady ? [] : ["a/b is \"down\""] }
    func syncObstacles() async -> [String] { lag }
    func metricsText(isTrusted: Bool) -> String { isTrusted ? "all" : "some" }

    /// Only `scraper` may describe the cluster.
    func authorizer() throws(LoginFault) -> Authorizer? {
        if let fault { throw fault }
        var image = SecurityImage()
        image.replay(.entryAdded(AccessControlEntry(.allow, .describe, on: .cluster, to: .user("scraper"))))
        return policy.map { Authorizer($0, image) }
    }

    func user(provedBy login: HTTPLogin, of client: ClientIdentity) async -> ClientIdentity? {
        await pause()
        if case .password("secret", let user) = login {
            return login.proving(.user(user), of: client)
        } else {
            return nil
        }
    }

    func pages(encrypted: Bool = true, host: String = "::") throws -> AdminPages {
        AdminPages(of: self, host: host, try BrokerSettings(SettingLayers(flags: ["myelin.admin.tls": "\(encrypted)"])))
    }
}

extension AdminPages {
    fileprivate func get(_ path: String = "/metrics", as login: String? = nil) async -> HTTPResponse {
        let headers = login.map { ["authorization": "Basic \(Base64.encode($0.utf8))"] } ?? [:]
        return await answer(HTTPRequest(method: "GET", path: path, headers: headers, host: "127.0.0.1"))
    }
}

extension HTTPResponse {
    fileprivate var text: String { String(decoding: body, as: UTF8.self) }
}

@Suite("Pages of the admin port", .timeLimit(.minutes(5)))
struct AdminPagesTests {
    @Test("pages are read by GET, HEAD and OPTIONS, and a client that asks otherwise is told so")
    func answersReaders() async throws {
        let pages = try ScriptedNode().pages()
        for (method, status, allow) in [
            ("GET", 503, nil), ("HEAD", 503, nil), ("OPTIONS", 503, "GET, HEAD, OPTIONS"),
            ("POST", 405, "GET, HEAD, OPTIONS"),
        ] {
            let response = await pages.answer(HTTPRequest(method: method, path: "/readyz"))
            #expect(response.status == status && response.headers["allow"] == allow, "\(method)")
            #expect(await pages.answer(HTTPRequest(method: method, path: "/b")).status == 404)
        }
    }

    @Test("a page has one path", arguments: ["/", "/metrics/", "//metrics", "/%6detrics", "/metrics/x", "*", ""])
    func knowsNoOtherPath(path: String) async throws {
        #expect(try await ScriptedNode().pages().get(path).status == 404)
    }

    @Test("health and readiness need no login, even while none can be checked")
    func answersChecks() async throws {
        let pages = try ScriptedNode(fault: .busy).pages()
        #expect(await pages.get("/healthz").text == #"{"healthy":true,"reasons":[]}"# + "\n")
        #expect(await pages.get("/readyz").text == #"{"ready":false,"reasons":["a/b is \"down\""]}"# + "\n")
    }

    @Test("a node that lags is ready but not in sync, and one that is not ready is never in sync")
    func separatesSync() async throws {
        let lagging = try ScriptedNode(isReady: true, lag: ["behind"]).pages()
        #expect(await lagging.get("/readyz").status == 200)
        #expect(await lagging.get("/syncz").text == #"{"inSync":false,"reasons":["behind"]}"# + "\n")
        #expect(try await ScriptedNode().pages().get("/syncz").status == 503)
        #expect(try await ScriptedNode(isReady: true).pages().get("/syncz").status == 200)
    }

    @Test("with TLS, metrics are for callers that may describe the cluster", arguments: ["::", "127.0.0.1"])
    func demandsLogin(host: String) async throws {
        let pages = try ScriptedNode().pages(host: host)
        for login in [nil, "scraper:wrong", "scraper"] {
            let response = await pages.get(as: login)
            #expect(response.status == 401 && response.headers["www-authenticate"] != nil)
        }
        #expect(await pages.answer(HTTPRequest(method: "OPTIONS", path: "/metrics")).status == 401)
        #expect(await pages.get(as: "shop:secret").status == 403)
        #expect(await pages.get(as: "scraper:secret").text == "all")
    }

    @Test("without TLS, confidential metrics are served only by a port on loopback")
    func trustsLoopback() async throws {
        #expect(try await ScriptedNode().pages(encrypted: false, host: "127.0.0.1").get().text == "all")
        #expect(try await ScriptedNode().pages(encrypted: false).get().text == "some")
        #expect(try await ScriptedNode().pages(encrypted: false).get(as: "scraper:secret").text == "some")
    }

    @Test(
        "a cluster that lets everybody in does not trust everybody",
        arguments: [nil, AccessPolicy(isRehearsal: true), AccessPolicy(superUsers: [.anonymous])])
    func withholdsFromStrangers(policy: AccessPolicy?) async throws {
        let pages = try ScriptedNode(policy: policy).pages()
        #expect(await pages.get().text == "some")
        #expect(await pages.get(as: "shop:secret").text != "all")
    }

    @Test("a node that cannot check a login refuses, and says why")
    func refusesUnchecked() async throws {
        let response = try await ScriptedNode(fault: LoginFault("no cluster")).pages().get(as: "scraper:secret")
        #expect((response.status, response.text) == (503, "the login cannot be checked now: no cluster\n"))
    }

    @Test("logins beyond the bound are refused, and the next one is checked again")
    func boundsChecks() async throws {
        let (entries, entered) = AsyncStream.makeStream(of: Void.self)
        let (gate, opener) = AsyncStream.makeStream(of: Never.self)
        let opening = Task { for await _ in gate {} }
        let node = ScriptedNode(pause: {
            entered.yield()
            await opening.value
        })
        let pages = try node.pages()
        await withTaskGroup { group in
            for _ in 0..<16 { group.addTask { await pages.get(as: "scraper:secret").status } }
            for await _ in entries.prefix(16) {}
            #expect(await pages.get(as: "scraper:secret").status == 503)
            opener.finish()
            for await status in group { #expect(status == 200) }
        }
        #expect(await pages.get(as: "scraper:secret").status == 200)
    }
}
