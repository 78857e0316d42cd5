// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import ClusterSecurity
import Metadata
import Primitives
import Testing

extension Deciding {
    @discardableResult
    fileprivate mutating func rotate(_ label: String?, _ credential: ScramCredential? = sampleCredential) throws
        -> AccessRefusal?
    {
        try run(RotateScramCredential(user: "ann", .scramSHA256, label: label, credential)).refusal
    }

    fileprivate var labels: [String?] { image.security.credentials(of: "ann", .scramSHA256).map(\.label) }
}

@Suite("a user's second credential")
struct SecondCredentialTests {
    @Test("is added and removed by its label, and there is no third")
    func rotation() throws {
        var deciding = try Deciding()
        for label in [nil, "b", "b"] { #expect(try deciding.rotate(label) == nil) }
        #expect(deciding.labels == [nil, "b"])
        #expect(try deciding.rotate("c") == .tooManyCredentials(user: "ann"))
        let snapshot = MetadataSnapshot(image: deciding.image, nextOffset: .zero, term: .zero)
        #expect(try MetadataSnapshot(decoding: snapshot.encoded()) == snapshot)
        #expect(try deciding.rotate(nil, nil) == nil)
        #expect(try deciding.rotate(nil, nil) == .unknownLabel("", user: "ann"))
        #expect(deciding.labels == ["b"])
        try deciding.rotate("b", nil)
        #expect(deciding.image.security == SecurityImage())
    }

    @Test("must have the salt of the first, and goes when Kafka's API replaces the password")
    func salt() throws {
        var deciding = try Deciding()
        var other = sampleCredential
        other.salt = [1]
        try deciding.rotate("a")
        #expect(try deciding.rotate("b", other) == .otherSalt(user: "ann"))
        try deciding.rotate("b")
        #expect(try deciding.run(AlterScramCredentials([.init(user: "ann", .scramSHA256, other)]))[0].refusal == nil)
        #expect(deciding.image.security.credentials(of: "ann", .scramSHA256) == [other])
    }

    @Test("takes its webhook's secret along when it ends")
    func webhookSecret() throws {
        var deciding = try Deciding()
        func secretCount() -> Int {
            deciding.image.security.credentials(of: "ann", .scramSHA256).count { $0.webhookSecret != nil }
        }
        try deciding.rotate("a")
        #expect(try deciding.rotate("b", signingCredential) == nil)
        #expect(secretCount() == 1)
        try deciding.rotate("b", nil)
        #expect(secretCount() == 0)
    }
}
