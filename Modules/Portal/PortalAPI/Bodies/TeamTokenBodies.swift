// SPDX-License-Identifier: Apache-2.0

package import Tenancy
package import Text

package struct NewTeamToken: APIBody {
    package var name: String
    /// The default is `developer`.
    package var role: TenantRole?
    /// After how many days it expires.
    package var days: Int?
    /// Whether it can only query what the tenant may read, as for a dashboard. Such a token takes no `role`.
    package var sql: Bool?

    package init(name: String, role: TenantRole?, days: Int?, sql: Bool? = nil) {
        self.sql = sql
        self.name = name
        self.role = role
        self.days = days
    }

    package static let example = NewTeamToken(
        name: "ci", role: .developer, days: TeamToken.standardLifeDays, sql: false)
    package static let rules: [String: JSONValue] = [
        "name": .name, "days": ["minimum": 1, "maximum": .number("\(TeamToken.lifeDays.upperBound)")],
    ]
}

package struct TeamTokenRotation: APIBody {
    /// After how many days the new secret expires.
    package var days: Int?

    package init(days: Int?) { self.days = days }

    package static let example = TeamTokenRotation(days: TeamToken.standardLifeDays)
    package static let rules = NewTeamToken.rules.filter { $0.key == "days" }
}

package struct CreatedTeamToken: APIBody {
    package var name: String
    package var role: TenantRole
    package var expires: Moment
    /// Shown this once.
    package var token: String

    package static let example = CreatedTeamToken(
        name: "ci", role: .developer, expires: .example, token: "myelin_payments.ci_x7Kq")
}

extension CreatedTeamToken {
    package init(_ row: TeamToken, text: String) {
        self.init(name: row.name, role: row.role, expires: Moment(row.expiresAt), token: text)
    }
}

package struct TeamTokenView: APIBody {
    package var tenant, name: String
    /// Its name in the audit log, and as the author of what it creates.
    package var principal: String
    package var role: TenantRole
    package var createdBy: String
    package var createdAt, expires: Moment
    /// At most an hour before its last use.
    package var lastUsedAt: Moment?
    /// The issuer and the subject of the JWTs that act as this token, with a space between them.
    package var identity: String?
    /// Whether it is refused until a rotation, because its creator has lost its role.
    package var isStopped: Bool?
    /// Whether it can only query. It then has the role `viewer`, and outlives its creator.
    package var sql: Bool?

    package static let example = TeamTokenView(
        tenant: "payments", name: "ci", principal: "token:payments.ci", role: .developer, createdBy: "ann@example.com",
        createdAt: .example, expires: .example, lastUsedAt: .example,
        identity: "https://token.actions.githubusercontent.com repo:acme@65/payments@74:ref:refs/heads/main",
        isStopped: false, sql: false
    )
    package static let schemaName = "TeamToken"
}

extension TeamTokenView {
    package init(_ token: TeamToken) {
        self.init(
            tenant: token.tenant, name: token.name, principal: token.principal, role: token.role,
            createdBy: token.createdBy, createdAt: Moment(token.createdAt), expires: Moment(token.expiresAt),
            lastUsedAt: token.lastUsedAt.map(Moment.init), identity: token.identity, isStopped: token.isStopped,
            sql: token.isForSQL)
    }
}
