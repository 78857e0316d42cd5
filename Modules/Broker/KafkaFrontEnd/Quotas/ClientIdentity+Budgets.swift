// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
internal import Primitives

extension ClientIdentity {
    /// The name under which the client shares the budgets for requests and responses: that of its team, or else of its
    /// user. Anonymous clients differ only in their client ids.
    package func budgetName(clientID: String?) -> String {
        guard principal != .anonymous else { return "client:\(clientID?.prefix(256) ?? "")" }
        return QuotaEntity.tenant(of: principal.name).map { "team:\($0)" } ?? "user:\(principal.name)"
    }
}
