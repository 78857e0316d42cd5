// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import Foundation
import Testing
import Transport

@Suite("who the tool is")
struct LoginTests {
    /// A node that serves nothing but TLS, and the folder of the certificates.
    private func withSecureNode(_ body: (ScriptedNode, String) async throws -> Void) async throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "myelin-login-\(UUID().uuidString)").path
        defer { try? FileManager.default.removeItem(atPath: folder) }
        for words in [
            ["init"], ["issue", "ann"], ["issue", "b", "--node", "broker", "--cluster", "x", "--host", "127.0.0.1"],
        ] { #expect(await tool(["certs"] + words + ["--dir", folder]).status == .success) }
        let tls = try TLSContext(
            TLSSettings(
                certificatePath: folder + "/b.pem", trustPath: folder + "/ca.pem", clientCertificates: .requested))
        try await ScriptedNode.with(security: RPCServerSecurity(tls: tls, isRequired: true)) { node in
            try await body(node, folder)
        }
    }

    @Test("a certificate opens a node with TLS, from an option, a variable and a profile")
    func certificate() async throws {
        try await withSecureNode { node, folder in
            let certificate = folder + "/ann.pem"
            let home = ["HOME": folder]
            let add = ["config", "profile", "add", "x", node.address, "--certificate", certificate]
            #expect(await tool(add, environment: home).status == .success)
            for (arguments, environment) in [
                (["--cluster", node.address, "--certificate", certificate], [:]),
                (["--cluster", node.address], ["MYELIN_CERTIFICATE": certificate]), ([], home),
            ] as [([String], [String: String])] {
                let run = await tool(["topic", "list"] + arguments, environment: environment)
                #expect(run.status == .success, "\(run.errors)")
            }
        }
    }

    @Test("who is missing something is told what")
    func advice() async throws {
        try await withSecureNode { node, folder in
            let list = ["topic", "list", "--cluster", node.address]
            #expect(await tool(list).errors.contains("speaks TLS only"))
            #expect(
                await tool(list + ["--ca", folder + "/ca.pem"]).errors.contains("--login USER or --certificate FILE"))
            #expect(await tool(list + ["--ca", "system"]).errors.contains("an authority in --ca"))
            #expect(await tool(list + ["--login", "ann"]).errors.contains("MYELIN_PASSWORD"))
            #expect(await tool(list + ["--ca", folder + "/nothing.pem"]).errors.contains("nothing.pem cannot be read"))
            try await ScriptedNode.with { plain in
                let run = await tool(["topic", "list", "--cluster", plain.address, "--ca", folder + "/ca.pem"])
                #expect(run.errors.contains("does not use TLS"), "\(run.errors)")
            }
        }
    }
}
