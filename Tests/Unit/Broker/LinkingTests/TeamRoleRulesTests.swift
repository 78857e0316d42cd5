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

    @Test("a user stays a member here until it has the rules that have replaced the role at the source")
    func lowering() {
        let role = Principal.teamRole(of: "pay")
        let denial = AccessControlEntry(.deny, .delete, on: ResourcePattern(.topic, "pay.orders"), to: role)
        let own = denial.given(to: .user("pay.a"))
        var security = SecurityImage()
        security.replay(.entryAdded(denial))
        for user in ["pay.a", "pay.b"] { security.replay(.roleGranted(role.name, to: .user(user))) }
        func members() -> [String] {
            TeamRoleRules.memberships(standingInFor: [own], on: ["pay.orders": "pay.orders"], in: security)
                .map(\.user.name)
        }
        #expect(members() == ["pay.a"])
        security.replay(.entryAdded(own))
        #expect(members().isEmpty)
    }
}
