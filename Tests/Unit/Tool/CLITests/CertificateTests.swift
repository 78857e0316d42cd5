// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import Foundation
import Testing

@Suite("certificates")
struct CertificateTests {
    /// A folder with an authority, and the tool working in it.
    private struct Folder {
        let path: String

        func certs(_ arguments: String...) async -> ToolRun { await tool(["certs"] + arguments + ["--dir", path]) }

        /// What openssl says; its status tells whether it agrees.
        func openssl(_ arguments: [String]) throws -> (status: Int32, output: String) {
            let process = Process()
            process.executableURL = URL(filePath: "/usr/bin/openssl")
            process.arguments = arguments
            process.currentDirectoryURL = URL(filePath: path)
            let output = Pipe()
            (process.standardOutput, process.standardError) = (output, output)
            try process.run()
            let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
            process.waitUntilExit()
            return (process.terminationStatus, text)
        }

        func mode(_ name: String) throws -> Int? {
            try FileManager.default.attributesOfItem(atPath: "\(path)/\(name)")[.posixPermissions] as? Int
        }

        func text(_ name: String) throws -> String { try String(contentsOfFile: "\(path)/\(name)", encoding: .utf8) }
    }

    private func withFolder(_ body: (Folder) async throws -> Void) async throws {
        let folder = Folder(
            path: FileManager.default.temporaryDirectory.appending(path: "myelin-certs-\(UUID().uuidString)").path)
        defer { try? FileManager.default.removeItem(atPath: folder.path) }
        let run = await folder.certs("init")
        #expect(run.status == .success, "\(run.errors)")
        try await body(folder)
    }

    private func issueBroker(_ folder: Folder) async {
        let run = await folder.certs(
            "issue", "broker-1", "--node", "broker", "--cluster", "shop", "--host", "b1.example.com,10.0.0.1", "--host",
            "2001:db8::7")
        #expect(run.status == .success, "\(run.errors)")
    }

    @Test("OpenSSL takes a node's certificate for a server and a client, by its hosts only")
    func node() async throws {
        try await withFolder { folder in
            await issueBroker(folder)
            for (purpose, check) in [
                ("sslserver", ["-verify_hostname", "b1.example.com"]), ("sslserver", ["-verify_ip", "10.0.0.1"]),
                ("sslserver", ["-verify_ip", "2001:db8::7"]), ("sslclient", []),
            ] {
                let answer = try folder.openssl(
                    ["verify", "-x509_strict", "-CAfile", "ca.pem", "-purpose", purpose] + check + ["broker-1.pem"])
                #expect(answer.status == 0, "\(answer.output)")
            }
            let other = try folder.openssl(
                ["verify", "-CAfile", "ca.pem", "-verify_hostname", "b2.example.com", "broker-1.pem"])
            #expect(other.status != 0)
            let names = try folder.openssl(["x509", "-in", "broker-1.pem", "-noout", "-ext", "subjectAltName"]).output
            #expect(names.contains("URI:myelin://shop/broker"), "\(names)")
        }
    }

    @Test("a client's certificate is none of a server, and names no cluster")
    func client() async throws {
        try await withFolder { folder in
            #expect(await folder.certs("issue", "admin").status == .success)
            let verify = ["verify", "-x509_strict", "-CAfile", "ca.pem", "-purpose"]
            #expect(try folder.openssl(verify + ["sslclient", "admin.pem"]).status == 0)
            #expect(try folder.openssl(verify + ["sslserver", "admin.pem"]).status != 0)
            let text = try folder.openssl(["x509", "-in", "admin.pem", "-noout", "-text"]).output
            #expect(text.contains("CN = admin") && !text.contains("Alternative Name"), "\(text)")
        }
    }

