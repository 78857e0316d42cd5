// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
import Foundation
import NodeRuntime
import Primitives
package import Settings
package import Transport

/// Collects what would keep a node from starting, or its peers from connecting. It only reads the files that the
/// settings name.
package struct Preflight {
    private let settings: BrokerSettings
    private var faults: [String] = []
    /// The certificates that were read, by path.
    private var certificates: [String: PeerCertificate] = [:]

    /// Checks what all roles have: RPC and the admin port.
    package init(_ settings: BrokerSettings, role: ClientIdentity.NodeRole) {
        self.settings = settings
        if settings[.rpcEncryption].isServed, attempt({ try NodeSecurity(settings, role: role, log: .silent) }) != nil,
            let tls = attempt({ try TLSContext(TLSSettings(settings.asSeen(by: .rpc))) })
        {
            note(tls)
            if let refusal = tls.files.refusal(asNode: role, tls.settings) { refuse("\(refusal)") }
        }
        if settings[.adminEncrypted] { checkServer(.admin, appliesClientAuth: false) }
    }

    package mutating func refuse(_ fault: String) {
        if !faults.contains(fault) { faults.append(fault) }
    }

    /// Runs a step of the start that changes nothing. Its error becomes a fault.
    @discardableResult
    package mutating func attempt<Value>(_ step: () throws -> Value) -> Value? {
        do { return try step() } catch {
            refuse("\(error)")
            return nil
        }
    }

    /// Checks that a listener's TLS files can serve its port.
    ///
    /// - Parameter appliesClientAuth: Whether the port asks for certificates as `ssl.client.auth` says.
    package mutating func checkServer(_ listener: TLSListener, appliesClientAuth: Bool) {
        var files = TLSSettings(settings.asSeen(by: listener))
        guard files.certificatePath != nil else { return refuse("\(TLSFault.noOwnCertificate)") }
        if !appliesClientAuth { files.clientCertificates = .none }
        note(attempt { try TLSContext(files) })
    }

    /// Checks a file that the process reads only when it needs it.
    package mutating func checkReadable(_ path: String?, of setting: String) {
        guard let path, !FileManager.default.isReadableFile(atPath: path) else { return }
        refuse("\(setting): \(path) cannot be read")
    }

    /// Checks the key set of a token issuer, if it is a file.
    package mutating func checkKeySet(at address: String, of setting: String) {
        if let url = URL(string: address), url.isFileURL { checkReadable(url.path, of: setting) }
    }

    /// Checks that no two of these settings name the same port.
    package mutating func checkPorts(_ ports: KeyValuePairs<String, Int?>) {
        var users: [Int: String] = [:]
        for case (let setting, let port?) in ports where port != 0 {
            if let other = users.updateValue(setting, forKey: port) {
                refuse("\(other) and \(setting) both have port \(port)")
            }
        }
    }

    /// Adds a certificate to those that the report lists.
    package mutating func note(_ tls: TLSContext?) {
        if let path = tls?.settings.certificatePath { certificates[path] = tls?.certificate }
    }

    /// Prints what was checked.
    ///
    /// - Throws: `UsageError` with a line for each fault.
    package func report() throws {
        for variable in settings.unknownVariables { print("the environment variable \(variable) names no setting") }
        for remark in settings.startNotes.remarks { print((remark.isWarning ? "warning: " : "") + remark.text) }
        for change in settings.startNotes.changedDefaults { print(change) }
        guard faults.isEmpty else { throw UsageError(faults.joined(separator: "\n")) }
        for (path, certificate) in certificates.sorted(by: { $0.key < $1.key }) {
            let end = Date(timeIntervalSince1970: Double(certificate.endsAt.rawValue) / 1_000)
            print("\(path): \(certificate.name), valid until \(end.formatted(.iso8601))")
        }
        let judged = settings[.rpcEncryption].isServed ? settings.asSeen(by: .rpc)[.tlsCertificatePath] : nil
        if certificates.keys.contains(where: { $0 != judged }) {
            print("not checked: whether clients trust the certificate's authority")
        }
        print("the settings are valid")
    }
}
