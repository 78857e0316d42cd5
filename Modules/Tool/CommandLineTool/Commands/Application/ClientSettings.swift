// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import Tenancy
import Text

/// The forms in which clients read their settings.
package enum ClientForm: String, CaseIterable, ExpressibleByArgument, Sendable {
    /// For Java clients and Kafka's own tools.
    case properties
    /// For kcat -F and for clients in C, Python, Go and .NET.
    case librdkafka
    case json
}

/// The settings that an application's client needs, under Kafka's names. They include its password.
package struct ClientSettings: Sendable {
    private static let authority = "ssl.ca.pem"

    private let settings: [String: String]

    package init(_ settings: [String: String]) { self.settings = settings }

    var document: JSONValue { .object(settings.sorted { $0.key < $1.key }.map { .init($0.key, .string($0.value)) }) }

    /// The settings as the contents of a file.
    ///
    /// - Parameter authorityPath: The file with the CA certificate, for clients that cannot read it from their
    ///   settings. If nil, the certificate goes into a comment.
    package func text(as form: ClientForm, authorityPath: String? = nil) -> String {
        switch form {
        case .json: document.json + "\n"
        case .properties: lines(settings.forJava)
        case .librdkafka: librdkafkaText(authorityPath)
        }
    }

    /// Writes a file that only its owner can read, and the CA certificate next to it if the form needs one.
    func write(as form: ClientForm, to path: String) throws {
        var authorityPath: String?
        if form == .librdkafka, let authority = settings[Self.authority] {
            let path = URL(filePath: "\(path).ca.pem").path
            try WholeFile.write(authority, to: path)
            authorityPath = path
        }
        try WholeFile.write(text(as: form, authorityPath: authorityPath), to: path)
    }

    private func lines(_ settings: [String: String]) -> String {
        settings.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)\n" }.joined()
    }

    private func librdkafkaText(_ authorityPath: String?) -> String {
        var plain = settings
        guard let authority = plain.removeValue(forKey: Self.authority) else { return lines(plain) }
        if let authorityPath {
            plain["ssl.ca.location"] = authorityPath
            return lines(plain)
        }
        let comment = authority.split(separator: "\n").map { "# \($0)\n" }.joined()
        return lines(plain) + "# Save this as a file, and name it in ssl.ca.location:\n" + comment
    }
}

extension ClientSettings: CustomStringConvertible {
    /// Without the password.
    package var description: String { "settings of \(settings["sasl.username"] ?? "a client")" }
}
