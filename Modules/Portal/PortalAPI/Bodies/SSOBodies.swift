// SPDX-License-Identifier: Apache-2.0

package import Tenancy
package import Text

package struct NewDeviceLogin: APIBody {
    /// What the token is for.
    package var label: String?
    /// When the token expires; nil for as late as the portal allows.
    package var expires: Moment?
    /// Whether the token is refused for every call that changes something.
    package var isReadOnly: Bool?

    package init(label: String?, isReadOnly: Bool?) {
        self.label = label
        self.isReadOnly = isReadOnly
    }

    private init(expires: Moment?) {
        self.init(label: "myelin", isReadOnly: false)
        self.expires = expires
    }

    package static let example = NewDeviceLogin(expires: Moment("2099-12-31"))
    package static let rules: [String: JSONValue] = ["label": .text(100)]
}

package struct DeviceLoginView: APIBody {
    /// The page on which the person types `userCode`.
    package var url, userCode: String
    /// The secret with which the program gets the token.
    package var deviceCode: String
    /// The pause between two polls, and the time in which the person has to approve.
    package var intervalSeconds, lifeSeconds: Int

    package init(url: String, userCode: String, deviceCode: String, intervalSeconds: Int, lifeSeconds: Int) {
        self.url = url
        self.userCode = userCode
        self.deviceCode = deviceCode
        self.intervalSeconds = intervalSeconds
        self.lifeSeconds = lifeSeconds
    }

    package static let example = DeviceLoginView(
        url: "https://portal.example.com/device", userCode: "WDJB-MJHT", deviceCode: DeviceCode.example.deviceCode,
        intervalSeconds: 2, lifeSeconds: 600)
    package static let schemaName = "DeviceLogin"
}

package struct DeviceCode: APIBody {
    package var deviceCode: String

    package init(deviceCode: String) { self.deviceCode = deviceCode }

    package static let example = DeviceCode(deviceCode: "WDJBMJHT_x7KqfJ2b")
}

package struct DeviceLoginResult: APIBody {
    /// Both are absent while the person has not decided.
    package var token, email: String?

    package init(token: String?, email: String?) {
        self.token = token
        self.email = email
    }

    package static let example = DeviceLoginResult(token: "myelin_fJ2b_x7Kq", email: "ann@example.com")
}

package struct NewTokenBinding: APIBody {
    /// The name of the tenant's new token.
    package var name: String
    /// The claim `iss`, or the issuer's name in the portal's settings.
    package var issuer: String
    /// The claim `sub`, which is compared exactly.
    package var subject: String
    /// The default is `developer`.
    package var role: TenantRole?

    package init(name: String, issuer: String, subject: String, role: TenantRole?) {
        self.name = name
        self.issuer = issuer
        self.subject = subject
        self.role = role
    }

    package static let example = NewTokenBinding(
        name: "deploy", issuer: "github", subject: "repo:acme@65/payments@74:ref:refs/heads/main", role: .developer)
    package static let rules: [String: JSONValue] = ["name": .name, "subject": .text(500)]
}
