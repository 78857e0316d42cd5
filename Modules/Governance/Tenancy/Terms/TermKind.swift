// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// One thing that a product promises its readers. An empty value promises nothing.
///
/// - SeeAlso: docs/guides/data-products.md
public enum TermKind: String, Codable, CaseIterable, Sendable {
    case team, owner, noticeDays
    /// In milliseconds since 1970, or `TermKind.retired`.
    case end
    /// Whether the product has a topic.
    case included
    /// In milliseconds and in bytes; -1 for no limit.
    case retention, retentionBytes
    case compaction
    /// In milliseconds; empty unless the topic is compacted.
    case tombstoneRetention, compactionLag
    case tiering
    /// `3 (id 17)`: the version, and the id that tells it from a later version of that number.
    case schema, keySchema
    case compatibility, keyCompatibility, validation, keyValidation
    /// Where the brokers look for a record's schema: the subject name strategies, and the context with its dot.
    case subjects, keySubjects, schemaContext
    case completeness, completenessGroup, freshness, freshnessGroup, lagMinutes, silenceMinutes
    /// The lag of the topic's Iceberg table, in seconds; empty if it has none.
    case table
    /// In days; -1 for no limit, and empty if the topic has no table.
    case tableRetention
    /// How one application may read. It is no part of the published terms.
    case access
    /// Whether a copy in another region exists. It is no part of them either.
    case copy

    static let retired = "0"
    /// The value of a group's term if the objective counts all groups.
    static let everyGroup = "*"
    /// Stands for a setting that the portal cannot read. Nobody knows what it does, so it counts as a loss.
    static let unreadable = "?"
    /// The strategy under which records have the promised schema.
    static let topicSubjects = "TopicName"

    /// Whether the cluster holds its value, so that it can change without the portal.
    public var isInCluster: Bool {
        SettingGroup(self) != nil || isSchema || self == .compatibility || self == .keyCompatibility
    }

    var isOfCompaction: Bool { self == .tombstoneRetention || self == .compactionLag }
    var isSchema: Bool { self == .schema || self == .keySchema }

    public var title: String {
        switch self {
        case .team, .owner, .end, .retention, .compaction, .schema, .compatibility, .validation, .table, .access, .copy:
            rawValue
        case .noticeDays: "notice period"
        case .included: "part of the product"
        case .retentionBytes: "size limit"
        case .tombstoneRetention: "retention of tombstones"
        case .tableRetention: "table retention"
        case .compactionLag: "compaction lag"
        case .tiering: "tiered storage"
        case .subjects: "subject name strategy"
        case .keySubjects: "subject name strategy of keys"
        case .schemaContext: "schema context"
        case .keySchema: "key schema"
        case .keyCompatibility: "compatibility of keys"
        case .keyValidation: "validation of keys"
        case .completeness, .freshness: "\(rawValue) SLO"
        case .completenessGroup: "scope of the completeness SLO"
        case .freshnessGroup: "scope of the freshness SLO"
        case .lagMinutes: "longest lag"
        case .silenceMinutes: "longest silence"
        }
    }

    /// A value as people read it.
    public func words(_ value: String) -> String {
        guard !value.isEmpty else { return self == .compaction || self == .tiering ? "off" : "none" }
        guard value != Self.unreadable else { return "a value that cannot be read" }
        func counted(_ noun: String) -> String { "\(value) \(noun)\(value == "1" ? "" : "s")" }
        return switch self {
        case .noticeDays: counted("day")
        case .tableRetention: value == "-1" ? "forever" : counted("day")
        case .table: "a lag of \(counted("second"))"
        case .lagMinutes, .silenceMinutes: counted("minute")
        case .end: value == Self.retired ? "retired" : Timestamp(Int64(value) ?? 0).dayText
        case .compactionLag where value == "0": "none"
        case .retention, .tombstoneRetention, .compactionLag: RetentionText.text(milliseconds: Int64(value) ?? -1)
        case .schemaContext: value == "." ? "default" : value
        case .retentionBytes: value == "-1" ? "none" : "\(counted("byte")) for each partition"
        case .compaction, .tiering: "on"
        case .schema, .keySchema: "version \(value.prefix { $0 != " " })"
        case .completeness, .freshness: "\(value) %"
        case .completenessGroup, .freshnessGroup: value == Self.everyGroup ? "every group" : "the group \(value)"
        default: value
        }
    }

    /// Whether `new` gives readers less than `old`. Two schemas need the registry for that: see `Promise.isBreaking`.
    func isLoss(from old: String, to new: String) -> Bool {
        func limit(_ value: String) -> Int64 { Int64(value).flatMap { $0 < 0 ? nil : $0 } ?? .max }
        /// Terms from releases up to 0.6.0 have `rules` for `payload` with the conditions, which brokers always check.
        func depth(_ value: String) -> Int { ["id": 1, "payload": 2, "rules": 2][value] ?? 0 }
        func share(_ value: String) -> Int64 { Percentage(value)?.partsPerMillion ?? -1 }
        /// The directions that a level checks, against the latest version and against all.
        func checks(_ level: String) -> Set<String> {
            let directions = ["BACKWARD", "FORWARD"].filter { level.hasPrefix($0) || level.hasPrefix("FULL") }
            return Set(directions + (level.hasSuffix("TRANSITIVE") ? directions.map { "all \($0)" } : []))
        }
        guard old != new else { return false }
        guard new != Self.unreadable else { return true }
        return switch self {
        case .team, .owner: false
        // A deprecation is its own announcement.
        case .end: new == Self.retired
        case .noticeDays, .retention, .retentionBytes: limit(new) < limit(old)
        case .lagMinutes, .silenceMinutes, .table: limit(new) > limit(old)
        case .included, .tiering, .schema, .keySchema: new.isEmpty
        case .compaction: old.isEmpty
        case .tombstoneRetention, .compactionLag, .tableRetention: !old.isEmpty && limit(new) < limit(old)
        case .subjects, .keySubjects: new != Self.topicSubjects
        case .schemaContext: true
        case .compatibility, .keyCompatibility: !checks(old).isSubset(of: checks(new))
        case .validation, .keyValidation: depth(new) < depth(old)
        case .completeness, .freshness: share(new) < share(old)
        case .completenessGroup, .freshnessGroup: !old.isEmpty && !new.isEmpty && new != Self.everyGroup
        case .access, .copy: true
        }
    }
}

