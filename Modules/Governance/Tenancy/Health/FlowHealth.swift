// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import Text

/// Whether a connector, a subscription, a derived topic or a table gets its work done, which a live process does not
/// prove.
///
/// - SeeAlso: docs/reference/connectors.md
public struct FlowHealth: Codable, Hashable, Sendable {
    public enum State: String, Codable, CaseIterable, Sendable {
        case healthy, behind, failing
        /// A person has halted it.
        case paused
        /// Nothing has measured its work.
        case unknown
    }

    /// What the team of one kind of flow can do about each fault, in sentences.
    package struct Remedies {
        var stall, delay, failures: String

        package init(stall: String, delay: String, failures: String) {
            self.stall = stall
            self.delay = delay
            self.failures = failures
        }
    }

    public var state: State
    /// Sentences without any value of a record.
    public var cause, remedy: String?

    public init(_ state: State, because cause: String? = nil, remedy: String? = nil) {
        self.state = state
        self.cause = cause
        self.remedy = remedy
    }

    /// The health of something that is meant to be working now.
    package init(_ progress: FlowProgress, _ outcomes: RecentOutcomes?, _ remedies: Remedies) {
        switch (progress, outcomes?.isFailing == true) {
        case (.stalled(let since), _):
            self.init(
                .failing, because: "It has made no progress since \(TimeText.format(since)).", remedy: remedies.stall)
        case (_, true):
            self.init(.failing, because: "Many of its recent records have failed.", remedy: remedies.failures)
        case (.behind, _): self.init(.behind, because: "It does not keep up with its input.", remedy: remedies.delay)
        case (.unmeasured, _): self.init(.unknown, because: "Its progress has not been measured.")
        case (.steady, _): self.init(.healthy)
        }
    }

    /// The cause and the remedy.
    public var text: String { [cause, remedy].compactMap(\.self).joined(separator: " ") }
    /// The cause, if somebody has to act.
    public var failure: String? { state == .failing ? cause : nil }
}

extension Notices {
    /// The number of open notices for each type that tells of a flow's failure.
    public func failingFlowCounts(at now: Timestamp) throws -> [String: Int] {
        var counts: [String: Int] = [:]
        let core: [NoticeType] = [.derivedFailing, .derivedStopped, .tableFailing, .tableTroubled]
        for type in try core + rows.features.flatMap(\.flowFailureNotices) {
            counts[type.rawValue] = try conditionKeys(of: type, at: now).count
        }
        return counts
    }
}

extension Notices<Draft> {
    /// Raises a notice while a flow is failing, and ends it otherwise.
    ///
    /// - Parameters:
    ///   - health: Nil if another notice tells of the flow's state.
    ///   - notice: Its text names the flow.
    package mutating func tell(of health: FlowHealth?, by notice: Notice) throws {
        guard let health, health.state == .failing else { return try end(notice.key) }
        var notice = notice
        notice.text += " is failing. \(health.text)"
        try raise(notice)
    }
}
