// SPDX-License-Identifier: Apache-2.0

import Logging
import Synchronization

/// The level of a process's log. A `Logger` is a value, so its copies need this to share a level that changes.
final class LogThreshold: Sendable {
    private let level: Mutex<Logger.Level>

    init(_ level: Logger.Level) { self.level = Mutex(level) }

    /// - Returns: Whether the level was another one.
    func maybeChange(to new: Logger.Level) -> Bool {
        level.withLock { level in
            defer { level = new }
            return level != new
        }
    }

    /// A logger that writes to the handler of `logger`, from this level up.
    func applied(to logger: Logger) -> Logger {
        Logger(label: logger.label) { _ in Handler(base: logger.handler, threshold: self) }
    }

    private struct Handler: LogHandler {
        var base: any LogHandler
        let threshold: LogThreshold
        /// The level that one copy of the logger was given for itself.
        var ownLevel: Logger.Level?

        var logLevel: Logger.Level {
            get { ownLevel ?? threshold.level.withLock { $0 } }
            set { ownLevel = newValue }
        }

        var metadata: Logger.Metadata {
            get { base.metadata }
            set { base.metadata = newValue }
        }

        subscript(metadataKey key: String) -> Logger.Metadata.Value? {
            get { base[metadataKey: key] }
            set { base[metadataKey: key] = newValue }
        }

        func log(event: LogEvent) { base.log(event: event) }
    }
}
