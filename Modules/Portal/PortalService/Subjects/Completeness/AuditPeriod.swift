// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
package import Primitives
internal import Tenancy
internal import Usage

/// Reads the period of an audit as people type it.
package enum AuditPeriod {
    /// The period from the start of its first hour, cut to the hours whose windows are kept.
    ///
    /// - Parameters:
    ///   - from: Nil for 24 hours before the end.
    ///   - to: Nil for the present.
    package static func times(from: String?, to: String?, at now: Timestamp) throws -> ClosedRange<Timestamp> {
        let end = min(now, try time(to, "to", at: now)?.end ?? now)
        let start = try time(from, "from", at: now)?.start ?? end.advanced(byMilliseconds: -Day.milliseconds)
        guard start <= end else {
            throw TenancyRefusal.invalid(field: "from", "has to be in the past, and before 'to'", validValue: "24h")
        }
        let oldest = now.advanced(byMilliseconds: -WriteWindow.keptMilliseconds)
        guard end >= oldest else {
            throw TenancyRefusal.invalid(field: "to", "has to be within the last 7 days", validValue: "now")
        }
        let first = WriteWindow.hour(of: max(start, oldest))
        // A period that ends at 18:00 does not include the hour that begins then.
        return first...max(first, end.advanced(byMilliseconds: -1))
    }

    private static func time(_ text: String?, _ field: String, at now: Timestamp) throws -> TypedTime? {
        guard let text, !text.allSatisfy(\.isWhitespace) else { return nil }
        return try TypedTime(text, field: field, at: now)
    }
}
