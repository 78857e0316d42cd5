// SPDX-License-Identifier: Apache-2.0

/// The secrets in a connector's settings. A worker's texts pass through here before it is stored or shown.
public struct ConnectorSecrets: Sendable {
    /// Connect's own word.
    public static let hidden = "[hidden]"

    private static let secretEndings = [
        "password", "passwd", "pwd", "pass", "passphrase", "secret", "token", "credential", "credentials",
        "credentialsjson", "jaasconfig", "userinfo", "authorization", "keyfile", "apikey", "accesskey", "secretkey",
        "privatekey", "accountkey", "masterkey", "keystorekey", "signature", "sig", "webhookurl",
    ]
    /// A shorter secret is looked for only as a whole word, because hiding parts of words would give it away.
    private static let distinctByteCountMin = 12

    /// The settings without their secrets.
    public private(set) var shown: [String: String]
    /// The settings that have a secret, sorted.
    public private(set) var names: [String] = []
    private var values: Set<[UInt8]> = []

    /// - Parameter declared: The settings that the plug-in has declared as passwords.
    public init(of config: [String: String] = [:], declared: some Sequence<String> = [String]()) {
        shown = config
        let declared = Set(declared)
        for (name, value) in config.sorted(by: <) where !["", "true", "false"].contains(value) {
            var text = SecretText(value)
            guard !text.isVariable else { continue }
            values.formUnion(text.hideCredentials(isSetting: true))
            if declared.contains(name) || Self.isSecret(name) {
                values.formUnion(value.split(whereSeparator: \.isNewline).map { Array($0.utf8) })
                shown[name] = Self.origin(of: text.description, in: name) + Self.hidden
            } else {
                shown[name] = text.description
            }
            if shown[name] != value { names.append(name) }
        }
    }

    /// Whether the name of a setting or parameter says that its value is a secret.
    public static func isSecret(_ setting: String) -> Bool {
        let letters = String(decoding: setting.lowercased().utf8.filter { (0x61...0x7A).contains($0) }, as: UTF8.self)
        return secretEndings.contains(where: letters.hasSuffix)
    }

    /// The text without these secrets, and without anything else that looks like a password.
    public func scrubbed(_ text: String) -> String {
        var text = SecretText(text)
        text.hideCredentials(isSetting: false)
        for value in values { text.hide(value, asWord: value.count < Self.distinctByteCountMin) }
        return text.description
    }

    /// Such as `mongodb://db:27017/`, so that people see where a hidden address leads; empty for other values.
    private static func origin(of value: String, in setting: String) -> String {
        guard ["uri", "url", "connection.string"].contains(where: setting.hasSuffix),
            let mark = value.firstRange(of: "://")
        else { return "" }
        let authority = value[mark.upperBound...].prefix { !"/?;#".contains($0) }
        return "\(value[..<mark.upperBound])\(authority.split(separator: "@").last ?? "")/"
    }
}
