// SPDX-License-Identifier: Apache-2.0

public enum Pillar: String, Codable, CaseIterable, Sendable {
    case valueFromData = "value from data"
    case selfServePlatform = "self-serve platform"
    case waysOfWorking = "ways of working"
}

/// A statement that holds if it is true of enough of its facts.
public struct ReadinessCheck: Hashable, Sendable {
    /// Stays the same when the title changes.
    public let name: String
    public let title: String
    /// What would make it true of more facts.
    public let advice: String
    public let percentMin: Int
    /// Those that do not hold come first.
    public let evidence: [Evidence]
    public let holdingCount: Int

    /// Nil if there are no facts.
    public var holds: Bool? { evidence.isEmpty ? nil : 100 * holdingCount >= percentMin * evidence.count }

    init(_ name: String, _ title: String, atLeast percentMin: Int, advice: String, _ evidence: [Evidence]) {
        (self.name, self.title, self.advice, self.percentMin) = (name, title, advice, percentMin)
        (self.evidence, holdingCount) = (evidence.failingFirst, evidence.holdingCount)
    }
}

public struct ReadinessCategory: Hashable, Sendable {
    public let pillar: Pillar
    public let name: String
    public let checks: [ReadinessCheck]

    public var score: Double? { checks.score }
}

extension [ReadinessCheck] {
    public var holdingCount: Int { count { $0.holds == true } }
    /// The checks that have facts.
    public var judgedCount: Int { count { $0.holds != nil } }
    /// The share of the checks with facts that hold, from 0 to 1; nil if none has facts.
    public var score: Double? { judgedCount == 0 ? nil : Double(holdingCount) / Double(judgedCount) }
}

extension Analysis {
    func readiness(leadTimes: [LeadTime], goals: [GoalProgress]) -> [ReadinessCategory] {
        let categories: [(Pillar, String, [ReadinessCheck])] = [
            (.valueFromData, "data as a product", dataAsAProduct),
            (.valueFromData, "use case portfolio", useCasePortfolio),
            (.valueFromData, "patterns and practices", patternsAndPractices),
            (.selfServePlatform, "developer platform", developerPlatform(leadTimes)),
            (.selfServePlatform, "workload placement", workloadPlacement),
            (.selfServePlatform, "topology and automation", topologyAndAutomation),
            (.waysOfWorking, "vision and strategy", visionAndStrategy(goals)),
            (.waysOfWorking, "operating model", operatingModel),
            (.waysOfWorking, "community", community),
        ]
        return categories.map(ReadinessCategory.init)
    }
}
