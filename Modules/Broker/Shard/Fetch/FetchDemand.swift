// SPDX-License-Identifier: Apache-2.0

internal import Synchronization

/// Whether a fetch waits for a `FetchWatch`.
///
/// The watch's shard and the session's shard share this one word, because a message would wake a thread for each
/// fetch. Between two fetches the demand is paused. Either the next fetch resumes it, or a partition moves first and
/// the demand lapses, so that the watch reads nothing that no client may ask for. Only an order ends a lapse.
package final class FetchDemand: Sendable {
    private static let waiting = -1
    private static let lapsed = -2

    /// While paused, the number of the last report. A session that has missed that report cannot resume.
    private let state = Atomic(lapsed)

    package init() {}

    // MARK: For the session

    package func pause(after report: Int) { _ = change(from: Self.waiting, to: report) }

    /// - Returns: False if the watch needs an order.
    package func resume(after report: Int) -> Bool { change(from: report, to: Self.waiting) }

    private func change(from old: Int, to new: Int) -> Bool {
        state.compareExchange(expected: old, desired: new, ordering: .sequentiallyConsistent).exchanged
    }

    // MARK: For the watch

    /// Lets the demand lapse, and returns whether a fetch was waiting.
    func take() -> Bool { state.exchange(Self.lapsed, ordering: .sequentiallyConsistent) == Self.waiting }

    /// Call this before the report is sent.
    func follow(_ report: FetchReport) {
        let next = !report.isFinal ? Self.waiting : report.isCaughtUp ? report.number : Self.lapsed
        state.store(next, ordering: .sequentiallyConsistent)
    }
}
