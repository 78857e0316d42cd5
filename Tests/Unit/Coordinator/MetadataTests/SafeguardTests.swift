// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import ClusterSecurity
import Consensus
import Metadata
import Primitives
import Settings
import Testing

private let secure = [
    "listeners": "SASL_SSL://:9093", "myelin.rpc.tls": "required", "myelin.admin.tls": "true",
    "authorizer.class.name": "StandardAuthorizer", "controller.quorum.bootstrap.servers": "c1:9191",
]
private let all = Set(Safeguard.allCases)

private func settings(_ flags: [String: String], _ changes: [String: String] = [:]) throws -> BrokerSettings {
    try BrokerSettings(SettingLayers(flags: flags.merging(changes) { $1 }))
}

extension Deciding {
    fileprivate var required: Set<Safeguard> { image.security.floor(of: .broker).required }

    /// Starts a broker again with these settings.
    fileprivate mutating func restart(_ id: Int32, with settings: BrokerSettings) throws {
        now = now.advanced(byMilliseconds: 10_000)
        var registration = Self.registration(id, incarnation: UInt64(nextOffset.rawValue))
        registration.features = ReportedSafeguards.features(ofBroker: settings, in: image)
        _ = try run(registration).get()
        try beat(id)
    }
}

@Suite("what a cluster remembers of its security")
struct SafeguardTests {
    @Test(
        "each weaker setting takes its safeguards away",
        arguments: [
            ([:], []), (["myelin.rpc.tls": "preferred"], [.rpcTLS]), (["myelin.admin.tls": "false"], [.adminTLS]),
            (["listeners": "SASL_SSL://:9093,PLAINTEXT://:9092"], [.listenerTLS, .login]),
            (["listeners": "SASL_PLAINTEXT://:9093"], [.listenerTLS]), (["listeners": "SSL://:9093"], [.login]),
            (["listeners": "SSL://:9093", "ssl.client.auth": "required"], []),
            (
                ["listeners": "SSL://:9", "ssl.client.auth": "required", "listener.name.ssl.ssl.client.auth": "none"],
                [.login]
            ),
            (["authorizer.class.name": ""], [.acls, .defaultDeny]),
            (["myelin.authorizer.rehearsal": "true"], [.acls, .defaultDeny]),
            (["super.users": "User:ANONYMOUS"], [.acls, .defaultDeny]),
            (["allow.everyone.if.no.acl.found": "true"], [.defaultDeny]),
        ] as [([String: String], Set<Safeguard>)])
    func derived(changes: [String: String], lost: Set<Safeguard>) throws {
        #expect(try settings(secure, changes).safeguards(of: .broker) == all.subtracting(lost))
    }

    @Test("a plaintext cluster reports and remembers nothing, even with an authorizer")
    func plaintext() throws {
        let open = try settings(["listeners": "SASL_PLAINTEXT://:9092", "authorizer.class.name": "StandardAuthorizer"])
        #expect(ReportedSafeguards.features(ofBroker: open, in: MetadataImage()) == Features.supported)
        #expect(ReportedSafeguards.features(ofController: open) == Features.supported)
        var deciding = try Deciding(settings: open)
        try deciding.restart(1, with: open)
        #expect(deciding.image.security == SecurityImage())
    }

    @Test("a safeguard is required once the last broker has it, and each step before can be undone")
    func rollingRestart() throws {
        var deciding = try Deciding(brokers: [(1, nil), (2, nil)])
        for step in [secure, [:], secure] {
            try deciding.restart(1, with: settings(step))
            #expect(deciding.required.isEmpty)
        }
        try deciding.restart(2, with: settings(secure))
        #expect(deciding.required == all)
        let weaker = try settings(secure, ["authorizer.class.name": ""])
        for id: Int32 in [1, 3] {
            #expect(throws: RegisterBrokerRefusal.lacksSafeguards([.acls, .defaultDeny])) {
                try deciding.restart(id, with: weaker)
            }
        }
    }

    @Test("the controllers' floor waits for every voter, and a silent one changes nothing")
    func voters() throws {
        var deciding = try Deciding(settings: settings(secure))
        _ = try deciding.run(LowerSecurity(Safeguard.allCases)).get()
        let voters = VoterSet([1, 2].map { Voter(id: NodeID($0), directory: nil, host: "c", port: UInt16($0)) })
        let same = ReportedSafeguards.features(ofController: try settings(secure))
        let had: Set<Safeguard> = [.rpcTLS, .acls, .defaultDeny, .adminTLS]
        let steps: [([FeatureRange]?, SecurityFloor)] = [
            (nil, SecurityFloor(lowered: had)), (Features.supported, SecurityFloor()), (nil, SecurityFloor()),
            (same, SecurityFloor(required: had)), (Features.supported, SecurityFloor(required: had)),
        ]
        for (reported, floor) in steps {
            deciding.quorum = QuorumFeatures(
                voters, besides: NodeID(1), understanding: reported.map { [NodeID(2): $0] } ?? [:])
            try deciding.beat(1)
            #expect(deciding.image.security.floor(of: .controller) == floor)
        }
    }

    @Test("a lowered safeguard stays so until a broker has gone without it, or the operator undoes that")
    func lowering() throws {
        var deciding = try Deciding()
        try deciding.restart(1, with: settings(secure))
        _ = try deciding.run(LowerSecurity([.rpcTLS], validateOnly: true)).get()
        #expect(deciding.required == all)
        _ = try deciding.run(LowerSecurity([.rpcTLS, .listenerTLS, .adminTLS])).get()
        _ = try deciding.run(LowerSecurity([.adminTLS], undo: true)).get()
        try deciding.restart(1, with: settings(secure))
        #expect(deciding.required == all.subtracting([.rpcTLS, .listenerTLS]))
        try deciding.restart(1, with: settings(secure, ["myelin.rpc.tls": "off", "listeners": "SASL_PLAINTEXT://:9"]))
        try deciding.restart(1, with: settings(secure))
        #expect(deciding.image.security.floor(of: .broker) == SecurityFloor(required: all))
    }

    @Test("floors and revocations survive a snapshot")
    func revocations() throws {
        var deciding = try Deciding()
        var again = sampleRevocation
        again.revokedAt = Timestamp(9)
        _ = try deciding.run(RevokeCertificates([sampleRevocation, again])).get()
        #expect(deciding.image.security.revokedCertificates() == [sampleRevocation])
        try deciding.restart(1, with: settings(secure))
        var copy = MetadataImage()
        for record in deciding.image.records() { try copy.replay(record) }
        #expect(copy.security == deciding.image.security && copy.security.requiresSafeguards)
    }

    @Test("a serial number that could match no certificate is refused", arguments: ["", "A1B", "0A:1B", "000A", "XY"])
    func serialNumbers(text: String) throws {
        var deciding = try Deciding()
        var wrong = sampleRevocation
        wrong.id.serialNumber = text
        #expect(try deciding.run(RevokeCertificates([sampleRevocation, wrong])) == .failure(.invalidCertificate))
        #expect(deciding.image.security.revocationCount == 0)
    }
}
