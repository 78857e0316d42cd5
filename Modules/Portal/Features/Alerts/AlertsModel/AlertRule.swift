// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import Tenancy

/// Tells a team when a measure has stayed above a threshold for some time, and when that ends.
///
/// - SeeAlso: docs/guides/alerts.md
package struct AlertRule: Row, Hashable {
    package static let kind = "alert-rule"

    /// What the portals have concluded. It changes only when the measure crosses the threshold or becomes unknown.
    package struct Status: Codable, Hashable, Sendable {
        package var aboveSince, firingSince, unknownSince: Timestamp?
        /// Why the measure is unknown, once the team has been told.
        var toldProblem: String?
        /// Readings from before this time count no more, so a portal with older samples cannot undo the change.
        var changedAt = Timestamp(0)
    }

    package let environment, tenant, name: String
    package internal(set) var terms: AlertTerms
    package internal(set) var status: Status
    package internal(set) var changedBy: String
    package internal(set) var changedAt: Timestamp

    package var fullName: String { "\(tenant).\(name)" }
    package var id: String { "\(environment)/\(fullName)" }
}

/// How a request names a rule.
package struct AlertAddress: Sendable {
    package let name, tenant, environment: String

    package init(_ name: String, of tenant: String, in environment: String) {
        (self.name, self.tenant, self.environment) = (name, tenant, environment)
    }

    var id: String { "\(environment)/\(tenant).\(name)" }
}
