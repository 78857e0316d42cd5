// SPDX-License-Identifier: Apache-2.0

package import Tenancy
package import Text

package struct NewAccount: APIBody {
    package var name, email, password: String
    /// Needed for the first administrator's account, unless the request comes from the portal's own machine.
    package var setupCode: String?

    package init(name: String, email: String, password: String, setupCode: String? = nil) {
        (self.name, self.email, self.password, self.setupCode) = (name, email, password, setupCode)
    }

    package static let example = NewAccount(
        name: "Ann Lee", email: "ann@example.com", password: "correct horse battery", setupCode: "x7KqfJ2b")
    package static let rules: [String: JSONValue] = [
        "name": .text(100), "email": .email, "password": ["minLength": 10, "maxLength": 1_000],
    ]
}

/// A person for whom an administrator creates an account.
package struct NewPerson: APIBody {
    package var name, email: String

    package init(name: String, email: String) {
        self.name = name
        self.email = email
    }

    package static let example = NewPerson(name: "Noor Khan", email: "noor@example.com")
    package static let rules: [String: JSONValue] = ["name": .text(100), "email": .email]
}

package struct AccountView: APIBody {
    package var email, name: String
    package var isPlatformAdmin, isDisabled: Bool
    /// Whether the identity provider, the directory or a link has confirmed the address.
    package var isProved: Bool?
    /// Whether it may read the usage and the costs of all tenants.
    package var isCostViewer: Bool?
    /// Whether it may make privacy requests, see all erasures and read the audit log.
    package var isPrivacyOfficer: Bool?
    /// Whether SCIM decides if it is enabled, and in which groups it is.
    package var isManagedByDirectory: Bool?
    /// Whether a person of the identity provider can sign in to it.
    package var isLinked: Bool?
    /// Why the identity provider's last answer did not tell the holder's groups; absent if it did.
    package var unknownGroupsCause: String?

    package static let example = AccountView(
        email: "ann@example.com", name: "Ann Lee", isPlatformAdmin: false, isDisabled: false, isProved: true,
        isCostViewer: false, isPrivacyOfficer: false, isManagedByDirectory: false, isLinked: true,
        unknownGroupsCause: "it names more than 1000 groups")
    package static let schemaName = "Account"
}

extension AccountView {
    package init(_ account: Account) {
        self.init(
            email: account.email, name: account.name, isPlatformAdmin: account.isPlatformAdmin,
            isDisabled: account.isDisabled, isProved: account.provedAt != nil,
            isCostViewer: account.isCostViewer == true, isPrivacyOfficer: account.isPrivacyOfficer == true,
            isManagedByDirectory: account.directoryGroups != nil, isLinked: account.isLinked,
            unknownGroupsCause: account.unknownGroupsCause)
    }
}

package struct AccountEdit: APIBody {
    package var isDisabled, isPlatformAdmin, isCostViewer, isPrivacyOfficer: Bool?

    package init(
        isDisabled: Bool? = nil, isPlatformAdmin: Bool? = nil, isCostViewer: Bool? = nil, isPrivacyOfficer: Bool? = nil
    ) {
        self.isPrivacyOfficer = isPrivacyOfficer
        (self.isDisabled, self.isPlatformAdmin, self.isCostViewer) = (isDisabled, isPlatformAdmin, isCostViewer)
    }

    package static let example = AccountEdit(
        isDisabled: true, isPlatformAdmin: false, isCostViewer: true, isPrivacyOfficer: false)
}

package struct Me: APIBody {
    package var email, name: String
    package var isPlatformAdmin: Bool
    package var isCostViewer, isPrivacyOfficer: Bool?
    package var tenants: [Membership]
    /// True for a team's token, whose `email` is its principal; absent for a person.
    package var isTeamToken: Bool?

    package init(
        email: String, name: String, isPlatformAdmin: Bool, isCostViewer: Bool? = nil, isPrivacyOfficer: Bool? = nil,
        tenants: [Membership], isTeamToken: Bool? = nil
    ) {
        self.isTeamToken = isTeamToken
        (self.email, self.name, self.isPlatformAdmin) = (email, name, isPlatformAdmin)
        (self.isCostViewer, self.isPrivacyOfficer, self.tenants) = (isCostViewer, isPrivacyOfficer, tenants)
    }

    package static let example = Me(
        email: "ann@example.com", name: "Ann Lee", isPlatformAdmin: false, isCostViewer: false, isPrivacyOfficer: false,
        tenants: [.example], isTeamToken: false)
}

