// SPDX-License-Identifier: Apache-2.0

import Certificates
import ClusterSecurity
import CommandLineTool
import Foundation
import PortalAPI
import Primitives
import Transport

/// The files from which infra/connect/start starts a worker. docs/guides/connectors.md lists them.
struct WorkerFolder {
    static let restUser = "portal"
    /// Connect has to restart for a new certificate. Only the registration trusts this one, so a new one revokes it.
    private static let certificateDays = 3650

    let path: String

    func keepRESTPassword() throws -> String {
        if let stored = try lines(of: "rest-password").first { return stored }
        let password = Secret.make()
        try WholeFile.write(password + "\n", to: "\(path)/rest-password")
        return password
    }

    /// Returns the CA of the REST port. It is not the cluster's, whose certificates are also logins at the brokers.
    func keepCertificate(for host: String, at now: Date) throws -> String {
        let holder = CertificateHolder(name: "connect-worker", hosts: [host], node: nil)
        let chain = try Certificate.all(in: text(of: "rest.pem"))
        if chain.count == 2, CertificateHolder(chain[0]) == holder,
            CertificateState(chain[0], isRevoked: false, at: now).isWell
        {
            return chain[1].pem
        }
        let authority = try CertificateAuthority(name: "Myelin Connect worker", days: Self.certificateDays, at: now)
        let issued = try authority.issue(to: holder, days: Self.certificateDays, at: now)
        try WholeFile.write(issued + authority.certificate.pem, to: "\(path)/rest.pem")
        return authority.certificate.pem
    }

    /// The stored password; nil if the application's keys have changed since it was stored.
    func password(of application: ApplicationView) throws -> String? {
        let stored = try lines(of: "key")
        return try stored.count == 2 && stored[1] == keys(of: application) ? stored[0] : nil
    }

    func save(_ password: String, of application: ApplicationView) throws {
        try WholeFile.write("\(password)\n\(keys(of: application))\n", to: "\(path)/key")
    }

    /// Of two lines for one setting, Java takes the later.
    func writeSettings(_ portals: String, at address: NetworkAddress, bootstrapServers: String?) throws {
        var lines = [portals, "rest.advertised.host.name=\(address.host)", "rest.advertised.port=\(address.port)"]
        if let bootstrapServers { lines.append("bootstrap.servers=\(bootstrapServers)") }
        try WholeFile.write(lines.joined(separator: "\n") + "\n", to: "\(path)/worker.properties")
    }

    private func keys(of application: ApplicationView) throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        return String(decoding: try encoder.encode(application.keys), as: UTF8.self)
    }

    private func lines(of name: String) throws -> [String] {
        try text(of: name).split(whereSeparator: \.isNewline).map(String.init)
    }

    /// Empty if the file is missing.
    private func text(of name: String) throws -> String {
        let file = "\(path)/\(name)"
        return FileManager.default.fileExists(atPath: file) ? try TextFile(path: file).text : ""
    }
}
