// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Cryptography
import Primitives
import Testing
import TokenCheck

private let now = Timestamp(1_800_000_000_000)
private let rules = TokenRules(issuer: "https://id.example", audiences: ["kafka", "other"], clockSkewSeconds: 30)
private let good = #"{"sub":"orders","iss":"https://id.example","aud":["kafka"],"exp":1800000100}"#

@Suite("tokens")
struct TokenCheckerTests {
    private let provider = Provider()

    private func checker(_ rules: TokenRules = rules) -> TokenChecker {
        let keys = provider.keySet()
        return TokenChecker(rules, refreshMilliseconds: 3_600_000, keys: { keys }, report: { Issue.record($0) })
    }

    /// What is said of a token; nil: it is good.
    private func refusal(of token: String, _ rules: TokenRules = rules) async -> SaslRefusal? {
        let checker = self.checker(rules)
        do throws(SaslRefusal) {
            _ = try await checker.check(token, at: now)
            return nil
        } catch {
            return error
        }
    }

    @Test("a signed token names its user and the end of the session")
    func goodToken() async throws {
        let user = try await checker().check(provider.token(good), at: now)
        #expect(user.name == "orders")
        #expect(user.expiresAt == Timestamp(1_800_000_130_000))
    }

    @Test(
        "issuer, audience and times must fit",
        arguments: [
            (#""aud":"other","iss":"https://id.example","sub":"a","exp":1800000000.5"#, nil),
            (#""aud":"kafka","iss":"https://id.example","sub":"a","exp":1799999971"#, nil),
            (#""aud":"kafka","iss":"https://id.example","sub":"a","exp":1799999970"#, .expired),
            (#""aud":"kafka","iss":"https://id.example","sub":"a""#, .invalidToken),
            (#""aud":"kafka","iss":"https://id.example","sub":"a","exp":1e300"#, .invalidToken),
            (#""aud":"kafka","iss":"https://id.example","sub":"a","exp":"1800000100""#, .invalidToken),
            (#""aud":"kafka","iss":"https://id.example","sub":"a","exp":1800000100,"nbf":1800000030"#, nil),
            (#""aud":"kafka","iss":"https://id.example","sub":"a","exp":1800000100,"nbf":1800000031"#, .notYetValid),
            (#""aud":"kafka","iss":"https://evil.example","sub":"a","exp":1800000100"#, .wrongIssuer),
            (#""aud":"kafka","sub":"a","exp":1800000100"#, .wrongIssuer),
            (#""aud":["x","y"],"iss":"https://id.example","sub":"a","exp":1800000100"#, .wrongAudience),
            (#""iss":"https://id.example","sub":"a","exp":1800000100"#, .wrongAudience),
            (#""aud":"kafka","iss":"https://id.example","exp":1800000100"#, .invalidToken),
            (#""aud":"kafka","iss":"https://id.example","sub":"ANONYMOUS","exp":1800000100"#, .invalidToken),
            (#""aud":"kafka","iss":"https://id.example","sub":"*","exp":1800000100"#, .invalidToken),
        ] as [(String, SaslRefusal?)])
    func claims(claims: String, reason: SaslRefusal?) async {
        #expect(await refusal(of: provider.token("{\(claims)}")) == reason)
    }

    @Test("where no audience is expected, a token that names one is meant for somebody else")
    func noAudience() async {
        #expect(await refusal(of: provider.token(good), TokenRules()) == .wrongAudience)
        #expect(await refusal(of: provider.token(#"{"sub":"a","exp":1800000100}"#), TokenRules()) == nil)
    }

    @Test("another claim may name the user")
    func userClaim() async throws {
        let token = provider.token(#"{"azp":"billing","sub":"x","exp":1800000100}"#)
        #expect(try await checker(TokenRules(userClaim: "azp")).check(token, at: now).name == "billing")
    }

    @Test(
        "groups are a list or a string with commas, may be nested, and are unknown unless the token has them all",
        arguments: [
            ("groups", #""groups":["/a/x","/b/x","c,d"]"#, ["/a/x", "/b/x", "c,d"]),
            ("$.groups", #""groups":" a, b c,,""#, ["a", "b c"]), ("groups", #""groups":null"#, []),
            ("realm.roles", #""realm":{"roles":["a"]}"#, ["a"]), ("group", #""groups":["a"]"#, nil),
            ("kubernetes.io.namespace", #""kubernetes.io":{"namespace":"shop"}"#, ["shop"]),
            ("https://id.example/groups", #""https://id.example/groups":["a"]"#, ["a"]),
            ("groups", #""_claim_names":{"groups":"src1"}"#, nil), ("groups", #""hasgroups":true"#, nil),
            ("groups", #""groups":["a",1]"#, nil), ("groups", #""groups":{"a":true}"#, nil),
            ("groups", #""groups":"\#(String(repeating: "g,", count: 1_001))""#, nil),
        ] as [(String, String, [String]?)])
    func groups(path: String, claim: String, names: [String]?) async throws {
        let user = try await checker().check(provider.token("{\(claim),\(good.dropFirst())"), at: now)
        switch user.claims.groups(at: path) {
        case .listed(let listed): #expect(listed == names)
        case .unknown: #expect(names == nil)
        }
    }

    @Test("where the groups claim is optional, a token without it has no groups, unless it has a link to them")
    func optionalGroups() async throws {
        func groups(_ claims: String) async throws -> TokenClaims.Groups {
            try await checker().check(provider.token(claims), at: now).claims.groups(at: "groups", isOptional: true)
        }
        #expect(try await groups(good) == .listed([]))
        #expect(try await groups(#"{"hasgroups":true,\#(good.dropFirst())"#) != .listed([]))
    }

    @Test("a token needs no answer from the provider only while its key is known and trusted")
    func keysAtHand() async throws {
        let (checker, token) = (checker(), try SignedToken(provider.token(good)))
        let stranger = try SignedToken(Provider(keyID: "other").token(good))
        #expect(await !checker.hasKey(for: token, at: now))
        _ = try await checker.check(token, at: now)
        #expect(await checker.hasKey(for: token, at: now))
        #expect(await !checker.hasKey(for: stranger, at: now))
        #expect(await !checker.hasKey(for: token, at: now.advanced(byMilliseconds: 3_600_000)))
    }

    @Test("a token cannot choose how it is checked: not at all, or with the public key as a secret")
    func algorithms() async {
        let secret = { HashFunction.sha256.authenticationCode(of: $0, key: provider.key.publicPEM) }
        for algorithm in ["HS256", "none", "None", "RS256", "ES384"] {
            let header = #"{"alg":"\#(algorithm)","kid":"first"}"#
            #expect(await refusal(of: provider.token(good, header: header, by: secret)) == .wrongSignature)
            #expect(await refusal(of: provider.token(good, header: header)) == .wrongSignature)
        }
        let unsigned = provider.token(good, header: #"{"alg":"none"}"#).split(separator: ".").prefix(2)
        #expect(await refusal(of: unsigned.joined(separator: ".") + ".") == .wrongSignature)
    }

    @Test("a changed token, one of a stranger and what is no token are refused")
    func forgeries() async {
        let token = provider.token(good)
        let parts = token.split(separator: ".")
        let other = provider.token(good.replacing("orders", with: "admin")).split(separator: ".")
        #expect(await refusal(of: "\(parts[0]).\(other[1]).\(parts[2])") == .wrongSignature)
        #expect(await refusal(of: Provider().token(good)) == .wrongSignature)
        #expect(await refusal(of: Provider(keyID: "second").token(good)) == .unknownKey)
        for text in ["", "..", "a.b.c", "a.b", token + ".x", String(repeating: ".", count: 60_000)] {
            #expect(await refusal(of: text) == .invalidToken, "\(text.prefix(40))")
        }
        let deep = String(repeating: "[", count: 20_000)
        for header in [
            #"{"alg":"ES256","kid":1}"#, #"{"alg":"ES256","crit":["b64"],"b64":false}"#, #"{"kid":"first"}"#,
            #"{"alg":"ES256","x":\#(deep)"#,
        ] {
            #expect(await refusal(of: provider.token(good, header: header)) == .invalidToken)
        }
        // No integer holds it.
        let large = #"{"alg":"ES256","kid":"first","x":1e300}"#
        #expect(await refusal(of: provider.token(good, header: large)) == nil)
    }

    @Test("only keys for signatures count, as which a SPIFFE bundle marks those of its tokens")
    func uses() async throws {
        for (use, isTaken) in [("jwt-svid", true), ("x509-svid", false), ("enc", false)] {
            let provider = Provider(use: use)
            let checker = TokenChecker(rules, refreshMilliseconds: 1, keys: { provider.keySet() }) { Issue.record($0) }
            #expect((try? await checker.check(provider.token(good), at: now))?.name == (isTaken ? "orders" : nil))
        }
    }
}
