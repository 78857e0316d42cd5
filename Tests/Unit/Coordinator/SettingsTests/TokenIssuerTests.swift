// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Settings
import Testing

@Suite("the issuers of tokens")
struct TokenIssuerTests {
    private func settings(_ changes: [String: String] = [:]) throws -> BrokerSettings {
        let two = [
            "sasl.oauthbearer.jwks.endpoint.url": "file:///first", "sasl.oauthbearer.expected.issuer": "https://first",
            "myelin.oauth.issuers": "k8s = https://k8s", "myelin.oauth.jwks.urls": "k8s=https://k8s/keys?a=b",
            "myelin.oauth.audiences": "k8s=kafka, k8s=myelin", "myelin.oauth.groups.claims": "default=roles",
        ]
        return try BrokerSettings(SettingLayers(file: two.merging(changes) { $1 }))
    }

    @Test("Kafka's settings describe the first issuer, and lists by name the others")
    func reading() throws {
        let issuers = try settings().tokenIssuers
        #expect(try settings().contradictions.isEmpty && BrokerSettings().tokenIssuers.isEmpty)
        #expect(issuers.map(\.name) == ["default", "k8s"] && issuers.map(\.isFirst) == [true, false])
        #expect(issuers.map(\.issuer) == ["https://first", "https://k8s"])
        #expect(issuers.map(\.groupsClaim) == ["roles", "groups"])
        #expect(issuers[1].keysURL == "https://k8s/keys?a=b" && issuers[1].audiences == ["kafka", "myelin"])
    }

    @Test("groups stay with their provider for as long as they have roles")
    func groupProviders() throws {
        let (groups, own) = ([Principal.group("staff"), .group("k8s::shop")], GroupProviders(try settings()))
        var security = SecurityImage()
        for group in groups { security.replay(.roleGranted("readers", to: group)) }
        let providers = try #require(own.unrecorded(in: security))
        #expect(providers == ["": "https://first", "k8s::": "https://k8s"])
        for (prefix, provider) in providers { security.replay(.groupProviderSet(provider, prefix: prefix)) }
        #expect(own.unrecorded(in: security) == nil && own.conflict(in: security) == nil)

        var moved = ["myelin.oauth.issuers": "k8s=https://other"]
        let other = GroupProviders(try settings(moved))
        #expect(other.foreignGroups(in: security) == [groups[1]] && other.conflict(in: security) != nil)
        moved["myelin.oauth.former.issuers"] = "k8s=https://k8s"
        #expect(try GroupProviders(settings(moved)).foreignGroups(in: security).isEmpty)
        security.replay(.roleRevoked("readers", from: groups[1]))
        security.replay(.roleGranted("writers", to: groups[1]))
        #expect(other.unrecorded(in: security) == ["k8s::": "https://other"])
    }

    @Test(
        "what would mix up issuers, or leave one with a default, keeps a broker from starting",
        arguments: [
            ("issuers", "k8s=https://first", "same iss"), ("issuers", "k8s=a,k8s=b", "twice"),
            ("issuer.name", "k8s", "name of the first"), ("issuer.name", "a:b", "not a valid name"),
            ("jwks.urls", "", "no keys"), ("jwks.urls", "k8s=http://k8s", "https://"), ("audiences", "", "no audience"),
            ("groups.claims", "k9s=roles", "'k9s'"), ("user.claims", "default=azp", "'default'"),
            ("groups.optional", "default,k9s", "'k9s'"),
        ])
    func contradictions(name: String, value: String, cause: String) throws {
        #expect(try settings(["myelin.oauth.\(name)": value]).contradictions.contains { $0.contains(cause) })
    }

    @Test("beside further issuers, the first one's keys may not sign for any issuer")
    func anyIssuer() throws {
        let file = [
            "sasl.oauthbearer.jwks.endpoint.url": "file:///first", "myelin.oauth.issuers": "a=https://a",
            "myelin.oauth.jwks.urls": "a=file:///a", "myelin.oauth.audiences": "a=kafka",
        ]
        #expect(
            try BrokerSettings(SettingLayers(file: file)).contradictions
                == ["With several issuers, sasl.oauthbearer.expected.issuer must be set."])
    }
}
