// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The four settings that protect a topic's records, and that every copy of them inherits.
///
/// - SeeAlso: docs/reference/copies.md
public struct Protection: Hashable, Sendable {
    /// From the weakest to the strongest.
    public enum Classification: String, Sendable, Codable, CaseIterable, Comparable {
        case open, `internal`, confidential, personal

        public static func < (left: Self, right: Self) -> Bool {
            allCases.prefix { $0 != right }.contains(left)
        }
    }

    /// One way in which a protection falls short of another.
    public enum Weakening: Hashable, Sendable, Codable, CustomStringConvertible {
        case classification(from: Classification, to: Classification?)
        case unmasked([String])
        case subjectRemoved(String)
        /// `to` is empty for anywhere.
        case residency(from: String, to: String)

        public var settingName: String {
            switch self {
            case .classification: Protection.classificationName
            case .unmasked: Protection.maskedFieldsName
            case .subjectRemoved: Protection.subjectName
            case .residency: Residency.settingName
            }
        }

        /// What is lost, such as `the mask on card`.
        public var description: String {
            switch self {
            case .classification(let from, _): "the classification '\(from.rawValue)'"
            case .unmasked(let fields): "the mask\(fields.count == 1 ? "" : "s") on \(fields.joined(separator: ", "))"
            case .subjectRemoved(let subject): "the erasure subject '\(subject)'"
            case .residency(let from, _): "the residency \(from)"
            }
        }
    }

    public static let classificationName = TopicSetting.classification.name
    public static let maskedFieldsName = TopicSetting.maskedFields.name
    /// It is no part of a protection, because a copy with further masks needs a list of its own.
    public static let knownColumnsName = TopicSetting.knownColumns.name
    public static let subjectName = TopicSetting.erasureSubject.name
    /// Sorted.
    public static let settingNames = [classificationName, subjectName, maskedFieldsName, Residency.settingName]
    /// Stands for two residencies that have no region in common. No broker is in it.
    private static let nowhere = "no-common-region"

    /// nil if the topic is not classified, which is weaker than any class.
    public var classification: Classification?
    /// No entry has a comma.
    public var maskedFields: [String]
    public var subject: ErasureSubject
    public var residency: Residency

    public init(
        classification: Classification? = nil, maskedFields: [String] = [], subject: ErasureSubject = .unnamed,
        residency: Residency = .anywhere
    ) {
        (self.classification, self.subject, self.residency) = (classification, subject, residency)
        self.maskedFields = maskedFields.flatMap([String].split)
    }

    /// - Parameter value: The value of a topic's setting, if it has one.
    public init(reading value: (_ setting: String) -> String?) {
        self.init(
            classification: value(Self.classificationName).flatMap { Classification(rawValue: $0) },
            maskedFields: value(Self.maskedFieldsName).map { [$0] } ?? [],
            subject: value(Self.subjectName).flatMap(ErasureSubject.read) ?? .unnamed,
            residency: value(Residency.settingName).flatMap(Residency.init) ?? .anywhere)
    }

    public init(settings: [String: String]) { self.init { settings[$0] } }

    /// The settings that are not empty.
    public var settings: [String: String] {
        [
            Self.classificationName: classification?.rawValue ?? "", Self.subjectName: subject.description,
            Self.maskedFieldsName: maskedFields.joined(separator: ","), Residency.settingName: residency.description,
        ].filter { !$0.value.isEmpty }
    }

    public var isEmpty: Bool { self == Protection() }

    /// Whether it marks a topic as one that privacy requests read.
    public var isAboutPeople: Bool { classification == .personal || subject != .unnamed }

    /// What a mirror must have before it gets records. The two lower classes restrict no reader, and an
    /// erasure order brings a subject along that is a key or a header.
    public var binding: Protection {
        var binding = self
        if classification ?? .open < .confidential { binding.classification = nil }
        if case .field = subject { return binding }
        binding.subject = .unnamed
        return binding
    }

    public func isAtLeast(_ other: Protection) -> Bool { weakenings(from: other).isEmpty }

    /// What `other` has and this one lacks. Another subject is none, because a copy may name people elsewhere.
    public func weakenings(from other: Protection) -> [Weakening] {
        var found: [Weakening] = []
        if let theirs = other.classification, classification.map({ $0 < theirs }) ?? true {
            found.append(.classification(from: theirs, to: classification))
        }
        if case let missing = missingMasks(of: other), !missing.isEmpty { found.append(.unmasked(missing)) }
        if subject == .unnamed, other.subject != .unnamed { found.append(.subjectRemoved(other.subject.description)) }
        if !residency.isWithin(other.residency), residency.patterns != [Self.nowhere] {
            found.append(.residency(from: other.residency.description, to: residency.description))
        }
        return found
    }

    /// The weakest protection that is at least both. Whatever suffices here stays as it is written.
    public func joined(with other: Protection) -> Protection {
        var joined = self
        for weakening in weakenings(from: other) {
            switch weakening {
            case .classification: joined.classification = other.classification
            case .unmasked(let fields): joined.maskedFields += fields
            case .subjectRemoved: joined.subject = other.subject
            case .residency: joined.residency = Self.intersection(residency, other.residency)
            }
        }
        return joined
    }

    /// The masks that `other` has and this one lacks. `iban` and `iban?` are one mask, because they hide the same.
    public func missingMasks(of other: Protection) -> [String] {
        func name(_ mask: String) -> Substring { mask.dropLast(mask.hasSuffix("?") ? 1 : 0) }
        var known = Set(maskedFields.map(name))
        return other.maskedFields.filter { known.insert(name($0)).inserted }
    }

    private static func intersection(_ one: Residency, _ other: Residency) -> Residency {
        guard !other.isWithin(one), other.patterns != [nowhere] else { return other }
        // Two patterns have regions in common only if one contains the other.
        let shared = Set(one.patterns.filter(other.allows) + other.patterns.filter(one.allows)).sorted()
        guard let both = Residency(shared.isEmpty ? nowhere : shared.joined(separator: ",")) else {
            preconditionFailure("\(shared) are patterns of valid residencies")
        }
        return both
    }
}

extension Protection: Codable {
    public init(from decoder: any Decoder) throws { self.init(settings: try [String: String](from: decoder)) }
    public func encode(to encoder: any Encoder) throws { try settings.encode(to: encoder) }
}
