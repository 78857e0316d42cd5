// SPDX-License-Identifier: Apache-2.0

internal import Tenancy
internal import Text
internal import Transport

/// The shell command that sends one event to a topic over HTTP, or reads from one.
struct CurlCommand: Sendable {
    let text: String

    /// - Parameters:
    ///   - config: How the application logs in. A missing user or password is taken from the environment.
    ///   - example: A value of the topic's schema; nil if it has none.
    init(to topic: OwnedTopic, at httpURL: String, config: [String: String], example: JSONValue?) {
        let event = example ?? Snippets.event
        var url = "\(httpURL)/topics/\(topic.name)/events"
        // A compacted topic refuses a record without a key, so the first plain field supplies it.
        let needsKey = topic.settings["cleanup.policy"]?.contains("compact") == true
        if needsKey, case .object(let members) = event, let key = members.first(where: { Self.isPlain($0.value) }) {
            url += "?key=\(key.name.formEncoded)"
        }
        text = """
            \(Self.beginning(for: httpURL, config)) \\
              -H 'Content-Type: application/json' -d \(Self.quoted(event.text)) \\
              \(Self.quoted(url))
            """
    }

    /// - Parameter isStream: Whether curl has to print each event as it arrives.
    init(reading url: String, config: [String: String], isStream: Bool = false) {
        text = "\(Self.beginning(for: url, config))\(isStream ? " -N" : "") \\\n  \(Self.quoted(url))"
    }

    private static func beginning(for url: String, _ config: [String: String]) -> String {
        let user = config["sasl.username"] ?? "$APPLICATION"
        let login = config["sasl.password"].map { quoted("\(user):\($0)") } ?? "\"\(user):$PASSWORD\""
        let trust = url.hasPrefix("https:") && config["ssl.ca.pem"] != nil ? " --cacert myelin-ca.pem" : ""
        return "curl\(trust) -u \(login)"
    }

    private static func quoted(_ text: String) -> String { "'\(TemplateLanguage.command.escapeText(text))'" }

    private static func isPlain(_ value: JSONValue) -> Bool {
        switch value {
        case .string, .number: true
        case .null, .boolean, .array, .object: false
        }
    }
}
