// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import ClusterSecurity
import Metadata
import Primitives
import Testing

/// The numbers are those of the manual.
@Suite("the metadata at its limits")
struct CapacityTests {
    private func checkSnapshot(of deciding: Deciding) throws {
        let snapshot = MetadataSnapshot(image: deciding.image, nextOffset: .zero, term: .zero)
        let isIntact = try MetadataSnapshot(decoding: snapshot.encoded()) == snapshot
        #expect(isIntact)
    }

    @Test("holds 100,000 users")
    func users() throws {
        var deciding = try Deciding()
        let changes = (0...100_000).map { AlterScramCredentials.Change(user: "u\($0)", .scramSHA256, sampleCredential) }
        let refusals = try deciding.run(AlterScramCredentials(changes)).compactMap(\.refusal)
        #expect(refusals == [.tooManyUsers(countMax: 100_000)])
        try checkSnapshot(of: deciding)
    }

    @Test("holds the settings of 10,000 groups")
    func groups() throws {
        var deciding = try Deciding()
        let change = AlterConfigs.Change(.set, name: "share.record.lock.duration.ms", value: "20000")
        let command = AlterConfigs((0...10_000).map { (ConfigTarget(.group, name: "team\($0 % 20).g\($0)"), [change]) })
        #expect(try deciding.run(command).compactMap(\.refusal) == [.tooManyGroups(countMax: 10_000, namespace: nil)])
        try checkSnapshot(of: deciding)
    }

    @Test("holds 5,000 revocations")
    func revocations() throws {
        var deciding = try Deciding()
        let all = (0...5_000).map {
            RevokedCertificate(
                CertificateID(issuer: "CN=ca", serialNumber: "\(1_000 + $0)"), subject: "", revokedAt: .none)
        }
        #expect(try deciding.run(RevokeCertificates(all.dropLast())).refusal == nil)
        #expect(try deciding.run(RevokeCertificates(all)).refusal == .tooManyRevocations(countMax: 5_000))
        try checkSnapshot(of: deciding)
    }

    @Test("holds 100 links, and 2,000 patterns in one of them")
    func links() throws {
        var deciding = try Deciding()
        func create(_ number: Int, patternCount: Int = 1) throws -> LinkRefusal? {
            let link = Link(name: "l\(number)", source: ["a:9092"], topics: (0..<patternCount).map { "t\($0).*" })
            return try deciding.run(AlterLink(link.name, [.create(link)])).refusal
        }
        #expect(try create(0, patternCount: 2_001) == .tooManyPatterns(countMax: 2_000))
        #expect(try create(0, patternCount: 2_000) == nil)
        #expect(try (1...100).compactMap { try create($0) } == [.tooMany(countMax: 100)])
        try checkSnapshot(of: deciding)
    }
}
