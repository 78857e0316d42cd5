// SPDX-License-Identifier: Apache-2.0

import Linking
import AdminProtocol
import ClusterSecurity
import Metadata
import Primitives
import Testing
import WireProtocol

private func token(_ subject: String) -> ExternalIdentity { ExternalIdentity(.token, issuer: "k8s", subject: subject) }

@Suite("Links: external identities")
struct CopiedIdentitiesTests {
    /// Both clusters are given as the user of each subject.
    private func plan(
        _ source: [String: String], _ standby: [String: String], copied: [CopiedItem] = [], hasPortalMoved: Bool = false
    ) -> MirroredUsers {
        var security = SecurityImage()
        for (subject, user) in standby { security.replay(.identityBound(token(subject), user: user)) }
        security.replay(.roleGranted(Principal.teamRole(of: "shop").name, to: .user("shop.app")))
        let users = source.map { subject, user in
            Admin.ExportedUser.with { ($0.name, $0.identities) = (user, [Admin.Identity(token(subject))]) }
        }
        return MirroredUsers(
            from: users, to: security,
            administrators: Administrators(in: security, by: AccessPolicy(superUsers: [.user("root")])),
            copied: Set(copied), adoptsRoles: false, adoptsApplications: hasPortalMoved,
            unboundUser: { .user($0.subject) })
    }

    @Test("a copied binding moves and ends with the source's, and the standby's own stay")
    func following() {
        let copied = plan(["a": "ann"], [:]).identities.gained
        #expect(copied == [CopiedItem(-2_655_643_505_364_769_513)])
        let same = plan(["a": "ann"], ["a": "ann", "local": "ann"], copied: copied)
        #expect(same.identities.writes.isEmpty && same.namesakes.isEmpty && same.memberships.lost.isEmpty)
        #expect(plan(["a": "bob"], ["a": "ann"], copied: copied).identities.writes.map(\.value) == [.user("bob")])
        #expect(plan([:], ["a": "ann", "local": "ann"], copied: copied).identities.removals == [token("a")])
        #expect(plan(["a": "bob"], ["a": "ann"]).identities.clashes == [token("a")])
    }

    @Test("the source neither gets nor takes the login of the standby's administrators and users")
    func protection() {
        let plan = plan(["a": "root", "root": "ann", "b": "own"], ["local": "own"])
        #expect(plan.identities.writes.isEmpty && plan.protected == [.user("root")] && plan.namesakes == [.user("own")])
    }

    @Test("after a failover, the former source ends what the portal has ended meanwhile")
    func failback() {
        #expect(plan([:], ["a": "shop.app", "b": "own"], hasPortalMoved: true).identities.removals == [token("a")])
    }

    @Test("the standby can tell an application that has only bound rules at the source")
    func reservedNames() {
        var (source, standby) = (SecurityImage(), SecurityImage())
        let rule = AccessControlEntry(.allow, .read, on: ResourcePattern(.topic, "orders"), to: .user("derived"))
        source.replay(.entryBound(rule, to: .zero))
        for user in ["derived", "ann"] { source.replay(.identityBound(token(user), user: user)) }
        for user in Admin.UserExportResponse(to: .init(), source, AccessPolicy()).users {
            for role in user.roles { standby.replay(.roleGranted(role, to: .user(user.name))) }
        }
        #expect(standby.isPortalApplication(.user("derived")) && !standby.isPortalApplication(.user("ann")))
    }

    @Test("a drill names the issuers, mechanisms and bindings that the standby lacks")
    func drill() throws {
        let source = Admin.AcceptedLogins.with {
            ($0.mechanisms, $0.issuers) = (["OAUTHBEARER", "GSSAPI"], [.with { $0.iss = "k8s" }])
            ($0.asksForCertificates, $0.certificateAuthorities) = (true, ["CN=root"])
        }
        let bindings = [
            token("a"): "ann", ExternalIdentity(.kerberos, subject: "b@A"): "ann",
            ExternalIdentity(.certificate, issuer: "CN=intermediate", subject: "CN=c"): "ann",
        ]
        func lacks(_ own: Admin.AcceptedLogins, areCopied: Bool = true) throws -> Set<String> {
            var round = try LinkedPair().round
            IdentityCheck(source: source, own: own).report(bindings, areCopied: areCopied, in: &round)
            return Set(round.report(at: .none).findings.filter { $0.kind == .lack }.map(\.resource))
        }
        var other = source
        (other.mechanisms, other.issuers[0].iss, other.certificateAuthorities) = (["OAUTHBEARER"], "id", ["CN=other"])
        #expect(try lacks(source).isEmpty && lacks(source, areCopied: false) == ["identity:ann"])
        #expect(try lacks(other) == ["issuer:k8s", "issuer:CN=intermediate", "mechanism:GSSAPI"])
    }
}
