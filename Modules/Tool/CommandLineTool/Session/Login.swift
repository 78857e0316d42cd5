// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Foundation
import Transport

/// The tool's credentials and trusted authorities. In a profile, these fields sit next to the address.
package struct Login: Codable, Equatable, Sendable {
    /// The value of `ca` that selects the system's authorities instead of a file.
    static let systemAuthorities = "system"

    package var user: String?
    package var password: String?
    /// A file whose first line is the password.
    package var passwordFile: String?
    /// The SASL mechanism; the default is `SCRAM-SHA-512`.
    package var mechanism: String?
    /// PEM file of the authorities that sign the certificates of nodes, or `systemAuthorities`. Turns TLS on.
    package var ca: String?
    /// PEM file of the tool's own certificate and its key.
    package var certificate: String?

    package init(
        user: String? = nil, password: String? = nil, passwordFile: String? = nil, mechanism: String? = nil,
        ca: String? = nil, certificate: String? = nil
    ) {
        self.user = user
        self.password = password
        self.passwordFile = passwordFile
        self.mechanism = mechanism
        self.ca = ca
        self.certificate = certificate
    }

    /// What the variables `MYELIN_USER`, `MYELIN_PASSWORD`, … say.
    package init(environment: [String: String]) {
        func value(_ name: String) -> String? { environment["MYELIN_" + name].flatMap { $0.isEmpty ? nil : $0 } }
        self.init(
            user: value("USER"), password: value("PASSWORD"), passwordFile: value("PASSWORD_FILE"),
            mechanism: value("MECHANISM"), ca: value("CA"), certificate: value("CERTIFICATE"))
    }

    /// This login with its missing fields taken from `other`. A password is never taken from a different user.
    package func completed(by other: Login) -> Login {
        var login = self
        (login.ca, login.certificate) = (ca ?? other.ca, certificate ?? other.certificate)
        guard user == nil || other.user == nil || user == other.user else { return login }
        login.user = user ?? other.user
        login.mechanism = mechanism ?? other.mechanism
        if password == nil, passwordFile == nil {
            (login.password, login.passwordFile) = (other.password, other.passwordFile)
        }
        return login
    }
}

extension Login: CustomStringConvertible {
    /// Without the password.
    package var description: String {
        let parts = [("user", user), ("ca", ca), ("certificate", certificate)]
        return parts.compactMap { name, value in value.map { "\(name) \($0)" } }.joined(separator: ", ")
    }
}

extension Login {
    /// Reads the files, and prompts for the password if none was given.
    func credentials(in context: CommandEnvironment) throws -> RPCCredentials {
        var credentials = RPCCredentials(tls: try tls())
        guard let user else { return credentials }
        let name = mechanism ?? SaslMechanism.scramSHA512.rawValue
        let choices = "There are \(SaslMechanism.builtIn.map(\.rawValue).joined(separator: ", "))."
        guard let mechanism = SaslMechanism(rawValue: name.uppercased()) else {
            throw Failure.usage("'\(name)' is not a supported SASL mechanism", advice: [choices])
        }
        guard mechanism != .gssapi else {
            throw Failure.usage("this tool uses the RPC port, which takes no Kerberos logins", advice: [choices])
        }
        credentials.login = (user, try password(of: user, in: context), mechanism)
        return credentials
    }

    /// - Returns: nil where neither a certificate nor an authority is named.
    func tls() throws -> TLSContext? {
        guard ca != nil || certificate != nil else { return nil }
        do throws(TLSFault) {
            return try TLSContext(TLSSettings(certificatePath: certificate, trustPath: trustPath))
        } catch { throw Failure("\(error)") }
    }

    /// The file of trusted authorities; nil means the system's.
    private var trustPath: String? {
        if let ca { return ca == Self.systemAuthorities ? nil : ca }
        // `myelin certs` writes ca.pem next to the certificates.
        let beside = certificate.map(parentFolder).map { $0.isEmpty ? "." : $0 }
        return beside.map { $0 + "/ca.pem" }.flatMap { FileManager.default.fileExists(atPath: $0) ? $0 : nil }
    }

    private func password(of user: String, in context: CommandEnvironment) throws -> String {
        if let password { return password }
        if let passwordFile { return try context.readSecret(from: passwordFile) }
        if let password = try context.askSecret("Password of \(user)") { return password }
        throw Failure.usage(
            "there is no password for \(user), and no terminal to ask for one",
            advice: ["Set MYELIN_PASSWORD or MYELIN_PASSWORD_FILE, or give the profile a passwordFile."])
    }
}
