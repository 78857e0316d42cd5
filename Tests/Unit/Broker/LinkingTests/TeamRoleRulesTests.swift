// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Linking
import Testing

@Suite("Links: the roles of teams")
struct TeamRoleRulesTests {
    @Test("a user has its own copy of the role's rules until it is a member here")
    func copies() {
        let role = Principal.teamRole(of: "pay")
        let denial = AccessControlEntry(.deny, .delete, on: ResourcePattern(.topic, "pay.orders"), to: role)
        var security = SecurityImage()
        func principals() -> [String]? {
            let roles = ["pay.a": [role.name], "pay.b": [role.name], "web.c": ["auditors"]]
            return TeamRoleRules([denial], rolesByUser: roles, in: security)?.entries.map(\.principal.name)
        }
        #expect(principals() == ["pay.a", "pay.b"])
        security.replay(.roleGranted(role.name, to: .user("pay.a")))
        #expect(principals() == [role.name, "pay.b"])
        security.replay(.roleGranted(role.name, to: .user("pay.b")))
        #expect(principals() == [role.name])
    }
}
