// SPDX-License-Identifier: Apache-2.0

package import Logging
package import NodeRuntime
package import Settings
import Synchronization
import Telemetry

/// Where a process writes what happens: stderr, in the form and from the level that its settings ask for.
package struct ProcessLog: Sendable {
    private let sink: LogSink
    private let threshold: LogThreshold
    package let logger: Logger

    /// Warns of the environment variables that name no setting, and says what became of Kafka's settings.
    package init(_ settings: BrokerSettings) {
        let level = Logger.Level(rawValue: settings[.logLevel].rawValue) ?? .info
        sink = Self.sinkThatNamesTheBuild(format: settings[.logFormat] == .json ? .json : .text, level: level)
        threshold = LogThreshold(level)
        logger = threshold.applied(to: sink.logger("myelin"))
        for variable in settings.unknownVariables {
            logger.warning("the environment variable \(variable) names no setting")
        }
        for remark in settings.startNotes.remarks {
            logger.log(level: remark.isWarning ? .warning : .info, "\(remark.text)")
        }
    }

    /// The line with the version waits for the first other line, so that a refused start still prints only its reason.
    private static func sinkThatNamesTheBuild(format: Telemetry.LogFormat, level: Logger.Level) -> LogSink {
        let startedAt = LogSink.systemClock()
        let heading = LogSink(format: format, clock: { startedAt }).logger("myelin", level: level)
        let hasBegun = Atomic(false)
        return LogSink(
            format: format,
            write: { line in
                if !hasBegun.exchange(true, ordering: .relaxed) { heading.info("\(Version.text)") }
                LogSink.writeToStandardError(line)
            })
    }

    /// The log that nodes write their events to.
    package var events: EventLog {
        var events = EventLog(logger)
        events.setLevel = { [sink, threshold] choice in
            guard threshold.maybeChange(to: Logger.Level(rawValue: choice.rawValue) ?? .info) else { return }
            // This line is written at any level, so that a log explains its own silence.
            sink.logger("myelin").notice("log.level is now \(choice.rawValue)")
        }
        return events
    }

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
