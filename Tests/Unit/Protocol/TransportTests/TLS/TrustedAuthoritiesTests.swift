// SPDX-License-Identifier: Apache-2.0

import Certificates
import Primitives
import Testing
import Transport

@Suite("the CAs that vouch for a certificate")
struct TrustedAuthoritiesTests {
    /// Certificates of these names, each signed by the next, and the last by `top` or by itself.
    private func chain(_ names: String..., under top: Certificate? = nil, uri: String? = nil) throws -> [Certificate] {
        let key = try PrivateKey()
        var chain = top.map { [$0] } ?? []
        for name in names.reversed() {
            let made = try Certificate(
                for: key, subject: DistinguishedName(commonName: name), alternativeNames: uri.map { [.uri($0)] } ?? [],
                purpose: .authority, startsAt: Timestamp(0), endsAt: Timestamp(1_000),
                issuer: chain.first.map { ($0, key) })
            chain.insert(made, at: 0)
        }
        return chain
    }

    @Test("every CA of the chain counts, the nearest first")
    func wholeChain() throws {
        let shown = try chain("billing", "Daily", "Region", "Root")
        #expect(TrustedAuthorities([shown[3]]).names(in: shown) == ["CN=Daily", "CN=Region", "CN=Root"])
        // Nobody has verified what is above the trusted CA.
        #expect(TrustedAuthorities([shown[2]]).names(in: Array(shown[...2])) == ["CN=Daily", "CN=Region"])
    }

    @Test("an intermediate with the name of another trusted CA does not count, nor does any below it")
    func imitations() throws {
        let (shop, partner) = (try chain("Region", "Root"), try chain("Partner")[0])
        let trusted = TrustedAuthorities(shop + [partner])
        #expect(trusted.names(in: try chain("billing", "Root", under: partner)) == ["CN=Partner"])
        #expect(trusted.names(in: try chain("billing", "Region", under: partner)) == ["CN=Partner"])
        #expect(trusted.names(in: try chain("billing", "Region", "Root", "Root", under: partner)) == ["CN=Partner"])
        #expect(trusted.names(in: try chain("billing", "Region", under: shop[1])) == ["CN=Region", "CN=Root"])
    }

    @Test("only a trusted CA answers to its SPIFFE trust domain")
    func trustDomains() throws {
        let (domain, partner) = ("spiffe://shop.example", try chain("Partner")[0])
        let own = try chain("billing", "Daily", uri: domain)
        let trusted = TrustedAuthorities([own[1], partner])
        #expect(trusted.names(in: own) == ["CN=Daily", domain])
        #expect(
            trusted.names(in: try chain("billing", "Sub", under: partner, uri: domain)) == ["CN=Sub", "CN=Partner"])
    }

    @Test("only the CA at which chains end is proposed for bindings")
    func roots() throws {
        let shop = try chain("Region", "Root")
        #expect(shop.map(TrustedAuthorities(shop).rootName) == [nil, "CN=Root"])
        #expect(TrustedAuthorities([shop[0]]).rootName(of: shop[0]) == "CN=Region")
    }
}
