// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import Settings
internal import Text

/// A request to find, export or erase people in all topics. The row never says which people.
///
/// - SeeAlso: docs/reference/erasure.md
public struct PrivacyRequest: Row, Hashable {
    public static let kind = "privacy-request"

    public enum Action: String, Codable, CaseIterable, Sendable {
        case find, export, erase
    }

    public enum State: String, Codable, CaseIterable, Sendable {
        case running
        /// Its verdict has not passed. It stays due until somebody repeats or closes it.
        case incomplete
        /// Its verdict has passed.
        case done
        /// It was given up without a verdict that passed.
        case closed
    }

    /// What the latest attempt has come to.
    public struct Outcome: Codable, Hashable, Sendable {
        /// `passed`, `failed` or `unknown`.
        public var result: String
        /// The subjects that had records.
        public var foundCount: Int
        /// The SHA-256 of the report, whose text is in so many `PrivacyReportPart`s.
        public var reportHash: String
        public var reportPartCount: Int
        public var finishedAt: Timestamp

        public var isPassed: Bool { result == "passed" }

        public init(result: String, foundCount: Int, reportHash: String, reportPartCount: Int, at time: Timestamp) {
            (self.result, self.foundCount, finishedAt) = (result, foundCount, time)
            (self.reportHash, self.reportPartCount) = (reportHash, reportPartCount)
        }
    }

    /// How long the records of an export can be downloaded.
    public static let exportDayCount: Int64 = 7

    public var id: String
    public var action: Action
    public var subjectCount: Int
    public var reference = ""
    /// False only in an attempt of release 0.6.0, which has left out the topics that nothing marks as personal.
    public internal(set) var isEverywhere = true
    public var createdBy: String
    public var createdAt, dueAt: Timestamp
    /// Those of the portal when the attempt began.
    public var environments: [String]
    public internal(set) var state = State.running
    /// Rises each time that the request is repeated.
    public internal(set) var attempt = 1
    /// For each environment whose places are listed, how many topics release 0.6.0 has left out there.
    public internal(set) var skippedCounts: [String: Int] = [:]
    /// The last time that a person or the planning of an environment has changed the request.
    public internal(set) var changedAt: Timestamp
    /// Set as soon as the request is given up; empty if the portal has done that.
    public internal(set) var closedBy: String?
    /// Nil while it runs.
    public internal(set) var outcome: Outcome?
    /// When the subjects' hashes and the positions of their records are deleted; nil while there is no end, and after.
    public internal(set) var forgetsAt: Timestamp?

    public init(
        _ id: String, _ action: Action, subjectCount: Int, in environments: [String], by person: String,
        at time: Timestamp, dueAt: Timestamp? = nil
    ) {
        (self.id, self.action, self.subjectCount, self.environments) = (id, action, subjectCount, environments)
        (createdBy, createdAt, changedAt, self.dueAt) = (person, time, time, dueAt ?? Self.month(after: time))
    }

    public var isOpen: Bool { state == .running || state == .incomplete }
    public var isPlanned: Bool { environments.allSatisfy { skippedCounts[$0] != nil } }
    public var isCertified: Bool { action == .erase && state == .done }
    public var people: String { subjectCount == 1 ? "1 person" : "\(subjectCount) people" }

    /// Nil unless the request is an export that has finished.
    public var exportEndsAt: Timestamp? {
        action == .export ? outcome?.finishedAt.advanced(byMilliseconds: Self.exportDayCount * 86_400_000) : nil
    }

    /// The same day of the next month, or that month's last (GDPR, article 12(3)).
    static func month(after time: Timestamp) -> Timestamp {
        let today = CivilTime(secondsSince1970: time.rawValue / 1_000).date
        let (next, afterNext) = (
            CivilDate(monthNumber: today.monthNumber + 1), CivilDate(monthNumber: today.monthNumber + 2)
        )
        let day = min(next.dayNumber + today.day, afterNext.dayNumber) - 1
        return time.advanced(byMilliseconds: Int64(day - today.dayNumber) * 86_400_000)
    }
}

/// The people of a `PrivacyRequest`, as keyed hashes in the order of its list.
public struct PrivacySubjects: Row, Hashable {
    public static let kind = "privacy-subjects"

