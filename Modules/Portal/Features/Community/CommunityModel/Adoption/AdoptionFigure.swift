// SPDX-License-Identifier: Apache-2.0

/// A live figure. Each is kept by month, and a goal can be bound to it.
public enum AdoptionFigure: String, Codable, CaseIterable, Sendable {
    case stage
    case activeTeams = "active-teams"
    case links, products
    case productReads = "product-reads"
    case useCases = "use-cases"
    case value
    case firstRecord = "first-record"
    case firstRead = "first-read"
    case ownedTopics = "owned-topics"
    case answeredQuestions = "answered-questions"

    public var title: String {
        switch self {
        case .stage: "Stage of the organisation"
        case .activeTeams: "Teams with traffic"
        case .links: "Links between teams"
        case .products: "Published products"
        case .productReads: "Reads that go to products"
        case .useCases: "Use cases in production"
        case .value: "Confirmed value a year"
        case .firstRecord: "Registration to first record"
        case .firstRead: "Request to first read"
        case .ownedTopics: "Topics with an owner"
        case .answeredQuestions: "Questions with a reply"
        }
    }

    public var meaning: String {
        switch self {
        case .stage: "The stage that half of the teams with traffic have reached."
        case .activeTeams: "The teams whose applications have written or read."
        case .links: "The ordered pairs of teams of which the second reads from the first."
        case .products: "The products that are published, and not deprecated."
        case .productReads: "Of the topics that a team reads from other teams, the share in published products."
        case .useCases: "The use cases at the stage production or critical that have traffic in production."
        case .value: "What the running use cases should earn, save or protect, as far as a second person confirms it."
        case .firstRecord: "The median time from a team’s registration to the first record that it writes or reads."
        case .firstRead: "The median time from a request for access to the first record that is read with it."
        case .ownedTopics: "The share of topics that belong to a team."
        case .answeredQuestions: "The share of the last 30 days’ questions that have a reply."
        }
    }

    public var unit: Quantity.Unit {
        switch self {
        case .stage: .stage
        case .activeTeams, .links, .products, .useCases: .count
        case .productReads, .ownedTopics, .answeredQuestions: .percent
        case .value: .money
        case .firstRecord, .firstRead: .seconds
        }
    }

    public var isLowerBetter: Bool { unit == .seconds }

    /// Whether the figure judges the organisation and does not only count. In a short period only short waits can end.
    var isVerdict: Bool { unit == .stage || unit == .seconds }

    var pillar: Pillar {
        switch self {
        case .links, .products, .productReads, .useCases, .value: .valueFromData
        case .activeTeams, .firstRecord, .firstRead: .selfServePlatform
        case .stage, .ownedTopics, .answeredQuestions: .waysOfWorking
        }
    }
}

/// What a figure stands at, and why.
public struct FigureReading: Hashable, Sendable {
    /// In the figure's unit; nil if there are no facts.
    public let valueSoFar: Int64?
    public let evidence: [Evidence]
    public internal(set) var isTooEarly = false

    /// Nil also while it is too early.
    public var value: Int64? { isTooEarly ? nil : valueSoFar }

    init(_ value: Int64?, _ evidence: [Evidence]) { (valueSoFar, self.evidence) = (value, evidence) }
    init(counting evidence: [Evidence]) { self.init(Int64(evidence.holdingCount), evidence.failingFirst) }
    init(shareOf evidence: [Evidence]) { self.init(evidence.percent, evidence.failingFirst) }

    /// - Parameter evidence: Sorted by quantity.
    init(medianOf evidence: [Evidence]) {
        let numbers = evidence.compactMap(\.quantity?.number)
        let median = numbers.isEmpty ? nil : (numbers[(numbers.count - 1) / 2] + numbers[numbers.count / 2]) / 2
        self.init(median, evidence)
    }
}
