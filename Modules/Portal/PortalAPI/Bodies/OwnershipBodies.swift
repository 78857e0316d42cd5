// SPDX-License-Identifier: Apache-2.0

package import Tenancy

package struct TenantCheck: APIBody {
    /// Empty if the tenant can be created.
    package var violations: [ViolationView]
    /// The quota that it would have; absent if it would be unlimited.
    package var quota: Quota?

    package init(violations: [ViolationView], quota: Quota? = nil) {
        (self.violations, self.quota) = (violations, quota)
    }

    package static let example = TenantCheck(violations: [.example], quota: .example)
}

package struct DeletedTenantView: APIBody {
    package var name, deletedBy: String
    package var deletedAt: Moment
    /// The former administrators. Each of them can bring the tenant back by creating it.
    package var admins: [String]

    package static let example = DeletedTenantView(
        name: "payments", deletedBy: "ann@example.com", deletedAt: .example, admins: ["ann@example.com"])
    package static let schemaName = "DeletedTenant"
}

extension DeletedTenantView {
    package init(_ deleted: DeletedTenant) {
        self.init(
            name: deleted.id, deletedBy: deleted.deletedBy, deletedAt: Moment(deleted.deletedAt), admins: deleted.admins
        )
    }
}

/// How the access rules of a tenant's applications compare with those that follow from the portal's rows.
package struct AccessRulesView: APIBody {
    package var applications: [ApplicationRulesView]

    package init(applications: [ApplicationRulesView]) {
        self.applications = applications
    }

    package static let example = AccessRulesView(applications: [.example])
    package static let schemaName = "AccessRules"
}

/// Each rule is in words.
package struct ApplicationRulesView: APIBody {
    package var application: String
    /// The rules that the portal is about to add, and to remove.
    package var missing, surplus: [String]
    /// The rules that operators have added. The portal leaves them alone.
    package var extra: [String]
    /// Always empty. The tool of 0.6.0 cannot read an answer without it.
    package var unsupported: [String] = []
    package var lastRepair: AccessRepairView?

    package init(
        application: String, missing: [String], surplus: [String], extra: [String],
        lastRepair: AccessRepairView? = nil
    ) {
        (self.application, self.missing, self.surplus) = (application, missing, surplus)
        (self.extra, self.lastRepair) = (extra, lastRepair)
    }

    package static let example: ApplicationRulesView = {
        var view = ApplicationRulesView(
            application: "web.shop", missing: ["allow read on topic payments.orders to web.shop"],
            surplus: ["allow read on topic payments.refunds to web.shop"],
            extra: ["allow read on group legacy to web.shop"], lastRepair: .example)
        // The OpenAPI document takes the type of a list from an entry.
        view.unsupported = [""]
        return view
    }()
    package static let schemaName = "ApplicationRules"
}

package struct AccessRepairView: APIBody {
    package var repairedAt: Moment
    /// At most 100 of each.
    package var added, removed: [String]

    package init(repairedAt: Moment, added: [String], removed: [String]) {
        (self.repairedAt, self.added, self.removed) = (repairedAt, added, removed)
    }

    package static let example = AccessRepairView(
        repairedAt: .example, added: ["allow all on topic web.* to web.shop"],
        removed: ["allow read on topic payments.refunds to web.shop"])
    package static let schemaName = "AccessRepair"
}
