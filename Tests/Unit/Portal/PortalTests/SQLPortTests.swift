// SPDX-License-Identifier: Apache-2.0

import Glibc
import PortalService
import PostgresPortal
import Tenancy
import TestServer
import Testing
import Transport

/// The bounds of the SQL port that are too long or too large for a test of a real process.
struct SQLPortTests {
    /// A client that only writes, until the test reads all that the server has sent.
    private final class Client {
        private let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)

        init(_ listener: PostgresListener, _ bytes: [UInt8]) throws {
            var address = sockaddr_in()
            (address.sin_family, address.sin_port) = (sa_family_t(AF_INET), UInt16(listener.address.port).bigEndian)
            address.sin_addr.s_addr = INADDR_LOOPBACK.bigEndian
            let status = withUnsafePointer(to: address) {
                $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { [descriptor] in connect(descriptor, $0, 16) }
            }
            try #require(status == 0 && write(descriptor, bytes, bytes.count) == bytes.count)
        }

        deinit { close(descriptor) }

        /// Whether more than the request for the password has arrived.
        var isLoggedIn: Bool {
            var start = [UInt8](repeating: 0, count: 10)
            return recv(descriptor, &start, start.count, Int32(MSG_DONTWAIT | MSG_PEEK)) == start.count
        }

        /// What the server has sent when it closes the connection.
        func lastWords() async throws -> String {
            var (all, part) = ([UInt8](), [UInt8](repeating: 0, count: 1 << 20))
            let isClosed = await eventually {
                let count = recv(descriptor, &part, part.count, Int32(MSG_DONTWAIT))
                all += part.prefix(max(0, count))
                return count == 0 || count < 0 && errno != EAGAIN
            }
            try #require(isClosed)
            return String(decoding: all, as: UTF8.self)
        }
    }

    private static func framed(_ type: String, _ body: String) -> [UInt8] {
        Array(type.utf8) + withUnsafeBytes(of: Int32(body.utf8.count + 4).bigEndian, Array.init) + Array(body.utf8)
    }

    /// - Parameter body: Gets the messages of a login.
    private func withListener(
        _ adjust: (inout PostgresLimits) -> Void, _ body: (PostgresListener, [UInt8]) async throws -> Void
    ) async throws {
        try await TestPortal.with(lake: [:]) { portal, ann in
            var limits = PostgresLimits()
            adjust(&limits)
            let token = try await portal.service.accounts.makeToken(for: ann, label: "sql", use: .api, expiresAt: nil)
            let listener = try await PostgresListener(
                at: NetworkAddress(host: "127.0.0.1", port: 0), tls: nil, service: portal.service, limits: limits)
            let login = Self.framed("", "\0\u{3}\0\0user\0\(ann.email)\0\0") + Self.framed("p", "\(token)\0")
            do { try await body(listener, login) } catch { Issue.record(error) }
            await listener.shutDown()
        }
    }

    @Test("a client that does not log in is told so")
    func silent() async throws {
        try await withListener({ $0.loginTime = .milliseconds(20) }) { listener, _ in
            let words = try await Client(listener, [0, 0]).lastWords()
            #expect(words.contains("has not logged in"))
        }
    }

    @Test("an idle connection is closed with its cause")
    func idle() async throws {
        try await withListener({ $0.idleTime = .milliseconds(20) }) { listener, login in
            let words = try await Client(listener, login).lastWords()
            #expect(words.contains("57P05"))
        }
    }

    @Test("a client that takes no answers loses its connection")
    func stalled() async throws {
        try await withListener({ $0.stallTime = .milliseconds(200) }) { listener, login in
            // The answers are larger than any buffer of the kernel.
            let name = String(repeating: "a", count: 1_000)
            let query = Self.framed("Q", "SET application_name = '\(name)'\0")
            let shows = Self.framed("Q", String(repeating: "SHOW ALL;", count: 25_000) + "\0")
            let client = try Client(listener, login + query + shows)
            #expect(await eventually { client.isLoggedIn && listener.connectionCount == 0 })
            #expect(try await client.lastWords().utf8.count < 25_000 * name.utf8.count)
        }
    }

    @Test("connections beyond the limits are refused, before and after their login")
    func crowded() async throws {
        try await withListener({ $0.loginCountMax = 0 }) { listener, _ in
            let words = try await Client(listener, []).lastWords()
            #expect(words.contains("too many clients are logging in"))
        }
        try await withListener({ $0.connectionCountMax = 0 }) { listener, login in
            let words = try await Client(listener, login).lastWords()
            #expect(words.contains("53300"))
        }
    }
}
