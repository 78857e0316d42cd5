// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
package import Primitives
internal import Tenancy

/// The time from which a group, a derived topic or a subscription reads its input.
package enum ReplayTime {
    /// - Returns: nil if the text is not a time after 1970.
    /// - Throws: A refusal that names both readings of an ambiguous time.
    package static func read(_ text: String, field: String, at now: Timestamp) throws -> Timestamp? {
        // A shorter number than epoch milliseconds could be an offset.
        let word = text.filter { !$0.isWhitespace }
        guard Int64(word) == nil || word.count == 13 else { return nil }
        do throws(TypedTime.Refusal) {
            let time = try TypedTime(text, at: now).start
            return time.rawValue >= 0 ? time : nil
        } catch {
            guard error == .notATime else { throw TenancyRefusal.invalid(field: field, "\(error)", validValue: "") }
            return nil
        }
    }
}