    /// That of the request.
    public var id: String
    /// The key and then the hashes, in Base64.
    private var numbers: String
    /// The hashes of the subjects' digests, in Base64; nil from an earlier release.
    private var digests: String?
    /// The hashes of the subjects in lower case, in Base64; nil if they are the same, and from an earlier release.
    private var lowercase: String?

    public init(_ subjects: [String], of request: String, under key: UInt128) {
        let hashes = subjects.map { SubjectHash.hash(of: SharedBytes($0), under: key) }
        (id, numbers) = (request, Base64.encode(SubjectHash.bytes(of: [key] + hashes).array))
        let digestHashes = subjects.map { SubjectHash.hash(ofDigestOf: SharedBytes($0), under: key) }
        digests = Base64.encode(SubjectHash.bytes(of: digestHashes).array)
        let lowercaseHashes = subjects.map { SubjectHash.hash(ignoringCaseOf: SharedBytes($0), under: key) }
        lowercase = lowercaseHashes == hashes ? nil : Base64.encode(SubjectHash.bytes(of: lowercaseHashes).array)
    }

    /// Those by which tables find the people; empty from an earlier release.
    public var digestHashes: [UInt128] { Self.hashes(in: digests) }
    public var lowercaseHashes: [UInt128] { Self.hashes(in: lowercase) }

    private static func hashes(in base64: String?) -> [UInt128] {
        base64.flatMap(Base64.decode).flatMap { SubjectHash.numbers(in: SharedBytes($0)) } ?? []
    }

    public func index() throws -> SubjectIndex {
        let (key, hashes) = try decoded()
        return SubjectIndex(key: key, hashes: hashes, digestHashes: digestHashes, lowercaseHashes: lowercaseHashes)
    }

    /// Whether it was made from this list.
    public func stands(for subjects: [String]) throws -> Bool {
        try numbers == PrivacySubjects(subjects, of: id, under: decoded().key).numbers
    }

    public func decoded() throws -> (key: UInt128, hashes: [UInt128]) {
        guard let all = Base64.decode(numbers).flatMap({ SubjectHash.numbers(in: SharedBytes($0)) }), all.count > 1
        else { throw TenancyRefusal.conflict(.wrongState, "the subjects of privacy request '\(id)' are damaged") }
        return (all[0], Array(all.dropFirst()))
    }
}

/// Where one slice of a scan has found records for an export.
public struct PrivacyFinds: Row, Hashable {
    public static let kind = "privacy-finds"

    public var request: String
    public var attempt: Int
    /// The id of the `PrivacyPlace`.
    public var place: String
    public var partition: Int32
    /// Ascending, and not empty.
    public var offsets: [Int64]

    /// Sorts the rows of an attempt by place, partition and offset.
    public var id: String {
        func padded(_ number: Int64) -> String { String(repeating: "0", count: 19 - "\(number)".count) + "\(number)" }
        return "\(place)/\(attempt)/\(padded(Int64(partition)))/\(padded(offsets.first ?? 0))"
    }

    public init(_ offsets: [Int64], in place: PrivacyPlace, partition: Int32) {
        (request, attempt, self.place) = (place.request, place.attempt, place.id)
        (self.partition, self.offsets) = (partition, offsets)
    }
}

/// The verdict of a request's latest attempt.
public struct PrivacyVerdict: Row, Hashable {
    public static let kind = "privacy-verdict"

    /// That of the request.
    public var id: String
    /// As the API gives it, in JSON.
    public var verdict: String
    public var found: SubjectSet

    public init(_ verdict: String, found: SubjectSet, of request: String) {
        (id, self.verdict, self.found) = (request, verdict, found)
    }
}

/// A piece of the text of a request's report, which may be larger than a row.
public struct PrivacyReportPart: Row, Hashable {
    public static let kind = "privacy-report"

    public var id: String
    public var text: String

    public static func id(_ request: PrivacyRequest, _ number: Int) -> String {
        "\(request.id)/\(request.attempt)/\(number)"
    }

    public init(_ text: String, _ number: Int, of request: PrivacyRequest) {
        (id, self.text) = (Self.id(request, number), text)
    }
}
