// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

extension NoticeType {
    public static let privacyDue = Self(rawValue: "privacy.due")
    public static let privacyOverdue = Self(rawValue: "privacy.overdue")
    public static let privacyFinished = Self(rawValue: "privacy.finished")
}

extension PrivacyRequest {
    var deadlineKey: String { "privacy-deadline/\(id)" }

    fileprivate func notice(_ type: NoticeType, key: String, _ predicate: String, occurrence: String? = nil) -> Notice {
        let name = reference.isEmpty ? id : reference
        return Notice(
            type, key: key, to: .privacy, about: name,
            text: "The request to \(action) \(people) (\(name)) \(predicate)", path: "/privacy-requests/\(id)",
            occurrence: occurrence)
    }
}

extension Privacy<Draft> {
    /// The days before its deadline on which the officers are reminded of an open request, ascending.
    private static var reminderDays: [Int64] { [1, 7] }
    /// An open request keeps its hashes, so it is not left open for longer than this after its deadline.
    private static var overdueDayCountMax: Int64 { 90 }

    /// Reminds of the deadline of an open request, and closes one that everybody has forgotten.
    public mutating func watchDeadline(of id: String) throws {
        guard let request = try find(PrivacyRequest.self, id), request.isOpen, request.closedBy == nil else { return }
        let left = request.dueAt.rawValue - now.rawValue
        let day = CivilTime(secondsSince1970: request.dueAt.rawValue / 1_000).date
        if left <= -Self.overdueDayCountMax * 86_400_000 {
            try close(request, by: "")
        } else if left <= 0 {
            let predicate = "was due on \(day), and is still open."
            try draft.notices.raise(
                request.notice(.privacyOverdue, key: request.deadlineKey, predicate, occurrence: "privacy-\(id)-0"))
        } else if let days = Self.reminderDays.first(where: { left <= $0 * 86_400_000 }) {
            let predicate = "is due on \(day), and is still open."
            try draft.notices.raise(
                request.notice(.privacyDue, key: request.deadlineKey, predicate, occurrence: "privacy-\(id)-\(days)"))
        }
    }

    mutating func tellOutcome(of request: PrivacyRequest) throws {
        let standing =
            switch request.state {
            case .done: request.isCertified ? "is certified" : "is done"
            case .closed: "was closed before it was complete"
            case .incomplete, .running: "is incomplete: its page says what is left to do"
            }
        let found = "Records were found for \(request.outcome?.foundCount ?? 0) of \(request.subjectCount)."
        try draft.notices.announce(
            request.notice(.privacyFinished, key: "privacy/\(request.id)", "\(standing). \(found)"))
    }
}
