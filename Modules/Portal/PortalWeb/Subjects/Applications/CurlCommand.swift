// SPDX-License-Identifier: Apache-2.0

internal import Transport
internal import Text

/// The shell command that sends one event to a topic over HTTP.
struct CurlCommand: Sendable {
    let text: String

    /// - Parameters:
    ///   - config: How the application logs in. A missing user or password is taken from the environment.
    ///   - example: A value of the topic's schema; nil if it has none.
    ///   - needsKey: Whether the topic refuses a record without a key. The first plain field then supplies it.
    init(to topic: String, at httpURL: String, config: [String: String], example: JSONValue?, needsKey: Bool) {
        func quoted(_ text: String) -> String { "'\(TemplateLanguage.command.escapeText(text))'" }
        let event: JSONValue = example ?? ["id": "1", "text": "hello"]
        var url = "\(httpURL)/topics/\(topic)/events"
        if needsKey, case .object(let members) = event, let key = members.first(where: { Self.isPlain($0.value) }) {
            url += "?key=\(key.name.formEncoded)"
        }
        let user = config["sasl.username"] ?? "$APPLICATION"
        let login = config["sasl.password"].map { quoted("\(user):\($0)") } ?? "\"\(user):$PASSWORD\""
        let trust = httpURL.hasPrefix("https:") && config["ssl.ca.pem"] != nil ? " --cacert myelin-ca.pem" : ""
        text = """
            curl\(trust) -u \(login) \\
              -H 'Content-Type: application/json' -d \(quoted(event.text)) \\
              \(quoted(url))
            """
    }

    private static func isPlain(_ value: JSONValue) -> Bool {
        switch value {
        case .string, .number: true
        case .null, .boolean, .array, .object: false
        }
    }
}
