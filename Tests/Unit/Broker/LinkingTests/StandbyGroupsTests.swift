// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import ClusterSecurity
import FakePorts
import Linking
import Metadata
import Settings
import Synchronization
import Testing
import WireProtocol

@Suite("Links: the groups of tokens")
struct StandbyGroupsTests {
    private func issuers(_ changes: [String: String]) throws -> [TokenIssuer] {
        let two = [
            "sasl.oauthbearer.jwks.endpoint.url": "file:///first", "sasl.oauthbearer.expected.issuer": "https://first",
            "myelin.oauth.issuers": "k8s=https://k8s", "myelin.oauth.jwks.urls": "k8s=file:///k8s",
        ]
        return try BrokerSettings(SettingLayers(file: two.merging(changes) { $1 })).tokenIssuers
    }

    private func groups(here changes: [String: String], in pair: LinkedPair) throws -> StandbyGroups {
        StandbyGroups(
            of: try issuers(changes), source: try issuers([:]).map(Admin.AcceptedIssuer.init), in: pair.round)
    }

    @Test(
        "a group follows only if the same tokens name it on both clusters",
        arguments: [
            ("myelin.oauth.issuer.name", "renamed", ["a", "k8s::a"]),
            ("sasl.oauthbearer.expected.issuer", "https://other", ["k8s::a"]),
            ("myelin.oauth.issuers", "k8s=https://other", ["a"]), ("myelin.oauth.issuers", "", ["a"]),
            ("myelin.oauth.groups.claims", "k8s=roles", ["a"]), ("myelin.oauth.groups.optional", "default", ["k8s::a"]),
        ])
    func obstacles(setting: String, value: String, following: [String]) throws {
        let groups = try groups(here: [setting: value], in: LinkedPair())
        #expect(["a", "k8s::a", "renamed::a::b"].filter { groups.obstacle(to: .group($0)) == nil } == following)
    }

    @Test("a group does not follow if the source has replaced its provider")
    func replacedProvider() throws {
        var source = try issuers([:]).map(Admin.AcceptedIssuer.init)
        source[0].foreignPrefixes = [""]
        let groups = StandbyGroups(of: try issuers([:]), source: source, in: try LinkedPair().round)
        #expect(["a", "k8s::a"].filter { groups.obstacle(to: .group($0)) == nil } == ["k8s::a"])
    }

    @Test("a group gets its own copy of a role's denies until it has the role here, with the same members")
    func deniesOfRoles() throws {
        let pair = try LinkedPair()
        let rules = [AccessControlEntry.Permission.allow, .deny].map {
            AccessControlEntry($0, .read, on: ResourcePattern(.topic, "orders"), to: .role("outsiders"))
        }
        let members = [Admin.UserInfo.with { ($0.name, $0.roles) = ("interns", ["other", "outsiders"]) }]
        func denies(here changes: [String: String] = [:]) throws -> [AccessControlEntry]? {
            try groups(here: changes, in: pair).denies(standingInFor: rules, of: members)
        }
        let copy = [rules[1].given(to: .group("interns"))]
        #expect(try denies() == copy)
        try pair.cluster.state.withLock {
            try $0.image.replay(.security(.roleGranted("outsiders", to: .group("interns"))))
        }
        #expect(try denies() == [] && denies(here: ["myelin.oauth.groups.claims": "default=roles"]) == copy)
    }
}
