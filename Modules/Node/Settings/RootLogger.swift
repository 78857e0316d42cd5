// SPDX-License-Identifier: Apache-2.0

/// `log.level` as Kafka's tools see it: the level of the logger `root` of a BROKER_LOGGER resource (KIP-412).
package enum RootLogger {
    package static let definition = SettingDefinition(
        "root", .string, default: nil, .oneOf(["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"]),
        scope: .clusterWide, meaning: "The broker's log.level, by Log4j's name for it.")

    /// Log4j has no level between INFO and WARN.
    package static func name(of level: LogLevelChoice) -> String {
        switch level {
        case .trace: "TRACE"
        case .debug: "DEBUG"
        case .info, .notice: "INFO"
        case .warning: "WARN"
        case .error: "ERROR"
        case .critical: "FATAL"
        }
    }

    package static func level(named text: String, of logger: String) throws(SettingError) -> LogLevelChoice {
        guard logger == definition.name else { throw .unknown(name: logger, nearest: definition.name) }
        guard let level = LogLevelChoice.allCases.first(where: { name(of: $0) == text }) else {
            throw .notAllowed(name: logger, value: text, allowed: definition.allowed)
        }
        return level
    }
}
