// SPDX-License-Identifier: Apache-2.0

package import Logging
package import NodeRuntime
package import Settings
import Telemetry

/// Where a process writes what happens: stderr, in the form and from the level that its settings ask for.
package struct ProcessLog: Sendable {
    private let sink: LogSink
    package let logger: Logger

    /// Warns of the environment variables that name no setting.
    package init(_ settings: BrokerSettings) {
        sink = LogSink(format: settings[.logFormat] == .json ? .json : .text)
        logger = sink.logger("myelin", level: Logger.Level(rawValue: settings[.logLevel].rawValue) ?? .info)
        for variable in settings.unknownVariables {
            logger.warning("the environment variable \(variable) names no setting")
        }
    }

    /// The log that nodes write their events to.
    package var events: EventLog { EventLog(logger) }

    /// The number of lines left out so far, because a similar line had just been written.
    package var suppressedLineCount: Int64 { sink.suppressedLineCount }
}

extension EventLog {
    /// Writes through a logger; a limit key becomes the metadata that the sink limits by.
    fileprivate init(_ logger: Logger) {
        self.init { severity, text, key in
            let level: Logger.Level =
                switch severity {
                case .info: .info
                case .notice: .notice
                case .warning: .warning
                case .error: .error
                case .critical: .critical
                }
            logger.log(level: level, "\(text)", metadata: key.map { [LogSink.limitKey: "\($0)"] })
        }
    }
}
