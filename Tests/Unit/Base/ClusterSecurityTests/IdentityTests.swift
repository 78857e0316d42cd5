// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Testing

@Suite("External identities")
struct IdentityTests {
    private let token = ExternalIdentity(.token, issuer: "https://id", subject: "6f1c")

    private func image(_ records: SecurityRecord...) -> SecurityImage {
        records.reduce(into: SecurityImage()) { $0.replay($1) }
    }

    private func logIn(
        _ proof: ExternalLogin, as name: String?, to image: SecurityImage
    ) throws(SaslRefusal) -> ClientIdentity {
        let policy = AccessPolicy(superUsers: [.user("root")])
        var client = ClientIdentity(.user(name ?? "root"), host: "", listener: "")
        try IdentityResolver(policy, image).resolve(&client, by: proof, hasName: name != nil)
        return client
    }

    @Test("a login ends when its binding begins, ends or names another user")
    func endings() throws {
        let images = [image(), image(.identityBound(token, user: "ann")), image(.identityBound(token, user: "bob"))]
        let clients = try images.map { try logIn(ExternalLogin(token), as: "6f1c", to: $0) }
        #expect(clients.map(\.principal.name) == ["6f1c", "ann", "bob"])
        for (place, client) in clients.enumerated() {
            #expect(images.map { $0.hasEnded(loginOf: client) } == images.indices.map { $0 != place })
        }
    }

    @Test("a super user ignores a binding, and a subject without a name of its own is no super user")
    func superUsers() throws {
        let bound = image(.identityBound(token, user: "ann"))
        let root = try logIn(ExternalLogin(token), as: "root", to: bound)
        #expect(root.principal == .user("root") && !bound.hasEnded(loginOf: root))
        #expect(try logIn(ExternalLogin(token), as: nil, to: bound).principal == .user("ann"))
        #expect(throws: SaslRefusal.unboundIdentity) { try logIn(ExternalLogin(token), as: nil, to: image()) }
    }

    @Test("a URI name that is bound only for other CAs does not log in under the certificate's subject")
    func otherAuthorities() throws {
        let uris = ["CN=Own", "CN=Other", "CN=Third"].map {
            ExternalIdentity(.certificate, issuer: $0, subject: "spiffe://shop/billing")
        }
        let (proof, bound) = (ExternalLogin(uris[0]), uris.map { SecurityRecord.identityBound($0, user: "ann") })
        let early = try logIn(proof, as: "O=SPIRE", to: image())
        for elsewhere in [image(bound[1]), image(bound[1], bound[2], .identityUnbound(uris[1]))] {
            #expect(throws: SaslRefusal.boundToOtherCA) { try logIn(proof, as: "O=SPIRE", to: elsewhere) }
            #expect(elsewhere.hasEnded(loginOf: early))
        }
        #expect(try logIn(proof, as: "O=SPIRE", to: image(bound[1], bound[0])).principal == .user("ann"))
        #expect(try logIn(proof, as: "root", to: image(bound[1])).principal == .user("root"))
        #expect(!image(bound[1], bound[1], .identityUnbound(uris[1])).hasEnded(loginOf: early))
    }

    @Test("metadata that may be out of date makes no login wrong")
    func staleMetadata() {
        var client = ClientIdentity(host: "", listener: "")
        #expect(throws: SaslRefusal.metadataUnavailable) {
            try IdentityResolver(isCurrent: false).resolve(&client, by: ExternalLogin(token), hasName: false)
        }
        #expect(SaslRefusal.wrongSecret.given(currentMetadata: false).isTemporary)
        #expect(!SaslRefusal.wrongSecret.given(currentMetadata: true).isTemporary)
        #expect(SaslRefusal.expired.given(currentMetadata: false) == .expired)
    }

    @Test("a reserved name is refused, also for a client that had it before the application")
    func reservedNames() throws {
        let application = image(.roleGranted(Principal.teamRole(of: "shop").name, to: .user("shop.billing")))
        let early = try logIn(ExternalLogin(token), as: "shop.billing", to: image())
        #expect(application.hasEnded(loginOf: early))
        #expect(throws: SaslRefusal.reservedName) {
            try logIn(ExternalLogin(token), as: "shop.billing", to: application)
        }
    }

    @Test("a name that the portal has reserved is refused, except to its own identities")
    func markedNames() throws {
        let mark = SecurityRecord.roleGranted(SecurityImage.applicationsRole, to: .user("shop.billing"))
        #expect(image(mark).hasEnded(loginOf: try logIn(ExternalLogin(token), as: "shop.billing", to: image())))
        #expect(throws: SaslRefusal.reservedName) {
            try logIn(ExternalLogin(token), as: "shop.billing", to: image(mark))
        }
        let bound = image(mark, .identityBound(token, user: "shop.billing"))
        #expect(!bound.hasEnded(loginOf: try logIn(ExternalLogin(token), as: "shop.billing", to: bound)))
    }

    @Test("typed names are normalized")
    func typing() throws {
        let typed = try ExternalIdentity(
            checking: .certificate, issuer: "\u{feff}cn = Shop CA, O=Shop\\, Inc.\r\n", subject: " spiffe://a/b=c, d ")
        #expect(
            typed == ExternalIdentity(.certificate, issuer: "CN=Shop CA,O=Shop\\, Inc.", subject: "spiffe://a/b=c, d"))
    }

    @Test(
        "a name that no certificate of a client can have is refused",
        arguments: ["", "billing", "/O=Shop/CN=billing", "CN=a,,O=b", "myelin://shop/broker", "CN=a\u{200b}"])
    func refusals(subject: String) {
        #expect(throws: ExternalIdentity.Problem.self) {
            try ExternalIdentity(checking: .certificate, issuer: "CN=ca", subject: subject)
        }
    }
}
