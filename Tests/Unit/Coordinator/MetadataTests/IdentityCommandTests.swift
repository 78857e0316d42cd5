// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import ClusterSecurity
import Metadata
import Primitives
import Testing

extension Deciding {
    fileprivate mutating func alter(
        _ user: String, adding added: [ExternalIdentity] = [], removing removed: [ExternalIdentity] = []
    ) throws -> IdentityRefusal? {
        try run(AlterIdentities([.init(user: user, adding: added, removing: removed)]))[0].refusal
    }
}

@Suite("Identity bindings in the metadata")
struct IdentityCommandTests {
    @Test("an identity has one user, who alone can lose it, and a refused change leaves nothing")
    func oneUser() throws {
        var deciding = try Deciding()
        let other = ExternalIdentity(.token, issuer: "https://other", subject: sampleIdentity.subject)
        #expect(try deciding.alter("ann", adding: [sampleIdentity, sampleIdentity]) == nil)
        #expect(
            try deciding.alter("bob", adding: [other, sampleIdentity]) == .boundToOther(sampleIdentity, user: "ann"))
        #expect(try deciding.alter("bob", removing: [sampleIdentity]) == nil)
        #expect(deciding.image.security.identities.all().map(\.user) == [.user("ann")])
        #expect(try deciding.alter("ANONYMOUS", adding: [other]) == .invalidUser("ANONYMOUS"))
        #expect(try deciding.alter("ann", adding: [.init(.kerberos, subject: "ann")]) == .invalidIdentity(.noRealm))
        let ten = (0..<10).map { ExternalIdentity(.kerberos, subject: "\($0)@A") }
        #expect(try deciding.alter("ann", adding: ten) == .tooManyOfUser("ann", countMax: 10))
        #expect(try deciding.alter("ann", adding: ten, removing: [sampleIdentity]) == nil)
    }

    @Test("bindings survive a snapshot, and leave nothing behind")
    func storage() throws {
        var deciding = try Deciding()
        #expect(try deciding.alter("ann", adding: [sampleIdentity]) == nil)
        var copy = MetadataImage()
        for record in deciding.image.records() { try copy.replay(record) }
        #expect(copy.security == deciding.image.security && Array(copy.security.knownUsers()) == [.user("ann")])
        #expect(try deciding.alter("ann", removing: [sampleIdentity]) == nil)
        #expect(deciding.image.security == SecurityImage())
    }
}
