// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import PortalAPI
internal import Tenancy

// The report is one JSON document with a line for each item. Its text is stored in parts, so that no later release
// changes a byte of it, and so that a page reads only the parts of one owner.
extension ReportPart {
    /// With the longest texts, this many items still fit into one record of the portal's topic.
    package static let entryCount = 50

    package static func headID(_ review: String) -> String { "\(review)/head" }

    /// Those of an owner's parts, in order.
    package static func ids(of team: ReviewTeam) -> [String] {
        stride(from: 0, to: team.counts.total, by: entryCount).map { "\(team.id)/\($0)" }
    }

    /// The whole report, from the texts of the head and of the owners' parts.
    package static func document(head: String, parts: [String]) -> String {
        "{\"version\":\(AccessReview.currentVersion),\"review\":\(head),\"items\":[\n\(parts.joined(separator: ",\n"))\n]}\n"
    }

    package func entries() throws -> [ReviewEntry] {
        try JSONDecoder().decode([ReviewEntry].self, from: Data("[\(text)]".utf8))
    }

    package func head() throws -> ReviewView { try JSONDecoder().decode(ReviewView.self, from: Data(text.utf8)) }

    fileprivate init(_ id: String, _ values: some Sequence<some Encodable>) throws {
        self.init(
            id: id, text: try values.map { String(decoding: try $0.json(), as: UTF8.self) }.joined(separator: ",\n"))
    }
}

extension AccessReviews {
    /// The parts for an owner's items in a sealed review.
    package func parts(for team: ReviewTeam) throws -> [ReportPart] {
        let entries = try items(of: team).map(\.entry)
        // Another portal has finished the report, and is deleting the items.
        guard entries.count == team.counts.total else { return [] }
        return try ReportPart.ids(of: team).enumerated().map { index, id in
            try ReportPart(id, entries.dropFirst(index * ReportPart.entryCount).prefix(ReportPart.entryCount))
        }
    }

    package func head(for review: AccessReview, _ counts: ReviewCounts) throws -> ReportPart {
        var view = ReviewView(review, counts: counts)
        view.state = .closed
        return try ReportPart(ReportPart.headID(review.id), [view])
    }

    package func part(_ id: String) throws -> ReportPart {
        guard let part = try find(ReportPart.self, id) else {
            throw TenancyRefusal.conflict(.wrongState, "the stored report lacks its part '\(id)'")
        }
        return part
    }

    /// An owner's items, from the report once the review is closed. The caller checks who may see them.
    package func entries(of team: ReviewTeam) throws -> [ReviewEntry] {
        guard try review(team.review).state == .closed else { return try items(of: team).map(\.entry) }
        return try ReportPart.ids(of: team).flatMap { try part($0).entries() }
    }
}

extension AccessReviews<Draft> {
    /// The first text of a part stays.
    package mutating func add(_ part: ReportPart) throws {
        if try find(ReportPart.self, part.id) == nil { put(part) }
    }

    /// Closes a sealed review, whose parts are all stored.
    package mutating func finish(_ id: String, jsonHash: String, csvHash: String, counts: ReviewCounts) throws
        -> AccessReview
    {
        var review = try review(id)
        guard review.state == .closing, review.isSealed else { return review }
        review.state = .closed
        review.report = AccessReview.Report(jsonHash: jsonHash, csvHash: csvHash, counts: counts)
        put(review)
        try tellAuditors(of: review, counts)
        return review
    }

    /// Deletes some items of a closed review, whose hashes the caller has sent to the audit log.
    ///
    /// - Returns: Whether none are left.
    package mutating func cleanUp(_ id: String, atMost count: Int) throws -> Bool {
        var review = try review(id)
        precondition(review.state == .closed, "review \(id) is \(review.state), and its items are needed")
        let items = try all(ReviewItem.self, matching: ["review": id], atMost: count)
        for item in items { delete(item) }
        review.report?.isAudited = true
        if items.count < count { review.nextAttemptAt = nil }
        put(review)
        return items.count < count
    }
}
