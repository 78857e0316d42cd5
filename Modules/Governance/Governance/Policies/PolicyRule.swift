// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The property of a topic that a rule constrains.
public enum PolicySubject: Hashable, Sendable {
    case name, partitions, replicationFactor
    case setting(String)

    /// The tenant that owns a topic. In a name pattern, `{tenant}` stands for it.
    public static let owner = PolicySubject.setting("myelin.owner")
    static let cleanupPolicy = PolicySubject.setting("cleanup.policy")
    static let residency = PolicySubject.setting(Residency.settingName)
    static let isTiered = PolicySubject.setting("remote.storage.enable")
    static let isCopyDisabled = PolicySubject.setting("remote.log.copy.disable")

    public init(_ text: String) {
        self = [.name, .partitions, .replicationFactor].first { $0.text == text } ?? .setting(text)
    }

    public var text: String {
        switch self {
        case .name: "name"
        case .partitions: "partitions"
        case .replicationFactor: "replication.factor"
        case .setting(let name): name
        }
    }

    var isSetting: Bool { if case .setting = self { true } else { false } }

    /// Whether the subject says how much a topic keeps, on disks and in the object store together.
    var isRetention: Bool { self == .setting("retention.ms") || self == .setting("retention.bytes") }

    /// For a subject that says how much a topic keeps on disks, the one that says how much it keeps in all.
    var totalRetention: PolicySubject? {
        let total = PolicySubject.setting(String(text.trimmingPrefix("local.")))
        return total != self && total.isRetention ? total : nil
    }

    /// The settings that decide whether the rule for a subject holds.
    var inputs: [PolicySubject] { totalRetention.map { [self, $0, .isTiered, .isCopyDisabled] } ?? [self] }
}

/// One requirement for topics, such as `partitions=1..12`, `retention.ms=..7d`, `compression.type=zstd|lz4`,
/// `myelin.owner=required` or `name={tenant}.{word}`.
public struct PolicyRule: Hashable, Sendable {
    public enum Constraint: Hashable, Sendable {
        /// The setting must be set on the topic itself.
        case required
        /// Both bounds are inclusive; nil means unbounded.
        case range(min: Int64?, max: Int64?)
        /// The value, or each element of a list value, must be one of these.
        case oneOf([String])
        case pattern(NamePattern)
    }

    public let subject: PolicySubject
    public let constraint: Constraint

    /// What a limit on retention implies, since the brokers apply no retention without a cleanup policy.
    static let someCleanup = PolicyRule(subject: .cleanupPolicy, constraint: .oneOf(["delete", "compact"]))

    init(subject: PolicySubject, constraint: Constraint) {
        self.subject = subject
        self.constraint = constraint
    }

    /// - Parameter text: The constraint in the form of `constraintText`. Numbers may use any supported unit.
    public init(_ subject: PolicySubject, _ text: String) throws(PolicyRuleProblem) {
        self.subject = subject
        if subject == .name {
            guard let pattern = NamePattern(text) else { throw .notAPattern(text) }
            constraint = .pattern(pattern)
        } else if text == "required", subject.isSetting {
            constraint = .required
        } else if let dots = text.firstRange(of: "..") {
            let ends = [text[..<dots.lowerBound], text[dots.upperBound...]].map { String($0) }
            let numbers = try ends.map(subject.bound)
            guard zip(ends, numbers).allSatisfy({ $0.isEmpty || $1 != nil }), numbers != [nil, nil],
                numbers[0] ?? .min <= numbers[1] ?? .max
            else { throw .notARange(subject.text, text) }
            constraint =
                numbers[0] == numbers[1]
                ? .oneOf(numbers.prefix(1).compactMap { $0.map { String($0) } })
                : .range(min: numbers[0], max: numbers[1])
        } else {
            let values = text.split(separator: "|", omittingEmptySubsequences: false).map { String($0) }
            guard !values.contains("") else { throw .emptyValue(subject.text) }
            let numbers = try values.map(subject.bound)
            guard subject.isSetting || !numbers.contains(nil) else { throw .notARange(subject.text, text) }
            constraint = .oneOf(zip(values, numbers).map { value, number in number.map { String($0) } ?? value })
        }
    }

    /// The values that the constraint mentions, with numbers in the setting's base unit.
    public var values: [String] {
        switch constraint {
        case .required, .pattern: []
        case .range(let min, let max): [min, max].compactMap { $0.map { String($0) } }
        case .oneOf(let values): values
        }
    }

    public var isRange: Bool { if case .range = constraint { true } else { false } }

    /// Whether the rule forbids keeping records without a limit.
    var limitsRetention: Bool {
        guard subject.isRetention || subject.totalRetention != nil else { return false }
        switch constraint {
        case .required, .pattern: return false
        case .range(_, let max): return max != nil
        case .oneOf(let values): return !values.contains { subject.quantity(of: $0) == .max }
        }
    }

    /// The constraint as a user would write it.
    public var constraintText: String {
        switch constraint {
        case .required: "required"
        case .range(let min, let max):
            "\(min.map(subject.text(of:)) ?? "")..\(max.map(subject.text(of:)) ?? "")"
        case .oneOf(let values): values.map(subject.text(of:)).joined(separator: "|")
        case .pattern(let pattern): pattern.text
        }
    }
}

extension PolicyRule: CustomStringConvertible {
    public var description: String { "\(subject.text)=\(constraintText)" }
}

/// A rule is encoded as two strings, so that later versions can add kinds of constraint.
extension PolicyRule: Codable {
    private enum CodingKeys: String, CodingKey { case subject, constraint }

    public init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: CodingKeys.self)
        try self.init(
            PolicySubject(container.decode(String.self, forKey: .subject)),
            container.decode(String.self, forKey: .constraint))
    }

    public func encode(to encoder: any Encoder) throws {
        var container = encoder.container(keyedBy: CodingKeys.self)
        try container.encode(subject.text, forKey: .subject)
        try container.encode(constraintText, forKey: .constraint)
    }
}

/// Why a text is not a valid rule.
public enum PolicyRuleProblem: Error, Hashable, Sendable, CustomStringConvertible {
    case notAPattern(String)
    case notARange(String, String)
    case emptyValue(String)
    case ambiguousTime(String, String, readings: String)

    public var description: String {
        switch self {
        case .notAPattern(let text):
            "name: '\(text)' is not a pattern; write it like '{tenant}.{word}', 'payments.*', '{dev|prod}.[a-z0-9_]+'"
        case .notARange(let subject, let text):
            "\(subject): '\(text)' is neither a number nor a range such as 1..12, 2.. or ..12"
        case .emptyValue(let subject): "\(subject): a value is empty; write 'required', 'a|b' or '1..12'"
        case .ambiguousTime(let subject, let text, let readings): "\(subject): '\(text)' \(readings)"
        }
    }
}
