// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import Foundation
import Testing

@Suite("commands that ask a portal", .serialized, .timeLimit(.minutes(5)))
struct PortalCommandTests {
    @Test("without a token the tool says how to get one")
    func stranger() async throws {
        try await ScriptedPortal.with { portal in
            let url = portal.url
            let run = await tool(["tenant", "list", "--portal", url])
            #expect(run.status == .failure)
            #expect(run.errors.contains("myelin portal login \(url)"))
        }
    }

    @Test("nobody at the address: how to name a portal, and status 1")
    func nobody() async {
        let run = await tool(["tenant", "list", "--portal", "http://127.0.0.1:1"])
        #expect(run.status == .failure)
        #expect(run.errors.contains("no portal answers at http://127.0.0.1:1"))
        #expect(await tool(["tenant", "list", "--portal", "portal:8080"]).status == .usage)
    }

    @Test("times are shown as the portal wrote them, also the end of the year 9999 in New York")
    func times() async throws {
        try await ScriptedPortal.with { portal in
            let run = await portal.myelin(["request", "list", "--output", "json"])
            let request = try #require((run.json?["requests"] as? [NSDictionary])?.first, "\(run.errors)")
            #expect(request["createdAt"] as? String == "2026-03-01T12:00:00Z")
            #expect(request["expires"] as? String == "10000-01-01T04:59:59Z")
        }
    }

    @Test("a role that the tool does not know goes to the portal, which explains what is wrong with it")
    func uncheckedRole() async throws {
        try await ScriptedPortal.with { portal in
            let run = await portal.myelin(["tenant", "members", "pay", "--set", "cy=boss"])
            #expect(run.status == .failure)
            #expect(portal.calls == [.init(what: "PUT tenants/pay/members/cy", body: #"{"role": "boss"}"#)])
        }
    }

    @Test("clients get their settings in a form that they read", arguments: ClientForm.allCases)
    func settings(form: ClientForm) async throws {
        try await ScriptedPortal.with { portal in
            let run = await portal.myelin(["app", "create", "pay.billing", "--form", form.rawValue])
            #expect(run.status == .success, "\(run.errors)")
            #expect(!run.errors.contains("opensesame"))
            switch form {
            case .properties:
                #expect(
                    run.output.contains(#"ScramLoginModule required username="pay.billing" password="opensesame";"#))
                #expect(run.output.contains(#"certificates=-----BEGIN CERTIFICATE-----\nMII\n-----END"#))
            case .librdkafka:
                #expect(run.output.contains("\nsasl.password=opensesame\n"))
                #expect(run.output.split(separator: "\n").allSatisfy { $0.hasPrefix("#") || $0.contains("=") })
            case .json: #expect(run.json?["sasl.password"] as? String == "opensesame")
            }
        }
    }

    @Test("a file with a password can be read by its owner only, and the authority lies beside it")
    func settingsFile() async throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "myelin-app-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: folder) }
        let path = folder.appending(path: "billing.conf").path
        try await ScriptedPortal.with { portal in
            let run = await portal.myelin(["app", "create", "pay.billing", "--form", "librdkafka", "--file", path])
            #expect(run.status == .success, "\(run.errors)")
            #expect(!run.output.contains("opensesame"))
        }
        let mode = try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int
        #expect(mode == 0o600)
        #expect(try String(contentsOfFile: path, encoding: .utf8).contains("ssl.ca.location=\(path).ca.pem\n"))
        #expect(
            try String(contentsOfFile: path + ".ca.pem", encoding: .utf8).hasPrefix("-----BEGIN CERTIFICATE-----\n"))
    }

    @Test("a portal that is busy is asked again by the same key, so that it does nothing twice")
    func busy() async throws {
        try await ScriptedPortal.with(busyCount: 2) { portal in
            #expect(await portal.myelin(["app", "create", "pay.billing"]).status == .success)
            #expect(portal.calls.count == 1)
            #expect(portal.idempotencyKeys.count == 3)
            #expect(Set(portal.idempotencyKeys).count == 1 && portal.idempotencyKeys[0] != nil)
        }
    }

    @Test("a token of the profile goes to the portal it was made for alone")
    func tokens() async throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "myelin-\(UUID().uuidString)").path
        defer { try? FileManager.default.removeItem(atPath: folder) }
        try await ScriptedPortal.with { portal in
            var profile = Profile(name: "shop", cluster: "b1")
            (profile.portal, profile.token) = (portal.url, "myelin_a_b")
            try ProfileFile(current: "shop", profiles: [profile]).save(to: folder + "/.config/myelin/config.yaml")
            let environment = ["HOME": folder]
            #expect(await tool(["tenant", "list"], environment: environment).output.contains("pay"))
            try await ScriptedPortal.with { other in
                let run = await tool(["tenant", "list", "--portal", other.url], environment: environment)
                #expect(run.status == .failure)
            }
        }
    }
}
