// SPDX-License-Identifier: Apache-2.0

/// A number with its unit.
public struct Quantity: Hashable, Sendable {
    public enum Unit: String, Codable, CaseIterable, Sendable {
        case count, percent, stage, seconds, bytes
        /// Minor units of the ledger's currency.
        case money
    }

    public var number: Int64
    public var unit: Unit

    public init(_ number: Int64, _ unit: Unit) { (self.number, self.unit) = (number, unit) }
}

/// One of the facts behind a figure or a check.
public struct Evidence: Hashable, Sendable {
    /// What the fact is about.
    public enum Kind: String, Codable, CaseIterable, Sendable {
        case tenant, application, topic, product, post, goal, pillar
        case useCase = "use-case"
    }

    public var kind: Kind
    /// The name by which the portal finds that thing.
    public var name: String
    /// Only of topics and applications.
    public var environment: String?
    /// What people read in place of `name`.
    public var title: String?
    /// Whether the fact counts in favour; nil if the figure counts all its facts.
    public var holds: Bool?
    public var note = ""
    public var quantity: Quantity?
    /// The tenants whose own business the fact is; nil if every account may see it.
    var parties: [String]?
}

extension Evidence {
    init(_ topic: AdoptionFacts.Topic, holds: Bool, note: String = "", isPrivate: Bool = false) {
        self.init(
            kind: .topic, name: topic.name, environment: topic.environment, holds: holds, note: note,
            parties: isPrivate ? [topic.tenant] : nil)
    }
}

extension [Evidence] {
    var holdingCount: Int { count { $0.holds != false } }

    /// The share that holds, rounded down so that 100 means all; nil if there are no facts.
    var percent: Int64? { isEmpty ? nil : Int64(100 * holdingCount / count) }

    /// What needs somebody comes first.
    var failingFirst: [Evidence] { filter { $0.holds == false } + filter { $0.holds != false } }
}
