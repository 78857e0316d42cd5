// SPDX-License-Identifier: Apache-2.0

package import Settings

/// A node's log of events for operators. The host program supplies it, so a node needs no logging library.
public struct EventLog: Sendable {
    public enum Severity: Sendable {
        case info, notice, warning, error, critical
    }

    private let sink: @Sendable (Severity, String, _ limitKey: String?) -> Void
    /// Changes the lowest level that the process writes.
    package var setLevel: @Sendable (LogLevelChoice) -> Void = { _ in }

    /// - Parameter sink: Receives each line. Lines that bad input or a broken disk could cause by the thousand come
    ///   with a key, and the sink should write at most one line per key per second.
    public init(_ sink: @escaping @Sendable (Severity, String, _ limitKey: String?) -> Void) { self.sink = sink }

    /// Writes nothing.
    public static let silent = EventLog { _, _, _ in }

    package func info(_ text: String) { sink(.info, text, nil) }
    package func notice(_ text: String, limitedBy key: String? = nil) { sink(.notice, text, key) }
    package func warning(_ text: String, limitedBy key: String? = nil) { sink(.warning, text, key) }
    package func error(_ text: String, limitedBy key: String? = nil) { sink(.error, text, key) }
    package func critical(_ text: String) { sink(.critical, text, nil) }
}
