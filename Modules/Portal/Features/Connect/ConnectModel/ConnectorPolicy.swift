// SPDX-License-Identifier: Apache-2.0

internal import Settings

/// Which plug-ins and settings a team may choose.
///
/// - SeeAlso: docs/reference/connectors.md
public enum ConnectorPolicy {
    public static let classSetting = "connector.class"
    static let errorHeadersSetting = "errors.deadletterqueue.context.headers.enable"
    private static let settingCountMax = 300
    private static let topicCountMax = 100

    private static let keyReason = "is set by the portal, which gives each connector its own key"
    private static let formatReason = "is set by the portal: choose a 'format' or 'keyFormat' instead"
    private static let classReason = "would let the connector load a login module or a config provider"

    /// The reasons for refusing the settings that begin with these texts.
    private static let reservedPrefixes: KeyValuePairs = [
        "producer.override.": keyReason, "consumer.override.": keyReason, "admin.override.": keyReason,
        "schema.history.internal.producer.": keyReason, "schema.history.internal.consumer.": keyReason,
        "schema.history.internal.kafka.bootstrap.": keyReason,
        "schema.history.internal.file": "would use the worker's files", "signal.file": "would use the worker's files",
        "key.converter": formatReason, "value.converter": formatReason, "header.converter": formatReason,
        "errors.deadletterqueue.": "is set by the portal, which gives each sink a protected dead letter topic",
        "offsets.storage.topic": "is set by the portal, which gives each source a topic for its offsets",
        "topics.regex": "is not supported, because access and residency are checked for each topic: use 'topics'",
    ]
    /// A plug-in's own Kafka clients take these under any prefix.
    private static let reservedParts = ["sasl.jaas.config", "sasl.login.", "sasl.oauthbearer.", "config.providers"]

    /// File connectors reach the worker's own key, and MirrorMaker makes copies that the cluster does not know.
    private static let refusedClassParts = [
        "filestream", "spooldir", "filepulse", "connect.fs.", "kafkaconnector.file", "kafkaconnector.exec",
        "connect.mirror.",
    ]

    public static func allows(class name: String) -> Bool {
        let name = name.lowercased()
        return !refusedClassParts.contains { name.contains($0) }
    }

    /// Whether a form leaves the setting out, because a team cannot choose it.
    public static func isReserved(_ setting: String) -> Bool { setting == "name" || reservation(of: setting) != nil }

    /// Why settings are refused, by their names. No reason quotes a value.
    public static func problems(in settings: [String: String], of connector: Connector) -> [String: String] {
        var problems: [String: String] = [:]
        for (name, value) in settings {
            problems[name] = reservation(of: name) ?? problem(with: value, of: name, in: connector)
        }
        if settings.count > settingCountMax { problems["config"] = "has more than \(settingCountMax) settings" }
        let topicCount = [String].split(settings["topics"] ?? "").count
        if connector.direction == .sink, settings["topics.regex"] == nil, !(1...topicCountMax).contains(topicCount) {
            problems["topics"] = "has to list 1 to \(topicCountMax) topics"
        }
        return problems
    }

    /// The references to config providers in a value, without `${` and `}`. Connect leaves `${topic}` alone.
    public static func references(in value: String) -> [String] {
        value.utf8.split(separator: UInt8(ascii: "}"), omittingEmptySubsequences: false).dropLast()
            .compactMap { part in part.firstRange(of: "${".utf8).map { part[$0.upperBound...] } }
            .filter { $0.contains(UInt8(ascii: ":")) }.map { String(decoding: $0, as: UTF8.self) }
    }

    private static func reservation(of setting: String) -> String? {
        guard setting != errorHeadersSetting else { return nil }
        return reservedPrefixes.first { setting.hasPrefix($0.key) }?.value
            ?? (reservedParts.contains { setting.contains($0) } ? classReason : nil)
    }

    private static func problem(with value: String, of name: String, in connector: Connector) -> String? {
        guard (1...250).contains(name.utf8.count), name.utf8.allSatisfy({ $0 > 32 && $0 < 127 }) else {
            return "is not the name of a setting"
        }
        guard references(in: value).allSatisfy(isTeamVariable) else {
            return "can refer only to the worker's variables that begin with SECRET_, as in ${env:SECRET_DB}"
        }
        switch (name, connector.direction) {
        case ("name", _) where value != connector.name: return "has to be the connector's name, or absent"
        case ("topic.prefix", .source) where !"\(value).".hasPrefix("\(connector.tenant)."):
            return "has to begin with '\(connector.tenant).'"
        case ("errors.max.retries", .source) where connector.isDebeziumSource && !(0...100).contains(Int(value) ?? -1):
            return "has to be 0 to 100, because a task counts as running while it retries. The portal restarts it"
        case ("errors.tolerance", .source) where value.lowercased() != "none":
            return "has to be none, because a source has no dead letter topic and would lose the records"
        default: return nil
        }
    }

    private static func isTeamVariable(_ reference: String) -> Bool {
        reference.hasPrefix("env:SECRET_")
            && reference.dropFirst(4).allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }
    }
}