    @Test("keys are readable by their owner only, and nothing is overwritten unasked")
    func files() async throws {
        try await withFolder { folder in
            await issueBroker(folder)
            #expect(try folder.mode("ca.key") == 0o600)
            #expect(try folder.mode("broker-1.pem") == 0o600)
            let before = try (folder.text("ca.key"), folder.text("broker-1.pem"))
            let again = await folder.certs("issue", "broker-1")
            #expect(again.status == .failure)
            #expect(again.errors.contains("exists already") && again.errors.contains("certs renew broker-1"))
            #expect(await folder.certs("init").status == .failure)
            #expect(try (folder.text("ca.key"), folder.text("broker-1.pem")) == before)
            #expect(await folder.certs("issue", "broker-1", "--force").status == .success)
            #expect(try folder.text("broker-1.pem") != before.1)
            #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path).count == 5)
        }
    }

    @Test("a renewed certificate has the old holder and a new key; a renewed authority keeps what it signed")
    func renewal() async throws {
        try await withFolder { folder in
            await issueBroker(folder)
            let key = try folder.openssl(["pkey", "-in", "broker-1.pem", "-pubout"]).output
            let run = await folder.certs("renew", "broker-1", "--days", "90", "--output", "json")
            let certificate = try #require((run.json?["certificates"] as? [NSDictionary])?.first)
            #expect(certificate["hosts"] as? [String] == ["b1.example.com", "10.0.0.1", "2001:db8::7"])
            #expect(certificate["node"] as? [String: String] == ["cluster": "shop", "role": "broker"])
            #expect(try folder.openssl(["pkey", "-in", "broker-1.pem", "-pubout"]).output != key)
            #expect(await folder.certs("renew", "ca").status == .success)
            #expect(try folder.openssl(["verify", "-x509_strict", "-CAfile", "ca.pem", "broker-1.pem"]).status == 0)
        }
    }

