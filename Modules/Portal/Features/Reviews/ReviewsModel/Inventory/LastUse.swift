// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import Usage

/// Whether an access is in use, with the evidence.
package struct LastUse: Hashable, Sendable {
    /// A use counts as current for this long.
    package static let currentDays = 30

    /// In the order in which an owner sees the items.
    package enum Verdict: String, Codable, CaseIterable, Sendable {
        /// Any use would have been noticed, and there was none, or none for `currentDays`.
        case unused
        case unknown
        /// A consumer is connected, and gets no records.
        case waiting
        case used
    }

    package var verdict: Verdict
    package var time: Timestamp?
    /// A sentence; empty if the verdict and the time say it all.
    package var note = ""

    static func unknown(_ note: String, lastAt time: Timestamp? = nil) -> LastUse {
        LastUse(verdict: .unknown, time: time, note: note)
    }

    /// For a use that the portal notes itself, which leaves no holes.
    static func noted(_ time: Timestamp?, never: String, now: Timestamp) -> LastUse {
        guard let time else { return LastUse(verdict: .unused, note: never) }
        return LastUse(verdict: isCurrent(time, at: now) ? .used : .unused, time: time)
    }

    static func isCurrent(_ time: Timestamp, at now: Timestamp) -> Bool { now < time.adding(days: currentDays) }
}

extension Timestamp {
    var dayText: String { Day(self).description }
}
