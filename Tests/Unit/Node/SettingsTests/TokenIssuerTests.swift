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

    /// Records the providers of these settings, as heartbeats do, and returns the prefixes that are foreign to them.
    private func run(_ changes: [String: String] = [:], on security: inout SecurityImage) throws -> [String] {
        var providers = GroupProviders(try settings(changes))
        for change in providers.changes(to: security) where change.applies(to: security) {
            security.replay(.groupProviderSet(change.provider, prefix: change.prefix))
        }
        #expect(providers.changes(to: security).isEmpty)
        return providers.foreignPrefixes(in: security)
    }

    @Test("groups stay with their provider for as long as they have roles, unless another is its successor")
    func groupProviders() throws {
        var security = SecurityImage()
        for name in ["staff", "k8s::shop"] { security.replay(.roleGranted("readers", to: .group(name))) }
        #expect(try run(on: &security) == [])
        let moved = ["myelin.oauth.issuers": "k8s=https://other"]
        #expect(try run(moved, on: &security) == ["k8s::"])
        let succession = ["myelin.oauth.former.issuers": "k8s=https://k8s"]
        #expect(try run(moved.merging(succession) { $1 }, on: &security) == [])
        #expect(try run(moved, on: &security) == [])
        #expect(
            try run(succession.merging(["myelin.oauth.issuers": "k8s=https://third"]) { $1 }, on: &security) == [
                "k8s::"
            ])
        security.replay(.roleRevoked("readers", from: .group("k8s::shop")))
        #expect(try run(on: &security) == [])
        security.replay(.roleGranted("writers", to: .group("k8s::shop")))
        #expect(try run(moved, on: &security) == ["k8s::"])
    }

    @Test("a further issuer that becomes the first has neither its former groups nor the plain ones")
    func promotedIssuer() throws {
        var security = SecurityImage()
        for name in ["staff", "k8s::shop"] { security.replay(.roleGranted("readers", to: .group(name))) }
        #expect(try run(on: &security) == [])
        let promoted = [
            "myelin.oauth.issuer.name": "k8s", "sasl.oauthbearer.expected.issuer": "https://k8s",
            "myelin.oauth.issuers": "",
        ]
        #expect(try run(promoted, on: &security) == ["", "k8s::"])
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
