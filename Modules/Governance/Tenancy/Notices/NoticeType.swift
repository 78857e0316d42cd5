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

    /// A few words for a heading.
    public func headline(among features: [any FeatureRules]) -> String {
        switch self {
        case .requestOpened: "Request to decide"
        case .requestSettled: "Request settled"
        case .budgetWarning: "Budget nearly spent"
        case .budgetExceeded: "Budget exceeded"
        case .objectiveMissed: "SLO missed"
        case .retirementChanged: "Retirement"
        case .ownerChanged: "New owner"
        case .protectionChanged: "Protection changed"
        case .groupStalled: "Consumer group stalled"
        case .schemaBreaking: "Breaking schema"
        case .clusterUnhealthy: "Cluster not healthy"
        case .jobFailing: "Background job keeps failing"
        case .joinRequested: "Request to join"
        case .productWeakened: "Product has lost a factor"
        case .productChanged: "Product changed"
        case .productDeprecated: "Product deprecated"
        case .importUnfinished: "Import unfinished"
        case .importEnded: "Import ended"
        case .termsProposed: "Change to announce"
        case .termsAnnounced: "Terms will change"
        case .termsChanged: "Terms changed"
        case .termsBreached: "Terms breached"
        case .accessExpiring: "Access ends soon"
        case .identityRepaired: "Identity binding repaired"
        case .identitySuspended: "Identity suspended"
        case .tokenChanged: "Team token"
        case .emergencyAccess: "Emergency access"
        case .groupsUnknown: "Groups unknown"
        case .passwordsAllowed: "Passwords allowed again"
        case .tokenExpiring: "Token expires soon"
        case .tableTroubled: "Table stopped or behind"
        case .tableFailing: "Table failing"
        case .tableRecovered: "Table recovered"
        case .tableOnlyCopy: "Table has records that its topic lost"
        case .tableGap: "Table lacks records"
        case .tableLoss: "Table would lose values"
        case .tableMasked: "Table has learned a mask"
        case .tableFollowsFork: "Table continues from an earlier recovery"
        case .tableSplit: "Table has a split column"
        case .derivedStopped: "Derived topic stopped"
        case .derivedFailing: "Derived topic failing"
        case .copyStopped: "Copy stopped"
        case .erasureOrdered: "People are being erased"
        case .erasureCertified: "Erasure certified"
        case .erasureIncomplete: "Erasure incomplete"
        case .sinkRefused: "Sink outside a residency"
        case .sinkErasureDue: "Erase people in a sink"
        case .sinkForgotten: "Sink emptied"
        case .privacyDue: "Privacy request due"
        case .privacyOverdue: "Privacy request overdue"
        case .privacyFinished: "Privacy request finished"
        case .test: "Test"
        default: features.lazy.compactMap { $0.noticeHeadlines[self] }.first ?? "Notice"
        }
    }

    public func title(about name: String?, among features: [any FeatureRules]) -> String {
        let headline = headline(among: features)
        return name.map { "\(headline): \($0)" } ?? headline
    }
}
