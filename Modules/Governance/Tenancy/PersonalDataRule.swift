// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Settings

/// The platform's demand that every topic of personal data has a residency. There is no such row without one.
///
/// - SeeAlso: docs/guides/residency.md
public struct PersonalDataRule: Row {
    public static let kind = "personal-data-rule"
    fileprivate static let onlyID = "residency"

    /// The regions that such a residency may allow; `*` leaves the choice to the team.
    public let regions: String
    public var id: String { Self.onlyID }

    fileprivate var widest: Residency { Residency(regions) ?? .anywhere }

    /// - Parameter setting: A topic's `myelin.residency`, if it has one.
    public func admits(_ setting: String?) -> Bool {
        guard let residency = Residency(setting ?? ""), !residency.isAnywhere else { return false }
        return residency.isWithin(widest)
    }

    /// Why a topic breaks the rule; nil if it does not.
    public func breach(by topic: OwnedTopic) -> String? {
        guard topic.classification == .personal, !admits(topic.residency) else { return nil }
        return "personal data needs a residency\(widest.isAnywhere ? "" : " within \(widest)"), and the topic has "
            + (topic.residency ?? "none")
    }

    /// Whether a topic may get a new copy in a region. For one that is older than the rule, the rule's regions decide.
    ///
    /// - Parameter region: Empty if the cluster names none.
    public func allowsCopy(of topic: OwnedTopic, in region: String) -> Bool {
        breach(by: topic) == nil || !widest.isAnywhere && widest.allows(region.isEmpty ? nil : region)
    }

    fileprivate var refusal: TenancyRefusal {
        let scope = widest.isAnywhere ? "the regions where it may be" : "regions within \(widest)"
        return .invalid(
            field: Residency.settingName, "has to name \(scope), because the topic holds personal data",
            validValue: widest.description)
    }
}

extension Regions {
    public func personalDataRule() throws -> PersonalDataRule? {
        try find(PersonalDataRule.self, PersonalDataRule.onlyID)
    }

    /// The topics that break the rule, each with the part of its residency that the rule admits. Only a topic's own
    /// setting binds the links that operators make. A mirror gets it from its source.
    ///
    /// - Parameters:
    ///   - names: Limits the search to these topics.
    ///   - region: The cluster's, where the rule `*` keeps a topic until its team chooses; may be empty.
    public func residenciesDue(
        among names: Set<String>? = nil, in environment: String, region: String
    ) throws -> [(topic: String, residency: String)] {
        guard let rule = try personalDataRule() else { return [] }
        let admitted = Protection(residency: rule.widest.isAnywhere ? Residency(region) ?? .anywhere : rule.widest)
        guard !admitted.residency.isAnywhere else { return [] }
        return try rows.catalogue.topics(named: names, in: environment)
            .filter { topic in
                guard topic.classification == .personal, topic.state == .ready, topic.isLeftBehind != true,
                    !rule.admits(topic.residency)
                else { return false }
                return try !followsSource(topic)
            }.map { (topic: $0.name, residency: $0.protection.joined(with: admitted).residency.description) }
    }

    /// Refuses a topic of personal data whose residency the platform's rule does not admit.
    func checkResidency(_ setting: String?, ofTopicClassified classification: OwnedTopic.Classification) throws {
        guard classification == .personal, let rule = try personalDataRule(), !rule.admits(setting) else { return }
        throw rule.refusal
    }
}

extension Regions<Draft> {
    /// Sets the rule for new topics, classifications and copies. Only platform administrators may do this.
    ///
    /// - Parameter regions: Blank ends the rule.
    public mutating func setPersonalDataRule(_ regions: String, by account: Account) throws {
        guard account.isPlatformAdmin else { throw TenancyRefusal.forbidden(needs: "a platform administrator") }
        guard !regions.allSatisfy(\.isWhitespace) else {
            try tellOfWidening(to: nil, by: account)
            return delete(PersonalDataRule(regions: ""))
        }
        guard regions.utf8.count <= 1_000, let residency = Residency(regions),
            !residency.isAnywhere || regions.contains("*")
        else {
            throw TenancyRefusal.invalid(
                field: "residency", "has to be names of regions, or their beginnings followed by *", validValue: "eu-*")
        }
        try tellOfWidening(to: residency, by: account)
        put(PersonalDataRule(regions: residency.isAnywhere ? "*" : residency.description))
    }

    /// - Parameter residency: Nil if the rule ends.
    private mutating func tellOfWidening(to residency: Residency?, by account: Account) throws {
        guard let rule = try personalDataRule(), residency?.isWithin(rule.widest) != true else { return }
        let change = residency.map { "widened it to \($0.isAnywhere ? "*" : $0.description)" } ?? "ended it"
        try draft.notices.announce(
            Notice(
                .protectionChanged, key: "protection/rule", to: .platform, about: "personal data",
                text: "The rule for personal data was \(rule.regions), and \(account.email) has \(change). "
                    + "Each topic keeps its own residency.", path: "/admin/personal-data"))
    }
}