    @Test("a revoked certificate is refused with the list, others are not, and the list grows")
    func revocation() async throws {
        try await withFolder { folder in
            for name in ["ann", "bob", "eve"] { _ = await folder.certs("issue", name) }
            let verify = ["verify", "-CAfile", "ca.pem", "-CRLfile", "ca.crl", "-crl_check"]
            #expect(try folder.openssl(verify + ["eve.pem"]).status == 0)
            for name in ["eve", "bob"] { #expect(await folder.certs("revoke", name).status == .success) }
            let refused = try folder.openssl(verify + ["eve.pem"])
            #expect(refused.status != 0 && refused.output.contains("revoked"), "\(refused.output)")
            #expect(try folder.openssl(verify + ["bob.pem"]).status != 0)
            #expect(try folder.openssl(verify + ["ann.pem"]).status == 0)
            let shown = await folder.certs("show")
            #expect(shown.status == .failure)
            #expect(shown.output.contains("revoked"))
        }
    }

    @Test("show says whose, what for and until when, and warns by its status of what ends soon")
    func show() async throws {
        try await withFolder { folder in
            await issueBroker(folder)
            let good = await folder.certs("show")
            #expect(good.status == .success)
            #expect(good.output.contains("broker of cluster shop at b1.example.com, 10.0.0.1, 2001:db8::7"))
            #expect(await folder.certs("issue", "brief", "--days", "365").status == .success)
            let one = await tool(["certs", "show", "\(folder.path)/brief.pem", "--dir", "/nonexistent"])
            #expect(one.output.contains("valid for 365 days"), "\(one.output)")
        }
    }

    /// A copy of the folder that release 84dffe06 made.
    private func withReleasedFolder(_ body: (Folder) async throws -> Void) async throws {
        let released = URL(filePath: #filePath).deletingLastPathComponent()
            .appending(path: "../../../Vectors/certificates-84dffe06").standardized
        let folder = Folder(
            path: FileManager.default.temporaryDirectory.appending(path: "myelin-certs-\(UUID().uuidString)").path)
        try FileManager.default.copyItem(atPath: released.path, toPath: folder.path)
        defer { try? FileManager.default.removeItem(atPath: folder.path) }
        try await body(folder)
    }

    @Test("the certificates of release 84dffe06 are shown as that release showed them")
    func releasedShown() async throws {
        try await withReleasedFolder { folder in
            let shown = await folder.certs("show", "--output", "json").output.replacing(folder.path, with: ".")
            let documents = try [shown, folder.text("show.json")].map {
                try JSONSerialization.jsonObject(with: Data($0.utf8)) as? NSDictionary
            }
            #expect(documents[0] != nil && documents[0] == documents[1], "\(shown)")
        }
    }

    @Test("an authority of release 84dffe06 renews and revokes, and what it signed then keeps its state")
    func releasedRenewed() async throws {
        try await withReleasedFolder { folder in
            let extensions = { (name: String) in
                let list = "basicConstraints,keyUsage,extendedKeyUsage,authorityKeyIdentifier,subjectAltName"
                return try folder.openssl(["x509", "-in", name, "-noout", "-subject", "-issuer", "-ext", list]).output
            }
            let before = try ["ca.pem", "broker-1.pem"].map(extensions)
            try folder.text("ca.pem").write(toFile: "\(folder.path)/old.crt", atomically: true, encoding: .utf8)
            #expect(await folder.certs("renew", "ca", "broker-1").status == .success)
            #expect(try ["ca.pem", "broker-1.pem"].map(extensions) == before)
            #expect(await folder.certs("issue", "bob").status == .success)
            #expect(await folder.certs("revoke", "bob").status == .success)
            for authority in ["old.crt", "ca.pem"] {
                let verify = ["verify", "-x509_strict", "-CAfile", authority, "-CRLfile", "ca.crl", "-crl_check"]
                for name in ["admin.pem", "broker-1.pem"] { #expect(try folder.openssl(verify + [name]).status == 0) }
                for name in ["eve.pem", "bob.pem"] {
                    #expect(try folder.openssl(verify + [name]).output.contains("certificate revoked"))
                }
            }
        }
    }

    @Test("an authority that OpenSSL made signs with any type of key", arguments: ["rsa:2048", "ed25519"])
    func foreignAuthority(type: String) async throws {
        try await withFolder { folder in
            let made = try folder.openssl(
                ["req", "-x509", "-newkey", type, "-nodes", "-subj", "/O=Example/CN=root", "-keyout", "ca.key"]
                    + ["-out", "ca.pem"])
            try #require(made.status == 0, "\(made.output)")
            for name in ["ann", "eve"] { #expect(await folder.certs("issue", name).status == .success) }
            #expect(await folder.certs("revoke", "eve").status == .success)
            let verify = ["verify", "-CAfile", "ca.pem", "-CRLfile", "ca.crl", "-crl_check"]
            #expect(try folder.openssl(verify + ["ann.pem"]).status == 0)
            #expect(try folder.openssl(verify + ["eve.pem"]).output.contains("certificate revoked"))
        }
    }

    @Test(
        "a damaged file is named, with what is wrong",
        arguments: [
            ("ca.pem", "ca.pem cannot be read: it holds no certificate"),
            ("ca.key", "ca.key cannot be read: it holds no private key"),
            ("ca.crl", "ca.crl cannot be read: it holds no revocation list"),
        ])
    func damaged(name: String, message: String) async throws {
        try await withFolder { folder in
            try "damaged".write(toFile: "\(folder.path)/\(name)", atomically: true, encoding: .utf8)
            let run = await folder.certs("issue", "ann")
            #expect(run.status == .failure && run.errors.contains(message), "\(run.errors)")
        }
    }

    @Test(
        "what cannot be a certificate is refused before anything is written",
        arguments: [
            ["issue", "ca"], ["issue", "../x"], ["issue", "-x"], ["issue", "x", "--host", "b1"],
            ["issue", "x", "--node", "broker"], ["issue", "x", "--node", "broker", "--cluster", "shop"],
            ["issue", "x", "--node", "broker", "--cluster", "a/b", "--host", "b1"],
            ["issue", "x", "--node", "broker", "--cluster", "shop", "--host", "b1:9092"],
            ["issue", "x", "--days", "0"], ["revoke", "ca"],
        ])
    func refused(arguments: [String]) async {
        let run = await tool(["certs"] + arguments + ["--dir", "/nonexistent/certs"])
        #expect(run.status == .usage, "\(run.errors)")
    }
}