/// The value of one term.
public struct Promise: Codable, Hashable, Sendable {
    /// Empty for a term of the whole product. For `TermKind.access` it is the application, and for
    /// `TermKind.copy` the id of the mirror's row.
    public var topic: String
    public var term: TermKind
    public var value: String
    /// True for a schema whose records the promised one cannot read, and for a topic that goes by being deleted.
    public var isBreaking: Bool?
    /// True for a schema that lacks a condition of the promised one.
    public var dropsRules: Bool?

    public init(
        _ term: TermKind, of topic: String = "", _ value: String, isBreaking: Bool = false, dropsRules: Bool = false
    ) {
        self.dropsRules = dropsRules ? true : nil
        (self.topic, self.term, self.value, self.isBreaking) = (topic, term, value, isBreaking ? true : nil)
    }

    public var key: String { "\(topic)/\(term.rawValue)" }

    /// Whether it fulfils what the portal has set out to do. A schema gets its version only when it is registered.
    func fulfils(_ expected: Promise) -> Bool {
        guard key == expected.key, isBreaking == nil || expected.isBreaking != nil,
            dropsRules == nil || expected.dropsRules != nil
        else { return false }
        return term.isSchema ? value.isEmpty == expected.value.isEmpty : value == expected.value
    }

    static func isInOrder(_ left: Promise, _ right: Promise) -> Bool {
        func place(_ promise: Promise) -> Int { TermKind.allCases.firstIndex(of: promise.term) ?? 0 }
        return (left.topic, place(left)) < (right.topic, place(right))
    }
}

/// A promised value, and another one in its place.
public struct TermDifference: Codable, Hashable, Sendable {
    public var from: String
    public var to: Promise

    public var isLoss: Bool { to.isBreaking != nil || to.dropsRules != nil || to.term.isLoss(from: from, to: to.value) }

    /// It names no field, so every account may read it.
    public var sentence: String {
        let (term, topic) = (to.term, to.topic)
        let (old, new) = (term.words(from), term.words(to.value))
        switch term {
        case .included where to.isBreaking != nil: return "\(topic) is deleted, with its records."
        case .included: return "\(topic) \(to.value.isEmpty ? "leaves" : "joins") the product."
        case .end where to.value == TermKind.retired: return "The product is retired, and all access to it ends."
        case .end: return to.value.isEmpty ? "The product has no end." : "The product ends on \(new)."
        case .table where to.value.isEmpty: return "The table of \(topic) is deleted."
        case .table where from.isEmpty: return "\(topic) gets a table, with \(new)."
        case .access: return "The access of \(topic.readerName) \(to.value.isEmpty ? "ends" : "is masked")."
        case .copy:
            let (environment, mirror) = (topic.prefix { $0 != "/" }, topic.drop { $0 != "/" }.dropFirst())
            return "The copy \(mirror) in \(environment) is deleted, and all access to it ends."
        default:
            return schemaFlaw.map { "\(topic) gets \($0)." } ?? "The \(matter) goes from \(old) to \(new)."
        }
    }

    /// The same for a value that is in force although another is promised.
    public var breachSentence: String {
        schemaFlaw.map { "\(to.topic) has \($0)." }
            ?? "The \(matter) is \(to.term.words(to.value)), but the promise is \(to.term.words(from))."
    }

    fileprivate var matter: String { to.topic.isEmpty ? to.term.title : "\(to.term.title) of \(to.topic)" }

    private var schemaFlaw: String? {
        let (title, old) = (to.term.title, to.term.words(from))
        guard to.isBreaking != nil else {
            return to.dropsRules.map { _ in "a \(title) that lacks a data rule of \(old)" }
        }
        let rules = to.dropsRules == nil ? "" : ", and that lacks one of its data rules"
        return "a \(title) whose records a reader of \(old) cannot read\(rules)"
    }
}

extension [TermDifference] {
    public var text: String { map(\.sentence).joined(separator: " ") }
}

extension TermsEntry {
    /// One for each of its differences.
    public var sentences: [String] {
        switch event {
        case .breached: differences.map(\.breachSentence)
        case .mended: differences.map { "The \($0.matter) is as promised again." }
        default: differences.map(\.sentence)
        }
    }
}

extension Timestamp {
    static let dayMilliseconds: Int64 = 86_400_000

    /// `2027-12-31`
    var dayText: String { String("\(CivilTime(secondsSince1970: rawValue / 1_000))".prefix(10)) }
    /// `2027-12-31 18:00 UTC`
    var minuteText: String {
        "\(dayText) \("\(CivilTime(secondsSince1970: rawValue / 1_000))".dropFirst(11).prefix(5)) UTC"
    }

    func advanced(byDays count: Int) -> Timestamp { advanced(byMilliseconds: Int64(count) * Self.dayMilliseconds) }
}
