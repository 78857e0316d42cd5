// SPDX-License-Identifier: Apache-2.0

package import Tenancy
package import Text

extension CostCentre.State: Choice {}

/// What an account has, and what its holder would leave behind.
package struct HoldingsView: APIBody {
    package var account: AccountView
    package var tenants: [Membership]
    /// The tenants that would be without an administrator.
    package var lastAdministratorOf: [String]
    package var tokens: [TokenView]
    package var keys: [SeenKeyView]
    /// The tokens of teams that the holder has created.
    package var teamTokens: [TeamTokenView]

    package init(
        account: AccountView, tenants: [Membership], lastAdministratorOf: [String], tokens: [TokenView],
        keys: [SeenKeyView], teamTokens: [TeamTokenView]
    ) {
        self.teamTokens = teamTokens
        (self.account, self.tenants, self.lastAdministratorOf) = (account, tenants, lastAdministratorOf)
        (self.tokens, self.keys) = (tokens, keys)
    }

    package static let example = HoldingsView(
        account: .example, tenants: [.example], lastAdministratorOf: ["payments"], tokens: [.example], keys: [.example],
        teamTokens: [.example])
    package static let schemaName = "Holdings"
}

/// A key that still works, and whose password a person was shown.
package struct SeenKeyView: APIBody {
    package var application, environment: String
    package var number: Int

    package init(application: String, environment: String, number: Int) {
        (self.application, self.environment, self.number) = (application, environment, number)
    }

    package static let example = SeenKeyView(application: "payments.billing", environment: "production", number: 1)
    package static let schemaName = "SeenKey"
}

package struct ForgottenPassword: APIBody {
    package var email: String

    package init(email: String) { self.email = email }

    package static let example = ForgottenPassword(email: "ann@example.com")
    package static let rules: [String: JSONValue] = ["email": .email]
}

/// What every account may know of a tenant.
package struct TenantProfileView: APIBody {
    package var name, contact: String
    /// Their names.
    package var administrators: [String]
    /// Only for members and for accounts that see all costs.
    package var costCentre: String?

    package init(_ profile: TenantProfile) {
        self.init(
            name: profile.name, contact: profile.contact, administrators: profile.administrators,
            costCentre: profile.costCentre)
    }

    private init(name: String, contact: String, administrators: [String], costCentre: String?) {
        (self.name, self.contact, self.administrators, self.costCentre) = (name, contact, administrators, costCentre)
    }

    package static let example = TenantProfileView(
        name: "payments", contact: "#payments", administrators: ["Ann Lee"], costCentre: "4711")
    package static let schemaName = "TenantProfile"
}

package struct NewJoinRequest: APIBody {
    package var note: String?

    package init(note: String?) { self.note = note }

    package static let example = NewJoinRequest(note: "I start on Monday")
    package static let rules: [String: JSONValue] = ["note": .text(300)]
}

package struct JoinRequestView: APIBody {
    package var email, note: String
    package var isProved: Bool
    package var createdAt: Moment

    package static let example = JoinRequestView(
        email: "bob@example.com", note: "I start on Monday", isProved: true, createdAt: .example)
    package static let schemaName = "JoinRequest"
}

extension JoinRequestView {
    package init(_ request: JoinRequest) {
        self.init(
            email: request.account, note: request.note, isProved: request.isProved, createdAt: Moment(request.createdAt)
        )
    }
}

package struct CostCentreView: APIBody {
    package var code, name: String
    package var state: CostCentre.State

    package static let example = CostCentreView(code: "4711", name: "Sales", state: .open)
    package static let schemaName = "CostCentre"
}

extension CostCentreView {
    package init(_ centre: CostCentre) { self.init(code: centre.code, name: centre.name, state: centre.state) }
}

/// An absent member stays as it is. A new cost centre is open.
package struct CostCentreEdit: APIBody {
    package var name: String?
    package var state: CostCentre.State?

    package init(name: String?, state: CostCentre.State?) { (self.name, self.state) = (name, state) }

    package static let example = CostCentreEdit(name: "Sales", state: .open)
    package static let rules: [String: JSONValue] = ["name": .text(100)]
}

/// What an application has done in the last `days` days.
package struct ApplicationActivityView: APIBody {
    /// Its last write, read or commit, however long ago.
    package var lastUsedAt: Moment?
    package var days: Int
    package var writtenBytes, readBytes: Int64
    /// The latest that the brokers remember, which may be a failed login under its name.
    package var lastRefusal: ClientRefusalView?
    /// Whether every broker has told all its refusals.
    package var areRefusalsChecked: Bool?

    package init(
        lastUsedAt: Moment?, days: Int, writtenBytes: Int64, readBytes: Int64, clients: ClientList
    ) {
        (self.lastUsedAt, self.days, self.writtenBytes, self.readBytes) = (lastUsedAt, days, writtenBytes, readBytes)
        (lastRefusal, areRefusalsChecked) = (clients.lastRefused?.refusal, clients.gaps.isEmpty)
    }

    package static let example = ApplicationActivityView(
        lastUsedAt: .example, days: 14, writtenBytes: 1_048_576, readBytes: 0, clients: .example)
    package static let schemaName = "ApplicationActivity"
}
