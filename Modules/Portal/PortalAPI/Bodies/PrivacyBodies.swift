// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Tenancy
package import Text

extension PrivacyRequest.Action: Choice {}
extension PrivacyRequest.State: Choice {}
extension PrivacyPlace.Phase: Choice {}
extension PrivacyPlace.Reason: Choice {}

package struct PrivacyWish: APIBody {
    package var kind: PrivacyRequest.Action
    /// As the topics' `myelin.erasure.subject` has them. Results name a subject by its position here, from 1.
    package var subjects: [String]
    /// Such as the number of a ticket. It must name nobody.
    package var reference: String?
    /// Absent: in one month.
    package var due: Moment?

    package init(kind: PrivacyRequest.Action, subjects: [String], reference: String? = nil, due: Moment? = nil) {
        (self.kind, self.subjects, self.reference, self.due) = (kind, subjects, reference, due)
    }

    package static let example = PrivacyWish(
        kind: .find, subjects: ["customer-4711"], reference: "PRIVACY-128", due: .example)
    package static let rules: [String: JSONValue] = [
        "subjects": ["minItems": 1, "maxItems": 10_000], "reference": .text(200),
    ]
}

package struct PrivacyItem: APIBody {
    /// The part that only the answer about one request has.
    package struct Progress: Codable, Sendable {
        package var placeCount, finishedPlaceCount: Int
        /// The topics that a request of release 0.6.0 has left out.
        package var skippedTopicCount: Int
        /// What holds it back, as sentences.
        package var awaited: [String]

        package init(placeCount: Int, finishedPlaceCount: Int, skippedTopicCount: Int, awaited: [String]) {
            (self.placeCount, self.finishedPlaceCount) = (placeCount, finishedPlaceCount)
            (self.skippedTopicCount, self.awaited) = (skippedTopicCount, awaited)
        }
    }

    package var id: String
    package var kind: PrivacyRequest.Action
    package var state: PrivacyRequest.State
    package var subjectCount: Int
    package var reference: String
    package var isEverywhere, isOverdue: Bool
    /// True only for an erasure whose verdict has passed.
    package var isCertified: Bool
    package var requestedBy: String
    package var requestedAt, due: Moment
    package var finishedAt: Moment?
    package var result: VerdictResult?
    /// The subjects that had records.
    package var foundCount: Int?
    /// The SHA-256 of the report, as the audit log has it.
    package var reportHash: String?
    /// Present while the export can be downloaded.
    package var exportEndsAt: Moment?
    package var progress: Progress?
    package var verdict: VerdictView?
    /// The positions of the subjects that had no record.
    package var notFound: [Int]?
    /// For an erasure that has finished: how many records were erased and where, in words.
    package var summary: String?

    package init(_ request: PrivacyRequest, at now: Moment) {
        (id, kind, state, subjectCount) = (request.id, request.action, request.state, request.subjectCount)
        (reference, isEverywhere, isCertified) = (request.reference, request.isEverywhere, request.isCertified)
        (requestedBy, requestedAt, due) = (request.createdBy, Moment(request.createdAt), Moment(request.dueAt))
        isOverdue = request.isOpen && request.dueAt <= now.timestamp
        finishedAt = request.outcome.map { Moment($0.finishedAt) }
        result = request.outcome.map { VerdictResult(rawValue: $0.result) ?? .unknown }
        (foundCount, reportHash) = (request.outcome?.foundCount, request.outcome?.reportHash)
        exportEndsAt = request.exportEndsAt.flatMap { $0 > now.timestamp ? Moment($0) : nil }
    }

    package static var example: PrivacyItem {
        var item = PrivacyItem(.example, at: .example)
        (item.finishedAt, item.result, item.foundCount, item.exportEndsAt) = (.example, .unknown, 1, .example)
        (item.reportHash, item.verdict, item.notFound) = (String(repeating: "5e", count: 32), .example, [2])
        item.summary = "Erased 12 records from payments.orders. Each replica of a record is counted."
        item.progress = Progress(
            placeCount: 12, finishedPlaceCount: 11, skippedTopicCount: 0, awaited: ["Broker 3 is unavailable."])
        return item
    }

    package static let schemaName = "PrivacyRequest"
}

/// What a request has come to in one topic. The lists have positions of subjects, from 1.
package struct PrivacyPlaceItem: APIBody {
    package var environment, topic: String
    /// For an Iceberg table, its topic. `topic` then has the table's name and uuid.
    package var tableOf: String?
    package var reason: PrivacyPlace.Reason
    /// Where its records name a person; absent if that is not known.
    package var field: String?
    /// How its records were read, in words.
    package var method: String
    package var phase: PrivacyPlace.Phase
    /// In an erasure, these still have records there.
    package var found: [Int]
    package var erased, possible: [Int]
    package var foundRecords, possibleRecords, undecodedRecords: Int64
    /// Each replica of a record is counted. Absent if no order has reported a number.
    package var erasedRecords: Int64?
    /// The erasure that was ordered for it.
    package var order: String?
    /// All of that in words, with what was not looked at.
    package var summary: String
    /// True if some of its records were not looked at, and otherwise absent.
    package var isIncomplete: Bool?

    package init(_ place: PrivacyPlace, method: String, summary: String, isIncomplete: Bool) {
        self.isIncomplete = isIncomplete ? true : nil
        (environment, topic, reason, field) = (place.environment, place.topic, place.reason, place.field)
        tableOf = place.tableOf
        erasedRecords = place.erasedCount
        (phase, order, self.method, self.summary) = (place.phase, place.order, method, summary)
        (found, erased, possible) = (place.found.positions, place.erased.positions, place.possible.positions)
        (foundRecords, possibleRecords, undecodedRecords) = (place.foundCount, place.possibleCount, place.unreadCount)
    }

    package static var example: PrivacyPlaceItem {
        var place = PrivacyPlace("payments.orders", id: nil, in: "production", .named, of: .example)
        (place.field, place.order, place.tableOf) = ("key", "privacy-3f9c2a7be0d14c55", "payments.orders")
        (place.found, place.erased, place.possible) = (SubjectSet([0]), SubjectSet([0]), SubjectSet([1]))
        place.erasedCount = 12
        return PrivacyPlaceItem(place, method: "read by key", summary: "erased: 1", isIncomplete: true)
    }

    package static let schemaName = "PrivacyPlace"
}

package struct PrivacyReportView: APIBody {
    /// The certificate of a certified erasure, and else a report.
    package var text: String
    /// The SHA-256 of `text`.
    package var hash: String
    package var isCertificate: Bool

    package init(text: String, hash: String, isCertificate: Bool) {
        (self.text, self.hash, self.isCertificate) = (text, hash, isCertificate)
    }

    package static let example = PrivacyReportView(
        text: "Certificate of erasure …", hash: String(repeating: "5e", count: 32), isCertificate: true)
    package static let schemaName = "PrivacyReport"
}

extension PrivacyRequest {
    fileprivate static var example: PrivacyRequest {
        PrivacyRequest(
            "3f9c2a7be0d1", .export, subjectCount: 2, in: ["production"], by: "ann@example.com",
            at: Moment.example.timestamp)
    }
}

extension SubjectSet {
    /// As the API names subjects.
    package var positions: [Int] { indexes.map { $0 + 1 } }
}
