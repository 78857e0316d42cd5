// SPDX-License-Identifier: Apache-2.0

/// What a notice is about. Webhooks and `GET notices` give the raw value as `type`.
///
/// It is not an enum, so that a portal can read the notices of a newer one during an upgrade.
public struct NoticeType: RawRepresentable, Codable, Hashable, Sendable, CustomStringConvertible {
    public let rawValue: String
    public var description: String { rawValue }

    public init(rawValue: String) { self.rawValue = rawValue }

    public static let requestOpened = Self(rawValue: "request.opened")
    public static let requestSettled = Self(rawValue: "request.settled")
    public static let budgetWarning = Self(rawValue: "budget.warning")
    public static let budgetExceeded = Self(rawValue: "budget.exceeded")
    public static let objectiveMissed = Self(rawValue: "objective.missed")
    public static let retirementChanged = Self(rawValue: "retirement.changed")
    public static let ownerChanged = Self(rawValue: "owner.changed")
    public static let groupStalled = Self(rawValue: "group.stalled")
    public static let schemaBreaking = Self(rawValue: "schema.breaking")
    public static let clusterUnhealthy = Self(rawValue: "cluster.unhealthy")
    public static let jobFailing = Self(rawValue: "job.failing")
    public static let joinRequested = Self(rawValue: "join.requested")
    /// What a test button sends.
    public static let test = Self(rawValue: "test")

    private static let headlines: [NoticeType: String] = [
        .requestOpened: "Request to decide",
        .requestSettled: "Request settled",
        .budgetWarning: "Budget nearly spent",
        .budgetExceeded: "Budget exceeded",
        .objectiveMissed: "SLO missed",
        .retirementChanged: "Retirement",
        .ownerChanged: "New owner",
        .protectionChanged: "Protection changed",
        .groupStalled: "Consumer group stalled",
        .schemaBreaking: "Breaking schema",
        .clusterUnhealthy: "Cluster not healthy",
        .jobFailing: "Background job keeps failing",
        .joinRequested: "Request to join",
        .productWeakened: "Product has lost a factor",
        .productChanged: "Product changed",
        .productDeprecated: "Product deprecated",
        .importUnfinished: "Import unfinished",
        .importEnded: "Import ended",
        .termsProposed: "Change to announce",
        .termsAnnounced: "Terms will change",
        .termsChanged: "Terms changed",
        .termsBreached: "Terms breached",
        .accessExpiring: "Access ends soon",
        .identityRepaired: "Identity binding repaired",
        .identitySuspended: "Identity suspended",
        .tokenChanged: "Team token",
        .emergencyAccess: "Emergency access",
        .groupsUnknown: "Groups unknown",
        .passwordsAllowed: "Passwords allowed again",
        .tokenExpiring: "Token expires soon",
        .tableTroubled: "Table stopped or behind",
        .tableFailing: "Table failing",
        .tableRecovered: "Table recovered",
        .tableOnlyCopy: "Table has records that its topic lost",
        .tableGap: "Table lacks records",
        .tableLoss: "Table would lose values",
        .tableMasked: "Table has learned a mask",
        .tableFollowsFork: "Table continues from an earlier recovery",
        .tableSplit: "Table has a split column",
        .derivedStopped: "Derived topic stopped",
        .derivedFailing: "Derived topic failing",
        .copyStopped: "Copy stopped",
        .erasureOrdered: "People are being erased",
        .erasureCertified: "Erasure certified",
        .erasureIncomplete: "Erasure incomplete",
        .sinkRefused: "Sink outside a residency",
        .sinkErasureDue: "Erase people in a sink",
        .sinkForgotten: "Sink emptied",
        .privacyDue: "Privacy request due",
        .privacyOverdue: "Privacy request overdue",
        .privacyFinished: "Privacy request finished",
        .test: "Test",
    ]

    /// The types that this portal can raise, sorted.
    public static func all(among features: [any FeatureRules]) -> [NoticeType] {
        (Array(headlines.keys) + features.flatMap(\.noticeHeadlines.keys)).sorted { $0.rawValue < $1.rawValue }
    }

    /// The first word, such as `budget`.
    public var category: String { String(rawValue.prefix { $0 != "." }) }

    /// A few words for a heading.
    public func headline(among features: [any FeatureRules]) -> String {
        Self.headlines[self] ?? features.lazy.compactMap { $0.noticeHeadlines[self] }.first ?? "Notice"
    }

    public func title(about name: String?, among features: [any FeatureRules]) -> String {
        let headline = headline(among: features)
        return name.map { "\(headline): \($0)" } ?? headline
    }
}