package struct Membership: APIBody {
    package var tenant: String
    package var role: TenantRole

    package init(tenant: String, role: TenantRole) { (self.tenant, self.role) = (tenant, role) }

    package static let example = Membership(tenant: "payments", role: .admin)
}

package struct PasswordChange: APIBody {
    package var oldPassword, newPassword: String

    package init(oldPassword: String, newPassword: String) {
        (self.oldPassword, self.newPassword) = (oldPassword, newPassword)
    }

    package static let example = PasswordChange(oldPassword: "correct horse battery", newPassword: "staple of the day")
    package static let rules: [String: JSONValue] = ["newPassword": ["minLength": 10, "maxLength": 1_000]]
}

/// A link that works once, and is shown once.
package struct NewLink: APIBody {
    /// For a browser.
    package var url: String
    /// The secret part of `url`, for the API.
    package var code: String
    package var expires: Moment
    /// What its recipient may need before the link works.
    package var advice: String?

    package init(url: String, code: String, expires: Moment, advice: String? = nil) {
        (self.url, self.code, self.expires, self.advice) = (url, code, expires, advice)
    }

    package static let example = NewLink(
        url: "https://portal.example.com/invitation?code=x7KqfJ2b", code: "x7KqfJ2b", expires: .example,
        advice: "A person without an account first needs one.")
}

package struct PasswordReset: APIBody {
    package var code, newPassword: String

    package init(code: String, newPassword: String) { (self.code, self.newPassword) = (code, newPassword) }

    package static let example = PasswordReset(code: "x7KqfJ2b", newPassword: "staple of the day")
    package static let rules = PasswordChange.rules
}

package struct InvitationCode: APIBody {
    package var code: String

    package init(code: String) {
        self.code = code
    }

    package static let example = InvitationCode(code: "x7KqfJ2b")
}

package struct Login: APIBody {
    package var email, password: String
    /// What it is for.
    package var label: String?
    /// nil: until it is revoked.
    package var expires: Moment?
    /// Whether the token is refused for every call that changes something.
    package var isReadOnly: Bool?

    package init(email: String, password: String, label: String? = nil, expires: Moment? = nil, isReadOnly: Bool? = nil)
    {
        self.isReadOnly = isReadOnly
        self.email = email
        self.password = password
        self.label = label
        self.expires = expires
    }

    package static let example = Login(
        email: "ann@example.com", password: "correct horse battery", label: "ci", expires: Moment("2099-12-31"),
        isReadOnly: false)
    package static let rules: [String: JSONValue] = ["label": .text(100)]
}

package struct SignInMethods: APIBody {
    package var hasPasswords, hasSSO: Bool

    package init(hasPasswords: Bool, hasSSO: Bool) {
        self.hasPasswords = hasPasswords
        self.hasSSO = hasSSO
    }

    package static let example = SignInMethods(hasPasswords: false, hasSSO: true)
}

package struct NewToken: APIBody {
    package var token: String

    package init(token: String) {
        self.token = token
    }

    package static let example = NewToken(token: "myelin_fJ2b_x7Kq")
}

package struct TokenView: APIBody {
    package var id, label: String
    package var createdAt: Moment
    package var expires: Moment?
    package var isReadOnly: Bool?
    /// At most an hour before its last use.
    package var lastUsedAt: Moment?

    package static let example = TokenView(
        id: "fJ2b", label: "ci", createdAt: .example, expires: .example, isReadOnly: false, lastUsedAt: .example)
    package static let schemaName = "Token"
}

extension TokenView {
    package init(_ token: AccessToken) {
        self.init(
            id: token.id, label: token.label, createdAt: Moment(token.createdAt),
            expires: token.expiresAt.map(Moment.init), isReadOnly: token.isReadOnly == true,
            lastUsedAt: token.lastUsedAt.map(Moment.init))
    }
}

package struct EnvironmentView: APIBody {
    package var name: String
    /// Whether its topics can be tiered.
    package var hasObjectStore: Bool

    package init(name: String, hasObjectStore: Bool) { (self.name, self.hasObjectStore) = (name, hasObjectStore) }

    package static let example = EnvironmentView(name: "production", hasObjectStore: true)
    package static let schemaName = "Environment"
}
