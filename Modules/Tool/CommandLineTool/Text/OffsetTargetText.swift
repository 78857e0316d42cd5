// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
import ArgumentParser
import PortalAPI
package import Primitives
import ToolRecords
import WireProtocol

/// Where in a partition to begin: `earliest`, `latest`, `1200`, `-10`, `2026-03-01T12:00:00Z`, `@1772366400000`, `1h`.
package enum StartText {
    package static let help = """
        earliest, latest, an offset, -N for the last N records, an ISO 8601 time, @MILLISECONDS since 1970, today, \
        yesterday, or an age such as 30m or 7d.
        """

    /// - Parameters:
    ///   - now: What an age is counted back from.
    ///   - help: All that the option takes, for the message of a refusal.
    package static func read(_ text: String, now: Timestamp, help: String = StartText.help) throws -> RecordPlace {
        switch text.lowercased() {
        case "earliest", "beginning", "start": return .earliest
        case "latest", "end": return .latest
        default: break
        }
        if let number = Int64(text), number > .min {
            return text.hasPrefix("-") ? .countFromEnd(-number) : .offset(Offset(number))
        }
        return .time(try time(text, now: now, otherwise: help))
    }

    /// - Parameter help: All that the option takes, for a text that does not resemble a time.
    fileprivate static func time(_ text: String, now: Timestamp, otherwise help: String) throws -> Timestamp {
        do throws(TypedTime.Refusal) {
            return try Timestamp(reading: text, now: now)
        } catch {
            throw ValidationError(error == .notATime ? "is not a valid position. Use \(help)" : error.description)
        }
    }
}

/// Where committed offsets are moved to: as `StartText`, and `current`, `+N`, `-N` counted from the committed offset.
package enum OffsetTargetText {
    package static let help = """
        earliest, latest, current, an offset, +N or -N from the committed offset, an ISO 8601 time, @MILLISECONDS since \
        1970, today, yesterday, or an age such as 30m or 7d. What lies outside the log is moved into it.
        """

    package static func read(_ text: String, now: Timestamp) throws -> Admin.OffsetTarget {
        if let position = Admin.OffsetTarget(position: text) { return position }
        if let age = DurationText.parse(text) {
            return .with { ($0.kind, $0.durationMilliseconds) = (.duration, age) }
        }
        let time = try StartText.time(text, now: now, otherwise: help)
        return .with { ($0.kind, $0.timestamp) = (.timestamp, time) }
    }
}
